/** Early journals and fuzz cases do not store their options, so they stand for the defaults of that time. */
import { readFileSync } from "node:fs";
import type { OptionValues } from "../../sdk/core/option.ts";

/** Returns the defaults of a protocol that was built into 0.2.0. None of them changed up to 1.4.0. */
export const firstDefaultsOf = (protocol: string): OptionValues | undefined => {
  const text = readFileSync(new URL("../../catalog/released/0.2.0.json", import.meta.url), "utf8");
  return (JSON.parse(text) as Readonly<Record<string, OptionValues>>)[protocol];
};
