import { createRequire } from "node:module";
import type * as Library from "hdr-histogram-js";

let library: typeof Library | undefined;

/**
 * The library, loaded at the first call: that takes a tenth of a run's start, and the main thread needs it only at the
 * end. A node in real time calls this before it starts.
 */
export const histograms = (): typeof Library =>
  (library ??= createRequire(import.meta.url)("hdr-histogram-js") as typeof Library);
