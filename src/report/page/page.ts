/** Builds `report.html` from the sections, their rendered figures, and the tables about all runs. */
import { readFileSync } from "node:fs";
import type { RunResult } from "../../bench/result/result.ts";
import { requestDiagrams } from "../explanation/diagrams.ts";
import { isDoubt } from "../findings/alerts.ts";
import type { Answer, Part } from "../findings/answer.ts";
import type { Finding } from "../findings/finding.ts";
import { isUrgent, notices } from "../findings/verdict.ts";
import { type Figure, metaOf } from "../figures/figures.ts";
import { Html, html } from "../html.ts";
import { distinct } from "../list.ts";
import { comparisonOf } from "../prediction/comparison.ts";
import { kneeTable, nodeTable, openLoopTable } from "../tables/load.ts";
import { scenarioLines } from "./scenarios.ts";
import { headingOf, type Section } from "./sections.ts";
import { namedRuns } from "../series/notes.ts";
import { namer } from "../series/setting.ts";
import { allRuns, type Source, sourceName } from "../series/source.ts";
import { documentOf } from "./document.ts";
import { figureStyle } from "./style.ts";
import { type CaveatedTable, htmlOf, type Table, withCaveats } from "../tables/table.ts";
import { gridOf } from "../tables/answer.ts";
import { kindTable, leaderTable, partitionTable, transactionTable } from "../tables/parts.ts";
import { catchUpSteps, changeSteps, faultSteps, maintenanceSteps, moveSteps, stepTable } from "../tables/steps.ts";
import { conditionTable, faultTable, runTable, verdictTable } from "../tables/tables.ts";
import { number, plural } from "../text.ts";
import { checksThat, failedTitle } from "../verdict.ts";

const script = readFileSync(new URL("script.js", import.meta.url), "utf8");

/** The page shows at most this many of each, and counts the rest. The files beside it have all of them. */
const violationsShown = 10;
const runsShown = 24;
const rowsShown = 80;

/** For each run whose history is not linearizable, the page that shows why. */
export type Timelines = ReadonlyMap<RunResult, string>;

export interface Drawing {
  /** The SVG for wide screens and print, without its title. */
  readonly wide: string;
  readonly narrow: string;
}

export interface Content {
  readonly sources: readonly Source[];
  readonly sections: readonly Section[];
  /** The drawing of each figure by its name. */
  readonly drawings: ReadonlyMap<string, Drawing>;
  readonly timelines: Timelines;
}

/** Returns a self-contained page. Its script only reacts to the reader's pointer and keys. */
export function page({ sources, sections, drawings, timelines }: Content): string {
  const runs = allRuns(sources);
  const title = sections[0] ? headingOf(sections[0]) : `paxbench: ${distinct(runs.map((run) => run.title)).join(", ")}`;
  const { urgent = [], routine = [] } = Object.groupBy(notices(sources), (one) =>
    isUrgent(one) ? "urgent" : "routine",
  );
  const [passed, ...details] = routine;
  const rest = html`${details.map(({ text }) => html`${text}<br>`)}`;
  const checks = passed
    ? html`<div class="notice ${passed.tone}">${details.length > 0 ? fold(passed.text, rest) : passed.text}</div>`
    : html``;
  const body = html`<h1>${title}</h1>
${urgent.map(
  ({ tone, text }) => html`<p class="notice ${tone}">${text}</p>
`,
)}
${sections.map((section, index) => sectionOf(section, drawings, index === 0 ? { checks, protocols: protocolList(sections) } : null))}
${sections.length === 0 ? checks : ""}${runs.length === 0 ? "" : appendix(sources, timelines, runs)}
${drawings.size === 0 ? "" : html`<script type="module">${new Html(script)}</script>`}
`;
  return documentOf(title, figureStyle, withWholeFlags(body));
}

function appendix(sources: readonly Source[], timelines: Timelines, runs: readonly RunResult[]): Html {
  return html`<h2>Checks</h2>
${withFiles(verdictTable(runs))}
<p class="small">✓ passed, ${checksThat("failed", runs).length > 0 ? "✗ failed, " : ""}? not checked, – does not apply. A number says in how many of the runs.</p>
${violations(runs, timelines)}
${withCaveats(namedRuns(runs), measuredTables(sources, runs.length <= runsShown)).map(tableWithTitle)}
<h2>Run it again</h2>
${again(runs)}
${
  sources.length === 1
    ? ""
    : html`<h2>From these results</h2>
<ul>${sources.map((source) => html`<li>${sourceName(source)}: ${plural(source.result.runs.length, "run")}${source.result.incomplete ? ", incomplete" : ""}</li>`)}</ul>`
}`;
}

/** Returns the page's tables that belong to no section. */
export function overallTables(sources: readonly Source[]): CaveatedTable[] {
  const runs = allRuns(sources);
  return withCaveats(namedRuns(runs), [verdictTable(runs), ...measuredTables(sources, true)]);
}

