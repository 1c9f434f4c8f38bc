/** Formats what `run` prints in a terminal without `--verbose`: the main figures, and every reason to doubt them. */
import { fastPathRemark } from "../../bench/result/fast-path.ts";
import { metricFor } from "../findings/metrics.ts";
import { withoutFaults } from "../findings/verdict.ts";
import { capitalized, list } from "../findings/words.ts";
import { operationMeasures, outageMeasureOf } from "../series/measures.ts";
import { averaged } from "../series/names.ts";
import { lines } from "../text.ts";
import { briefVerdict, briefViolations, scopeOf } from "./brief-verdict.ts";
import { briefWarnings } from "./brief-warnings.ts";
import { header } from "./header.ts";
import {
  accidentColumn,
  axisOf,
  column,
  type Column,
  fastPathColumn,
  limitText,
  msColumn,
  pooled,
  pooledNote,
  responseColumns,
  type Runs,
  throughputColumn,
} from "./columns.ts";
import { marginCell, medianCell, mediansLine } from "./medians.ts";
import { latencyOf } from "../../bench/result/metric.ts";
import {
  alwaysFast,
  byProtocol,
  bySite,
  medianTable,
  paragraph,
  protocolRatios,
  remarksOn,
  type Said,
  thresholds,
} from "./summary.ts";
import { figure } from "./table.ts";
import { prose, terminalWidth } from "./terminal.ts";

/** The answer comes last, after every reason to doubt it. */
export const briefSummary = (runs: Runs, said?: Said): string => {
  const rows = byProtocol(runs);
  return [
    header(runs, mediansLine(rows, "brief"), "brief"),
    rows.length === 1 ? listOf(runs) : overview(runs),
    ...protocolRatios(runs, "brief", said),
    ...bySite(runs, "median latency by site, ms", "round trip to a majority"),
    ...briefViolations(runs),
    ...paragraph(rows.length === 1 ? [] : alwaysFast(runs)),
    [
      ...thresholds(runs),
      ...briefVerdict(runs),
      ...withoutFaults(runs).map(({ text }) => prose(text)),
      ...remarks(runs),
      ...briefWarnings(runs),
    ].join("\n"),
    ...paragraph(said?.lines ?? []),
  ].join("\n\n");
};

const listOf = (runs: Runs): string => {
  const latencies = (["mean", "p50", "p90", "p99"] as const).map(
    (which) => `${which} ${marginCell(runs, latencyOf("response", which), figure, " ms")}`,
  );
  const limit = runs.some((run) => run.limit) && limitText(runs);
  const isIdle = runs.every((run) => run.limit?.by === "latency");
  const more = isIdle ? `; try ${runs[0]!.openLoop ? "a higher --rate" : "more --clients"}` : "";
  const items = [
    [
      "throughput",
      [marginCell(runs, (run) => run.throughputOpsPerSec, figure, " ops/s"), ...(limit ? [`(${limit}${more})`] : [])],
    ] as const,
    [`${pooled(runs)}latency`, latencies] as const,
    ...optionalColumns(runs, fastPathRemark(runs))
      .filter((one) => one !== false)
      .map(([title, cell]) => [title, [cell(runs, 0)]] as const),
  ];
  const indent = Math.max(...items.map(([title]) => title.length)) + 4;
  const shown = items.flatMap(([title, parts]) =>
    lines(parts, "   ", terminalWidth() - indent).map(
      (line, at) => (at === 0 ? `  ${title}` : "").padEnd(indent) + line,
    ),
  );
  return [...shown.map((line) => prose(line)), ...pooledNote(runs).map((note) => prose(`  ${note}`))].join("\n");
};

const overview = (runs: Runs): string => {
  const rows = byProtocol(runs);
  const { measure } = metricFor(runs);
  const shown = medianTable("protocol", runs, [
    throughputColumn("ops/s", marginCell),
    measure.name.endsWith("mean") && msColumn("mean", measure.of, marginCell),
    ...responseColumns(pooled(runs), "", marginCell),
    ...optionalColumns(runs),
  ]);
  const limits = [...Map.groupBy(rows.filter(limitText), limitText)].map(([limit, own]) =>
    own.length === rows.length ? `all protocols: ${limit}` : `${list(own.map(([first]) => first!.title))}: ${limit}`,
  );
  const key = [
    ...(measure.name.endsWith("mean") && measure.averaged ? [`the mean is ${averaged(runs)}`] : []),
    ...pooledNote(runs),
  ];
  const notes = [key, runs.some(({ limit }) => limit) ? limits : []].filter(({ length }) => length > 0);
  return [shown, ...notes.map((parts) => prose(`${capitalized(parts.join("; "))}.`))].join("\n");
};

/** Returns the figures that only some experiments have. */
const optionalColumns = (runs: Runs, fastRemark = ""): Column[] => {
  const apart = operationMeasures(runs).filter(({ name }) => name.endsWith("p50"));
  const outage = outageMeasureOf(runs);
  const commits = runs.some(({ transactions }) => transactions);
  return [
    ...apart.map((measure) => msColumn(axisOf(measure, runs).replace(", ms", ""), (run) => measure.of(run))),
    commits && column("committed txn/s", (run) => run.transactions?.commitsPerSec, figure, marginCell),
    commits && column("of those, writing", (run) => run.transactions?.writeCommitsPerSec, figure, marginCell),
    runs.some(({ paths }) => paths) && fastPathColumn((...cell) => medianCell(...cell) + fastRemark),
    runs.some(({ faults }) => faults) && msColumn(outage.axis.replace(", ms", ""), outage.of, marginCell),
    accidentColumn(runs),
  ];
};

/** Returns what the verdict does not cover, such as a replica that was down. */
const remarks = (runs: Runs): string[] => {
  const all = runs.flatMap((run) => remarksOn(run).map((text) => ({ run, text })));
  return [...Map.groupBy(all, ({ text }) => text)].map(([text, own]) => {
    const affected = own.map(({ run }) => run);
    return prose(`  ${scopeOf(affected, runs)}${text}`);
  });
};
