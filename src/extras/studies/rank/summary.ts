/** Formats the terminal output of `rank`. */
import type { Ranking } from "./rank.ts";
import { hasNoReply } from "./row.ts";
import { distinct } from "../../../report/list.ts";
import { nonDefaultOf } from "../../../bench/run/terms.ts";
import type { Plan } from "../../../bench/plan/planned.ts";
import { virtualTime } from "../../../report/series/simulated.ts";
import { plural } from "../../../report/text.ts";
import { limitCell, limitTitle } from "../../../report/terminal/columns.ts";
import { placementLines } from "../../../report/terminal/placement.ts";
import { adviceOn, describe } from "./advice.ts";
import { differClearly, disagrees, groupsOf, targetCell, type Group } from "./groups.ts";
import { violations, warnings } from "../../../report/terminal/summary.ts";
import { figure, table, whole } from "../../../report/terminal/table.ts";
import { prose, terminalWidth } from "../../../report/terminal/terminal.ts";
import type { SubjectUse } from "../../../bench/plan/subject.ts";
import { typedText, unitOf } from "../../../report/series/units.ts";

/** Beyond this many lines, the table has only the advice, the best of each protocol, and a given placement's simulations. */
const maxLines = { given: 20, chosen: 8 };

export const rankSummary = (
  plan: Plan,
  ranking: Ranking,
  width = terminalWidth(),
): { text: string; advice: string[] } => {
  const { rows, results, isComplete, by, placements } = ranking;
  const groups = groupsOf(rows, by);
  const isChosen = placements !== null;
  const failures = violations(results);
  const advised = isComplete && failures.length === 0 ? adviceOn(groups, { by, namesPlacement: isChosen }) : [];
  const advice = advised.map(([text]) => text);
  const firsts = plan.protocols.map(({ name }) => groups.find(({ protocols }) => protocols.includes(name)));
  const kept = new Set([...firsts, ...advised.map(([, group]) => group)].map((group) => group?.row));
  const shown = groups.filter(
    ({ row }, index) =>
      kept.has(row) || (isChosen ? index < maxLines.chosen : index < maxLines.given || row.wasSimulated),
  );
  const replay = isChosen ? advised[0]?.[1]?.row.replay : undefined;
  const omitted = groups.length - shown.length;
  const { drawn, abbreviations } = fittedTable(plan, ranking, shown, width);
  const notes = [
    ...abbreviations,
    ...(isChosen ? placementsIn(shown).map((sites, index) => `P${index + 1}: ${sites}`) : []),
    ...legend(shown, ranking),
    ...(plan.thresholds.length === 0
      ? []
      : [`meets: whether ${plan.thresholds.map(({ text }) => text).join(" and ")} held, with all regions up`]),
    ...(rows.some((row) => row.wasSimulated && plan.harness.think === 0 && row.replay!.includes("think="))
      ? ["where one site is far faster than another, all clients pause between requests; see think in the replays"]
      : []),
    ...(omitted === 0 ? [] : [`${plural(omitted, "further line")} not shown; --json has every row`]),
  ];
  const parts = [
    prose(heading(plan, ranking).join("\n"), width),
    drawn,
    prose(notes.join("\n"), width),
    ...warnings(results.filter(({ scenario }) => !scenario)),
    ...failures,
    ...(replay ? [`This replays the first advice, and --json has the command of every row:\n${replay}`] : []),
    ...(advice.length === 0 ? [] : [prose(advice.join("\n"), width)]),
  ];
  return { text: parts.join("\n\n"), advice };
};

const heading = (plan: Plan, { results, placements }: Ranking): string[] => {
  const { topology, sites, replicas, workload, clientsPerSite } = plan;
  const load = results.length === 0 ? "" : ` · ${plural(clientsPerSite, "client")} per site`;
  const clients = topology!.clients?.map((site) => sites[site]!);
  return [
    `${topology!.name.replace(/@[^/]*$/, "")} · ${plural(replicas, "replica")} · conflict ${workload.options["conflict"]} · reads ${workload.options["reads"]}${load}`,
    ...(placements === null
      ? placementLines([{ replicas: sites.slice(0, replicas), spares: [], clients }])
      : [`the best of ${whole(placements)} placements, for clients at ${clients!.join(", ")}`]),
    ...nonDefault(plan),
    ...(results.length === 0 ? ["closed forms: computed from the round trips, not measured"] : virtualTime(results)),
  ];
};

/** The first line has the conflict rate and the share of reads already. */
const nonDefault = (plan: Plan): string[] => {
  const isOfPlugin = (name: string, protocol: SubjectUse): boolean =>
    [protocol, plan.workload].some(({ options }) => Object.hasOwn(options, name));
  const settings = plan.protocols.flatMap((protocol) =>
    Object.entries(nonDefaultOf(plan, protocol))
      .filter(([name]) => name !== "conflict" && name !== "reads")
      .map(([name, value]) => ({
        text: `${name}=${typedText(value, unitOf(name, !isOfPlugin(name, protocol)))}`,
        protocol: protocol.name,
      })),
  );
  const texts = [...Map.groupBy(settings, ({ text }) => text)].map(([text, own]) =>
    own.length === plan.protocols.length ? text : `${text} (${own.map(({ protocol }) => protocol).join(", ")})`,
  );
  return texts.length === 0 ? [] : [`non-default options: ${texts.join(", ")}`];
};

