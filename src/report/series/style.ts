/** Assigns each protocol its colour, mark and dash pattern. */
import { readFileSync } from "node:fs";
import { distinct } from "../../sdk/core/lists.ts";

/** The style of a series, which is the same in every figure and on every page. */
export interface SeriesStyle {
  readonly colour: string;
  readonly shape: string;
  readonly dash: readonly number[];
}

/**
 * The protocols that have the first styles, in their order. The first three are compared most often, so their styles
 * differ most. A protocol that is added to paxbench needs no entry, and therefore shifts none of these. A null
 * leaves a style to other protocols.
 */
export const styledProtocols = JSON.parse(
  readFileSync(new URL("../../catalog/styles.json", import.meta.url), "utf8"),
) as readonly (string | null)[];

// All colours differ for every kind of colour vision. For print in grey, the first is dark, the second medium and the
// third light. Black is reserved for the floor.
const colours = [
  "#12357F",
  "#D55E00",
  "#5FCFAA",
  "#882255",
  "#554400",
  "#BE79A7",
  "#1F78C8",
  "#E6B422",
  "#AA66FF",
  "#117733",
  "#8DB6FF",
  "#777769",
];

// Marks are SVG paths of about the same area, so that a legend can combine them with a piece of line.
const circle = "M-1,0A1,1 0 1 1 1,0A1,1 0 1 1 -1,0Z";
const square = "M-.85,-.85H.85V.85H-.85Z";
const triangleUp = "M0,-1.25L1.2,.85H-1.2Z";
const diamond = "M0,-1.25L1.2,0L0,1.25L-1.2,0Z";
const saltire = "M-1,-.55L-.55,-1L0,-.45L.55,-1L1,-.55L.45,0L1,.55L.55,1L0,.45L-.55,1L-1,.55L-.45,0Z";
const triangleDown = "M0,1.25L-1.2,-.85H1.2Z";
const cross = "M-.36,-1.15H.36V-.36H1.15V.36H.36V1.15H-.36V.36H-1.15V-.36H-.36Z";
const star = "M0,-1.4L.38,-.52L1.33,-.43L.62,.2L.82,1.13L0,.65L-.82,1.13L-.62,.2L-1.33,-.43L-.38,-.52Z";
const hollowSquare = "M-1,-1H1V1H-1ZM-.5,-.5V.5H.5V-.5Z";
const hourglass = "M-1,-1H1L.15,0L1,1H-1L-.15,0Z";
const ring = "M-1.15,0A1.15,1.15 0 1 1 1.15,0A1.15,1.15 0 1 1 -1.15,0ZM-.6,0A.6,.6 0 1 0 .6,0A.6,.6 0 1 0 -.6,0Z";
const hollowDiamond = "M0,-1.35L1.35,0L0,1.35L-1.35,0ZM0,-.6L-.6,0L0,.6L.6,0Z";
const triangleLeft = "M-1.25,0L.85,-1.2V1.2Z";

// There is one more shape and dash pattern than there are colours, so a colour repeats with another mark. Each also
// distinguishes the series by itself, for print without colour. No line has more gap than ink.
const shapes = [
  circle,
  square,
  triangleUp,
  diamond,
  saltire,
  triangleDown,
  cross,
  star,
  ring,
  hollowDiamond,
  hourglass,
  hollowSquare,
  triangleLeft,
];
const dashes = [
  [],
  [5.5, 2],
  [14, 2],
  [7, 2, 2, 2],
  [2, 2],
  [5, 4],
  [9, 4],
  [3, 3],
  [9, 1.5, 2, 1.5],
  [10, 2, 4, 2],
  [4, 1.5],
  [4, 2, 4, 5],
  [16, 2, 2, 2],
];
const styleCount = colours.length * shapes.length;

/** The index of each protocol's style. */
export type StyleAssignment = ReadonlyMap<string, number>;

/**
 * The `known` protocols get the first styles on every page. Another protocol's
 * style follows from a hash of its name, among the colours from the first free one on, or is the next of those if
 * another protocol on the page has it. After that come the colours of protocols that are not on the page, and only then
 * does a colour repeat.
 */
export function assignStyles(protocols: Iterable<string>, known: readonly (string | null)[]): StyleAssignment {
  const shown = distinct(protocols).sort();
  const taken = new Map(known.flatMap((protocol, index) => (protocol === null ? [] : [[protocol, index]])));
  const all = Array.from({ length: styleCount }, (_, index) => index);
  const spare = all.slice([...known, null].indexOf(null), colours.length);
  for (const protocol of shown) {
    if (taken.has(protocol)) continue;
    const used = new Set(shown.map((other) => taken.get(other)));
    const own = hash(protocol);
    // The first half of the spare colours is the stronger one, and a user's own protocol should stand out.
    const first = own % Math.ceil(spare.length / 2);
    const wanted = [...spare.map((_, step) => at(spare, first + step)), ...all];
    taken.set(protocol, wanted.find((index) => !used.has(index)) ?? own % styleCount);
  }
  return taken;
}

export function stylesOf(runs: readonly { readonly protocol: string }[]): StyleAssignment {
  const protocols = runs.map(({ protocol }) => protocol);
  return assignStyles(protocols, styledProtocols);
}

/** `variant` numbers the sets of options of one protocol, which share its hue. */
export function styleOf(index: number, variant = 0): SeriesStyle {
  // Go half way round, because the next marks belong to the next protocols.
  const mark = index + variant * Math.floor(shapes.length / 2);
  return {
    colour: shade(at(colours, index), variant),
    shape: at(shapes, mark),
    dash: at(dashes, mark),
  };
}

/** The values of a setting have colours that no protocol has. The first three differ in grey too. */
export const valueColours = ["#E69F00", "#0091A1", "#4B2E83", "#E8707A", "#6B8E23", "#8C8C8C", "#8B4513", "#56B4E9"];

export const styleOfValue = (index: number): SeriesStyle => ({ ...styleOf(index), colour: at(valueColours, index) });

function at<T>(list: readonly T[], index: number): T {
  return list[index % list.length]!;
}

/** This is FNV-1a. */
function hash(text: string): number {
  let sum = 0x811c9dc5;
  for (const character of text) sum = Math.imul(sum ^ character.codePointAt(0)!, 0x01000193) >>> 0;
  return sum;
}

/** Returns the colour itself for variant 0, and then alternately a darker and a lighter one. */
function shade(colour: string, variant: number): string {
  const share = [0, 0.45, 0.4][variant % 3]!;
  const towards = variant % 3 === 1 ? 0 : 255;
  const mixed = [1, 3, 5]
    .map((start) => Number.parseInt(colour.slice(start, start + 2), 16))
    .map((part) => Math.round(part + (towards - part) * share));
  return `#${mixed
    .map((part) => part.toString(16).padStart(2, "0"))
    .join("")
    .toUpperCase()}`;
}
