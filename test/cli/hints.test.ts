import { expect, test } from "vitest";
import commands from "../../src/cli/commands/index.ts";
import { argumentHint, flagHint } from "../../src/cli/hints.ts";
import { wrapped } from "../../src/cli/errors.ts";
import { misplacedName, unknownCommand } from "../../src/cli/misplaced-names.ts";
import { joinLists } from "../../src/cli/oclif.ts";
import { planOf } from "../../src/bench/plan/plan.ts";
import { flagsOf } from "../support/flags.ts";
import { parseThreshold } from "../../src/bench/analysis/threshold.ts";

const parsed = (line: string) => {
  const [name, ...words] = line.split(" ");
  return { name: name!, flags: commands[name as "run"].flags, words };
};

const expectHint = (hint: string, meant: string): void => {
  expect(hint).toContain(meant);
  expect(hint).toMatchSnapshot();
};

test.each([
  ["run --reads 0.9", "--set reads=0.9"],
  ["run --batch=1", "--set batch=1"],
  ["run --preVote --json", "--set preVote=VALUE"],
  ["run --nodes 5", "--replicas"],
  ["run --node-count 5", "--replicas"],
  ["run --time-limit 5", "--duration"],
  ["test --time-limit 5", "--duration"],
  ["test --bin ./node", "-p exec:./node"],
  ["sweep --paper", "paxbench report results/latest --paper"],
  ["fuzz -n 5", "--replicas"],
  ["run --sim", "--transport sim"],
  ["sweep --simulated", "--transport sim"],
  ["run --fsync", "--durability fsync"],
  ["run --raft", "-p raft"],
  ["run --vary conflict=0,1", "paxbench sweep --vary"],
  ["rank --sim", "--simulate"],
  ["report --format pdf", "--paper"],
  ["run --latency 0.1s", "--topology even-100ms"],
  ["sweep --rtt 10ms,0.1s", "--topology even-10ms,even-100ms"],
  ["run --read-percent 90", "reads=90%"],
  ["rank --loss 1", "packetLoss=1%"],
  ["run --rtt 30", "--topology even-30ms"],
  ["run --value-size 4KiB", "--set valueBytes=4KiB"],
  ["run --election-timeout 300", "--set electionTimeout=300"],
  ["run --connections per-client", "--set connections=per-client"],
  ["run --connections 50", "--clients"],
  ["run --crash", "--scenario leader-crash"],
  ["run --csv", "runs.csv"],
  ["run --duraton 3s", "--duration"],
])("%s suggests %s", async (line, meant) => {
  const { flags, words } = parsed(line);
  expectHint(await flagHint(words[0]!.split("=")[0]!, flags, words), meant);
});

test.each(["check --reads 0.9", "check --servers 5", "run --constructor"])("%s suggests nothing", async (line) => {
  const { flags, words } = parsed(line);
  expect(await flagHint(words[0]!, flags, words)).toBe("");
});

test.each([
  ["sweep conflict-rate", "--plan conflict-rate"],
  ["run conflict-rate", "paxbench sweep --plan conflict-rate"],
  ["run raft,epaxos", "-p raft,epaxos"],
  ["run leader-crash", "--scenario leader-crash"],
  ["rank us-east-1,europe-west1", "--sites us-east-1,europe-west1"],
  ["run paxos", "-p multipaxos"],
  ["run tcp", "--transport tcp"],
  ["sweep conflict=0,1", "--vary conflict=0,1"],
  ["run clients=4", "--clients 4"],
  ["run reads=0.9", "--set reads=0.9"],
])("%s suggests %s", (line, meant) => {
  const { flags, words } = parsed(line);
  expectHint(argumentHint(words, flags, words), meant);
});

