import { join } from "node:path";
import { expect, test } from "vitest";
import { readTopology } from "../../../src/bench/plan/draft/distances/topology-file.ts";
import { folderWith, notices, saved, savings } from "../../support/saved.ts";

const sites = ["São Paulo", "us-east-1", "Zürich"];
const rttMs = [
  [0, 40.5, 90],
  [40.5, 0, 130],
  [90, 130, 0],
];
const named = (text: string) => text.replaceAll(/\b[ABC]\b/g, (letter) => sites["ABC".indexOf(letter)]!);
const csv = "site,A,B,C\nA,0,40.5,90\nB,40.5,0,130\nC,90,130,0";
const own = (matrix: string) => `{"name": "x", "sites": ["A", "B", "C"], ${matrix}}`;

test.each(
  Object.entries({
    csv,
    "semicolons and decimal commas": "sep=;\n;A;B;C\nA;0;40,5;90\nB;40,5;0;130\nC;90;130;0",
    "tabs, a title and a margin": `\tOur cloud\t\t\t\n\t\t\t\t\n${csv.replaceAll(/,|^/gm, "\t")}`,
    Markdown:
      "| | A | B | C |\n|---|--:|---|---|\n| A | - | 40.5 ms | 90 ms |\n| B | 40.5 ms | - | 130 ms |\n| C | 90 ms | 130 ms | - |",
    "aligned Markdown between lines with a colon":
      "Table 1: round trips\n\n| site | A | B | C |\n| --- | :---: | :---: | ---: |\n| A | 0 | 40.5 | 90 |\n| B | | 0 | 130 |\n\nSource: ping",
    "Markdown above many lines of attributes": `| | A | B | C |\n|-|-|-|-|\n| A | 0 | 40.5 | 90 |\n| B | | 0 | 130 |${'\n{: tab-title="Zones, by month"}'.repeat(5)}`,
    "columns of spaces": "   A  B  C\nA  0  40.5  90\nB  40.5  0  130\nC  90  130  0",
    "an upper half": ",A,B,C\nA,,40.5,90\nB,,,130\nC,,,",
    "a lower half": ",A,B,C\nA\nB,40.5\nC,90,130",
    "rows in another order and case": ",A,B,C\nZURICH,90,130,0\nA,0,40.5,90\nB,40.5,0,130",
    "names behind, and remarks": "A,B,C,site,remarks\n0,40.5,90,A,ok\n40.5,0,130,B,\n90,130,0,C,",
    "pairs behind their delay": "rtt,from,to\n40.5,A,B\n90,A,C\n130,B,C",
    "names above alone": "A,B,C\n0,40.5,90\n40.5,0,130\n90,130,0",
    "names in front alone": "A,x,40.5,90\nB,40.5,x,130\nC,90,130,x",
    "µs in the corner": "rtt (us),A,B,C\nA,0,40500,90000\nB,,0,130 000\nC,,,0",
    pairs: "A,B,40.5\nA,C,90\nC,B,130",
    "pairs among other columns": "min,dst,src,avg_rtt_us\n1,B,A,40500\n1,C,A,90000\n1,B,C,130000",
    "pairs, one way": "from,to,one-way ms\nA,B,20.25\nA,C,45\nC,B,65",
    "pairs in JSON":
      '[{"from": "A", "to": "B", "ms": 40.5}, {"from": "A", "to": "C", "ms": 90}, {"from": "B", "to": "C", "ms": 130}]',
    "pairs grouped by sender":
      '[{"region": "A", "all": [{"regionTo": "B", "average": 40.5}, {"regionTo": "C", "average": 90}]}, {"region": "B", "all": [{"regionTo": "C", "average": 130}]}]',
    triples: '[["A", "B", 40.5], ["A", "C", 90], ["B", "C", 130]]',
    "a map of maps": '{"metadata": {"unit": "us"}, "data": {"A": {"B": 40500, "C": 90000}, "B": {"C": 130000}}}',
    "a map of maps in YAML": "A:\n  B: 40.5\n  C: 90\nB:\n  C: 130 ms",
    "rows beside names": '{"regions": ["A", "B", "C"], "latency": [[0, 40.5, 90], [0, 130], [0]]}',
    "bold names": "| | **A** | **B** | **C** |\n|-|-|-|-|\n| A | 0 | 40.5 | 90 |\n| **B** | | 0 | 130 |",
    LaTeX:
      "\\begin{tabular}{l|rrr}\n & \\textbf{A} & B & C \\\\ \\hline\nA & -- & $40.5$ & 90 \\\\\nB & & -- & 130\n\\end{tabular}",
    "an upper half without its empty row and column": ",B,C\nA,40.5,90\nB,,130",
    "a lower half without them": ",A,B\nB,40.5\nC,90,130",
    "averages beside and below": ",A,B,C,Average\nA,0,40.5,90,65\nB,40.5,0,130,85\nC,90,130,0,110\nMax,90,130,130,",
    "groups above the headings, and units below":
      ",America,,Europe\nsite,A,B,C\n,µs,µs,µs\nA,0,40500,90000\nB,,0,130000",
    "pairs and their total": "from,to,rtt\nA,B,40.5\nA,C,90\nB,C,130\nTotal,,260.5",
    "-1 on the diagonal": csv.replaceAll(/,0\b/g, ",-1"),
    "pairs with their units": "from,to,value,unit\nA,B,40500,us\nA,C,90,ms\nB,C,0.13,s",
    "pairs with their units in JSON":
      '[{"from": "A", "to": "B", "rtt": 40500, "unit": "us"}, {"from": "A", "to": "C", "rtt": 90}, {"from": "B", "to": "C", "rtt": 130}]',
    "rows of a data frame":
      '[{"site": "A", "A": 0, "B": 40.5, "C": 90}, {"site": "B", "C": 130}, {"site": "C", "A": 90, "B": 130, "C": 0}]',
    "several figures a pair":
      '{"A": {"B": {"min": 1, "avg_us": 40500}, "C": {"min": 1, "avg_us": 90000}}, "B": {"C": {"min": 1, "avg_us": 130000}}}',
    "sites, and links in another order":
      "sites: [A, B, C]\nlinks:\n- {from: C, to: B, rtt: 130}\n- {from: A, to: C, rtt: 90}\n- {from: A, to: B, rtt: 40.5}",
    "sites, and a map of maps": '{"sites": ["A", "B", "C"], "rttMs": {"C": {"A": 90, "B": 130}, "B": {"A": 40.5}}}',
    "zeros below": own('"rttMs": [[0, 40.5, 90], [0, 0, 130], [0, 0, 0]]'),
    "a blank diagonal": own('"rttMs": [[null, "40.5", 90], [40.5, "-", 130], [90, 130, ""]]'),
    "pairs with a unit and the diagonal": "A A 0ms\nA B 40.5ms\nA C 90ms\nB B 0ms\nB C 130ms".replaceAll(/ /g, "\t"),
    "pairs with a unit in its own column": "A,B,40500,us\nA,C,90,ms\nB,C,130,ms",
    "pairs beside other averages": "from,to,avg_loss,rtt,ping_count\nA,B,1,40.5,9\nA,C,1,90,9\nB,C,1,130,9",
    "pairs under unknown names for the sites": "here,there,time (ms)\nA,B,40.5\nA,C,90\nB,C,130",
    "pairs with a row of units": "from,to,rtt\n-,-,µs\nA,B,40500\nA,C,90000\nB,C,130000",
    "edges of a graph": "source,target,weight\nA,B,40.5\nA,C,90\nB,C,130",
    "pairs from two files": "from,to,rtt\nA,B,40.5\nA,C,90\nfrom,to,rtt\nB,C,130",
    "-1 for a missing direction": ",A,B,C\nA,0,40.5,-1\nB,-1,0,130\nC,90,130,0",
    "a blank diagonal in YAML": "sites: [A, B, C]\nrttMs:\n  - [ , 40.5, 90]\n  - [40.5, , 130]\n  - [90, 130, ]",
    "a blank half in JSON": own('"rttMs": [[,40.5,90], [,,130], [,,]]'),
    oneWayUs: own('"oneWayUs": [[], [20250], [45000, 65000]]'),
  }),
)("%s", (_, text) => expect(readTopology(saved(named(text)))).toMatchObject({ sites, rttMs }));