/** With `ofRuns`, this includes the tables that have rows for each run. */
function measuredTables(sources: readonly Source[], ofRuns: boolean): (Table | null)[] {
  const runs = allRuns(sources);
  return [
    kneeTable(sources),
    openLoopTable(runs),
    ofRuns ? kindTable(runs) : null,
    transactionTable(runs),
    partitionTable(runs),
    faultTable(runs),
    stepTable(faultSteps, runs),
    stepTable(moveSteps, runs),
    stepTable(maintenanceSteps, runs),
    leaderTable(runs),
    stepTable(changeSteps, runs),
    stepTable(catchUpSteps, runs),
    ofRuns ? runTable(runs) : null,
    conditionTable(runs),
    ofRuns ? nodeTable(runs) : null,
  ];
}

const unbroken = ({ text }: Html): Html => new Html(text.replaceAll(/(?<=\d) (?=%|ms\b)/g, "\u00a0"));

/** A browser would break a flag after its dashes, or between it and a short value. Tags, figures and the script are skipped. */
const withWholeFlags = ({ text }: Html): Html =>
  new Html(
    text.replaceAll(
      /<svg[^]*?<\/svg>|<script[^]*?<\/script>|<[^>]*>|(?<![\w-])(--[a-z][\w-]*(?: (?:\d[\w.]{0,11}\b|(?<=--(?:plan|set) )[\w.=-]{1,28}\b))?)/g,
      (whole, flag?: string) => (flag === undefined ? whole : `<span class="flag">${flag}</span>`),
    ),
  );

const fold = (line: string, rest: Html | string): Html =>
  html`<details><summary>${line}</summary><div class="small">${rest}</div></details>`;

const items = (findings: readonly Finding[]): Html[] =>
  findings.map(({ text, exact }) => html`<li>${exact ? fold(text, exact) : text}</li>`);

/** Returns the checkboxes that the page's script reveals. A protocol's labels may differ from section to section. */
function protocolList(sections: readonly Section[]): Html | string {
  const series = sections.flatMap(({ figures }) => figures.flatMap((one) => metaOf(one).series));
  const names = [...Map.groupBy(series, ({ name }) => name)];
  if (names.length < 2) return "";
  return html`<div class="protocols" role="group" aria-label="Protocols shown in all figures" hidden>
${names.map(
  ([name, own]) =>
    html`<span><label><input type="checkbox" checked value="${JSON.stringify(distinct(own.map(({ label }) => label)))}"> ${name}</label> <button type="button" aria-label="only ${name}">only</button></span>
`,
)}</div>`;
}

/** Only the first section has these parts, and the title of the page is its heading. */
interface Opening {
  readonly checks: Html;
  readonly protocols: Html | string;
}

/** Shows the answer and the figures that bear on it in one grid, then the findings, the other figures and the tables. */
function sectionOf(section: Section, drawings: Content["drawings"], opening: Opening | null): Html {
  const { setting, setup, answer, certainty, findings, figures, tables } = section;
  const drawn = (isShown: boolean): Html[] =>
    figures.flatMap((one) => (one.isShown === isShown ? figureOf(one, drawings.get(one.name)!) : []));
  const [shown, others] = [drawn(true), drawn(false)];
  const conditions = html`<div class="setup small">${fold(setup.brief, html`${setup.rest}<br>${certainty}`)}</div>`;
  // The section of its sweep has the answer for this point.
  if (answer === null)
    return html`<details class="more"><summary>${headingOf(section)}</summary>${conditions}${grid([...shown, ...others])}${tables.map(tableWithTitle)}</details>
`;
  const { doubts = [], notes = [] } = Object.groupBy(answer.alerts, (alert) => (isDoubt(alert) ? "doubts" : "notes"));
  const scenarios = scenarioLines(setting.runs).map(([name, line]) => html`<li><b>${name}</b>: ${line}</li>`);
  const parts = answer.parts.flatMap(partOf);
  const isBeside = parts.length > 0 && !answer.isMap;
  return html`${opening ? "" : html`<h2>${headingOf(section)}</h2>`}
${conditions}
${headlineOf(answer)}${opening?.checks ?? ""}${doubts.map(({ text }) => html`<p class="notice alert">${text}</p>`)}
${notes.map(({ text }) => html`<p class="note small">${text}</p>`)}${scenarios.length > 0 ? html`<ul class="scenarios small">${scenarios}</ul>` : ""}
${predictionOf(setting.runs)}${opening?.protocols ?? ""}${grid([...(isBeside ? [html`<div class="said">${parts}</div>`] : []), ...shown])}
${answer.isMap ? html`<details class="more"><summary>The map as a table</summary>${parts}</details>` : ""}${requestDiagrams(setting)}
<ul class="findings small">${items(findings.filter(({ isNotice }) => !isNotice))}</ul>
${others.length > 0 ? html`<details class="more"><summary>${plural(others.length, "more figure")}</summary>${grid(others)}</details>` : ""}
${tables.map(tableWithTitle)}
`;
}

