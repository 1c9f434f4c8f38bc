/** Builds `report.html` from the sections, their rendered figures, and the tables about all runs. */
import { readFileSync } from "node:fs";
import type { RunResult } from "../../bench/result/result.ts";
import { requestDiagrams } from "../explanation/diagrams.ts";
import type { Answer } from "../findings/answer.ts";
import type { Finding } from "../findings/finding.ts";
import { isUrgent, notices } from "../findings/verdict.ts";
import { breakdown, type Figure, metaOf } from "../figures/figures.ts";
import { Html, html } from "../html.ts";
import { distinct } from "../list.ts";
import { kneeTable, nodeTable, openLoopTable } from "../tables/load.ts";
import type { NarrowDrawing } from "./narrow.ts";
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
import { checksThat, checkTitle } from "../verdict.ts";

const script = readFileSync(new URL("script.js", import.meta.url), "utf8");

/** The page shows at most this many of each, and counts the rest. The files beside it have all of them. */
const violationsShown = 10;
const runsShown = 24;
const rowsShown = 80;

/** The maximum width in px of a figure that shares its row with another, or with the answer. */
const widest = { figure: 680, answer: 1100 };

/** For each run whose history is not linearizable, the page that shows why. */
export type Timelines = ReadonlyMap<RunResult, string>;

export interface Drawing extends NarrowDrawing {
  /** The SVG for wide screens and print, without its title. */
  readonly wide: string;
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
  return documentOf(title, figureStyle, body);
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
    html`<span><label><input type="checkbox" checked value="${JSON.stringify(distinct(own.map(({ label }) => label)))}"><b style="background:${own[0]!.colour}"></b>${name}</label> <button type="button" aria-label="only ${name}">only</button></span>
`,
)}</div>`;
}

/** Only the first section has these parts, and the title of the page is its heading. */
interface Opening {
  readonly checks: Html;
  readonly protocols: Html | string;
}

/** Shows the answer with its figure and caveats first, then the other findings, figures and tables. */
function sectionOf(section: Section, drawings: Content["drawings"], opening: Opening | null): Html {
  const { setup, answer, certainty, findings, figures, tables } = section;
  const [explained, others] = [true, false].map((wanted) =>
    figures
      .filter(({ name, isOnlyFile }) => !isOnlyFile && name.startsWith(breakdown) === wanted)
      .map((figure) => figureOf(figure, drawings.get(figure.name)!)),
  ) as [Html[], Html[]];
  const top = answer
    ? html`${answer.alerts.map(({ text }) => html`<p class="notice alert">${text}</p>`)}
<div class="opening"><div class="said">${answerOf(answer)}</div>
${others.shift() ?? ""}</div>
${opening?.checks ?? ""}<ul class="findings small">${items(findings.filter(({ isNotice }) => !isNotice))}</ul>`
    : "";
  return html`${opening ? "" : html`<h2>${headingOf(section)}</h2>`}
<div class="setup small">${fold(setup.brief, html`${setup.rest}<br>${certainty}`)}</div>
${top}${opening?.protocols ?? ""}${explained}${answer ? requestDiagrams(section.setting) : ""}
<div class="figures">
${others}</div>
${tables.map(tableWithTitle)}
`;
}

function answerOf({ headline, parts }: Answer): Html {
  const numbers = headline.map(([value, label]) => html`<p class="headline"><b>${value}</b> ${label}</p>`);
  const shown = parts.map(({ table, sentences }) => {
    const values = table
      ? html`<div class="answer"><p class="small">${table.title}</p>${htmlOf(gridOf(table))}${table.notes.map((note) => html`<p class="small">${note}</p>`)}</div>`
      : "";
    return html`${values}${sentences.map(({ text }) => html`<p>${text}</p>`)}`;
  });
  return unbroken(html`${numbers}${shown}`);
}

function figureOf(figure: Figure, { wide, narrow, notes }: Drawing): Html {
  const { name } = figure;
  // Each drawing numbers its ids from one, and all drawings in a page share one namespace.
  const frames = [wide, narrow].map((svg, index) => {
    const own = svg.replaceAll(/<[^>]+>/g, (tag) =>
      tag.replaceAll(/ id="| (?:clip-path|fill|stroke)="url\(#/g, `$&${encodeURIComponent(name)}-${index}-`),
    );
    return html`<div class="${index === 0 ? "on-wide" : "on-narrow"}">${new Html(own)}</div>
`;
  });
  const [, width = 0, height = 0] = /width="(\d+)" height="(\d+)"/.exec(wide)?.map(Number) ?? [];
  return html`<figure id="${name}" class="${width > widest.figure ? "whole" : ""}${width > widest.answer ? " broad" : ""}" style="--width:${width}px;--height:${height}px"><h3>${metaOf(figure).title}</h3>
${frames}<p class="on-narrow small">${notes.join(" ")}</p>
<figcaption>Files with title and conditions<span class="all">, and also the protocols hidden here (<code>paxbench report -p</code> leaves them out)</span>: ${links("plots", name, { svg: "SVG", png: "PNG", "vl.json": "Vega-Lite" })}</figcaption></figure>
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
<ul>${run.violations.slice(0, violationsShown).map(({ check, detail }) => html`<li><b>${checkTitle(check)}</b>: ${detail}</li>`)}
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
