import { describe, expect, test } from "vitest";
import { UsageError } from "paxbench";
import { header } from "../../../src/report/terminal/header.ts";
import { planSweep } from "../../../src/bench/sweep/plan.ts";
import { withStatedTopology } from "../../../src/bench/plan/migrations/stored-settings.ts";
import type { RunFlags } from "../../../src/bench/plan/state/flags.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { runsOf } from "../../../src/bench/plan/planned.ts";
import { replayOf } from "../../../src/bench/plan/replay.ts";
import { topologyNames } from "../../../src/bench/plan/draft/topology.ts";
import { ageOf } from "../../../src/bench/result/topology-age.ts";
import { conditions } from "../../../src/bench/result/conditions.ts";
import { compareResults } from "../../../src/bench/analysis/comparison.ts";
import { run } from "../../report/fixture.ts";
import { flagsOf } from "../../support/flags.ts";
import { saved } from "../../support/saved.ts";
import { simulation } from "../../support/kinds.ts";

const [aws, formerAws] = ["aws-33", "fantoch-aws-19-2020-06-05"];
const three = "us-east-1,eu-west-1,ap-northeast-1";
const matrix = () => saved(",A,B,C+,D\nA,0,1,2,3\nB,1,0,4,5\nC+,2,4,0,6\nD,3,5,7,0\n", "mine.csv");
const planFor = (given: Partial<RunFlags>) => planOf(flagsOf(given), ".");

test("the replicas stand at the named sites of a user's matrix, in that order", async () => {
  const plan = await planFor({ topology: matrix(), sites: "d, C+,a", leader: "A" });
  expect(plan).toMatchObject({ replicas: 3, sites: ["D", "C+", "A"], initialLeader: 2 });
  expect(plan.topology!.rttMs).toEqual([
    [0, 7, 3],
    [6, 0, 2],
    [3, 2, 0],
  ]);
});

test.each([
  [{ topology: "even-50ms" }, 5, 50],
  [{ topology: "even-0.5ms", replicas: "7" }, 7, 0.5],
  [{ topology: "even-10ms@A+B+C", replicas: "7" }, 7, 10],
  [{ topology: "even-10ms@A+S6", replicas: "9" }, 9, 10],
  [{ topology: "even-50ms@E", sites: "A,B" }, 2, 50],
])("%j has %i replicas, %d ms apart", async (flags, replicas, ms) => {
  const plan = await planFor(flags);
  expect(plan.replicas).toBe(replicas);
  expect(new Set(plan.topology!.rttMs.flat())).toEqual(new Set([0, ms]));
});

test("each built-in topology is made up, or has an age that a header shows", () => {
  const madeUp = /^(?:lan|even|chain|craq|mencius|spanner)/;
  const names = topologyNames();
  expect(names.filter((name) => madeUp.test(name) === (ageOf(name) !== undefined))).toEqual([]);
  expect(header([{ ...run(0), topology: `${formerAws}@us-east-1` }], [], "verbose")).toMatch(/measured in 2020/);
  expect(header([{ ...run(0), topology: "swiftpaxos-aws-13" }])).toMatch(/unknown year/);
  expect(header([{ ...run(0), topology: formerAws, distances: "of a file" }])).not.toMatch(/measured in/);
});

test("a stored sweep whose regions had the former round trips names them in its replays", async () => {
  const named = await planFor({ sites: three, topology: formerAws });
  const plan = withStatedTopology({ ...named, typed: { ...named.typed, topology: undefined } });
  expect(replayOf(plan, runsOf(plan)[0]!)).toContain(`--topology ${formerAws} `);
  const today = await planFor({ sites: three });
  expect(withStatedTopology(today)).toBe(today);
});

test("spares take the last sites, and clients may be elsewhere", async () => {
  const plan = await planFor({ topology: `${matrix()}@B+A`, sites: "D,C+,A", spares: "1", replicas: "2" });
  expect(plan).toMatchObject({ replicas: 2, sites: ["D", "C+", "A", "B"], topology: { clients: [3, 2] } });
});

test.each([
  [three, aws],
  ["US-EAST-1+us-west-1+us-west-2", aws],
  ["us-east1,us-west1,us-west2", "fantoch-gcp-20"],
  ["ap-northeast-2,ap-northeast-1,eu-central-2", "aws-33"],
  ["eastus,westeurope,japaneast", "azure-2026"],
])("without a topology %s are found in %s, also for live runs", simulation, async (sites, name) => {
  const plan = await planFor({ sites, transport: "inproc" });
  expect(plan.topology).toMatchObject({ name, sites: sites.toLowerCase().split(/[,+]/) });
  expect(replayOf(plan, runsOf(plan)[0]!).replaceAll("'", "")).toContain(` --sites ${sites} `);
});