const hasRuns = (groups: readonly Group[]): boolean => groups.some(({ row }) => row.wasSimulated);

const placementsIn = (groups: readonly Group[]): string[] =>
  distinct(groups.map(({ row }) => row.placement.join(", ")));

const legend = (groups: readonly Group[], { by, placements }: Ranking): string[] => {
  const p99 = hasRuns(groups) || by === "p99" ? "; p99: the highest of any site" : "";
  const forms = groups
    .filter(({ row }) => disagrees(row))
    .map(
      (group) => `${figure(group.row.theory.mean)} for ${placements === null ? describe(group) : `#${group.place}`}`,
    );
  return [
    `response latency in ms, all sites weighted equally${p99}`,
    "f: tolerated failures; slowest: the mean at the slowest site",
    ...(hasRuns(groups) && groups.some(({ row }) => !row.wasSimulated) ? ["~ closed form, not simulated"] : []),
    ...(forms.length === 0 ? [] : [`* more than 10 % from the closed form, which is ${forms.join("; ")}`]),
  ];
};

/** Shortens the longest lists of names to "NAME +2" until the table fits, and returns what those labels mean. */
const fittedTable = (
  plan: Plan,
  ranking: Ranking,
  groups: readonly Group[],
  width: number,
): { drawn: string; abbreviations: string[] } => {
  const meanings = new Map<string, string>();
  const within = (room: number) => (names: readonly string[]) => {
    const full = names.join(", ");
    const labels = names.map((name) => `${name} +${names.length - 1}`).sort((a, b) => a.length - b.length);
    const label = labels.find((each) => (meanings.get(each) ?? full) === full);
    if (names.length === 1 || full.length <= room || label === undefined) return full;
    meanings.set(label, full);
    return label;
  };
  const fits = (room: number): boolean => {
    const lines = tableOf(plan, ranking, groups, within(room), Infinity).split("\n");
    meanings.clear();
    return lines.every(({ length }) => length <= width);
  };
  const drawn = tableOf(plan, ranking, groups, within([Infinity, 27, 18, 13, 11].find(fits) ?? 0), width);
  return { drawn, abbreviations: [...meanings].map(([label, full]) => `${label}: ${full}`) };
};

const latency =
  (name: keyof Group["figures"]) =>
  ({ row, figures: { [name]: ms } }: Group): string =>
    ms === null || hasNoReply(row) ? "–" : figure(ms);

const tableOf = (
  { replicas, thresholds }: Plan,
  { results, by, placements }: Ranking,
  groups: readonly Group[],
  listed: (names: readonly string[]) => string,
  width: number,
): string => {
  const isSimulated = hasRuns(groups);
  const mean = (group: Group): string => {
    const mark = disagrees(group.row) ? "*" : isSimulated && !group.row.wasSimulated ? "~" : "";
    return hasNoReply(group.row) ? "no reply" : mark + latency("mean")(group);
  };
  const leader = ({ leaders }: Group): string =>
    leaders.length === 0 ? "none" : leaders.length === replicas ? "any" : listed(leaders);
  const limit = ({ row }: Group): string => limitCell(results.filter(({ replay }) => replay === row.replay)) || "–";
  const hasReads = groups.some(({ row }) => row.theory.read !== null || row.readBy !== "log");
  const isSplit = groups.some(({ figures }) => differClearly(figures.read, figures.write));
  const columns: readonly (readonly [title: string, isShown: boolean, cell: (group: Group) => string])[] = [
    ["#", true, ({ place }) => String(place)],
    ["protocol", true, ({ protocols }) => listed(protocols)],
    ["at", placements !== null, ({ row }) => `P${placementsIn(groups).indexOf(row.placement.join(", ")) + 1}`],
    ["leader", true, leader],
    ["read by", hasReads, ({ kinds }) => kinds.join("/")],
    ["f", true, ({ row }) => String(row.toleratedFailures ?? "?")],
    ["mean", true, mean],
    [
      "p99",
      isSimulated || by === "p99",
      (group) => (by === "p99" && isSimulated && !group.row.wasSimulated ? "~" : "") + latency("p99")(group),
    ],
    ["read", isSplit, latency("read")],
    ["write", isSplit, latency("write")],
    ["slowest", true, latency("slowest")],
    ["meets", thresholds.length > 0, ({ row }) => (row.wasSimulated ? targetCell(row) : "–")],
    // Closed forms assume that only latency limits a run, so the column appears where that does not hold.
    [limitTitle, results.some((result) => !result.scenario && result.limit && result.limit.by !== "latency"), limit],
  ];
  const shown = columns.filter(([, isShown]) => isShown);
  return table(
    shown.map(([title]) => title),
    groups.map((group) => shown.map(([, , cell]) => cell(group))),
    shown.findIndex(([title]) => title === "f"),
    width,
  );
};
