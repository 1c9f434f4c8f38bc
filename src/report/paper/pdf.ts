/** Renders a figure as a vector PDF that is exactly one column wide. The same figure gives the same bytes. */
import { hash } from "node:crypto";
import { buffer } from "node:stream/consumers";
import PdfDocument from "pdfkit";
import svgToPdf from "svg-to-pdfkit";
import { margin, sizeOf } from "../figures/column.ts";
import { fontFiles } from "../figures/font.ts";
import { columnWidth } from "../figures/medium.ts";

/** The width of a column, 3.33 in, in points. */
const pageWidth = 3.33 * 72;
/** The height of the text on a page, and the size of a line of a caption in 10 pt. */
const textHeight = 9 * 72;
const captionLine = { characters: 48, height: 12 };

/** Returns true if the figure fits on a page together with a caption of these sentences. */
export function fitsPage(svg: string, sentences: readonly string[]): boolean {
  const caption = (sentences.join(" ").length / captionLine.characters + 2) * captionLine.height;
  return (sizeOf(svg).height * pageWidth) / columnWidth + caption <= textHeight;
}

export async function toPdf(svg: string): Promise<Uint8Array> {
  const { width, height } = sizeOf(svg);
  const scale = pageWidth / Math.max(columnWidth, width);
  const [regular, bold] = fontFiles as [string, string];
  const document = new PdfDocument({
    size: [pageWidth, (height + 2 * margin) * scale],
    margin: 0,
    font: regular,
    // Transparency needs 1.4. The file's id is a hash of the date, so the date is fixed.
    pdfVersion: "1.4",
    info: { Creator: "paxbench", CreationDate: new Date(0) },
  });
  document.translate((pageWidth - width * scale) / 2, margin * scale).scale(scale);
  // The converter does not take a weight of 600 for bold.
  svgToPdf(document, svg.replaceAll('font-weight="600"', 'font-weight="bold"'), 0, 0, {
    width,
    height,
    assumePt: true,
    fontCallback: (_family, isBold) => (isBold ? bold : regular),
  });
  document.end();
  // PDFKit gives every subset of a font the same tag, and programs that merge files would take them for one subset.
  const tag = Array.from(hash("sha256", svg, "buffer").subarray(0, 5), (byte) =>
    String.fromCodePoint(65 + (byte % 26)),
  );
  const bytes = (await buffer(document)).toString("latin1");
  return Buffer.from(bytes.replaceAll(/(?<=\/[A-Z])[A-Z]{5}(?=\+Inter-)/g, tag.join("")), "latin1");
}
