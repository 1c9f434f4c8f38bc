/** Refuses several numbers of replicas for one list of sites, and shows the flags that compare those sizes. */
import { UsageError } from "../../sdk/core/errors.ts";
import { maxReplicas } from "../../sdk/core/ids.ts";
import { parseWhole } from "../../sdk/core/spelling.ts";
import { quoted } from "../../sdk/text/shell.ts";
import { siteChoiceOf } from "../plan/draft/site-choice.ts";
import type { Merged } from "./overrides.ts";

/** Spreads `count` replicas evenly. The first regions get those that are left over. */
const spreadOver = (regions: readonly string[], count: number): string[] =>
  regions.flatMap((region, index) => Array.from({ length: Math.ceil((count - index) / regions.length) }, () => region));

/** `flags` must have sites. Other mistakes are left to the planning of the points. May throw a `UsageError`. */
export const refuseSizesAtFixedSites = ({ flags, axes }: Merged): void => {
  const texts = axes.find(({ key }) => key === "replicas")?.texts ?? [];
  const spares = parseWhole(flags.spares ?? "0") ?? 0;
  const sizes = texts.flatMap((text) => parseWhole(text, 1, maxReplicas - spares) ?? []);
  if (sizes.length < Math.max(2, texts.length) || axes.some(({ key }) => key === "topology")) return;
  const choice = siteChoiceOf(flags);
  if (choice === undefined) return;
  const placements = sizes
    .filter((size) => size > 1)
    .map((size) => [...spreadOver(choice.regions, size), ...spreadOver(choice.regions.toReversed(), spares)])
    .map((placement) => choice.flagsAt(placement).sites!.replaceAll(",", "+"));
  const sites = `${placements.length > 1 ? "--sites " : "--vary sites="}${quoted(placements.join(","))}`;
  const clients = `${flags.transport === "sim" ? "" : "--transport sim "}--topology ${quoted(choice.flagsAt([]).topology!)}`;
  const single = sizes.includes(1) ? "; a single replica needs a run of its own" : "";
  throw new UsageError(
    `--replicas ${texts.join(",")}: --sites already gives the number of replicas; use ${sites} without --replicas, and ${clients} to keep the clients in place${single}`,
  ).about("replicas");
};
