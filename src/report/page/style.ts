/** The CSS of the report's pages. */
import { turnLength } from "../figures/lines.ts";
import { noReply } from "../figures/theme.ts";

/** The page follows the reader's light or dark setting on screen, and is always light in print. */
export const style = `
:root { color-scheme: light; --ink: #1a1a1a; --muted: #595959; --paper: white; --shade: #f4f4f4; --line: #ddd;
  --bad: #b00020; --good: #00785a; --link: #00558a; }
@media screen and (prefers-color-scheme: dark) {
  :root { color-scheme: dark; --ink: #e8e8e8; --muted: #a6a6a6; --paper: #1a1a1a; --shade: #2a2a2a; --line: #444;
    --bad: #ff8a95; --good: #4fc3a1; --link: #7cc0f0; }
  svg, .spot { filter: invert(.9) hue-rotate(180deg); }
  /* Black would turn white, which does not look like an outage. */
  [fill="${noReply}"] { fill: #ff3838; }
}
* { box-sizing: border-box; }
body { margin: 1rem auto; padding: 0 1.5rem; max-width: 84rem; color: var(--ink); background: var(--paper);
  font: 15px/1.5 Inter, Helvetica, Arial, sans-serif; overflow-wrap: break-word; }
h1 { font-size: 1.5rem; line-height: 1.25; margin: 0 0 .5rem; overflow-wrap: anywhere; }
h2 { font-size: 1.15rem; margin: 2.2rem 0 .7rem; }
h3 { font-size: 1rem; margin: 1.2rem 0 .3rem; }
.notice { overflow-wrap: anywhere; margin: .2rem 0; padding: .15rem .8rem; border-left: 4px solid #8a8a8a; background: var(--shade); }
.bad { border-color: var(--bad); color: var(--bad); font-weight: 600; }
.good { border-color: var(--good); color: var(--good); font-weight: 600; }
.minor { margin: .1rem 0; padding: 0 .8rem; border-color: transparent; background: none; color: var(--muted); font-size: 13px; }
/* Some systems hide scrollbars, so a shadow at the edge shows that there is more. */
.wide { overflow-x: auto; background: linear-gradient(to left, var(--paper) 1rem, transparent) right / 2.5rem 100% no-repeat local,
  linear-gradient(to left, #80808099, transparent) right / 1rem 100% no-repeat; }
.wide::-webkit-scrollbar { height: 8px; background: var(--shade); }
.wide::-webkit-scrollbar-thumb { border-radius: 4px; background: #8a8a8a; }
.flag { white-space: nowrap; }
table { border-collapse: collapse; font-size: 13px; font-variant-numeric: tabular-nums; }
th, td { padding: .35rem .6rem; border-bottom: 1px solid var(--line); text-align: right; vertical-align: bottom; }
th { font-weight: 500; color: var(--muted); }
td { white-space: nowrap; vertical-align: baseline; }
th:first-child, td:first-child { text-align: left; white-space: normal; min-width: 8rem; }
.words th, .words td { text-align: left; vertical-align: top; white-space: normal; min-width: 6rem; }
.held { color: var(--good); }
.failed { color: var(--bad); font-weight: 700; }
.unknown { color: var(--muted); }
ul { margin: .2rem 0 .8rem; padding-left: 1.3rem; }
summary { cursor: pointer; }
.small, .files, figcaption { color: var(--muted); font-size: 13px; }
.files { margin: .3rem 0 1.2rem; }
a { color: var(--link); }
figure { min-width: 0; margin: 0 0 1.5rem; break-inside: avoid; }
svg { max-width: 100%; height: auto; }
pre { padding: .8rem; background: var(--shade); font-size: 13px; white-space: pre-wrap; overflow-wrap: anywhere; }
@media (max-width: 600px) { body { padding: 0 .7rem; } }
@media print {
  @page { size: A4; margin: 13mm; }
  body { margin: 0; padding: 0; max-width: none; font-size: 11px; }
  .small { font-size: 10px; }
  figure { margin-bottom: 4mm; }
  .wide { overflow: visible; }
  .wide :is(th, td, .flag) { white-space: normal; }
  table { font-size: 9px; }
  th, td { padding: .2rem .35rem; }
  h2, h3 { break-after: avoid; }
  li, tr, h3 + p { break-inside: avoid; }
  thead { display: table-header-group; }
  .files { display: none; }
}
`;

