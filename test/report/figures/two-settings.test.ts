import { expect, test } from "vitest";
import { answerTo } from "../../../src/report/findings/answer.ts";
import { sweptSettings } from "../../../src/report/series/families.ts";
import { styleOf, stylesOf, valueColours } from "../../../src/report/series/style.ts";
import { figuresOf, resultOf, run, sourceOf } from "../fixture.ts";
import { simulation } from "../../support/kinds.ts";

const values = { mix: ["c", "a", "b"], replicas: [1, 5], clients: [1, 10, 30], order: ["slow", "fast"] };

/** Each run has its own throughput, which is highest for the last mix. */
const throughputAt = (protocol, { mix = "c", replicas = 3, clients = 0, order }) =>
  1000 * (1 + values.mix.indexOf(mix)) + 100 * protocol + 10 * replicas + clients / 10 + (order === "fast" ? 500 : 0);

const swept = ([first, second], protocols) => {
  const points = values[first].flatMap((a) => values[second].map((b) => ({ [first]: a, [second]: b })));
  const runs = points.flatMap((varied) =>
    protocols.map((protocol) =>
      run(protocol, {
        varied,
        throughputOpsPerSec: throughputAt(protocol, varied),
        workloadTitles: { mix: `Load ${(varied.mix ?? "a").toUpperCase()}` },
      }),
    ),
  );
  const vary = [first, second].map((key) => ({ key, values: values[key] }));
  return sourceOf({ ...resultOf(...runs), sweep: { vary } }, []);
};

const figureOf = (source, name) => figuresOf(source).find((one) => one.name === name);
const paper = { paper: true, width: 284, height: 580, part: 0 };
const [loads, sizes] = [
  ["Load C", "Load A", "Load B"],
  ["1 replica", "5 replicas"],
];

test.each([
  [["mix", "replicas"], [0], loads, sizes],
  [["mix", "replicas"], [0, 1, 2, 3], loads, sizes],
  [["replicas", "mix"], [0], sizes, loads],
])(
  "of %j, the first groups the bars and the second colours them, for the protocols %j",
  simulation,
  (keys, protocols, groups, colours) => {
    const figure = figureOf(swept(keys, protocols), "throughput-by-replicas");
    for (const { spec, facet, data } of [figure.spec, figure.drawFor(paper)]) {
      expect(spec.encoding.x.sort).toEqual(groups);
      expect(spec.layer[0].encoding.color.scale).toEqual({
        domain: colours,
        range: valueColours.slice(0, colours.length),
      });
      expect(facet.sort).toHaveLength(protocols.length);
      const own = data.values.filter(({ panel }) => panel === run(0).title);
      expect(own).toHaveLength(6);
      const bar = own.find(({ x, series }) => ["5 replicas", "Load A"].every((one) => one === x || one === series));
      expect(bar.median).toBe(throughputAt(0, { mix: "a", replicas: 5 }));
    }
  },
);

test(
  "the settings of one protocol are lines of one panel, and the figure names a workload that has a title",
  simulation,
  () => {
    const figure = figureOf(swept(["clients", "replicas"], [0]), "throughput-by-clients");
    expect(figure.spec.facet).toBeUndefined();
    expect(figure.spec.usermeta.series.map(({ label }) => label)).toEqual(
      sizes.map((one) => `${run(0).title}, ${one}`),
    );
    expect(figure.spec.title.text[0]).toMatch(/^Load A: /);
    expect(figure.drawFor(paper).title.text).toBe("Load A");
    expect(figureOf(swept(["clients", "replicas"], [0, 1]), "throughput-by-clients").spec.facet.sort).toEqual(sizes);
  },
);

const named = (setting) => `${run(0).title} with ${setting}`;

test.each([
  [["mix", "replicas"], sizes, "5 replicas"],
  [["replicas", "mix"], loads, "Load B"],
  [["mix", "clients"], loads, "Load B"],
  [["mix", "order"], ["order=slow", "order=fast"], "order=fast"],
])("over %j, the answer of one protocol compares what the colours do, in the typed order", (keys, colours, best) => {
  const source = swept(keys, [0]);
  const [{ key, settings }] = sweptSettings([source], stylesOf(source.result.runs));
  const [{ table, sentences }] = answerTo({ measure: "throughput" }, settings[0], key).parts;
  expect(table.cells.slice(1).map(([name]) => name)).toEqual(colours.map(named));
  expect(sentences[0].stretch[0].best[0].name).toBe(named(best));
});

test("no protocol has the colour of a value", () => {
  for (let index = 0; index < 12; index++) expect(valueColours).not.toContain(styleOf(index).colour);
});

test("the map of winners has words in the typed order from the top", () => {
  const { spec } = figureOf(swept(["mix", "replicas"], [0, 1]), "winners-throughput-by-replicas");
  expect(spec.vconcat[0].encoding.y.scale.domain).toEqual(values.mix);
});
