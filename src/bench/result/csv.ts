/** Writes CSV that is safe to open in a spreadsheet, even if its strings come from an untrusted result. */
import { stringify } from "csv-stringify/sync";
import { onOneLine } from "../../sdk/core/spelling.ts";

/** Every row is one line. A cell that would be read as a formula gets a ' in front. */
export const csvText = (columns: readonly string[], rows: readonly object[]): string =>
  stringify([...rows], {
    header: true,
    columns: [...columns],
    // In locales where a semicolon separates cells, the text after one also starts a cell.
    cast: { string: (text) => onOneLine(text).replaceAll(/(^|;)(?=[ "]*[=+\-@＝＋－＠])/g, "$1'") },
  });
