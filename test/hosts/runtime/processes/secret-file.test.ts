/** The secret of a cluster file that names none. */
import fs, { chmodSync, mkdirSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { readCluster } from "../../../../src/bench/plan/cluster/cluster-file.ts";
import { UsageError } from "../../../../src/sdk/core/errors.ts";
import { folderWith, saved } from "../../../support/saved.ts";

let home: string;
let folder: string;
let path: string;

beforeEach(() => {
  home = folderWith();
  folder = join(home, ".config", "paxbench");
  path = join(folder, "secret");
  vi.stubEnv("HOME", home).stubEnv("XDG_CONFIG_HOME", undefined);
});

afterEach(() => {
  vi.unstubAllEnvs().restoreAllMocks();
  syncBuiltinESMExports();
});

const read = (more = {}) =>
  readCluster(saved(JSON.stringify({ name: "lab", protocol: "raft", replicas: ["127.0.0.1:7000"], ...more })));
const secret = async (more = {}) => (await read(more)).secret?.export().toString();
const modeOf = (file: string) => statSync(file).mode & 0o777;
const known = "a secret that is long enough";

const existing = (content: string, mode = 0o600) => {
  mkdirSync(folder, { recursive: true });
  writeFileSync(path, content);
  chmodSync(path, mode);
};

test("it is created once, in a private file, and differs between users", async () => {
  const first = await secret();
  expect(first).toMatch(/^[\da-f]{64}$/);
  expect([readdirSync(folder), modeOf(folder), modeOf(path)]).toEqual([["secret"], 0o700, 0o600]);
  expect(await secret({ name: "other" })).toBe(first);
  expect(await secret({ secret: path })).toBe(first);
  expect(JSON.stringify(await read())).not.toContain(first);
  vi.stubEnv("HOME", folderWith());
  expect(await secret()).not.toBe(first);
});

test("XDG_CONFIG_HOME replaces ~/.config, unless it is empty or relative", async () => {
  existing(known);
  for (const ignored of ["", "config"]) {
    vi.stubEnv("XDG_CONFIG_HOME", ignored);
    expect(await secret()).toBe(known);
  }
  vi.stubEnv("XDG_CONFIG_HOME", join(home, "new", "place"));
  expect(await secret()).toBe(readFileSync(join(home, "new/place/paxbench/secret"), "utf8").trim());
});

test("a cluster file with tls, secret or insecure leaves it alone", async () => {
  const pem = saved("a certificate");
  expect(await secret({ tls: { ca: pem, cert: pem, key: pem } })).toBeUndefined();
  expect(await secret({ insecure: true })).toBeUndefined();
  expect(await secret({ insecure: true, secret: saved(known) })).toBe(known);
  expect(readdirSync(home)).toEqual([]);
});

test("a node takes the secret that another has created while it was writing its own", async () => {
  const { linkSync } = fs;
  vi.spyOn(fs, "linkSync").mockImplementation((from, to) => {
    existing(known);
    linkSync(from, to);
  });
  syncBuiltinESMExports();
  expect([await secret(), readdirSync(folder)]).toEqual([known, ["secret"]]);
});

test.each([
  ["is empty", () => existing(""), /too short/],
  ["is too short", () => existing("sesame\n"), /too short/],
  ["can be read by the group", () => existing(known, 0o640), /open to other users/],
  ["can be written by all", () => existing(known, 0o602), /open to other users/],
  ["is another user's", () => vi.spyOn(process, "geteuid").mockReturnValue(statSync(home).uid + 1), /another user/],
  ["is a folder", () => mkdirSync(path, { recursive: true, mode: 0o700 }), /folder/],
  ["has a file for its folder", () => writeFileSync(join(home, ".config"), ""), /cannot be created/],
  ["has a broken link for its folder", () => symlinkSync("gone", join(home, ".config")), /cannot be created/],
  ["has no home", () => vi.stubEnv("HOME", "nowhere"), /no home folder/],
])("a file that %s is refused", async (_, prepare, cause) => {
  prepare();
  const error = await read().catch((thrown) => thrown);
  expect(error).toBeInstanceOf(UsageError);
  expect(error.message).toMatch(/^\S+: secret: .*$/);
  expect(error.message).toMatch(cause);
  expect(error.message).not.toContain(known);
});
