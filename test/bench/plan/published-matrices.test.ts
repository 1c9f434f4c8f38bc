/** Matrices as they are published: with zeros, gaps, repeated measurements, one-way delays and other names. */
import { describe, expect, test } from "vitest";
import { planSweep } from "../../../src/bench/sweep/plan.ts";
import type { RunFlags } from "../../../src/bench/plan/state/flags.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { runsOf } from "../../../src/bench/plan/planned.ts";
import { replayOf } from "../../../src/bench/plan/replay.ts";
import { flagsOf } from "../../support/flags.ts";
import { notices, saved } from "../../support/saved.ts";
import { simulation } from "../../support/kinds.ts";

const planFor = (text: string, flags: Partial<RunFlags> = {}, clients = "") =>
  planOf(flagsOf({ topology: saved(text) + clients, ...flags }), ".");

/** Returns the sites and then the rows, as in "A B: 0 10, 10 0". */
const read = async (...given: Parameters<typeof planFor>) => {
  const { sites, rttMs } = (await planFor(...given)).topology!;
  return `${sites.join(" ")}: ${rttMs.map((row) => row.join(" ")).join(", ")}`;
};

const triangle = "A B C: 0 30 70, 30 0 90, 70 90 0";

describe("zeros", () => {
  const column = "Source,A,X,B,C\nA,,0,30,70\nB,30,0,,90\nC,70,0,90,";

  test("a site with nothing but zeros is left out, and cannot be chosen", async () => {
    const told = notices();
    expect(await read(column)).toBe(triangle);
    expect(told.slice(1)).toEqual([
      'file: 0 ms does not fit the other delays for A to X, B to X, C to X; it is read as "not measured"',
      "file: sites without any delay are left out: X",
    ]);
    expect(await read(column, { replicas: "3" })).toBe(triangle);
    await expect(read(column, { sites: "A,B,X" })).rejects.toThrow(/no delay between A and X \(nor between X and B\)/);
  });

  test("a single zero gets the value of the other direction, or is a gap", async () => {
    expect(await read(",A,B,C\nA,0,0,70\nB,30,0,90\nC,70,90,0")).toBe(triangle);
    await expect(read(",A,B,C\nA,0,30,0\nB,30,0,90\nC,0,90,0")).rejects.toThrow(/no delay between A and C; /);
  });

  test("sites in one place keep their zero, also beside a site that was not measured", async () => {
    const told = notices();
    expect(await read("a a 0ms\na b 0ms\na c 50ms\nb c 52ms\na x 0ms\nb x 0ms\nc x 0ms")).toBe(
      "a b c: 0 0 50, 0 0 52, 50 52 0",
    );
    expect(told).toContain("file: 0 ms means that the sites are in one place: a to b");
  });

  test("a LAN that is rounded to whole ms keeps its zeros", async () =>
    expect(await read(",A,B,C\nA,0,0,0\nB,0,0,1\nC,0,1,0")).toBe("A B C: 0 0 0, 0 0 1, 0 1 0"));

  test("a LAN with finer delays does not", async () =>
    expect(await read(",A,B,C\nA,0,0,0\nB,0,0,0.4\nC,0,0.4,0")).toBe("B C: 0 0.4, 0.4 0"));

  test("paxbench's own format keeps them, with a notice", async () => {
    const told = notices();
    expect(await read("sites: [A, B, C]\nrttMs: [[0, 0, 0], [0, 0, 90], [0, 90, 0]]")).toMatch(/: 0 0 0, 0 0 90, /);
    expect(told).toEqual([expect.stringMatching(/A to B, .*; it is kept, so write null if it means "not measured"$/)]);
  });
});

