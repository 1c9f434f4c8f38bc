/** The table of the partitions of each run. The terminal's summary shares its columns. */
import { leaderName } from "../../bench/result/leaders.ts";
import { partitionCount, type PartitionResult } from "../../bench/result/partitions.ts";
import { percent } from "../../bench/result/percent.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { conditions } from "../../bench/result/conditions.ts";
import { varying } from "../series/comparable.ts";
import { namer } from "../series/setting.ts";
import {
  type Cell,
  type Column,
  durationCell,
  nameCell,
  noCell,
  numberCell,
  plainCell,
  plainColumn,
  type Table,
} from "./table.ts";

export const partitionColumns: readonly Column[] = [
  plainColumn("partition"),
  plainColumn("ranges"),
  plainColumn("leader"),
  { title: "ops/s", csv: ["opsPerSec"] },
  plainColumn("share"),
  { title: "response p50", csv: ["p50Ms"] },
  { title: "response p99", csv: ["p99Ms"] },
];

/** Returns a row for each partition, or none if the run has only one. */
export function partitionRows(run: RunResult): Cell[][] {
  if (partitionCount(run) === 1) return [];
  return run.partitions!.map((each) => {
    const { partition, ranges, completed, throughputOpsPerSec, latencyMs } = each;
    const { count, p50, p99 } = latencyMs.response;
    const share = completed / run.completed;
    return [
      plainCell(partition),
      ranges.length === 0 ? noCell : plainCell(ranges.join(" ")),
      leaderCell(each),
      numberCell(throughputOpsPerSec),
      run.completed === 0 ? noCell : { text: percent(share), values: [share] },
      ...(count === 0 ? [noCell, noCell] : [durationCell(p50), durationCell(p99)]),
    ];
  });
}

/** Shows the leaders in their order. Of many, it shows the first and the last. */
function leaderCell({ leader, leaders }: PartitionResult): Cell {
  const names = leaders.map(leaderName).filter((name, index, all) => name !== all[index - 1]);
  if (names.length > 3) names.splice(1, names.length - 2, "…");
  return leader === null ? noCell : { text: names.join(" → "), values: [leader] };
}

/** Returns null if no run has several partitions. */
export function partitionTable(runs: readonly RunResult[]): Table | null {
  const name = namer(runs);
  const shown = runs.filter((run) => partitionCount(run) > 1);
  if (shown.length === 0) return null;
  const keys = varying(shown.map(conditions));
  const rows = shown.flatMap((run) => {
    const own = conditions(run);
    const named = [
      nameCell(name(run), run),
      ...keys.map((key) => plainCell(String(own[key] ?? ""))),
      plainCell(run.seed),
    ];
    return partitionRows(run).map((cells) => [...named, ...cells]);
  });
  const columns = [...["protocol", ...keys, "seed"].map(plainColumn), ...partitionColumns];
  return { name: "partitions", title: "Partitions", columns, rows };
}
