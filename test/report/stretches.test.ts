/** Draws tables of results, and reads the sentences of their answers as a person would, without the code that made them. */
import { expect, test } from "vitest";
import { maxStretches } from "../../src/report/findings/sentences.ts";
import { answersOf } from "../../src/report/terminal/answer.ts";
import { createRandom } from "../../src/sdk/core/random.ts";
import { seedGroups } from "../support/seeds.ts";
import { sampled } from "../support/wide.ts";
import { decidedBy, run, textsIn } from "./fixture.ts";
import { simulation } from "../support/kinds.ts";

const letters = "ABCDEFGHI";
const lettersIn = (text) => [...text.matchAll(/Protocol (\w)/g)].map(([, letter]) => letter);

/** Returns a column of values for each point. A value of null is a run that is missing. */
function drawTable(seed) {
  const random = createRandom(seed, "table");
  const pick = (...values) => values[random.below(values.length)];
  const [count, length] = [2 + random.below(8), 2 + random.below(9)];
  const rows = [];
  for (let row = 0; row < count; row++) {
    const [level, slope, peakAt] = [100 + random.below(300), random.below(50) - 9, random.below(length)];
    const line = Array.from({ length }, (_, at) => level + slope * at);
    const other = pick(line, ...rows).map((value, at) => value ?? line[at]);
    const shapes = [
      line,
      other,
      other.map((value) => value * (1 + (random.below(160) - 80) / 1000)),
      other.map((value, at) => value * (at === peakAt ? pick(0.3, 0.7, 1.5, 4) : 1)),
      line.map((value) => value * pick(0.5, 1, 1, 2)),
    ];
    const gapAt = row > 0 && random.below(12) === 0 ? random.below(length) : -1;
    rows.push(pick(...shapes).map((value, at) => (at === gapAt ? null : value)));
  }
  return Array.from({ length }, (_, at) => rows.map((row) => row[at]));
}

function answerTo(table, measure, versus, tails = table) {
  const runs = table.flatMap((column, at) =>
    column.flatMap((value, protocol) => {
      if (value === null) return [];
      const [conflict, p99] = [at / 10, tails[at][protocol]];
      const one = run(protocol, { title: `Protocol ${letters[protocol]}`, siteCount: 1, varied: { conflict } });
      // With this many requests, the sampling error is too small to decide anything.
      const response = { count: 1e9, mean: value, min: value, p50: value, p90: value, p95: value };
      const latencyMs = { ...one.latencyMs, response: { ...response, p99, p999: p99, max: p99 } };
      const sites = one.sites.map((site) => ({ ...site, latencyMs, throughputOpsPerSec: value }));
      const rates = {
        completed: 1e9,
        throughputOpsPerSec: value,
        conflictRate: { nominal: conflict, measured: conflict },
      };
      return { ...one, ...rates, workload: { name: "conflict", conflict }, latencyMs, sites, paths: null };
    }),
  );
  const result = decidedBy(measure, runs);
  const sweep = { ...result.sweep, ...(versus && { versus: versus.map((protocol) => `protocol-${protocol}`) }) };
  return textsIn(answersOf({ ...result, sweep })[0]);
}

/** Returns the indexes of the points that a sentence is about. */
function pointsIn(text, length) {
  const [, word, values] = /^(Up to|From|At) (.+?) % conflicts/.exec(text[0].toUpperCase() + text.slice(1));
  return values.split(/, | and /).flatMap((span) => {
    const numbers = span.match(/\d+/g).map((value) => value / 10);
    const [from, to] = [word === "Up to" ? 0 : numbers[0], word === "From" ? length - 1 : numbers.at(-1)];
    return Array.from({ length: to - from + 1 }, (_, index) => from + index);
  });
}

/** `ratios` has those of all winners for each point. */
function checkMargins(text, ratios) {
  const [, first, risen = first, unit] = /, ([\d.]+)(?: to ([\d.]+))? (%|times)/.exec(text);
  const [, last = risen] = /, falling to ([\d.]+)/.exec(text) ?? [];
  expect(Number(risen)).toBeGreaterThanOrEqual(Number(first));
  const margins = ratios.map((own) => own.map((ratio) => (unit === "%" ? 100 * Math.abs(ratio - 1) : ratio)));
  const step = unit === "%" ? 1 : 0.1;
  // The ends of the range are the smallest and the largest margin, rounded to the nearest.
  const [least, most] = [Math.min(...margins.flat()), Math.max(...margins.flat())];
  const [low, high] = [Math.min(first, last), Math.max(first, last)];
  for (const error of [least - low, high - most]) expect(Math.abs(error)).toBeLessThanOrEqual(step / 2 + 1e-9);
  const rises = margins.slice(1).map(([margin], at) => margin - margins[at][0]);
  if (text.includes("falling to")) expect(Math.max(...rises)).toBeLessThan(step);
  else if (low < high) expect(Math.max(...rises, 0) > 0 || rises.every((rise) => rise === 0)).toBe(true);
}

const gap = (a, b) => 1 - Math.min(a.value, b.value) / Math.max(a.value, b.value);

/** Returns the letters of the protocols that are clearly better than the first two at some point that has all runs. */
const aheadOfPair = (table, isMore) =>
  table.flatMap((column) =>
    column.flatMap((value, protocol) => {
      const beats = (rival) => value > rival === isMore && gap({ value }, { value: rival }) >= 0.05;
      return !column.includes(null) && column.slice(0, 2).every(beats) ? letters[protocol] : [];
    }),
  );