test.each(savings)("a table with %s", (_, save) =>
  expect(readTopology(saved(save(named(csv)), "cloud.csv"))).toEqual({ name: "cloud", sites, rttMs }),
);

test("it says what it took a file for, and directions stay apart", () => {
  const told = notices();
  expect(readTopology(saved(",1,2\n1,0,10\n2,30,0"))).toMatchObject({
    sites: ["1", "2"],
    rttMs: [
      [0, 10],
      [30, 0],
    ],
  });
  expect(told).toEqual(["file: read as a matrix, round trips in ms: 2 sites, 10 to 30 ms there and back"]);
});

test.each([
  ["0 1 40.5\n0 2 90\n1 2 130", ["0", "1", "2"], rttMs],
  ["[[1, 2, 40.5], [1, 3, 90], [2, 3, 130]]", ["1", "2", "3"], rttMs],
  [
    "0 1 2\n2 0 3\n1 2 0",
    ["S0", "S1", "S2"],
    [
      [0, 1, 2],
      [2, 0, 3],
      [1, 2, 0],
    ],
  ],
])("pairs of numbered sites are told from a matrix: %#", (text, names, matrix) =>
  expect(readTopology(saved(text))).toMatchObject({ sites: names, rttMs: matrix }),
);

test("the output of ping is refused with a format to use instead", () => {
  const reply = "64 bytes from 10.0.0.2: icmp_seq=1 ttl=64 time=15.1 ms\n";
  const output = `PING b (10.0.0.2) 56(84) bytes of data.\n${reply}${reply}\n--- b ping statistics ---\n`;
  expect(() => readTopology(saved(output, "a.txt"))).toThrow(/the output of ping .* "Oslo Paris 32.5ms"/);
  expect(readTopology(saved("Oslo Paris 32.5ms", "a.txt")).rttMs[0]).toEqual([0, 32.5]);
});