describe("gaps", () => {
  // D has delays to C alone, and E and F have a row but no column.
  const table = "Source,A,B,C,D\nA,,30,70,\nB,30,,90,\nC,70,90,,5\nD,,,5,\nE,11,12,13,14\nF,21,22,23,";

  test("sites that are not used need no delays", async () => {
    expect(await read(table, { replicas: "3" })).toBe(triangle);
    expect(await read(table, { sites: "E,D,C" })).toBe("E D C: 0 14 13, 14 0 5, 13 5 0");
  });

  test("sites with only clients need no delay between them", async () =>
    expect(await read(table, { sites: "A,B" }, "@E+F")).toBe(
      "A B E F: 0 30 11 21, 30 0 12 22, 11 12 0 32, 21 22 32 0",
    ));

  test.each([
    [
      {},
      "",
      /no delay between A and D \(nor between D and B, F\); add a delay in either direction, or use --sites without D$/,
    ],
    [{ sites: "A,E,F" }, "", /no delay between E and F; /],
    [{ replicas: "3" }, "@D", /no delay between A and D .* or use clients without D$/],
  ])("a gap between used sites is refused: %j %s", (flags, clients, message) =>
    expect(read(table, flags, clients)).rejects.toThrow(message),
  );
});

describe("lists of pairs", () => {
  test("repeated measurements give their median, in which zeros and outliers do not count", async () => {
    const told = notices();
    const rows = ["1,2,28", "1,3,70", "2,3,0", "1,2,32", "2,3,90", "1,3,99999", "1,3,69"];
    expect(await read(`source,destination,avg\n${rows.join("\n")}`)).toBe(triangle.replace("A B C", "1 2 3"));
    expect(told).toEqual([
      "file: read as a list of pairs (source, destination, avg), round trips in ms: 3 sites, 30 to 90 ms there and back",
      "file: repeated measurements are combined by their median: a round trip of 30 ms from 1 to 2, and likewise for 2 more",
    ]);
  });

  test.each(["ms", " ms"])("addresses are sites, and a delay may end in '%s'", async (unit) => {
    const rows = ["1 1 0", "1 2 30", "1 3 70", "2 2 0", "3 2 90"];
    const text = rows.map((row) => row.replace(/(\d) (\d)/, "10.0.0.$1 10.0.0.$2") + unit).join("\n");
    expect(await read(text)).toBe(triangle.replace("A B C", "10.0.0.1 10.0.0.2 10.0.0.3"));
  });

  const long = `from,to,note,rtt\n${`A,B,${"x".repeat(500)},30\n`.repeat(2500)}`;

  test("the end of a long list is read like its beginning", simulation, async () => {
    expect(await read(`${long}# more\n"A","C","a, b","70"\n\n B ,C,,90 ms\n`)).toBe(triangle);
    await expect(read(`${long}A,C,,far`)).rejects.toThrow(/file:2502: A to C: "far" is not a delay/);
    expect(await read(`${long}# in µs`)).toBe("A B: 0 0.03, 0.03 0");
  });
});

describe("fields", () => {
  const rows = "\n1,A,B,30\n1,A,C,70\n1,B,C,90";
  const [low, high] = ['{"A": {"B": 1}}', '{"A": {"B": 30, "C": 70}, "B": {"C": 90}}'];

  test.each([
    [`p50_loss,from,to,score${rows}`, "delay=score", /file:1: delay is missing, and p50_loss, score are not used; /],
    [`stamp,from,peer,rtt${rows}`, "to=peer", /file:1: to is missing, and stamp, peer are not used; /],
    [`ping,from,to,rtt${rows}`, "delay=4", /delay could be any of ping, rtt; choose .* --topology-fields delay=ping$/],
    [`src_id,src_name,dst,rtt${rows}`, "from=src_name", /from could be any of src_id, src_name; /],
    [`min_rtt,from,to,typical${rows}`, "delay=typical", /delay is missing, and min_rtt, typical are not used; /],
    [`from,to,km${rows.replaceAll("1,", "")}`, "delay=km", /km is not used; allowed: --topology-fields delay=km, or /],
    ["A,B,1,30\nA,C,1,70\nB,C,1,90", "delay=4", /delay is missing, and column 3, column 4 are not used; /],
    [`{"low": ${low}, "high": ${high}}`, "delay=high", /delay could be any of low, high; /],
    ['{"sites": ["A", "B", "C"], "m": [[30, 70], [90], []]}', "delay=m", /delay is missing, and m is not used; /],
    [high.replaceAll(/\d+/g, '{"a": 1, "b": $&}'), "delay=b", /delay is missing, and a, b are not used; /],
  ])("a refusal names the candidates, and a mapping settles it: %#", simulation, async (text, mapping, message) => {
    await expect(read(text)).rejects.toThrow(message);
    expect(await read(text, { "topology-fields": mapping })).toBe(triangle);
  });

  test.each([
    [`n,from,to,rtt${rows}`, "delay=p90", /no field p90 for --topology-fields delay; allowed: n, from, to, rtt$/],
    [`n,from,to,rtt${rows}`, "p90=delay", /allowed: from=NAME, to=NAME and delay=NAME/],
    [`n,from,to,rtt${rows}`, "from=to,to=3", /names a field twice/],
    [high, "from=A", /is a map of maps, and has no such field for from/],
  ])("a mapping that does not fit is refused: %#", (text, mapping, message) =>
    expect(read(text, { "topology-fields": mapping })).rejects.toThrow(message),
  );

  test("one record with another name is refused, although the other direction is known", () =>
    expect(read('[{"from": "A", "to": "B", "rtt": 1},\n{"from": "B", "to": "A", "took": 9}]')).rejects.toThrow(
      /file:2:1: rtt is missing, and took is not used; /,
    ));
});

