/** Reads fantoch's ping measurements: a file SITE.dat per site, with a line `min/avg/max/mdev:SITE` per peer. */
import { readdirSync } from "node:fs";
import { basename, dirname, extname, join } from "node:path";
import { UsageError } from "../../../../sdk/core/errors.ts";
import { excerpt } from "../../../../sdk/core/spelling.ts";
import { readTyped } from "../../../../sdk/text/file.ts";
import { forms, type Measured } from "./measured.ts";

const ping = /^ *[\d.]+\/([\d.]+)\/[\d.]+\/[\d.]+(?: ?ms)? *:(.+)$/m;

export const isPingFile = (text: string): boolean => ping.test(text);

/** Throws a `UsageError` if the text is what `ping` prints, which would otherwise be refused as broken YAML. */
export const refusePingOutput = (file: string, text: string): void => {
  if (!/^--- \S+ ping6? statistics ---/m.test(text)) return;
  throw new UsageError(
    `${file}: the output of ping does not say which site sent it; write a line for each pair of sites, such as "Oslo Paris 32.5ms"`,
  );
};

const pingsIn = (folder: string): string[] => readdirSync(folder).filter((name) => /^[^.].*\.dat$/i.test(name));

/** Returns the folder of a ping file, since one file is only one row of the matrix. May throw a `UsageError`. */
export const folderOfPings = (file: string): string => {
  const names = pingsIn(dirname(file));
  if (names.length > 1 && names.includes(basename(file))) return dirname(file);
  throw new UsageError(`${file}: has the pings of one site; give a folder with a file SITE.dat for each site`);
};

/** Adds the average round trips from a folder. May throw a `UsageError`. */
export const readPings = (folder: string, measured: Measured): string => {
  const names = pingsIn(folder);
  if (names.length === 0) throw new UsageError(`${folder}: a folder without a file SITE.dat; allowed: ${forms}`);
  const files = names.sort().map((name) => join(folder, name));
  measured.meaning.read("rtt ms", "heading");
  for (const file of files) measured.addSite(basename(file, extname(file)), () => file);
  for (const [from, file] of files.entries()) {
    for (const [index, line] of readTyped(file).split("\n").entries()) {
      if (/^\s*(?:#|$)/.test(line)) continue;
      const location = (): string => `${file}:${index + 1}`;
      const [, average, site] = ping.exec(line) ?? [];
      if (site === undefined) throw new UsageError(`${location()}: ${excerpt(line)}; allowed: min/avg/max/mdev:SITE`);
      measured.add(from, measured.site(site.trim(), location), average, location);
    }
  }
  return "ping files";
};
