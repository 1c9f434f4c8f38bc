/** The elements from which the page is built: folds, figures and tables, each with links to its files. */
import { type Figure, metaOf } from "../figures/figures.ts";
import { Html, html } from "../html.ts";
import { type CaveatedTable, htmlOf, type Table } from "../tables/table.ts";
import { number } from "../text.ts";

/** The files beside the page have the rows of longer tables. */
const rowsShown = 80;

export interface Drawing {
  /** The SVG for wide screens and print, without its title. */
  readonly wide: string;
  readonly narrow: string;
}

/** The page's script opens a fold when a link leads to it or into it, and for printing. */
export const fold = (id: string, heading: string, content: Html | readonly Html[], kind = "more"): Html =>
  html`<details class="${kind}" id="${id}"><summary>${heading}</summary>
${content}</details>
`;

export function figureOf(figure: Figure, { wide, narrow }: Drawing): Html {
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
${frames}<figcaption>${notes.join(" ")} <span class="files"><span class="all">These files have also the protocols hidden here (<code>paxbench report -p</code> leaves them out): </span>${links("plots", name, { svg: "SVG", png: "PNG", "vl.json": "Vega-Lite" })}</span></figcaption></figure>
`;
}

export function tableWithTitle(table: CaveatedTable): Html {
  if (table.rows.length === 0) return html``;
  return html`<h3 id="table-${table.name}">${table.whole.title}</h3>
${withFiles(table)}
`;
}

export function withFiles(table: Table): Html {
  return html`${table.rows.length > rowsShown ? html`<p>${number(table.rows.length)} rows, which are only in the files:</p>` : htmlOf(table)}
<p class="files">${links("tables", table.name, { csv: "CSV", md: "Markdown" })}</p>`;
}

function links(folder: string, name: string, endings: Readonly<Record<string, string>>): Html[] {
  return Object.entries(endings).map(
    ([ending, title], index) =>
      html`${index === 0 ? "" : " · "}<a href="${folder}/${encodeURIComponent(`${name}.${ending}`)}">${title}</a>`,
  );
}