/** A difference below 5 % is a tie. */
const tiedWith = (best) => (one) => gap(one, best) < 0.05;

/** Returns the protocols that a sentence must name as the best of a column. Those that beat the better one of a pair do not count. */
function bestOf(column, compared, isMore) {
  const sorted = column.filter(({ value }) => value !== null).sort((a, b) => (a.value - b.value) * (isMore ? -1 : 1));
  const ranked = sorted.filter((one) => column.indexOf(one) < compared);
  const others = sorted.filter(tiedWith(ranked[0]));
  const tied = [...ranked.filter(tiedWith(ranked[0])), ...others.filter(tiedWith(others[0]))];
  return { tied: [...new Set(tied)], next: ranked.find((one) => !tied.includes(one)), sorted };
}

/** Returns the kinds of the sentence. It compares the first `compared` protocols, and names others that share a win. */
function checkSentence(whole, table, compared, isMore) {
  const [text, ...clauses] = whole.split(/; (?=Protocol)/);
  const points = pointsIn(text, table.length);
  const columns = points.map((at) => table[at].map((value, protocol) => ({ value, letter: letters[protocol] })));
  const isComplete = columns.every((column) => column.slice(0, compared).every(({ value }) => value !== null));
  expect(text.includes("do not show who")).toBe(!isComplete);
  if (!isComplete) return ["missing"];
  const [claim, margin] = text.split(/ ha(?:s|ve) the | are level in /);
  const winners = lettersIn(claim);
  const sharersAt = (at) =>
    clauses.flatMap((clause) => {
      const [, who, place] = /^(.*) (?:is|are) level with (?:Protocol \w|the best of them) ?([^.]*)/.exec(clause);
      return place === "" || pointsIn(place, table.length).includes(at) ? lettersIn(who) : [];
    });
  const ranks = columns.map((column) => bestOf(column, compared, isMore));
  const ratios = ranks.map(({ tied, next }, index) => {
    expect(new Set([...winners, ...sharersAt(points[index])])).toEqual(new Set(tied.map(({ letter }) => letter)));
    return next ? tied.filter(({ letter }) => winners.includes(letter)).map(({ value }) => value / next.value) : null;
  });
  const shared = [
    ...(clauses.length > 0 ? ["partly shared"] : []),
    ...(winners.some((one) => letters.indexOf(one) >= compared) ? ["shared"] : []),
  ];
  expect(text.includes(" are level in ")).toBe(ratios.includes(null));
  if (ratios.includes(null)) return ["level", ...shared];
  const runnersUp = ranks.map(({ sorted, next }) =>
    sorted.flatMap((one) => (one.value === next.value ? one.letter : [])),
  );
  const always = runnersUp[0].filter((letter) => runnersUp.every((own) => own.includes(letter)));
  expect(lettersIn(margin)).toEqual(expect.arrayContaining(compared < table[0].length ? always : runnersUp.flat()));
  checkMargins(text, ratios);
  return [text.includes("falling to") ? "falling" : winners.length > 1 ? "tie" : "win", ...shared];
}

sampled(test, seedGroups(60, 200))(
  "an answer names each change of the winner with true margins, with $name",
  simulation,
  ({ seeds }) => {
    const kinds = new Set();
    for (const seed of seeds) {
      const table = drawTable(seed);
      const [isMore, versus] = [seed % 3 === 0, seed % 5 < 2 ? [0, 1] : undefined];
      // In most tables, the p99 has the reverse order of the mean.
      const tails = table.map((column) => column.map((value) => (value && seed % 7 ? 1e6 / value : value)));
      const texts = answerTo(table, isMore ? "throughput" : "response.mean", versus, tails);
      const compared = versus?.length ?? table[0].length;
      try {
        const pair = " than both Protocol A and Protocol B";
        const aboutOthers = texts.at(-1).includes(pair) ? texts.pop().replace(pair, "") : "";
        expect(new Set(lettersIn(aboutOthers))).toEqual(new Set(versus ? aheadOfPair(table, isMore) : []));
        if (aboutOthers !== "") kinds.add("others");
        if (texts.at(-1).includes("however"))
          for (const kind of checkSentence(texts.pop(), tails, compared, false))
            kinds.add(kind === "shared" ? "shared p99" : kind);
        const named = texts.slice(0, maxStretches).map((text) => pointsIn(text, table.length));
        // Only a point with missing runs is skipped, and the answer says so if it leaves any point out.
        const decided = [...table.keys()].filter((at) => !table[at].slice(0, compared).includes(null));
        const namedAndDecided = named.flat().filter((at) => decided.includes(at));
        expect(namedAndDecided).toEqual(decided.slice(0, namedAndDecided.length));
        expect([decided.length, named.flat().length]).toContain(namedAndDecided.length);
        expect(texts.slice(maxStretches)).toEqual(
          named.flat().length < table.length ? ["The table has the other points."] : [],
        );
        if (named.flat().length < table.length) kinds.add("cut");
        for (const text of texts.slice(0, maxStretches))
          for (const kind of checkSentence(text, table, compared, isMore)) kinds.add(kind);
      } catch (cause) {
        throw new Error(`drawTable(${seed}) is ${JSON.stringify(table)}, and its answer:\n${texts.join("\n")}`, {
          cause,
        });
      }
    }
    expect(kinds).toEqual(
      new Set(["cut", "falling", "level", "missing", "others", "partly shared", "shared", "shared p99", "tie", "win"]),
    );
  },
);
