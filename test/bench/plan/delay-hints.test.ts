/** Which remarks, headings and fields say what the numbers of a topology mean. Each file has 60 from A to B. */
import { expect, test } from "vitest";
import { hintsOf } from "../../../src/bench/plan/distances/hints.ts";
import { readTopology } from "../../../src/bench/plan/distances/topology-file.ts";
import { flagsOf } from "../../support/flags.ts";
import { saved } from "../../support/saved.ts";

const read = (text: string, fields?: string, isOneWay = false) =>
  readTopology(saved(text), hintsOf(flagsOf({ "topology-fields": fields, "one-way": isOneWay }))).rttMs[0]![1];

const matrix = (corner = "site") => `${corner},A,B\nA,0,60\nB,60,0`;
const yaml = "A: {B: 60}\nB: {A: 60}";
const beside = (fields: object) => JSON.stringify({ ...fields, latency: { A: { B: 60 } } });
const cases = (ms: number, lines: string) => lines.split(/\s*[|\n]\s*/).map((line) => [line, ms] as const);

test.each([
  ...cases(
    60,
    `Round-trip times in ms. The one-way delay is RTT/2. | RTT in ms; each pair was pinged for 60 seconds
    Ping times in US regions | ping times in us regions | Latency in the us | Latency (US) | RTT in us-east-1 | US latencies
    regions: us, eu, ap | RTT between eu, us, ap | us to eu latency | Questions? Contact us | Simulated with ns-3
    sampled every few seconds | one ping per second | 10 pings/s | pinged for 60 s | Second run | links have 100 Mbit/s
    timestamps in seconds | jitter (µs) | RTT in ms, jitter in µs | RTT in ms and timeout in seconds | timeout in seconds: 5
    RTT in ms (converted from microseconds) | RTT converted from µs to ms | milliseconds, not seconds | Latency between region(s)
    Round trips, not one-way | one-way: false | One way to get these is ping | RTT (ms); divide by 2 for one-way delays
    RTT in ms (one-way = RTT/2) | RTT. The simulator uses one-way delays | one-way bandwidth is 1 Gbps | Latency in the U.S.
    RTT in ms. For one-way delays, halve them | RTT in ms, clocks have nanosecond resolution | see https://a.org/latency/us
    these aren't one-way delays | Latency from Halifax (NS) | Ping data by J. S. Bach | preferred: us | ping -s 64 | ping(s) per pair: 10
    Latency with microsecond precision | RTT, rounded to the microsecond | Values in ms; time in seconds since epoch`,
  ),
  ...cases(
    120,
    `one-way | one-way delays in ms | Delays are one-way | AWS inter-region one-way network latency | OWD [ms] | RTT/2
    One-way delays (RTT/2) | One-way delays. The RTT is twice that. | one-way latency, not RTT | half of the round-trip time
    This file contains one-way delays | Latency (ms, one way) | One-way delays derived from RTT | one_way: true
    These are one-way latencies | One-way delays: AWS, 2020 | One-way delay in ms, i.e. half the RTT | All values are one-way
    Delays between sites are one-way | one-way propagation time`,
  ),
  ...cases(
    0.06,
    `µs | in us | unit: us | units = usec | RTT, us | RTT (us) | RTT/μs | Latency between our racks in microseconds
    Measured on AWS, all values in µs | Note: times are given in microseconds | from to rtt_us | Matrix of RTTs in µs
    RTT in µs, one ping every 10 ms | Median of 100 pings in us | RTT in us, measured in 2020 | Round-trip times, in microseconds
    RTT in us (median of 100 pings) | Average RTT between hosts [us] | RTT in microseconds, not milliseconds
    MS Azure latency in µs | RTT in us per pair | Ping results in micro-seconds`,
  ),
  ...cases(60_000, "RTT in seconds | latency (s) | Unit: s | seconds | delays are in sec"),
])("the remark %j gives %d ms", (remark, ms) => {
  const files = [`# ${remark}\n${matrix()}`, `# ${remark}\n${yaml}`, `/* ${remark} */ ${beside({})}`];
  expect(files.map((file) => read(file))).toEqual([ms, ms, ms]);
});

