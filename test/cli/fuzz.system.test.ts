import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { findingMeaning } from "../../src/report/spacetime/finding.ts";
import { runCommand } from "../support/terminal.ts";
import { hearsay } from "../support/hearsay.ts";
import { expectMessage, expectRefusal } from "../support/refusal.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-fuzz-"));
afterAll(() => rmSync(folder, { recursive: true }));

const paxbench = (line: string) => runCommand(line.split(" "), folder);

beforeAll(() => {
  writeFileSync(join(folder, "hearsay.mjs"), hearsay);
});

describe("paxbench fuzz", () => {
  it("tests several protocols in turn, each with its own options, and fails if any does", async () => {
    const { code, stdout } = await paxbench(
      "fuzz -p hearsay.mjs,r=raft --set r.preVote=true --seeds 1 --mode time --duration 2s --commands 5 --out both --json",
    );
    const [broken, sound] = JSON.parse(stdout).results;
    expect(code).toBe(1);
    expect(broken.violations[0].replay).not.toContain("preVote");
    expect(sound).toMatchObject({ protocol: "r", seeds: 1, violations: [] });
    expect(JSON.parse(readFileSync(join(folder, "both", "r", "fuzz.json"), "utf8"))).toEqual(sound);
  });

  it("draws and keeps its first failure, and both its replay and its file show the same again", async () => {
    const { code, stdout } = await paxbench("fuzz -p ./hearsay.mjs --seeds 3 --json");
    expect(code).toBe(1);
    const [first, second] = JSON.parse(stdout).violations;
    expect(first.diagram).toBe(join("results", "fuzz", `hearsay-${first.seed}.html`));
    expect(second?.diagram).toBeUndefined();
    const drawn = readFileSync(join(folder, first.diagram), "utf8");
    expect(drawn).toContain(first.replay);
    const last = first.story
      .join("\n")
      .match(/^ *\d+\./gm)
      .at(-1)
      .trim();
    expect(drawn.match(/(?<=class="step"[^>]*>)[^<]*/g).at(-1)).toBe(last);

    const again = await paxbench(`${first.replay.replace("paxbench ", "")} --diagram again.html`);
    expect(again.code).toBe(1);
    expect(again.stdout).toContain(`diagram of seed ${first.seed}: again.html`);
    expect(readFileSync(join(folder, "again.html"), "utf8")).toBe(drawn);

    const kept = await paxbench(`fuzz --case ${first.case} --json`);
    expect(kept.code).toBe(1);
    expect(JSON.parse(kept.stdout).violations).toMatchObject([
      { seed: first.seed, kind: first.kind, detail: first.detail, replay: `paxbench fuzz --case ${first.case}` },
    ]);

    const other = `fuzz --case ${first.case} -p other=./hearsay.mjs --set keys=3`;
    expect(JSON.parse((await paxbench(`${other} --json`)).stdout).violations[0].replay).toBe(`paxbench ${other}`);
  });

  it.each(["time", "steps"])("shows the same of a file that an earlier version kept in the mode %s", async (mode) => {
    const text = readFileSync(new URL(`../fixtures/cases/hearsay-${mode}.json`, import.meta.url), "utf8");
    writeFileSync(join(folder, "kept.json"), text);
    const { stdout } = await paxbench("fuzz --case kept.json --json");
    expect(JSON.parse(stdout).violations).toMatchObject([JSON.parse(text).finding]);
  });

  it("says what is wrong with such a file, and where", async () => {
    writeFileSync(join(folder, "other.json"), '{"schema": "x"}');
    expectRefusal(await paxbench("fuzz --case other.json"), "other.json:1:12");
    expectRefusal(await paxbench("fuzz"), "--protocol");
  });

  it.each([[[]], [[[0]]], [[[], [], []]]])("refuses a file with the round trips %j", async (rttMs) => {
    const kept = JSON.parse(readFileSync(new URL("../fixtures/cases/hearsay-time.json", import.meta.url), "utf8"));
    writeFileSync(join(folder, "near.json"), JSON.stringify({ ...kept, run: { ...kept.run, rttMs } }));
    expectRefusal(await paxbench("fuzz --case near.json"), "run.rttMs");
  });

  it("says how many seeds it leaves alone once enough fail", async () => {
    const { code, stdout } = await paxbench("fuzz -p ./hearsay.mjs --seeds 1000 --replicas 3");
    expect(code).toBe(1);
    const run = Number(/^hearsay: (\d+) seeds/m.exec(stdout)?.[1]);
    expect(stdout).toContain(`- stopped early: ${1000 - run} of 1000 seeds were not run\n`);
  });

  it("prints the verdict first, and the kinds of faults only with --verbose", async () => {
    const words = "fuzz -p raft --seeds 1 --mode time --commands 5";
    expect((await paxbench(words)).stdout).toMatch(
      /^✓ no violation found\nraft: 1 seed with .* --verbose\nA pass is no proof.*\n$/,
    );
    expect((await paxbench(`${words} --verbose`)).stdout).toMatch(/^injected faults: \d+ /m);
  });

  it("draws a run in which nothing was found, if asked to", async () => {
    const { code } = await paxbench(
      "fuzz -p multipaxos --seed 4 --seeds 1 --commands 2 --faults none --diagram sound/run.html",
    );
    expect(code).toBe(0);
    expect(readFileSync(join(folder, "sound/run.html"), "utf8")).toContain("No check failed");
  });

  it("tells what it found, though the diagram cannot be written", async () => {
    const { code, stdout, stderr } = await paxbench("fuzz -p ./hearsay.mjs --seeds 1 --diagram hearsay.mjs/x.html");
    expect(code).toBe(1);
    expect(stdout).toMatch(
      /^✗ seed \d+: .*\n.*\n[^]*  Steps \d+ and \d+ [^]*\n  A request is named .*\n  replay: paxbench fuzz /,
    );
    expectMessage(stderr, "--diagram hearsay.mjs/x.html");
  });

  it("prints one failure of each check, and counts the others", async () => {
    const { stdout } = await paxbench("fuzz -p ./hearsay.mjs --seeds 12 --out counted");
    const { violations } = JSON.parse(readFileSync(join(folder, "counted/fuzz.json"), "utf8"));
    const byKind = [...Map.groupBy(violations, ({ kind }) => kind).values()];
    expect(violations.length).toBeGreaterThan(byKind.length);
    expect(stdout.match(/^✗ .*/gm)).toEqual(
      byKind.map(([{ seed, kind }]) => `✗ seed ${seed}: ${findingMeaning(kind)}`),
    );
    const counts = byKind.flatMap(({ length }) => (length > 1 ? String(length - 1) : []));
    expect(stdout.match(/\d+(?= more seed)/g)).toEqual(counts);
  });

  it("says so when its replay finds nothing", async () => {
    writeFileSync(
      join(folder, "moody.mjs"),
      `
import sound from "${new URL("../../protocols/multipaxos/index.ts", import.meta.url).href}";
let lives = 0;
const create = (...given) => {
  if (++lives > 60) throw new Error("tired");
  return sound.create(...given);
};
export default { ...sound, name: "moody", create };`,
    );
    const { code, stdout } = await paxbench("fuzz -p ./moody.mjs --seeds 100 --replicas 3");
    expect(code).toBe(1);
    expect(stdout).toMatch(/^! the replay of seed \d+ finds nothing: /m);
  });

  it.each([
    ["--faults 99", "--faults"],
    ["--partitions 17", "--partitions"],
    ["--no-spread", "--no-spread"],
    ["--partitions 2 --read-by local", "--partitions"],
    ["--mode wild", "--mode"],
    ["--mode gateways --read-by local", "--mode"],
    ["--mode steps --duration 3s", "--duration"],
    ["--commands 0", "--commands"],
    ["--diagram hearsay.mjs/x.html", "--diagram"],
  ])("says in a line what is wrong with %s", async (flags, subject) => {
    const { code, stderr } = await paxbench(`fuzz -p multipaxos --seeds 1 ${flags}`);
    expect(code).toBe(2);
    expectMessage(stderr, subject, /\d+(?= faults)/g);
  });
});
