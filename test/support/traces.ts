/** Opens traces, and describes the operations that clients draw from them. */
import { createRandom, parseOptions, type Draw } from "paxbench";
import { withFiles } from "../../src/hosts/plugins/option-files.ts";
import trace from "../../workloads/trace/index.ts";
import { saved } from "./saved.ts";

export type Settings = Parameters<typeof trace.create>[1];

export const jsonLines = (records: readonly object[]): string => records.map((each) => JSON.stringify(each)).join("\n");

const optionsOf = (set: Record<string, string>) =>
  parseOptions("trace", trace.options, new Map(Object.entries({ valueBytes: "4", ...set })));

/** Converts a text in memory. */
export const read = (text: string): Settings => ({ ...optionsOf({}), file: trace.options.file.read(text) });

export const openedFile = (file: string, set: Record<string, string> = {}): Settings =>
  withFiles(trace, optionsOf({ file, ...set })) as Settings;

/** Saves a file, and opens it as a run does. */
export const opened = (content: string | Uint8Array, set: Record<string, string> = {}): Settings =>
  openedFile(saved(content), set);

export const sourceOf = (settings: Settings, client: number, clients: number) =>
  trace.create({ client, clients, site: 0, sites: 1, random: createRandom(1, "x") }, settings);

/** Returns a text such as `put k v`. A long value is given by its size. */
export const described = ({ operation }: Draw): string => {
  const start =
    "operations" in operation
      ? operation.operations.map(({ type, key }) => `${type} ${key}`).join(", ")
      : `${operation.type} ${operation.key}`;
  const value =
    "value" in operation ? ` ${textOf(operation.value)}` : "limit" in operation ? ` ${operation.limit}` : "";
  return `${start}${value}`;
};

const textOf = (bytes: Uint8Array): string => (bytes.length > 8 ? `${bytes.length}B` : String.fromCharCode(...bytes));

/** Returns the first `count` operations of each client. */
export const drawnFrom = (settings: Settings, clients: number, count: number): string[][] =>
  Array.from({ length: clients }, (_, client) => {
    const source = sourceOf(settings, client, clients);
    return Array.from({ length: count }, (__, sequence) => described(source.next(sequence)));
  });

/** Returns the first operations of a single client. */
export const replayed = (settings: Settings, count: number): string[] => drawnFrom(settings, 1, count)[0]!;
