import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { UsageError } from "paxbench";
import { protocolSuite } from "paxbench/testing";
import { costsOf } from "../../../src/bench/plan/draft/cost-file.ts";
import type { RunFlags } from "../../../src/bench/plan/state/flags.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { runsOf } from "../../../src/bench/plan/planned.ts";
import { replayOf } from "../../../src/bench/plan/replay.ts";
import { flagsOf } from "../../support/flags.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-alias-"));
afterAll(() => rmSync(folder, { recursive: true }));
const raft = new URL("../../../protocols/raft/index.ts", import.meta.url).href;
for (const name of ["raft.ts", "a=b.ts"]) writeFileSync(join(folder, name), `export { default } from "${raft}";`);

const planFor = (given: Partial<RunFlags>) => planOf(flagsOf(given), folder);

describe("an alias", () => {
  it("is a protocol's name and title, so that variants of one stand side by side", async () => {
    const { protocols } = await planFor({ protocol: ["new=./a=b.ts,old=./raft.ts", "raft", "fast=epaxos", "epaxos"] });
    expect(protocols.map(({ name, title }) => [name, title])).toEqual([
      ["new", "new"],
      ["old", "old"],
      ["raft", "Raft"],
      ["fast", "fast"],
      ["epaxos", "EPaxos"],
    ]);
  });

  it("addresses the options of one variant, above what is said to all", async () => {
    const plan = await planFor({
      protocol: ["new=./raft.ts,old=./raft.ts,raft"],
      set: ["new.keep=7", "keep=8", "raft.keep=9", "old.preVote=false"],
    });
    expect(plan.protocols.map(({ options }) => [options["keep"], options["preVote"]])).toEqual([
      [7, true],
      [8, false],
      [9, true],
    ]);
    expect(runsOf(plan).map((run) => replayOf(plan, run).replace(/ --seed.*none/, ""))).toEqual([
      "paxbench run --protocol new=./raft.ts --set new.keep=7 --set keep=8",
      "paxbench run --protocol old=./raft.ts --set keep=8 --set old.preVote=false",
      "paxbench run --protocol raft --set keep=8 --set raft.keep=9",
    ]);
  });

  it("leaves a protocol the CPU costs that a file has for it, unless the file has the alias", async () => {
    const { protocols } = await planFor({ protocol: ["new=raft"] });
    const file = { name: "", source: "", costs: { turn: 1 }, load: {}, judge: {} };
    const turn = (own: object): number => costsOf({ ...file, protocols: { ...own } }, protocols[0]!, "none").turn;
    expect([turn({}), turn({ raft: { turn: 2 } }), turn({ raft: { turn: 2 }, new: { turn: 3 } })]).toEqual([1, 2, 3]);
  });

  it("names the protocol in what the cases say, and its options", async () => {
    await expect(protocolSuite("new=raft", { options: { "new.keep": "x" } })).rejects.toThrow(/^new: keep=x: allowed:/);
    await expect(protocolSuite("new=raft", { options: { "old.keep": "7" } })).rejects.toThrow(
      /^new has no option old\.keep: allowed: /,
    );
  });
});

describe("one line tells of", () => {
  const cases: readonly (readonly [string, string, RegExp])[] = [
    ["no alias", "=./raft.ts", /^--protocol =\.\/raft\.ts: "" is not an alias; allowed: a word of letters/],
    ["an alias with a space", "x y=raft", /^--protocol x y=raft: "x y" is not an alias/],
    ["an alias that is given twice", "a=./raft.ts,a=./a=b.ts", /^--protocol: .* are both named "a", /],
    ["a comma", "a,b=raft", /^unknown protocol "a"; give a path/],
    ["a built-in protocol's name", "epaxos=./raft.ts", /^--protocol epaxos=\.\/raft\.ts: epaxos is built in; /],
    ["an external system's name", "etcd=./raft.ts", /^--protocol etcd=\.\/raft\.ts: etcd is an external system; /],
    ["an external system with an alias", "x=etcd", /^--protocol x=etcd: etcd is external and keeps its name; /],
    ["an alias of nothing", "x=", /^--protocol x=: the alias stands for nothing; write x=PROTOCOL$/],
    [
      "two variants without an alias",
      "./a=b.ts,./raft.ts",
      /are both named "raft", .*; give one of them an alias, such as other=/,
    ],
  ];
  it.each(cases)("%s", async (_, protocol, message) => {
    const mistake: unknown = await planFor({ protocol: [protocol] }).catch((error: unknown) => error);
    expect(mistake).toBeInstanceOf(UsageError);
    expect((mistake as UsageError).message).toMatch(message);
    expect((mistake as UsageError).message).not.toContain("\n");
  });
  it("an option that the variant lacks", () =>
    expect(planFor({ protocol: ["new=raft"], set: ["new.retry=1"] })).rejects.toThrow(
      /^--set new\.retry: new has no such option; allowed: .*keep/,
    ));
});
