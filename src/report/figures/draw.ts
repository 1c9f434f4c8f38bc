/** Renders Vega-Lite specifications to SVG and PNG, with the same bytes on every machine. */
import { renderAsync } from "@resvg/resvg-js";
import { parse, renderModule, resetSVGDefIds, textMetrics, View, type DrawnMark, type LoggerInterface } from "vega";
import { compile, type TopLevelSpec } from "vega-lite";
import { excerpt } from "../../sdk/core/spelling.ts";
import { html } from "../html.ts";
import { advance, boldAdvance, fontFiles, printable } from "./font.ts";
import { AnnotatedSvgRenderer } from "./annotated-svg.ts";

/** Vega's own types omit these. */
declare module "vega" {
  export const textMetrics: { width: (item: TextItem, text: string) => number };
  export function renderModule(name: string): object;
  export function renderModule(name: string, module: object): void;
  export interface TextItem {
    readonly fontSize?: number;
    readonly fontWeight?: number | string;
  }
}

interface Scene {
  readonly root: { readonly items: readonly [{ items: readonly DrawnMark[] }] };
}

// Without a canvas, Vega only estimates the width of text, which breaks legends and margins.
textMetrics.width = ({ fontSize = 11, fontWeight = 400 }, text) =>
  (fontWeight === "bold" || Number(fontWeight) >= 600 ? boldAdvance : advance)(text, fontSize);

renderModule("svg", { ...renderModule("svg"), headless: AnnotatedSvgRenderer });

export interface Drawn {
  readonly whole: string;
  /** The figure without its title, for a page that shows the title and the conditions itself. */
  readonly bare: string;
}

// Vega keeps groups and caches in plain objects, where a label such as "constructor" finds an inherited property. Such
// a label gets an invisible character appended, which is removed from the SVG afterwards.
const inherited = Object.getOwnPropertyNames(Object.prototype).join("|");
const wordJoiner = "\u2060";

const disguised = (spec: TopLevelSpec): TopLevelSpec => {
  const text = JSON.stringify(spec);
  const changed = text.replaceAll(new RegExp(`(?<=")(?:${inherited})(?=\\\\?")`, "g"), `$&${wordJoiner}`);
  return changed === text ? spec : (JSON.parse(changed) as TopLevelSpec);
};

const undisguised = (svg: string): string => svg.replaceAll(new RegExp(`(${inherited})${wordJoiner}`, "g"), "$1");

/** Stacks the legends above a figure. Vega-Lite passes this on to Vega, but its schema forbids it in a `.vl.json` file. */
function legendRows({ usermeta }: TopLevelSpec): object {
  const place = usermeta?.["paper"]
    ? { anchor: "middle", frame: "bounds", center: true, offset: 9 }
    : { anchor: "start", offset: 14 };
  return { layout: { top: { direction: "vertical", margin: 4, ...place } } };
}

/** Draw only one figure at a time. Vega numbers the parts of all drawings with one counter, which this resets. */
async function inView<T>(spec: TopLevelSpec, draw: (view: View) => Promise<T>, logger?: LoggerInterface): Promise<T> {
  resetSVGDefIds();
  // Vega asks its loader for all data, images and links, and draws the figure without those that it does not get.
  let refusal: Error | undefined;
  const refuse = (uri: unknown): Promise<never> =>
    Promise.reject(
      (refusal ??= new Error(`it refers to "${excerpt(String(uri))}"; allowed: no URL and no other file`)),
    );
  // Its SVG renderer fails outside of any promise that we could await if a link is rejected.
  const sanitize = (uri: string) => refuse(uri).catch(() => ({ href: "" }));
  const loader = { load: refuse, sanitize, http: refuse, file: refuse };
  const compiled = compile(disguised(spec), { config: { legend: legendRows(spec) }, ...(logger && { logger }) });
  const view = new View(parse(compiled.spec), { renderer: "none", loader, ...(logger && { logger }) });
  try {
    const drawn = await draw(view);
    if (refusal) throw refusal;
    return drawn;
  } finally {
    view.finalize();
  }
}

/** Vega gives a description only to the element of a page that holds a figure. */
const described = (svg: string, { description }: TopLevelSpec): string =>
  description === undefined ? svg : svg.replace(">", () => html`><desc>${description}</desc>`.text);

export const toSvg = (spec: TopLevelSpec, logger?: LoggerInterface): Promise<string> =>
  inView(spec, async (view) => described(undisguised(await view.toSVG()), spec), logger);

/**
 * Renders both forms from one view, because compiling and evaluating a figure takes far longer than laying it out
 * again.
 */
export const toSvgs = (spec: TopLevelSpec): Promise<Drawn> =>
  inView(spec, async (view) => {
    const whole = undisguised(await view.toSVG());
    const [frame] = (view.scenegraph() as unknown as Scene).root.items;
    frame.items = frame.items.filter(({ role }) => role !== "title");
    return { whole: described(whole, spec), bare: undisguised(await view.padding(4).resize().toSVG()) };
  });

/** Returns the drawing `svg` for a PNG. If our font lacks a character, it is drawn again with code points instead of equal boxes. */
export const inOurFont = async (spec: TopLevelSpec, svg: string, logger?: LoggerInterface): Promise<string> => {
  const texts = svg.replaceAll(/<desc>.*?<\/desc>|<[^>]*>|\s/g, "");
  return printable(texts) === texts ? svg : toSvg(JSON.parse(printable(JSON.stringify(spec))) as TopLevelSpec, logger);
};

/** Renders at twice the size, for sharp print. It uses only our fonts, so that every machine makes the same picture. */
export async function toPng(svg: string): Promise<Uint8Array> {
  const font = { fontFiles, loadSystemFonts: false, defaultFontFamily: "Inter" };
  return (await renderAsync(svg, { font, background: "white", fitTo: { mode: "zoom", value: 2 } })).asPng();
}