test("a folder of ping files has the averages; one file alone is a row", () => {
  const folder = folderWith({ "a.dat": "0.1/0.2/0.3/0.0:a\n39/40/43/0.8:b\n", "b.dat": "39/41/43/0.8:a\n" });
  expect(readTopology(folder)).toMatchObject({
    sites: ["a", "b"],
    rttMs: [
      [0.2, 40],
      [41, 0],
    ],
  });
  expect(readTopology(join(folder, "a.dat"))).toEqual(readTopology(folder));
  expect(() => readTopology(saved("39/40/43/0.8:b", "a.dat"))).toThrow(/the pings of one site; give a folder/);
});

test("a quoted name may follow a comma and a space", () => {
  expect(readTopology(saved('"Paris, FR", "Austin, TX", 110')).sites).toEqual(["Paris, FR", "Austin, TX"]);
});

test.each([
  [",A,B\nA,0,40500\nB,40500,0", /as if they were in µs; put a unit such as/],
  [";A;B\nA;0;1,234\nB;1,234;0", /file:2: the comma of 1,234 may separate thousands or decimals/],
  [",A,B\nA,0,40,5\nB,40,5,0", /file:2: 4 cells in this row; allowed: 3; a comma within a number/],
  [",A,B,C\nA,0,1,2\nB,1,3\nC,2,3,0", /file:3: 3 cells in this row/],
  [",A,B\nA,0,far\nB,1,0", /file:2: A to B: "far" is not a delay/],
  ["from,to,p90,p99\nA,B,1,2", /delay is missing, and p90, p99 are not used; allowed: --topology-fields delay=NAME, /],
  [`A,${"B".repeat(10_000)},1`, /B…"; allowed: a name of 1 to 100 characters$/],
  [
    JSON.stringify({ sites: Array.from({ length: 1000 }, (_, i) => `s${i}`), rttMs: [] }),
    /too many sites; allowed: 500$/,
  ],
])("what is in doubt is refused with its cause: %#", (text, message) =>
  expect(() => readTopology(saved(text))).toThrow(message),
);

test.each([
  ",A,B,New York\nA,1,15,90\nB,15,1,76\nNYC,90,76,1",
  ",A,B,New York\nNYC,90,76,0\nA,0,15,90\nB,15,0,76",
  ",New York,London,Paris\nNYC,0,76,90\nLON,76,0,15\nPAR,90,15,0",
])("a site with two names is refused in %j", (text) => {
  expect(() => readTopology(saved(text))).toThrow(/row "NYC" .* column "New York"/);
});

test("a row that is far from the column at its position is a site of its own", () => {
  expect(readTopology(saved(",A,B,C\nA,0,30,60\nB,30,0,50\nOffice,12,40,70")).sites).toEqual(["A", "B", "C", "Office"]);
});