/** Lays out the answer and the figures in two equal columns, or in one on a narrow screen, and styles the tooltips. */
export const figureStyle = `
.figures { display: grid; grid-template-columns: repeat(2, minmax(0, 1fr)); gap: 0 2rem; margin-top: 1.2rem; }
/* The titles, drawings and captions of a row line up. */
.figures > * { grid-row: span 3; }
.figures > figure:not(.answers + *) { display: grid; grid-template: subgrid / minmax(0, 1fr); }
.chains { display: flex; flex-wrap: wrap; gap: .5rem 3rem; margin-bottom: .6rem; }
.chains p { margin: .2rem 0; }
.chains svg { max-width: none; }
/* The reader's font may be wider than the one with which the text was measured. */
figure svg { display: block; overflow: visible; }
.on-narrow { display: none; margin: .5rem 0; }
.on-narrow text { font-family: inherit; }
.figures h3 { margin-top: .3rem; }
.alert { border-color: #b86e00; }
.note, .scenarios { margin: .3rem 0; }
.headline { display: flex; gap: 0 min(5vw, 4rem); margin: .6rem 0; }
.headline p { margin: 0; color: var(--muted); }
.headline b { display: block; color: var(--ink); font-size: min(6.2vw, 2.2em); line-height: 1.2; white-space: nowrap; }
.said, .findings, .setup { margin: .3rem 0 .7rem; overflow-wrap: anywhere; }
.said > p { margin: .6rem 0; font-size: 1.25em; line-height: 1.35; }
.more { padding: .4rem 0; border-top: 1px solid var(--line); }
.more .more > summary { padding-left: 1.2rem; }
.more[open] > summary { margin-bottom: .5rem; font-weight: 600; }
.passed { margin: .6rem 0 1rem; }
.passed > summary { color: var(--muted); font-size: 13px; }
.findings li { margin-bottom: .25rem; }
.all { display: none; }
body:has(.protocols input:not(:checked)) .all { display: inline; }
/* A curve that takes turns would have gaps once its partners are hidden. */
body:has(.protocols input:not(:checked)) [data-series][stroke-dasharray^="${turnLength},"] { stroke-dasharray: none; }
body:has(.protocols input:not(:checked)) [data-series][opacity="0"] { opacity: 1; }
.answer, .answers { margin-bottom: 1rem; }
.answer table { width: 100%; font-size: .95em; }
.answer tr > * { padding: .35rem 0 .35rem .55rem; }
.answer tr > :first-child { min-width: 5.5rem; padding-left: 0; }
.answer p { margin: .3rem 0; }
.protocols { display: flex; flex-wrap: wrap; gap: .3rem 1.2rem; font-size: 13px; }
.protocols[hidden], .tip[hidden], .spot[hidden] { display: none; }
.protocols button { font: inherit; padding: 0 .4em; }
[data-label] { pointer-events: all; cursor: pointer; user-select: none; touch-action: manipulation; }
[data-series].off { visibility: hidden; }
[data-label].off { opacity: .35; }
.tip { position: fixed; z-index: 2; max-width: 26rem; padding: .3rem .6rem; border: 1px solid var(--muted);
  border-radius: 3px; background: var(--paper); font-size: 13px; pointer-events: none; }
.tip i { color: var(--muted); }
.spot { position: fixed; width: 14px; height: 14px; margin: -7px; border: 2px solid #1a1a1a; border-radius: 50%;
  pointer-events: none; }
@media screen and (max-width: 1050px) { .figures { grid-template-columns: minmax(0, 1fr); } }
@media screen and (max-width: 600px) {
  .on-wide { display: none; }
  .on-narrow { display: block; }
  h1 { font-size: 1.15rem; }
  .said > p { font-size: 1.1em; }
  h2 { margin-top: 1.2rem; }
  .answer table { font-size: 13px; }
  /* The figure of the sites follows the first sentence. */
  .story:has([id^="service-by-site"]) { display: flex; flex-direction: column; > div { display: contents; } }
  .said > :first-child, .story [id^="service-by-site"] { order: -1; }
}
@media print {
  #protocols, .tip, .spot { display: none; }
  .figures { gap: 0 6mm; }
  .on-wide { display: none; }
  .on-narrow { display: block; }
  .on-narrow svg { width: 100%; }
  details::details-content { content-visibility: visible; }
  .figures h3 { font-size: 12px; }
  figcaption { font-size: 10px; }
}
`;