function predictionOf(runs: readonly RunResult[]): Html | string {
  const comparison = comparisonOf(runs);
  if (comparison === null) return "";
  const { cells, notes, commands } = comparison;
  return html`${cells.length > 0 ? html`<h3>Measured and predicted latency</h3>${htmlOf(gridOf({ cells }))}` : ""}
${notes.map((note) => html`<p class="note">${note}</p>`)}
${commands.map(([purpose, own]) => html`<p class="small">${purpose}:</p><pre>${own.join("\n")}</pre>`)}`;
}

const grid = (cells: readonly Html[]): Html => html`<div class="figures">
${cells}</div>`;

const headlineOf = ({ headline }: Answer): Html | string =>
  headline.length === 0
    ? ""
    : unbroken(
        html`<div class="headline">${headline.map(([value, label]) => html`<p><b>${value}</b> ${label}</p>`)}</div>`,
      );

function partOf({ table, sentences }: Part): Html[] {
  const notes = (table?.notes ?? []).map((note) => html`<p class="small">${note}</p>`);
  return [
    ...(table ? [html`<div class="answer"><h3>${table.title}</h3>${htmlOf(gridOf(table))}${notes}</div>`] : []),
    ...sentences.map(({ text }) => html`<p>${text}</p>`),
  ].map(unbroken);
}

function figureOf(figure: Figure, { wide, narrow }: Drawing): Html {
  const [{ name }, { title, notes }] = [figure, metaOf(figure)];
  // Each drawing numbers its ids from one, and all drawings in a page share one namespace.
  const frames = [wide, narrow].map((svg, index) => {
    const own = svg.replaceAll(/<[^>]+>/g, (tag) =>
      tag.replaceAll(/ id="| (?:clip-path|fill|stroke)="url\(#/g, `$&${encodeURIComponent(name)}-${index}-`),
    );
    return html`<div class="${index === 0 ? "on-wide" : "on-narrow"}">${new Html(own)}</div>
`;
  });
  return html`<figure id="${name}"><h3>${title}</h3>
${frames}<figcaption>${notes.join(" ")} <span class="files">Files with title and conditions<span class="all">, and also the protocols hidden here (<code>paxbench report -p</code> leaves them out)</span>: ${links("plots", name, { svg: "SVG", png: "PNG", "vl.json": "Vega-Lite" })}</span></figcaption></figure>
`;
}

function tableWithTitle(table: Table): Html {
  if (table.rows.length === 0) return html``;
  return html`<h3>${table.title}</h3>
${withFiles(table)}
`;
}

function withFiles(table: Table): Html {
  return html`${table.rows.length > rowsShown ? html`<p>${number(table.rows.length)} rows, which are only in the files:</p>` : htmlOf(table)}
<p class="files">${links("tables", table.name, { csv: "CSV", md: "Markdown" })}</p>`;
}

function links(folder: string, name: string, endings: Readonly<Record<string, string>>): Html[] {
  return Object.entries(endings).map(
    ([ending, title], index) =>
      html`${index === 0 ? "" : " · "}<a href="${folder}/${encodeURIComponent(`${name}.${ending}`)}">${title}</a>`,
  );
}

function violations(runs: readonly RunResult[], timelines: Timelines): Html[] {
  const name = namer(runs);
  return runs.flatMap((run) => {
    if (run.violations.length === 0) return [];
    const more = run.violations.length - violationsShown;
    const timeline = timelines.get(run);
    return [
      html`<h3>Failed checks: ${name(run)}, seed ${run.seed}</h3>
${timeline === undefined ? "" : html`<p><a href="${encodeURIComponent(timeline)}">Why its history is not linearizable: a timeline</a></p>`}
<ul>${run.violations.slice(0, violationsShown).map(({ check, detail }) => html`<li><b>${failedTitle(check)}</b>: ${detail}</li>`)}
${more > 0 ? html`<li>and ${more} more</li>` : ""}</ul>
`,
    ];
  });
}

function again(runs: readonly RunResult[]): Html {
  const commands = distinct(runs.map((run) => run.replay));
  const more = commands.length - runsShown;
  return html`<pre>${commands.slice(0, runsShown).join("\n")}</pre>
${more > 0 ? html`<p class="small">and ${number(more)} more: <code>replay</code> of each run in result.json</p>` : ""}${runs.some(({ pairing }) => pairing) ? html`<p class="small">Each command repeats one run alone. To repeat the paired comparison, use <code>command</code> in manifest.json.</p>` : ""}`;
}
