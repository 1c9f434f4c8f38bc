/** Campaigns in parts, as users start them. */
import { mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { runCommand } from "../support/terminal.ts";
import { hearsay } from "../support/hearsay.ts";
import { rowsWith, sampled } from "../support/wide.ts";
import { launcher, runNode } from "../support/command.ts";
import { expectMessage, expectRefusal } from "../support/refusal.ts";

const folder = realpathSync(mkdtempSync(join(tmpdir(), "paxbench-shards-")));
afterAll(() => rmSync(folder, { recursive: true }));

const paxbench = (words: string) => runCommand(words.split(" "), folder);

/** The manifest says when a folder was made, and by which command. */
const filesIn = (path: string) =>
  Object.fromEntries(
    readdirSync(join(folder, path), { recursive: true, encoding: "utf8" })
      .filter((name) => name !== "manifest.json" && statSync(join(folder, path, name)).isFile())
      .map((name) => [name, readFileSync(join(folder, path, name), "latin1")]),
  );

const expectRefused = async (words: string, subject: string) => expectRefusal(await paxbench(words), subject);

describe("shards of a sweep", () => {
  const sweep =
    "sweep --plan asked.yaml -p raft,epaxos --transport sim --duration 200ms --warmup 0s --clients 2 --set think=5ms --repeat 1 --history";

  beforeAll(async () => {
    writeFileSync(
      join(folder, "asked.yaml"),
      "name: asked\nquestion: Whose tail is best?\nmeasure: response.p99\nvary: { conflict: [0, 0.5] }\n",
    );
    for (const flags of ["--out whole", ...[0, 1, 2].map((part) => `--shard ${part}/3 --out s${part} --no-report`)]) {
      const { code, stderr } = await paxbench(`${sweep} ${flags}`);
      if (code !== 0) throw new Error(stderr);
    }
  }, 300_000);

  it("merge into the bytes of one sweep, in any order", async () => {
    expect(await paxbench("report s2 s0 s1 --out merged")).toMatchObject({ code: 0, stderr: "" });
    expect(Object.keys(filesIn("whole"))).toEqual(expect.arrayContaining(["report.html", "3-epaxos-history.jsonl"]));
    expect(filesIn("merged")).toEqual(filesIn("whole"));
  });

  it("keep the plan's question and measure, as a later report does", async () => {
    expect((await paxbench("report whole --out again")).code).toBe(0);
    for (const path of ["whole", "again"])
      expect(filesIn(path)["findings.md"]).toMatch(/^# Whose tail is best\?\n[^]*p99 latency in ms/i);
  });

  it("that are missing are named, and --resume runs them", async () => {
    const { code, stderr } = await paxbench("report s0 s2 --out most");
    expect(code).toBe(0);
    expect(stderr).toContain("1 of 3 shards is missing: 1; this runs the rest: paxbench sweep --resume most");
    expect(JSON.parse(filesIn("most")["result.json"]!).incomplete).toBe(true);
    expect((await paxbench("sweep --resume most")).code).toBe(0);
    expect(filesIn("most")).toEqual(filesIn("whole"));
  });

  it("may be empty, and do not mix with those of another sweep", async () => {
    expect((await paxbench(`${sweep} --shard 9/9 --out empty`)).code).toBe(0);
    await expectRefused("report s0 empty --out mixed", "empty");
    await expectRefused("report s0 s0 --out mixed", "s0");
    await expectRefused(`${sweep} --shard 1/3 --out s2`, "--out s2");
  });
});

describe("shards of fuzz", () => {
  beforeAll(() => writeFileSync(join(folder, "hearsay.mjs"), hearsay));

  sampled(
    it,
    [
      ["finds nothing", "raft", "-p raft --seed 5 --seeds 4 --mode time --duration 2s --commands 5", 0, 0],
      ["stops at its tenth failure", "hearsay", "-p ./hearsay.mjs --seeds 20 --mode steps", 1, 10],
    ],
    rowsWith("raft"),
  )("merge into the bytes of one campaign that %s", async (_, name, flags, code, violations) => {
    // The shards share a thread, which the whole campaign must not.
    expect((await runNode([launcher, ...`fuzz ${flags} --out ${name}`.split(" ")], folder)).code).toBe(code);
    for (const part of [1, 2, 3]) expect((await paxbench(`fuzz ${flags} --shard ${part}/3`)).code).toBe(code);
    const [first, second, third] = [1, 2, 3].map((part) => `results/fuzz/${name}-shard-${part}-of-3`);
    const merged = await paxbench(`report ${third} ${first} ${second} --out ${name}-merged --json`);
    expect([merged.code, JSON.parse(merged.stdout).violations.length]).toEqual([code, violations]);
    expect(Object.keys(filesIn(name)).length).toBe(violations === 0 ? 1 : 3);
    expect(filesIn(`${name}-merged`)).toEqual(filesIn(name));
  });

  it("that are missing leave the verdict open, and other folders are refused", async () => {
    const campaign = "fuzz -p raft --seeds 1 --mode time --duration 2s --commands 5";
    expect((await paxbench(`${campaign} --shard 1/2 --out one`)).code).toBe(0);
    expect((await paxbench(`${campaign} --shard 2/2 --out none`)).code).toBe(0);
    const { code, stderr } = await paxbench("report none --out half");
    expect(code).toBe(3);
    expectMessage(stderr, "1 of 2");
    await expectRefused("report one half", "half");
    await expectRefused("report one none --out one", "--out one");
    // The message names one of the folders that earlier tests have left.
    expectRefusal(await paxbench("fuzz -p raft --seeds 1 --out ."), "--out .", /(?<=has )[^;]+/g);
    writeFileSync(join(folder, "none", "shard.json"), "{}");
    await expectRefused("report one none", "none/shard.json");
  });
});
