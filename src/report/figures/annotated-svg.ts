/** An SVG renderer for Vega that annotates marks with the data that the report's script needs. */
import { type Attributes, type DrawnItem, type DrawnMark, SVGStringRenderer } from "vega";

/** Vega's own types omit these. */
declare module "vega" {
  export interface DrawnMark {
    readonly marktype: string;
    readonly role?: string;
    readonly items: readonly DrawnItem[];
  }
  export interface DrawnItem {
    /** A row has a `protocol` if its `series` is the value of a setting. */
    readonly datum?: { readonly series?: string; readonly protocol?: string; readonly value?: unknown };
    readonly items?: readonly DrawnMark[];
    readonly text?: string | readonly string[];
    readonly tooltip?: string;
    readonly x: number;
    readonly y: number;
  }
  export type Attributes = Readonly<Record<string, unknown>>;
  export class SVGStringRenderer {
    render(scene: DrawnMark): this;
    attr(mark: DrawnMark, item: DrawnItem, emitters: unknown, tag?: string | null): Attributes;
  }
}

/**
 * Adds `data-series` to everything that belongs to a series, and `data-label` to its names. A mark's tooltip goes into
 * `data-tip`. A line is one mark for many rows, so its tooltips go into `data-points`.
 */
export class AnnotatedSvgRenderer extends SVGStringRenderer {
  #series: ReadonlySet<unknown> = new Set();

  override render(scene: DrawnMark): this {
    this.#series = new Set(seriesIn(scene));
    return super.render(scene);
  }

  override attr(mark: DrawnMark, item: DrawnItem, emitters: unknown, tag?: string | null): Attributes {
    // A style can give an image its address without Vega's loader, and the renderers of PNG and PDF would open it.
    if (mark.marktype === "image") throw new Error("it has an image; allowed: no URL and no other file");
    const attributes = super.attr(mark, item, emitters, tag);
    if (mark.marktype === "group") return attributes;
    const name = mark.role === "legend-symbol" ? item.datum?.value : [item.text ?? []].flat().join(" ");
    // The heading of a panel may go on with its setting, or with a remark.
    const label = this.#series.has(name) || mark.role !== "title-text" ? name : String(name).split(/[,:] /)[0];
    if (this.#series.has(label)) return { ...attributes, "data-label": label };
    const series = item.datum?.protocol ?? item.datum?.series;
    const own = { ...attributes, "data-series": series };
    if (item.tooltip === undefined) return own;
    if (mark.marktype !== "line")
      return {
        ...own,
        "data-tip": item.tooltip,
        "aria-label": [series ?? [], item.tooltip.split("\n")].flat().join(", "),
      };
    const points = mark.items.map(({ x, y, tooltip }) => [Math.round(x), Math.round(y), tooltip]);
    return { ...own, "data-points": JSON.stringify(points), "aria-label": series };
  }
}

function seriesIn({ marktype, items }: DrawnMark): string[] {
  return items.flatMap((item) =>
    marktype === "group" ? (item.items ?? []).flatMap(seriesIn) : (item.datum?.protocol ?? item.datum?.series ?? []),
  );
}
