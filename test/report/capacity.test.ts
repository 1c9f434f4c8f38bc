import { expect, test } from "vitest";
import { answersOf } from "../../src/report/terminal/answer.ts";
import { simulation } from "../support/kinds.ts";
import { isDoubt, stretchesIn, resultOf, sectionsOf, sourceOf } from "./fixture.ts";
import { around, pairedRuns } from "./live-runs.ts";

const vary = [
  { key: "clients", values: [8, 1] },
  { key: "valueBytes", values: [16, 4096] },
];

/** Protocol 1 is ahead only with many clients and large values. */
const sweepLimited = (by) => {
  const runs = vary[0].values.flatMap((clients) =>
    vary[1].values.flatMap((valueBytes) =>
      pairedRuns([around(clients === 8 && valueBytes === 4096 ? 1.5 : 0.625)], {
        varied: { clients, valueBytes },
        replicaCpu: 0.25,
        limit: { by: clients === 8 ? by : "latency", detail: "" },
        work: { replicas: [32, 128].map((part, replica) => ({ replica, cpu: clients / part })), loads: [] },
      }),
    ),
  );
  return { ...resultOf(...runs), sweep: { vary } };
};

test("the report names the winner of each load", simulation, () => {
  const result = sweepLimited("replica");
  const [{ answer, figures }] = sectionsOf(sourceOf(result, []));
  expect(stretchesIn(answer)).toEqual(["A at 1 8", "A at 1", "B at 8"]);
  expect(figures.slice(0, 5).map(({ name }) => name)).toEqual([
    "latency-over-throughput-by-clients",
    "paired-throughput-by-clients",
    "throughput-by-clients",
    "mean-by-clients",
    "p99-by-clients",
  ]);
  expect(
    new Set(
      figures
        .find(({ name }) => name.startsWith("replica-cpu"))
        .spec.data.values.map(({ x, median }) => `${x}: ${median}`),
    ),
  ).toEqual(new Set(["replica 0: 100", "replica 1: 25"]));
});

test("curves that no replica has limited show no capacity", () => {
  const result = sweepLimited("generator");
  const [{ notes, capacities }] = answersOf(result);
  expect([notes.filter(isDoubt), capacities]).toEqual([
    [expect.objectContaining({ id: "generator", text: expect.stringContaining("clients=8") })],
    undefined,
  ]);
});
