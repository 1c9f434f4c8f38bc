/** Names the values of varied keys as a person would say them, such as "4 KiB values". CSV and JSON keep their own names. */
import type { Conditions } from "../../bench/result/conditions.ts";
import { cached } from "./cached.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { size } from "../text.ts";
import { connectionNames, loadUnitIn, readNames, titleIn, transportNames, valueTitle } from "./names.ts";
import { isSync, scaled, withUnit } from "./sweep-points.ts";
import { timeNamed } from "./times.ts";

type Runs = readonly RunResult[];

const wordings: Readonly<Record<string, string>> = {
  "": "#",
  conflict: "# conflicts",
  reads: "# reads",
  crossGroup: "# cross-group transactions",
  replicas: "# replicas",
  "total-clients": "# clients in total",
  partitions: "# partitions",
  keysPerCommand: "# keys per command",
  epsilon: "a clock uncertainty of # ms",
  phase2Quorum: "phase-2 quorums of #",
  rate: "# ops/s offered",
  valueBytes: "# values",
  scenario: "#",
  topology: "the topology #",
  mix: "the mix #",
  "read-by": "# reads",
  transport: "runs #",
  leader: "the leader in #",
};

/** Returns a value without its key or unit. */
export function valueWord(key: string, value: Conditions[string], runs: Runs = []): string {
  if (key === "transport")
    return value === "sim" ? "in the simulator" : (transportNames[String(value)] ?? String(value));
  if (typeof value !== "number") return valueTitle(key, value, runs) ?? String(value);
  if (key === "valueBytes") return value < 1024 ? `${value}-byte` : size(value);
  return String(scaled(key, value));
}

/** Returns the varied keys whose values are words to which a workload gives titles. */
const titledKeysIn = cached(
  (runs: Runs) =>
    new Set(
      runs.flatMap((run) =>
        Object.keys(run.varied ?? {}).filter((key) => typeof run.varied![key] === "string" && titleIn(run, key)),
      ),
    ),
);

/** `values` are `valueWord`s, as in "0 to 10", for which this returns "0 to 10 % conflicts". */
export function valuesNamed(key: string, values: string, runs: Runs): string {
  if (titledKeysIn(runs).has(key)) return values;
  if (isSync(key) && /\d$/.test(values)) return `syncs of ${values} ms`;
  if (timeNamed(key, runs) !== null) return `${key === "topology" ? "round trips of " : `${key}=`}${values} ms`;
  if (key === "leader" && /^(best|worst)$/.test(values)) return `the ${values} leader`;
  if (key === "connections" && Object.hasOwn(connectionNames, values)) return connectionNames[values]!;
  // Their speed would otherwise look like a free gain.
  if (key === "read-by" && values === "snapshot") return `${readNames.snapshot} (which may be stale)`;
  if (key === "read-by" && Object.hasOwn(readNames, values)) return readNames[values as keyof typeof readNames];
  const usual = Object.hasOwn(wordings, key) ? wordings[key]! : `${key}=#`;
  const wording = key === "clients" ? `# clients per ${loadUnitIn(runs)}` : usual;
  // A time that was typed with its unit needs no second one.
  const text = wording.replace(/\d$/.test(values) ? "#" : /#(?: ms)?/, () => withUnit(key, values));
  return values === "1" ? text.replace(/^(1 [a-z]+)s\b(?!\/)/, "$1") : text;
}

/** These two name the values on one side of `value`, which is a `valueWord`. */
export const upTo = (key: string, value: string, runs: Runs): string =>
  isSync(key) ? `with ${valuesNamed(key, `up to ${value}`, runs)}` : `up to ${valuesNamed(key, value, runs)}`;

export const fromOn = (key: string, value: string, runs: Runs): string =>
  isSync(key) ? `with ${valuesNamed(key, value, runs)} or more` : `from ${valuesNamed(key, value, runs)} on`;

export const valueNamed = (key: string, value: Conditions[string], runs: Runs = []): string =>
  valuesNamed(key, valueWord(key, value, runs), runs);

export const settingsNamed = (settings: Conditions, runs: Runs = []): string =>
  Object.entries(settings)
    .map(([key, value]) => valueNamed(key, value, runs))
    .join(" and ");
