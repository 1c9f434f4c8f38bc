/** A plug-in whose replicas agree only after one more request gets a warning, and one that never catches up fails. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { failures } from "../support/cases.ts";
import { folderWith } from "../support/saved.ts";
import { runCommand } from "../support/terminal.ts";
import { sampled } from "../support/wide.ts";

/** Replica 1 holds back the latest command. If it `catchesUp`, a command without requests releases that and itself. */
const holding = (catchesUp) =>
  folderWith({
    "sequencer.mjs": readFileSync(join(failures, "sequencer.mjs"), "utf8"),
    "holding.mjs": `
import sequencer from "./sequencer.mjs";
export default {
  ...sequencer,
  create(env, effects) {
    const held = [];
    const execute = (command) => {
      const isEmpty = command.payload.end === command.payload.start;
      held.push(command);
      while (held.length > (env.self !== 1 || (isEmpty && ${catchesUp}) ? 0 : 1)) effects.execute(held.shift());
    };
    const methods = ["send", "broadcast", "setTimer", "forward", "persist", "commit"];
    const bound = Object.fromEntries(methods.map((name) => [name, (...given) => effects[name](...given)]));
    return sequencer.create(env, { ...bound, execute });
  },
};`,
  });

const runOn = async (transport, catchesUp) => {
  const flags = `--transport ${transport} --set ask=leader --warmup 0s --duration 200ms --clients 1 --set think=5ms --no-report --json`;
  const { code, stdout } = await runCommand(["run", "-p", "./holding.mjs", ...flags.split(" ")], holding(catchesUp));
  const [{ checks, warnings }] = JSON.parse(stdout).runs;
  return { code, converged: checks.converged, isWarned: warnings.some(({ rule }) => rule === "noop") };
};

sampled(
  test,
  ["sim", "inproc", "tcp"],
  (transport) => transport !== "tcp",
)("run warns with %s", async (transport) => {
  expect(await runOn(transport, true)).toEqual({ code: 0, converged: true, isWarned: true });
});

test("a replica that is repaired only when it proposes something fails", async () => {
  const synod = readFileSync(new URL("../../docs/examples/synod.ts", import.meta.url), "utf8");
  const folder = folderWith({
    "idle.ts": synod.replace("onTimer: propose,", "onTimer() { if (queue.length > 0) propose(); },"),
    "gap.yaml": "{ name: gap, steps: [{ at: 200ms, isolate: 2 }, { at: 700ms, heal: all }] }",
  });
  const flags =
    "--transport sim --topology even-20ms --replicas 3 --warmup 0s --duration 3s --clients 1 --set ask=leader";
  const { stdout } = await runCommand(
    `run -p ./idle.ts ${flags} --scenario gap.yaml --no-report --json`.split(" "),
    folder,
  );
  expect(JSON.parse(stdout).runs[0].checks.converged).toBe(false);
});

sampled(test, ["sim", "inproc"])("a replica that never catches up fails with %s", async (transport) => {
  expect(await runOn(transport, false)).toMatchObject({ code: 1, isWarned: false });
});

test.each([
  "test -p ./holding.mjs --only three",
  "fuzz -p ./holding.mjs --mode time --seeds 1 --replicas 3 --partitions 1",
])("%s warns, and names the no-op", async (words) => {
  const ended = await runCommand(words.split(" "), holding(true));
  expect(ended).toMatchObject({ code: 0, stdout: expect.stringMatching(/one more request.*propose a no-op/) });
  expect(await runCommand(words.split(" "), holding(false))).toMatchObject({ code: 1 });
});
