import { expect, test } from "vitest";
import { answersOf } from "../../src/report/terminal/answer.ts";
import { sweepSummary } from "../../src/report/terminal/sweep-summary.ts";
import { simulation } from "../support/kinds.ts";
import { resultOf, sectionsOf, sourceOf } from "./fixture.ts";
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

test("the report and the terminal name the winner of each load", simulation, () => {
  const result = sweepLimited("replica");
  const [{ answer, figures }] = sectionsOf(sourceOf(result, []));
  const texts = answer.sentences.map(({ text }) => text);
  expect(texts).toEqual([
    expect.stringMatching(/3 of 4 .* 1 client.*Protocol A.* ops.s.* 60 %/),
    expect.stringMatching(/8 clients.*4 KiB.*Protocol B.* ops.s.* 50 %/),
  ]);
  expect(texts).toMatchSnapshot();
  for (const text of texts) expect(sweepSummary(result, "brief")).toContain(text);
  expect(figures.slice(0, 5).map(({ name }) => name)).toEqual([
    "paired-throughput-by-clients",
    "throughput-by-clients",
    "paired-p50-by-clients",
    "latency-over-throughput-by-clients",
    "replica-cpu-by-clients",
  ]);
  expect(new Set(figures[4].spec.data.values.map(({ x, median }) => `${x}: ${median}`))).toEqual(
    new Set(["replica 0: 100", "replica 1: 25"]),
  );
});

test("curves that no replica has limited show no capacity", () => {
  const result = sweepLimited("generator");
  const [{ alerts, sentences }] = answersOf(result);
  const texts = [...alerts, ...sentences.map(({ text }) => text)];
  expect(alerts).toEqual([expect.stringContaining("generator")]);
  expect(texts).toMatchSnapshot();
  const screen = sweepSummary(result, "brief");
  expect(screen.split(alerts[0])[1]).toContain(sentences[0].text);
  expect(screen).not.toMatch(/8 clients per site\D*16-byte/);
});
