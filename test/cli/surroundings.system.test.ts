/** Commands on a full disk, with dead output, and under the signals of a terminal. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout } from "node:timers/promises";
import { afterAll, describe, expect, test } from "vitest";
import { accidentOf } from "../../src/bench/analysis/accidents.ts";
import type { ResultFile } from "../../src/bench/result/result.ts";
import { freePorts } from "../../src/hosts/runtime/processes/ports.ts";
import { until } from "../support/cluster.ts";
import { launcher, waitingFor } from "../support/command.ts";
import { hearsay } from "../support/hearsay.ts";
import { runCommand } from "../support/terminal.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-surroundings-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Starts a command in its own process group, all of which gets a signal, as from a terminal. */
const start = (words: string, before = "") => {
  const line = `${before} exec "$0" "$1" ${words} --no-report`;
  const child = spawn("sh", ["-c", line, process.execPath, launcher], { cwd: folder, detached: true });
  child.stdout.resume();
  return {
    signal: (name: NodeJS.Signals) => process.kill(-child.pid!, name),
    ended: Promise.all([once(child, "close").then(([code]) => code as number), text(child.stderr)]),
  };
};

/** Returns what a line of the shell prints, in which `paxbench` is a function. */
const inShell = (line: string): string =>
  spawnSync(
    "sh",
    ["-c", `node=$0 main=$1; paxbench() { "$node" "$main" "$@"; }; ${line}`, process.execPath, launcher],
    {
      cwd: folder,
      encoding: "utf8",
    },
  ).stdout;

const accidentsIn = (out: string) =>
  (JSON.parse(readFileSync(join(folder, out, "result.json"), "utf8")) as ResultFile).runs.map(accidentOf);

const journaled = "-p raft --transport tcp --durability wal --replicas 1 --clients 30 --set think=100 --warmup 0s";

/** Waits until a journal has grown by many requests. Its file is filled with zeros in advance. */
const underLoad = (out: string): Promise<void> => {
  const journal = join(folder, out, "cluster", "data", "replica-0", "journal");
  const size = () => (existsSync(journal) ? readFileSync(journal).filter(Boolean).length : 0);
  const before = size();
  return until(() => size() > before + 5000);
};

/** Returns the shell's words that make the command begin with this code. */
const preloading = (name: string, code: string): string => {
  writeFileSync(join(folder, name), code);
  return `NODE_OPTIONS="-r ${join(folder, name)}"`;
};

test("a command needs no account, and leaves a script's input alone", () => {
  const preload = preloading(
    "account.cjs",
    'const os = require("os"); os.userInfo = () => { throw new Error("ENOENT"); }; os.homedir = () => process.env.HOME ?? os.userInfo();',
  );
  const line = `${preload} env -u SHELL -u HOME "$0" "$1" reproduce >/dev/null && cat`;
  const { stdout, stderr } = spawnSync("sh", ["-c", line, process.execPath, launcher], {
    input: "next\n",
    encoding: "utf8",
  });
  expect([stdout, stderr]).toEqual(["next\n", ""]);
});

test("a pause that the system refuses is an error", async () => {
  const preload = preloading(
    "signals.cjs",
    'const { kill } = process; process.kill = (pid, name) => kill(pid, name.replace(/STOP|CONT/, "NONE"));',
  );
  writeFileSync(
    join(folder, "pause.yaml"),
    "name: pause\nsteps:\n  - { at: 10ms, pause: { replica: 0, for: 100ms } }\n",
  );
  const words = "run -p raft --transport tcp --replicas 1 --warmup 0s --duration 1s --scenario pause.yaml --quiet";
  expect(await start(words, preload).ended).toEqual([
    2,
    expect.stringMatching(/^paxbench: --scenario: cannot send SIGSTOP .*\n$/),
  ]);
});

