/** The text that `paxbench list` prints. */
import type { Asked } from "../bench/sweep/plan-file.ts";
import type { OptionValue } from "../sdk/core/option.ts";
import { definitions, indented } from "./help-layout.ts";

const purposes = {
  protocols: "what the replicas run (--protocol NAME)",
  sets: 'several protocols at once, as "paxbench list sets" shows (--protocol NAME)',
  external: "other systems to measure (--protocol NAME)",
  workloads: "what the clients request (--workload NAME)",
  baselines: "simplified protocols to compare with (--protocol NAME)",
  topologies: "sites and the round trips between them (--topology NAME)",
  scenarios: "faults to inject during a run (--scenario NAME)",
  costs: "CPU costs for the simulator (--costs NAME)",
  plans: "ready-made experiments (sweep --plan NAME)",
  options: 'settings of paxbench itself, as "paxbench list run" shows (--set KEY=VALUE)',
};

export type Kind = keyof typeof purposes;
export const kinds = Object.keys(purposes) as Kind[];

export interface Entry extends Asked {
  readonly name: string;
  readonly summary: string;
  /** A plan that is listed alone has the flags that it stands for, its number of runs, and their length in words. */
  readonly settings?: readonly string[];
  readonly runs?: number;
  readonly length?: string;
  readonly options?: readonly {
    readonly name: string;
    readonly default: OptionValue;
    readonly allowed: string;
    readonly doc: string;
  }[];
}

export type Listing = Partial<Record<Kind, readonly Entry[]>>;

/** Shows the names in the overview, summaries for a category, and options for a name. */
export const listText = (listing: Listing, isOverview: boolean, width: number): string => {
  const sections = (Object.entries(listing) as [Kind, readonly Entry[]][]).map(([kind, entries]) => {
    const body = isOverview
      ? indented(entries.map(({ name }) => name).join(", "), 2, width)
      : described(entries, width);
    return `${indented(`${kind}: ${purposes[kind]}`, 0, width)}\n${body}`;
  });
  const more = `"paxbench list plans" describes all plans, and likewise for each category.\n${optionsHint}`;
  return [...sections, ...(isOverview ? [indented(more, 0, width)] : [])].join("\n\n");
};

const optionsHint = '"paxbench list NAME" describes one entry, with the options that --set takes.';

const described = (entries: readonly Entry[], width: number): string => {
  const text = definitions(
    entries.map(({ name, summary, question }) => [name, question === undefined ? summary : `${question}\n${summary}`]),
    width,
  );
  const { settings, length } = entries[0]!;
  if (settings !== undefined)
    return `${text}\n\nSettings:\n${settings.map((one) => indented(one, 2, width)).join("\n")}\n\n${indented(`${length}.`, 0, width)}`;
  const options = entries.flatMap((entry) => entry.options ?? []);
  if (options.length === 0) return text;
  if (entries.length > 1) return `${text}\n\n${indented(optionsHint, 0, width)}`;
  const lines = options.map(
    ({ name, default: value, doc, allowed }) =>
      `  --set ${name}=${value}\n${indented(`${doc}\nallowed: ${allowed}`, 6, width)}`,
  );
  return `${text}\n\nOptions, with their defaults:\n${lines.join("\n")}`;
};
