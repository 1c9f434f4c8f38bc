/** Draws a cycle of transactions as SVG: a column of boxes, with an arrow from the last one back to the first. */
import type { DependencyType, DescribedStep, DescribedTransaction } from "../../check/serializability/anomaly.ts";
import { placeOf, shownAccesses, shownSteps } from "../../check/serializability/text.ts";
import { ink, muted } from "../figures/theme.ts";
import { Html, html } from "../html.ts";
import { fitted, textSize } from "../timeline/label.ts";

/** In px. */
const margin = 16;
const padding = 10;
const lineHeight = 18;
const boxHeight = 2 * lineHeight + padding;
const arrowLength = 52;
const widestText = 960;
const boxLeft = margin + 28;
const arrowLeft = boxLeft + 28;

/** The types differ in colour and, for print without colour, in their dashes. */
const arrows: Readonly<
  Record<DependencyType, { readonly name: string; readonly colour: string; readonly dash: string }>
> = {
  ww: { name: "write dependency", colour: "#0072B2", dash: "none" },
  wr: { name: "read dependency", colour: "#007a59", dash: "none" },
  rw: { name: "anti-dependency", colour: "#b84f00", dash: "7 3" },
  rt: { name: "real time", colour: muted, dash: "2 3" },
};

const style = `
text { font: ${textSize}px Inter, Helvetica, Arial, sans-serif; fill: ${ink}; }
.name { font-weight: 600; }
.faint { fill: ${muted}; }
.box { fill: #f6f6f6; stroke: ${ink}; }
`;

export const cycleDrawing = (
  transactions: readonly DescribedTransaction[],
  cycle: readonly DescribedStep[],
  undescribed = 0,
): Html => {
  const rows = shownSteps(cycle, undescribed).map(({ index, omitted }) => {
    const transaction = transactions[index]!;
    return {
      transaction,
      omitted,
      type: cycle[index]!.type,
      title: fitted(`${transaction.id} ${placeOf(transaction)}`, widestText),
      accesses: fitted(shownAccesses(transaction).join(", "), widestText),
      reason: fitted(cycle[index]!.reason, widestText),
    };
  });
  const boxWidth = Math.max(...rows.flatMap(({ title, accesses }) => [title.width + 8, accesses.width])) + 2 * padding;
  const right = Math.max(boxLeft + boxWidth, ...rows.map(({ reason }) => arrowLeft + 2 * padding + reason.width));
  let bottom = margin;
  const drawn = rows.map(({ transaction, omitted, type, accesses, reason }, i) => {
    const top = bottom + (omitted > 0 ? 2 * lineHeight : 0);
    const below = top + boxHeight;
    bottom = below + arrowLength;
    const { name, colour, dash } = arrows[type];
    const home = margin + boxHeight / 2;
    const [path, tip] =
      i < rows.length - 1
        ? [`V${bottom - 8}`, `M${arrowLeft} ${bottom} l-5 -10 h10z`]
        : [`V${bottom} H${margin} V${home} H${boxLeft - 8}`, `M${boxLeft} ${home} l-10 -5 v10z`];
    return html`${omitted > 0 ? html`<text class="faint" x="${boxLeft}" y="${top - 14}">… ${omitted} more …</text>` : ""}
<rect class="box" x="${boxLeft}" y="${top}" width="${Math.ceil(boxWidth)}" height="${boxHeight}" rx="4"/>
<text x="${boxLeft + padding}" y="${top + lineHeight}"><tspan class="name">${transaction.id}</tspan> <tspan class="faint">${placeOf(transaction)}</tspan></text>
<text x="${boxLeft + padding}" y="${top + 2 * lineHeight}">${accesses.text}</text>
<path d="M${arrowLeft} ${below} ${path}" fill="none" stroke="${colour}" stroke-width="2" stroke-dasharray="${dash}"/>
<path d="${tip}" fill="${colour}"/>
<text class="name" x="${arrowLeft + padding}" y="${below + 21}" style="fill: ${colour}">${type}: ${name}</text>
<text x="${arrowLeft + padding}" y="${below + 21 + lineHeight}">${reason.text}</text>
`;
  });
  const [width, height] = [Math.ceil(right + margin), bottom + margin];
  return html`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img" aria-label="A cycle of ${cycle.length + undescribed} transactions">
<style>${new Html(style)}</style>
<rect width="${width}" height="${height}" fill="white"/>
${drawn}</svg>`;
};
