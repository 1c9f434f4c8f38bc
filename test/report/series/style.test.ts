import { expect, test } from "vitest";
import { listPlugins } from "../../../src/hosts/plugins/modules.ts";
import { assignStyles, styledProtocols, styleOf } from "../../../src/report/series/style.ts";
import { distance, grey, visions } from "./vision.ts";

const known = ["a", "b", "c"];

test("a built-in protocol has the same style on every page, whatever else is on it", () => {
  for (const protocols of [["b"], ["c", "b", "a"], ["aardvark", "b", "zebra"]])
    expect(assignStyles(protocols, known).get("b")).toBe(1);
});

test("a plug-in has the same style on every page, and a colour that none of those has", () => {
  const alone = assignStyles(["stranger"], known).get("stranger")!;
  expect(assignStyles(["a", "b", "c", "stranger"], known).get("stranger")).toBe(alone);
  const colours = [...assignStyles(["stranger"], known).values()].map((place) => styleOf(place).colour);
  expect(new Set(colours).size).toBe(4);
});

test("however many there are, no two look alike", () => {
  const protocols = Array.from({ length: 50 }, (_, i) => `stranger ${i}`);
  const styles = assignStyles([...known, ...protocols], known);
  const labelled = [...styles.values()].map((place) => JSON.stringify([styleOf(place).colour, styleOf(place).shape]));
  expect(new Set(labelled).size).toBe(53);
  expect(assignStyles([...known, ...protocols].toReversed(), known)).toEqual(styles);
});

test.each([4, 6])("six of seven known protocols and %i strangers share no colour, mark or dash", (strangers) => {
  const seven = ["a", "b", "c", "d", "e", "f", "g"];
  const shown = [...seven.slice(0, 6), ...Array.from({ length: strangers }, (_, i) => `variant-${i}`)];
  const styles = assignStyles(shown, seven);
  for (const property of ["colour", "shape", "dash"] as const)
    expect(new Set(shown.map((name) => String(styleOf(styles.get(name)!)[property]))).size).toBe(shown.length);
});

test.each(Object.entries(visions))(
  "twelve colours differ from each other, from ink and from paper: %s",
  (_, vision) => {
    const colours = ["#000000", "#FFFFFF", ...Array.from({ length: 12 }, (_none, place) => styleOf(place).colour)];
    for (const [i, one] of colours.entries())
      for (const other of colours.slice(0, i))
        expect(distance(one, other, vision), `${one}, ${other}`).toBeGreaterThan(15);
  },
);

test("beyond all looks they repeat", () => {
  expect(
    assignStyles(
      Array.from({ length: 200 }, (_, i) => `stranger ${i}`),
      known,
    ).size,
  ).toBe(203);
});

test("several sets of options of one protocol differ in colour, mark and dash", () => {
  const variants = [0, 1, 2].map((variant) => styleOf(0, variant));
  for (const property of ["colour", "shape", "dash"] as const)
    expect(new Set(variants.map((one) => JSON.stringify(one[property]))).size).toBe(3);
});

test.each(Object.entries(visions))("the five protocols that are compared most are far apart: %s", (name, vision) => {
  const styles = assignStyles([], styledProtocols);
  const main = ["omnipaxos", "epaxos", "raft", "multipaxos", "swiftpaxos"].map((one) => styleOf(styles.get(one)));
  for (const [i, one] of main.entries())
    for (const other of main.slice(0, i))
      expect(distance(one.colour, other.colour, vision)).toBeGreaterThan(name === "normal" ? 40 : 20);
});

test("in grey, EPaxos differs from the leaders, and so do the two chains", () => {
  const styles = assignStyles([], styledProtocols);
  const apart = (...names) => distance(...names.map((name) => styleOf(styles.get(name)).colour), grey);
  for (const other of ["omnipaxos", "raft", "multipaxos", "swiftpaxos"])
    expect(apart("epaxos", other)).toBeGreaterThan(20);
  expect(apart("craq", "chain")).toBeGreaterThan(20);
});

test("MultiPaxos is dark and solid", () => {
  const { colour, dash } = styleOf(assignStyles([], styledProtocols).get("multipaxos"));
  expect([distance(colour, "#000000", grey) < distance(colour, "#ffffff", grey) / 2, dash]).toEqual([true, []]);
});

test("the catalog names existing protocols, and further ones do not shift them", () => {
  const names = styledProtocols.filter((name) => name !== null);
  expect(listPlugins("protocol")).toEqual(expect.arrayContaining(names));
  const more = assignStyles([...names, "pbft", "mine"], styledProtocols);
  expect(names.map((name) => more.get(name))).toEqual(names.map((name) => styledProtocols.indexOf(name)));
  expect(new Set([...more.values()].map((place) => styleOf(place).colour)).size).toBe(more.size);
});

test("plug-ins keep the styles that they had with eight built-in protocols", () => {
  const shown = ["raft", "mine", "other", "third"];
  const [now, before] = [styledProtocols, styledProtocols.slice(0, 8)].map((each) => assignStyles(shown, each));
  expect(shown.map((name) => now.get(name))).toEqual(shown.map((name) => before.get(name)));
});