test("a folder is refused while a command writes into it, and is free after a kill", async () => {
  const sweep =
    "sweep -p raft --transport sim --warmup 0s --clients 1 --jobs 1 --repeat 1 --vary duration=50ms,3000s --out used";
  const { signal, ended } = start(sweep);
  const outcomeOf = (line: string) => runCommand(line.split(" "), folder);
  try {
    await until(() => existsSync(join(folder, "used/runs/0.json")));
    // It keeps its lock, and takes no more CPU time.
    signal("SIGSTOP");
    for (const line of [
      sweep,
      "sweep --resume used",
      "run -p raft --transport sim --out used",
      "saturate -p raft --out used",
      "reproduce spanner-table3 --out used",
      "report used",
      "fuzz -p raft --out used",
      "test -p raft --out used",
    ])
      expect({ line, ...(await outcomeOf(line)) }).toMatchObject({
        line,
        code: 2,
        stderr: expect.stringMatching(/^paxbench: .*used: the folder is in use .*\n$/),
      });
  } finally {
    signal("SIGKILL");
    await ended;
  }
  expect((await outcomeOf("report used")).code).toBe(0);
  expect(readdirSync(join(folder, "used")).filter((name) => name.includes("lock"))).toEqual([]);
});

test.each([
  ["sweep", "runs/2.json", "2 runs in runs/; once there is space, use paxbench sweep --resume small-sweep"],
  ["run", "2-raft-commit.hgrm", "2 runs in result.json"],
])("on a full disk, %s names the file and counts the saved runs", async (command, file, saved) => {
  // Node's error for a failed write has no path.
  const preload = preloading(
    `${command}-disk.cjs`,
    `const fs = require("fs"), { writeFileSync } = fs;
    let isFull = false;
    fs.writeFileSync = (path, ...rest) => {
      if ((isFull ||= String(path).includes("${file}"))) throw Object.assign(new Error("ENOSPC"), { code: "ENOSPC" });
      writeFileSync(path, ...rest);
    };`,
  );
  const out = `small-${command}`;
  const load = `-p raft --transport sim --topology even-20ms --duration 500ms --warmup 0s --jobs 1 --repeat 4 --quiet --out ${out}`;
  const [code, stderr] = await start(`${command} ${load} --conflict ${command === "run" ? "0" : "0,1"}`, preload).ended;
  expect([code, ...stderr.trim().split("\n")]).toEqual([
    74,
    expect.stringMatching(`^paxbench: cannot write .*${out}/.*${file}: ENOSPC$`),
    `paxbench: ${out} is incomplete, with ${saved}`,
  ]);
  const resumed = await runCommand(["sweep", "--resume", out, "--no-report"], folder);
  expect(resumed.code).toBe(command === "sweep" ? 0 : 2);
});

test("a disk that has no room for the lock of a folder is no bad input", async () => {
  const preload = preloading(
    "inodes.cjs",
    'require("fs").writeFileSync = () => { throw Object.assign(new Error("ENOSPC"), { code: "ENOSPC" }); };',
  );
  expect(await start("run -p raft --transport sim --out no-lock", preload).ended).toEqual([
    74,
    expect.stringMatching(/^paxbench: cannot write .*paxbench-lock: ENOSPC\n$/),
  ]);
});

