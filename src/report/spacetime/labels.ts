/** Writes the labels of a space-time diagram. Each has a row of its own to the right of all lanes, where no line crosses it. */
import { boldAdvance } from "../figures/font.ts";
import { html, type Html } from "../html.ts";
import type { Scene } from "./scene.ts";

/** Returns the label of an event, with a faint line from `x` to it. An event without a row has none. */
export const label = (scene: Scene, event: number, x: number, text: string, colour: string): Html | string => {
  if (!scene.labelled.has(event)) return "";
  const y = tenth(scene.y(event));
  return html`${leader(scene, x, y)}${words(scene, y, text, colour)}`;
};

const leader = ({ width }: Scene, x: number, y: number): Html =>
  html`<path class="leader" d="M${tenth(x)} ${y}H${width - 4}"/>`;

/** Writes the number of each step before the label of its row. Some steps have no label, so it has a line of its own. */
export const stepNumbers = (scene: Scene): Html[] =>
  Array.from(scene.numbers, ([event, number]) => {
    const [x, y] = [scene.xs[scene.run.events[event]!.lane], tenth(scene.y(event))];
    return html`${x === undefined ? "" : leader(scene, x, y)}<text class="step" x="${scene.labelsAt - 6}" y="${tenth(y + 4)}" text-anchor="end">${number}.</text>
`;
  });

export const words = (scene: Scene, y: number, text: string, colour: string): Html => {
  scene.labelWidths.push(boldAdvance(text, 12));
  return html`<text class="label" x="${scene.labelsAt}" y="${tenth(y + 4)}" fill="${colour}">${text}</text>`;
};

/** A label is never cut, so one with more characters than this gives way to a shorter one. A tooltip has everything. */
const longest = { fields: 140, operation: 50 };

/** Returns a message's name and fields, without the requests that its commands carry. */
export const messageText = (name: string, content: string): string => {
  const fields = withoutPayloads(content);
  return `${name} ${fields.length > longest.fields ? "(hover for its fields)" : fields}`.trim();
};

/** In a trace, an arrow stands between an operation and the value that it has read. */
export const withoutArrow = (result: string): string => result.replace(/^→ /, "");

export const withoutPayloads = (text: string): string => {
  const shorter = text.replaceAll(/(?<=\w)\([^()]*\)/g, "");
  return shorter === text ? text : withoutPayloads(shorter);
};

/** Returns an operation or its result, or else `instead`. */
export const ifShort = (text: string, instead: string): string => (text.length > longest.operation ? instead : text);

/** Rounds to a tenth of a px. */
export const tenth = (value: number): number => Math.round(value * 10) / 10;