test.each([
  ["src,dst,rtt_ms,region\nA,B,60,us", 60],
  ["src,dst,rtt,group\nA,B,60,us\nA,C,60,eu", 60],
  ["src,dst,rtt_ms,size\nA,B,60,s", 60],
  ["src,dst,rtt,window,window_unit\nA,B,60,5,s", 60],
  ["src,dst,jitter_unit,rtt,rtt_unit\nA,B,ns,60,us", 0.06],
  ["src,dst,rtt,note\nA,B,60,ping for 60 seconds", 60],
  ["src,dst,rtt,window\n,,,s\nA,B,60,5", 60],
  ["src,dst,avg,one_way\nA,B,60,true", 120],
  ["src,dst,avg rtt over 10 seconds\nA,B,60", 60],
  ["# Ping interval in seconds\nsrc,dst,rtt_ms\nA,B,60", 60],
  ["# Ping interval in seconds\nA,B,60ms", 60],
  ["# Laufzeiten in µs\nA,B,60000", 60],
  ...["median_us", "RTT_US", "rtt_us_avg", "time (us)", "rtt-us"].map(
    (name) => [`src,dst,${name}\nA,B,60`, 0.06] as const,
  ),
  ...["Region(s)", "US regions", "US"].map((corner) => [matrix(corner), 60] as const),
  [matrix("from/to (µs)"), 0.06],
  [`,us,eu\n${matrix()}`, 60],
  [matrix().replaceAll("A", "A (us)"), 60],
  ["\\caption{One-way delays ($\\mu$s)}\n & A & B \\\\\nA & 0 & 60 \\\\\nB & 60 & 0", 0.12],
  [
    beside({
      leader: "us",
      note: "us",
      country: "US",
      name: "latency-us",
      timestamp_unit: "s",
      measured: "for 60 seconds",
    }),
    60,
  ],
  [beside({ unit: "ms", timeout: { value: 5, unit: "s" } }), 60],
  [beside({ description: "One-way delays in µs" }), 0.12],
  [beside({ units: { latency: "us", bandwidth: "Mbit/s" }, oneWay: true }), 0.12],
  ['{"us_latency": {"A": {"B": 60}}}', 60],
  ["# in seconds\ntimeout: 5\nrtt: # in ms\n  A: {B: 60}", 60],
])("the file %j gives %d ms", (text, ms) => expect(read(text)).toBe(ms));

test.each([
  ...[
    "Ping interval in seconds",
    "clock offsets in µs",
    "RTT in ms\n# RTT in µs",
    "RTT in µs, converted to ms",
    "Latency in us and eu",
    "The one-way delay is RTT/2",
    "RTT\n# one-way delays",
    "RTT in ms, halved",
    "one-way ≈ RTT/2",
    "One-way delay: half of the value",
    "PING TIMES IN US",
  ].map((remark) => `# ${remark}\n${matrix()}`),
  "# one-way delays\nsrc,dst,rtt\nA,B,60",
  "src,dst,rtt_ms,unit\nA,B,60,us",
  "# RTT in ms\nsrc,dst,rtt,unit\nA,B,60,us",
  "site,A (ms),B (s)\nA,0,60\nB,60,0",
  '{"unit": "s", "rtt_ms": {"A": {"B": 60}}}',
  `# one-way\n${beside({ one_way: false })}`,
])("%j is refused with the flags that settle it", (text) => {
  expect(() => read(text)).toThrow(
    /whether the delays are .*; allowed: .*--topology-fields (?:unit=ms|kind=round-trip)/,
  );
  expect([read(text, "unit=ms,kind=round-trip"), read(text, "unit=us", true)]).toEqual([60, 0.12]);
});

test("flags that cannot hold are refused", () => {
  expect(() => read(matrix(), "unit=km")).toThrow("allowed: unit=s, ms, us or ns");
  expect(() => read(matrix(), "kind=round-trip", true)).toThrow("allowed: either kind or --one-way");
  expect(() => read("sites: [A, B]\nrttMs: [[60], []]", "unit=us")).toThrow("rttMs: --topology-fields contradicts");
});