describe("--one-way", () => {
  const halves = "from/to,A,B,C\nA,0,15,35\nB,15,0,45\nC,35,45,0";

  test("doubles the delays once, and is part of the replay command", async () => {
    expect(await read(halves, { "one-way": true })).toBe(triangle);
    expect(await read(`# one-way\n${halves}`, { "one-way": true })).toBe(triangle);
    const plan = await planFor("a,b,c\nA,B,1", { "one-way": true, "topology-fields": "delay=c" });
    expect(replayOf(plan, runsOf(plan)[0]!)).toMatch(/ --topology-fields '?delay=c'? .* --one-way/);
  });

  test.each([
    ["epaxos5-aws-2020", /rttMs: these are round trips, but --one-way is given/],
    ["even-20ms", /^--one-way: there is no topology file/],
    [undefined, /^--one-way: there is no topology file/],
  ])("is refused with the topology %s", (topology, message) =>
    expect(planOf(flagsOf({ topology, "one-way": true }), ".")).rejects.toThrow(message),
  );

  test("in a plan file holds for the plan's topology alone", async () => {
    const plan = saved(
      JSON.stringify({ name: "x", run: { topology: saved(halves), "one-way": true }, vary: { seed: 1 } }),
    );
    const firstDelay = async (typed: Partial<RunFlags>) => {
      const { points } = await planSweep(
        { flags: flagsOf(typed), typed: new Set(Object.keys(typed)), vary: [], plan },
        ".",
      );
      return points[0]!.plan.topology!.rttMs[0]![1];
    };
    expect([await firstDelay({}), await firstDelay({ topology: saved(halves) })]).toEqual([30, 15]);
  });
});

describe("what the numbers of a list of pairs are", () => {
  test("rows of different quantities or statistics are not combined", async () => {
    await expect(read("from,to,name,value\nA,B,rtt,30\nA,B,loss,1")).rejects.toThrow(
      /the rows differ in name \(rtt, loss\); keep only/,
    );
    await expect(read("from,to,percentile,rtt\nA,B,50,30\nA,B,99,80")).rejects.toThrow(
      /differ in percentile \(50, 99\)/,
    );
  });

  test.each(["from,to,latency,kind\nA,B,15,one-way", "from,to,half_rtt\nA,B,15"])(
    "%j is a round trip of 30 ms",
    async (text) => expect(await read(text)).toBe("A B: 0 30, 30 0"),
  );

  test("a row that lacks a cell is reported", async () => {
    const told = notices();
    await read("from,to,n,rtt,loss\nA,B,5,30,0\nA,C,70,1\nB,C,5,90,0");
    expect(told[0]).toMatch(/^file:3: this row has fewer cells than the header/);
  });
});
