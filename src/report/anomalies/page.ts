/** Builds the page that explains the anomalies in a history of transactions. */
import type { Anomaly } from "../../check/serializability/anomaly.ts";
import type { IsolationLevel } from "../../check/serializability/models.ts";
import { levelWords, transactionLine } from "../../check/serializability/text.ts";
import { type Html, html } from "../html.ts";
import { documentOf } from "../page/document.ts";
import { plural } from "../../sdk/core/lists.ts";
import { type HistoryFacts, violationStyle } from "../timeline/page.ts";
import { cycleDrawing } from "./drawing.ts";

/** Returns a static, self-contained page. */
export const anomaliesPage = (anomalies: readonly Anomaly[], level: IsolationLevel, facts: HistoryFacts): string => {
  const body = html`<h1>Not ${levelWords[level]}</h1>
<p class="notice bad">✗ ${anomalies.map(({ type, name }) => `${type} (${name})`).join(", ")}</p>
<p class="note">${facts.source}: ${plural(facts.operations, "transaction")} on ${plural(facts.keys, "key")}. One example of each anomaly is shown.
${anomalies.some(({ cycle }) => cycle !== undefined) ? "An arrow leads from a transaction to one that must come after it, so no order satisfies a cycle." : ""}</p>
${anomalies.map(section)}`;
  return documentOf(`Not ${levelWords[level]}`, violationStyle, body, { isInert: true });
};

const section = ({ type, name, meaning, evidence = "", transactions, cycle, omitted }: Anomaly): Html => {
  const example =
    cycle === undefined
      ? html`<p class="note">${evidence}.</p>
<ul class="note">${transactions.map((transaction) => html`<li>${transactionLine(transaction)}</li>`)}</ul>`
      : html`<figure class="wide cycle">${cycleDrawing(transactions, cycle, omitted)}</figure>`;
  return html`<h2>${type} (${name})</h2>
<p class="note">${meaning}</p>
${example}
`;
};
