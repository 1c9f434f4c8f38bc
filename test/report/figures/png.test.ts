import { Resvg } from "@resvg/resvg-js";
import { expect, test } from "vitest";
import { encodePng } from "../../../src/report/figures/png.ts";

test("an independent decoder reads the same pixels", async () => {
  const [width, height] = [301, 7];
  const pixels = Buffer.from(Array.from({ length: 4 * width * height }, (_, i) => (i % 4 === 3 ? 255 : i % 251)));
  const png = Buffer.from(await encodePng({ width, height, pixels })).toString("base64");
  const size = `width="${width}" height="${height}"`;
  const image = `<image ${size} image-rendering="optimizeSpeed" href="data:image/png;base64,${png}"/>`;
  const svg = `<svg xmlns="http://www.w3.org/2000/svg" ${size}>${image}</svg>`;
  expect(new Resvg(svg, { font: { loadSystemFonts: false } }).render().pixels.equals(pixels)).toBe(true);
});