test.each<[Partial<RunFlags>, RegExp]>([
  [
    { sites: "us-east-1,eu-wset-1" },
    /has no site "eu-wset-1" \(did you mean eu-west-1\?\); allowed: .* paxbench list aws-33 /,
  ],
  [{ sites: "europe-wst1,asia-est1" }, /fantoch-gcp-20 has no site "europe-wst1" \(did you mean europe-west1\?\)/],
  [{ sites: "us-east-1,eu-west-1,asia-east1" }, /us-east-1 is a region of AWS and asia-east1 one of GCP; use/],
  [{ sites: "us-east1,eu-west-1,eu-west-2" }, /us-east1 one of GCP \(did you mean us-east-1\?\)/],
  [{ sites: "Paris,Rome" }, /not regions of AWS, GCP or Azure; use .*paxbench list.* --topology NAME\|FILE$/],
  [{ sites: "OR,JP,VA" }, /did you mean --topology epaxos/],
  [{ sites: "us-west2,us-south1,us-east4" }, /no site "us-south1"; allowed: .* measured in 2019/],
  [{ sites: "us-west2,europe-west9" }, /no site "europe-west9"; allowed: .* measured in 2019/],
  [{ sites: three, topology: "lan-10gbps@S7" }, /did you mean --topology aws-33/],
  [{ sites: "5" }, /did you mean --replicas 5\?/],
  [{ sites: "us-east-1,,eu-west-1" }, /has no site ""/],
  [{ sites: three, scenario: "down@us-west-1" }, /no replica is there; allowed: us-east-1, /],
  [{ sites: "us-east-1" }, /one site gets one replica; name two sites or more/],
  [{ sites: three, replicas: "5" }, /3 sites for --replicas 5; allowed: 5 sites, or no --replicas$/],
  [{ sites: three, replicas: "3", spares: "1" }, /3 sites for --replicas 3 and --spares 1; allowed: 4 sites/],
  [{ sites: three, spares: "3" }, /each spare takes one of the sites/],
  [{ sites: three, leader: "us-west-1" }, /^--leader us-west-1: allowed: a site \(us-east-1, eu-west-1, ap-/],
  [{ sites: `${three}@asia-south1` }, /regions of one cloud/],
  [{ sites: `${three}@0` }, /0 is no region/],
  [{ sites: "A,B@A+F", topology: "even-10ms" }, /^--sites A,B@A\+F: no site "F"/],
  [{ sites: "A,B@A", topology: "even-10ms@B" }, /allowed: an @ in one of the two flags$/],
  [{ sites: three, topology: "epaxos5-aws-2020" }, /has no site "us-east-1" \(did you mean --topology aws-33/],
  [{ sites: three, topology: "lan" }, /lan has no sites of its own/],
  [{ sites: three, cluster: "cluster.yaml", protocol: [], transport: undefined }, /^--sites with --cluster: /],
  [{ sites: three, protocol: ["etcd"], transport: undefined }, /etcd is external/],
  [{ topology: three }, /did you mean --sites us-east-1,eu-west-1,ap-northeast-1\?/],
])("%j is refused in one line", simulation, async (flags, message) => {
  const error = await planFor(flags).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(UsageError);
  expect((error as Error).message).toMatch(message);
  expect((error as Error).message).not.toContain("\n");
});

const plansOf = async (plan: string | undefined, typed: Partial<RunFlags>, vary: string[] = []) => {
  const given = { flags: flagsOf(typed), typed: new Set(["protocol", ...Object.keys(typed)]), vary, plan };
  return (await planSweep(given, ".")).points.map((point) => point.plan);
};

describe("in a sweep", () => {
  test.each([
    [{ sites: three }, [3, 5], 3],
    [{ sites: "A,B,C,D,E", topology: "even-10ms" }, [3, 5, 7], 5],
    [{ sites: "A,B,C", topology: "even-10ms@E", spares: "1" }, [3, 5], 1],
  ])("the refusal of %j with %j replicas shows flags that work", async (flags, sizes, clients) => {
    const refusal = await plansOf(undefined, { ...flags, replicas: sizes.join() }).then(() => "", String);
    const [, sites, topology] = /use --sites (\S+) .* --topology (\S+)/.exec(refusal.replaceAll("'", ""))!;
    const plans = await plansOf(undefined, { ...flags, sites, topology });
    expect(plans.map((plan) => [plan.replicas, plan.topology!.clients!.length])).toEqual(
      sizes.map((size) => [size, clients]),
    );
  });

  test("the sites can vary, and a plan file can list them", async () => {
    const varied = await plansOf(undefined, { topology: "even-20ms" }, ["sites=A+B+C,E+D+A"]);
    expect(varied.map(({ sites }) => sites.join(""))).toEqual(["ABC", "EDA"]);
    const file = saved(`{ name: mine, run: { sites: [${three}] }, vary: { conflict: 0 } }`, "mine.yaml");
    expect(await plansOf(file, {})).toMatchObject([{ sites: three.split(",") }]);
  });

  test.each([
    ["conflict-rate", three, aws, 0],
    ["conflict-rate", "JP,VA,CA", "epaxos5-aws-2020", 2],
    ["conflict-rate", "JP,VA,EU", "epaxos5-aws-2020", 1],
    ["conflict-sites", three, aws, 0],
    ["client-saturation", three, aws, 0],
  ])("the plan %s moves to %s", simulation, async (plan, sites, name, initialLeader) => {
    const [first] = await plansOf(plan, { sites });
    expect(first).toMatchObject({ replicas: 3, sites: sites.split(","), topology: { name }, initialLeader });
  });
});

test("runs at different sites of one topology are no repeats of each other", () => {
  const [a, b] = [run(0, { replicaSites: ["A", "B", "C"] }), run(0, { replicaSites: ["A", "B", "D"] })];
  expect(conditions(a)).not.toEqual(conditions(b));
  const { points } = compareResults([a, b], [a, b]);
  expect(points.map(({ repeats }) => repeats)).toEqual([
    [1, 1],
    [1, 1],
  ]);
  expect(points[0]!.key).not.toBe(points[1]!.key);
});

const lineOf = (changes: object) => header([run(0, { siteCount: 3, ...changes })]).split("\n")[1];

test("the header says where the replicas are, and the clients if they are elsewhere", () => {
  expect(lineOf({ clientSites: ["Ireland", "Oregon", "Virginia"] })).toBe("replicas at Virginia, Oregon, Ireland");
  expect(lineOf({ replicas: 2, clientSites: ["Tokyo"] })).toBe(
    "replicas at Virginia, Oregon · spares at Ireland · clients at Tokyo",
  );
});