describe.skipIf(process.platform !== "linux")("a command", () => {
  test.each([
    "fuzz -p raft --seeds 1 --replicas 3 --partitions 1 --duration 2s --commands 1 --out no-fuzz",
    "test -p raft --only 'two replicas' --out no-test",
    "serve -p raft --listen 127.0.0.1:0 --data no-service",
    "replica --cluster one.yaml --id 0",
  ])("exits with 74 if no file can grow: %s", async (words) => {
    const [port] = await freePorts(1);
    writeFileSync(
      join(folder, "one.yaml"),
      `name: one\nprotocol: raft\ndurability: wal\ndata: no-journal\nreplicas: ["127.0.0.1:${port}"]\n`,
    );
    expect(inShell(`ulimit -f 0; paxbench ${words} 2>&1 >/dev/null; echo $?`)).toMatch(
      /^paxbench: cannot write .*no-.*: EFBIG.*\n74\n$/,
    );
  });

  test("exits with 74 if a page does not fit, and still gives its verdict", async () => {
    writeFileSync(join(folder, "wrong.mjs"), hearsay);
    symlinkSync("/dev/full", join(folder, "full.html"));
    const { code, stdout } = await runCommand(
      "fuzz -p ./wrong.mjs --seeds 1 --diagram full.html --json".split(" "),
      folder,
    );
    expect([code, JSON.parse(stdout).violations.length]).toEqual([74, 1]);
  });

  test("waits for a slow reader of what a protocol prints, and takes that for no hang", () => {
    writeFileSync(
      join(folder, "talker.mjs"),
      `import { isMainThread } from "node:worker_threads";
      import raft from "${new URL("../../protocols/raft/index.ts", import.meta.url).href}";
      let lines = isMainThread ? 0 : 100;
      const create = (...all) => {
        for (; lines > 0; lines--) console.log("x".repeat(9999));
        return raft.create(...all);
      };
      export default { ...raft, name: "talker", create };`,
    );
    const fuzz =
      "paxbench fuzz -p ./talker.mjs --seeds 1 --mode time --replicas 3 --partitions 1 --duration 2s --commands 1 --faults none --timeout 4s --out talk";
    expect(inShell(`${fuzz} 2>&1 | (read first; sleep 13; grep -c '^x\\{9999\\}$')`)).toBe("99\n");
    expect(JSON.parse(readFileSync(join(folder, "talk/fuzz.json"), "utf8")).violations).toEqual([]);
  });

  test("finds a hang in a loop that prints faster than its reader reads", () => {
    // Both pause to save CPU time. The loop prints up to 5 MB/s, and the reader takes up to 1 MB/s.
    writeFileSync(
      join(folder, "babbler.mjs"),
      `import { isMainThread } from "node:worker_threads";
      import raft from "${new URL("../../protocols/raft/index.ts", import.meta.url).href}";
      const create = (...all) => {
        const never = new Int32Array(new SharedArrayBuffer(4));
        while (!isMainThread) {
          console.log("x".repeat(9999));
          Atomics.wait(never, 0, 0, 2);
        }
        return raft.create(...all);
      };
      export default { ...raft, name: "babbler", create };`,
    );
    const fuzz = 'timeout 120 "$node" "$main" fuzz -p ./babbler.mjs --seeds 1 --mode time --timeout 2s --out babble';
    inShell(`${fuzz} 2>&1 | while [ -n "$(head -c 50000)" ]; do sleep 0.05; done`);
    expect(readFileSync(join(folder, "babble/fuzz.json"), "utf8")).toContain("no end after 2 s");
  });

  test("exits with 74 if a full disk takes the quorum, and --resume repeats that run", async () => {
    const [code] = await start(
      `sweep ${journaled} --duration 1s --vary valueBytes=16000 --out full`,
      `ulimit -f 400; NODE_OPTIONS="${waitingFor({ replies: 100 })}"`,
    ).ended;
    expect([code, accidentsIn("full")]).toEqual([74, ["unwritable"]]);
    const resumed = await runCommand(["sweep", "--resume", "full", "--no-report"], folder, { replies: 1 });
    expect([resumed.code, accidentsIn("full")]).toEqual([0, [null]]);
  });

  test("reports a suspension, and keeps its measurements after a hangup", async () => {
    const { signal, ended } = start(`run ${journaled} --duration 60s --out stopped`);
    await underLoad("stopped");
    signal("SIGSTOP");
    await setTimeout(1000);
    signal("SIGCONT");
    await underLoad("stopped");
    signal("SIGHUP");
    expect([(await ended)[0], accidentsIn("stopped")]).toEqual([130, ["suspended"]]);
  });

  test("goes on after a hangup if its output is a file, and without stderr", async () => {
    const { signal, ended } = start(
      `run ${journaled} --set valueBytes=500 --duration 1s --out detached >log 2>/dev/full`,
      `NODE_OPTIONS="${waitingFor({ afterFile: "hung-up", replies: 30 })}"`,
    );
    await underLoad("detached");
    signal("SIGHUP");
    writeFileSync(join(folder, "hung-up"), "");
    expect([(await ended)[0], accidentsIn("detached")]).toEqual([0, [null]]);
  });

  test("says in one line that stdout is full, and keeps its result", async () => {
    const { ended } = start(
      "run -p raft --transport sim --topology even-20ms --duration 1s --quiet --json --out mute >/dev/full",
    );
    expect(await ended).toEqual([74, expect.stringMatching(/^paxbench: cannot write standard output: ENOSPC.*\n$/)]);
    expect(accidentsIn("mute")).toEqual([null]);
  });
});