test.each([
  ["run --workload conflict-rate", "use paxbench sweep --plan conflict-rate"],
  ["sweep --workload=client-scaling", "use --plan client-scaling"],
  ["sweep --plan atlas-fig4", "use paxbench reproduce atlas-fig4"],
  ["reproduce failover", "use paxbench sweep --plan failover"],
  ["run -p raft,zipf", "use --workload zipf"],
  ["run -p tcp", "use --transport tcp"],
  ["run -p every", "use -p all"],
  ["run --sites aws-33", "use --topology aws-33"],
  ["run --workload reads", "use --set reads=VALUE"],
  ["sweep --plan saturate", "see paxbench saturate --help"],
  ["run --set clients=4", "use --clients 4"],
  ["sweep --vary nodes=3,5", "use --vary replicas=3,5"],
  ["sweep --plan conflict", undefined],
  ["sweep --vary clients=1,2 --set conflict=1 --costs chain-osdi04", undefined],
  ["run -p ./own.ts --set clients=4", undefined],
  ["report -p capacity", undefined],
])("the remedy for a misplaced name in %s is: %s", async (line, remedy) => {
  const { name, flags, words } = parsed(line);
  expect((await misplacedName(name, flags, words))?.split("; ")[1]).toBe(remedy);
});

test.each(["raft", "-p raft", "-p raft run"])("paxbench %s suggests the command", (line) => {
  const [name, ...rest] = line.split(" ");
  expect(unknownCommand(name!, rest)).toMatch(/paxbench run -p raft$/);
});

test("a message is wrapped between words, but not within a command", () => {
  expect(wrapped("the result is incomplete; use paxbench sweep --resume 'a, b', or start again", 20)).toBe(
    "the result is\n  incomplete; use\n  paxbench sweep --resume 'a, b',\n  or start again",
  );
});

test("sites that are separated by spaces suggest commas", () => {
  const { flags, words } = parsed("rank --sites CA VA EU");
  expectHint(argumentHint(["VA", "EU"], flags, words), "--sites CA,VA,EU");
});

test.each([
  ["-p omnipaxos, epaxos, raft --json", "-p omnipaxos,epaxos,raft --json"],
  ["--vary clients=1 , 2 ,4", "--vary clients=1,2,4"],
  ["--set a=x, b=y", "--set a=x, b=y"],
  ["-p raft, --json", "-p raft, --json"],
  ["one, two", "one, two"],
])("%s is read as %s", (typed, read) => expect(joinLists(typed.split(" "))).toEqual(read.split(" ")));

test("a comma at the end of a list of protocols is ignored", async () => {
  const { protocols } = await planOf(flagsOf({ protocol: ["raft,", "other=raft"] }), ".");
  expect(protocols.map(({ name }) => name)).toEqual(["raft", "other"]);
});

test.each([
  ["sweep --vary rtt=10ms,50ms", "--topology even-10ms,even-50ms"],
  ["run --set size=1024", "--set valueBytes=1024"],
  ["run --set ops=1000", "--duration?"],
])("%s is only asked whether it means %s", async (line, meant) => {
  const { name, flags, words } = parsed(line);
  expect(await misplacedName(name, flags, words)).toContain(meant);
});

test("a hint does not lead to a second error", async () => {
  expect(unknownCommand("--plan", ["conflict-rate"])).toContain("paxbench sweep --plan conflict-rate");
  expect(unknownCommand("--verison", [])).toContain("--version");
  const { flags, words } = parsed("serve --size 5");
  expect(await flagHint("--size", flags, words)).not.toContain("valueBytes");
});

test("a workload's property is not blamed for another flag's error", async () => {
  const { name, flags, words } = parsed(
    "run --workload ycsb --set workload=site.ycsb.workloads.CoreWorkload --clients 0",
  );
  expect(await misplacedName(name, flags, words)).toBeUndefined();
});

test.each([
  ["compare raft epaxos", "paxbench run -p raft,epaxos"],
  ["run --clients 1-64", "paxbench sweep --clients 1..64"],
  ["sweep --conflict 0..100", "--conflict 0,10%,50%,100%"],
])("the refusal of %s shows %s", async (line, meant) => {
  const { name, flags, words } = parsed(line);
  expect(await misplacedName(name, flags, words)).toContain(meant);
});

test("a threshold on a bare percentile is told the two metrics that it may mean", () => {
  expect(() => parseThreshold("p99<200ms")).toThrow(/\(did you mean response.p99, or worstSite.response.p99\?\)$/);
});
