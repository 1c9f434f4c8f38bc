/** Which remarks, headings and fields say what the numbers of a topology mean. */
import { describe, expect, test } from "vitest";
import { hintsOf } from "../../../src/bench/plan/draft/distances/hints.ts";
import { readTopology } from "../../../src/bench/plan/draft/distances/topology-file.ts";
import { flagsOf } from "../../support/flags.ts";
import { notices, saved } from "../../support/saved.ts";

const read = (text: string, fields?: string, isOneWay = false) =>
  readTopology(saved(text), hintsOf(flagsOf({ "topology-fields": fields, "one-way": isOneWay }))).rttMs[0]![1];

const matrix = (corner = "site") => `${corner},A,B\nA,0,60\nB,60,0`;
const yaml = "A: {B: 60}\nB: {A: 60}";
const field = "latency:\n  A: {B: 60}\n";
const beside = (fields: object) => JSON.stringify({ ...fields, latency: { A: { B: 60 } } });
const cases = (ms: number, lines: string) => lines.split(/\s*[|\n]\s*/).map((line) => [line, ms] as const);

test.each([
  ...cases(
    60,
    `Round-trip times in ms. The one-way delay is RTT/2. | RTT in ms; each pair was pinged for 60 seconds
    PING TIMES IN US | Ping times in US regions | ping times in us regions | Latency in the us | Latency (US) | RTT in us-east-1 | US latencies
    regions: us, eu, ap | us to eu latency | Questions? Contact us | Simulated with ns-3
    sampled every few seconds | one ping per second | 10 pings/s | pinged for 60 s | Second run | links have 100 Mbit/s
    timestamps in seconds | jitter (µs) | RTT in ms, jitter in µs | RTT in ms and timeout in seconds | timeout in seconds: 5
    RTT in ms (converted from microseconds) | RTT converted from µs to ms | milliseconds, not seconds | Latency between region(s)
    Round trips, not one-way | one-way: false | One way to get these is ping | RTT (ms); divide by 2 for one-way delays
    RTT in ms (one-way = RTT/2) | RTT. The simulator uses one-way delays | one-way bandwidth is 1 Gbps | Latency in the U.S.
    RTT in ms. For one-way delays, halve them | RTT in ms, clocks have nanosecond resolution | see https://a.org/latency/us
    these aren't one-way delays | Latency from Halifax (NS) | Ping data by J. S. Bach | preferred: us | ping -s 64 | ping(s) per pair: 10
    Latency with microsecond precision | RTT, rounded to the microsecond
    Delay matrix, second version | todo: add one-way delays | RTT between eu, us, ap | Values in ms; time in seconds since epoch`,
  ),
  ...cases(
    120,
    `one-way | one-way delays in ms | Delays are one-way | AWS inter-region one-way network latency | OWD [ms] | RTT/2
    One-way delays (RTT/2) | One-way delays. The RTT is twice that. | one-way latency, not RTT | half of the round-trip time
    This file contains one-way delays | Latency (ms, one way) | One-way delays derived from RTT
    One-way delay between data centers (ms) | One-way delays (RTT halved) | Latency in ms one-way | one-way figures
    One-way latency (0.5 * RTT) | Measurements of one-way delay
    These are one-way latencies | One-way delays: AWS, 2020 | One-way delay in ms, i.e. half the RTT | All values are one-way
    Delays between sites are one-way | one-way propagation time`,
  ),
  ...cases(
    0.06,
    `µs | in us | Unit: us | units = usec | RTT, us | RTT (us) | RTT/μs | Latency between our racks in microseconds
    Measured on AWS, all values in µs | Note: times are given in microseconds | from to rtt_us | Matrix of RTTs in µs
    RTT in µs, one ping every 10 ms | Median of 100 pings in us | RTT in us, measured in 2020 | Round-trip times, in microseconds
    RTT in us (median of 100 pings) | Average RTT between hosts [us] | RTT in microseconds, not milliseconds
    MS Azure latency in µs | RTT in us per pair | Ping results in micro-seconds
    Figures are in microseconds | microsecond latencies between zones | microsecond timings | Latency converted to µs
    Measured with sockperf, in µs | Everything is in microseconds | All figures in µs | RTT and jitter in µs | RTT, no loss, in µs
    Latency inside the cluster (us) | RTT between hosts, in us | clock offsets in µs | overhead in µs`,
  ),
  // Round trips of a minute are impossible.
  ...cases(
    60,
    "RTT in seconds | latency (s) | Unit: s | seconds | delays are in sec | Latency between regions in seconds",
  ),
])("the remark %j gives %d ms", (remark, ms) => {
  const files = [`# ${remark}\n${matrix()}`, `# ${remark}\n${yaml}`, `/* ${remark} */ ${beside({})}`];
  expect(files.map((file) => read(file))).toEqual([ms, ms, ms]);
});

describe.each([
  [
    60,
    60,
    `ping times in us regions | measured in us-east-1 | latency in us east | RTT in us west and europe
    ping times in us data centers | latencies in us cloud regions
    Latency in us and eu | RTT in ms, hosted in us | given to us by the network team | RTT from us to asia
    Halved the number of probes | costs were halved | Ping interval in seconds
    run time in seconds | duration (s) | warm-up of thirty seconds | 60-second average | Latency over a few seconds
    RTTs, not halved
    RTT; must be halved for one-way delays | RTT in ms (originally in µs)
    Alice's measurements | ns-3 output | kubectl ns default
    uptime in seconds | region: us | Latency (ms), us regions only | RTT in ms; one-way delays are half of these
    Round trips rather than one-way delays | RTT in ms. One-way latency would be half
    Latency in ms, sampled each second | timer resolution: 1 µs | Round-trip times in ms (halve for one-way)
    us-east-1, us-west-2 | sites: us, asia | Latency for us customers
    Inter-region latencies in us and canada regions | ping times in us zones | ping times in us-west
    RTT in us AWS regions | Latency matrix for us | tell us if this is wrong | Data collected in us datacenters
    Latency in US | Data from cloudping.co, 2023 | refreshed every 30 s | TTL in seconds | Probe period: seconds
    Unix time in seconds | all pings timed out after two seconds | test duration in seconds: 60
    standard deviation in microseconds | RTT in milliseconds (1 ms = 1000 us)
    RTT in ms; multiply by 1000 for microseconds | Latency in ms with microsecond resolution
    sub-microsecond clock sync | PTP keeps clocks within microseconds | nanosecond timestamps
    there is more than one way | This is one way of measuring | RTT, not one way
    not one-way delays | These are NOT one-way | One-way loss was 0 | RTT in ms. To get one-way latency, divide by 2
    RTT in ms; netem adds half the RTT on each link | RTT in ms; each direction gets RTT/2
    Round-trip (two-way) latency | Bandwidth halved | RTT in ms. We assume one-way delay = RTT/2
    RTT in ms. The sum of both one-way delays | Ping in ms; it's the median | k8s cluster | S3 latency
    N. Virginia to S. Carolina | regions (us, eu) | latency, us vs asia | RTT in ms; use --one-way for other files
    RTT in ms; one-way delay is not measured | RTT in ms; OWD unavailable
    Latency in ms. Values were halved in an older version | Ping took a few seconds
    results in seconds are in other.csv | latency in us central`,
  ],
  [
    60,
    0.06,
    `values in µs | All numbers are microseconds | latencies in usec | RTT in us between racks
    RTT in us using sockperf | Measured in microseconds | Site-to-site latency in µs
    RTT, median of 100, µs | Table 2: Round-trip times (µs) | Each cell is the RTT in microseconds
    The table shows latencies in µs | times shown in µs | Values below are in microseconds | microsecond latencies
    Latenz in µs | RTT in units of µs | the unit is microseconds | p99 latency [usec] | RTT from row to column in µs
    RTT (median) in µs | latency unit: us
    RTT in µs (timeout in ms) | RTTs were measured in microseconds | Latency within one rack in µs
    delays expressed as microseconds | RTT µs
    Unit: microseconds | units: us | (µs) | [us] | Latency/us | all in us | All times in us | values are in us
    delays in us (avg) | RTT (in us) | mean RTT in usecs over 1000 pings | Latency matrix (microseconds)
    RDMA round trips in microseconds on CloudLab | latency in us, 3 racks | ping times in µs for US racks
    Pairwise RTTs, microseconds | RTT measured using ping in µs | RTT in µs unless noted
    Network delay between each pair of nodes in microseconds | time unit = us
    RTT values are expressed in microseconds (us) | RTT - microseconds | src dst latency(us)
    Latencies among hosts in µs | 99th percentile RTT in µs | RTT of 64-byte packets in µs | RTT in µs (1000 µs = 1 ms)
    RTT in µs; divide by 1000 to get ms`,
  ],
  [
    60_000,
    60,
    `Werte in us | Latence en µs | RTT between regions in us | measured in us | sockperf output (usec) | Latency (US)
    RTT IN US | netperf TCP_RR, microseconds | RTT in us among racks | RTT in µs, pinged for 60 seconds
    RTT in ms, converted to µs`,
  ],
  [520, 0.52, `Werte in us | measured in us | unit: us`],
  [60_000_000, 60, `ns | RTT in nanoseconds | Go durations (ns) | raw nanos`],
  [
    0.06,
    60,
    `RTT in s | values in seconds | Latency between regions in seconds | times are in secs | RTT [s]
    Average ping, seconds | Measured in seconds | rtt(s) | Prometheus probe_rtt_seconds
    RTT in seconds | latency (s) | Unit: s | seconds | delays are in sec | Figures are in seconds`,
  ],
  [
    0.06,
    0.06,
    `pinged for 60 seconds | 10 Gbit/s links | Latency between host(s)
    sampled every few seconds | one ping per second | Delay matrix, second version`,
  ],
  [
    60,
    120,
    `One way latency | Estimated one-way delays | Matrix of one-way delays | We report one-way delays
    The table shows one-way latencies | Latency = RTT/2 | One-way delays (half of the measured RTT)
    One-way delays; RTT = 2x | One-way delays, double for RTT
    half-RTT in ms | Site-to-site one-way delays | one-way delays measured with PTP
    One-way delays are given in ms | delays between regions, one-way | one-way trip times
    direction: one-way | NOTE: one-way! | One-way delays within Europe
    Numbers represent one-way latency | Values are one-way, not round-trip
    Median of 100 one-way delays | One-way latency in ms, computed as RTT/2 | One-Way Delay (ms) | ONE-WAY LATENCY
    oneway | one-way, ms | one-way ms | ms, one-way | type: one-way | one-way delays between AWS regions
    Average one-way latency from row to column | All delays are one way | latencies are one-way (not RTT)
    one-way delay matrix | one-way delays in ms (RTT / 2) | one-way delays; multiply by 2 for RTT
    one-way delays; double them to get the RTT | one-way delays, so RTT is double | Each entry is a one-way delay
    Measured one-way delay in ms | Delays in this file are one-way | one-way link delays | one-way delays for netem
    half round trip | One-way delays estimated as half the ping RTT | One-way latencies taken from Table 2
    one-way in ms | Inter-DC latency (one-way, milliseconds) | One-way latency among five regions
    One-way delay (OWD) in milliseconds`,
  ],
])("the number %d means %d ms", (number, ms, remarks) => {
  test.each(cases(ms, remarks))("below %j", (remark) => expect(read(`# ${remark}\nA,B,${number}`)).toBe(ms));
});

test.each(["Ping times in US regions", "timestamps in ns", "jitter in µs"])(
  "%j does not explain large numbers",
  (remark) => expect(() => read(`# ${remark}\nA,B,60000`)).toThrow("as if they were in µs"),
);

test.each([
  "# timeout in seconds\nA,B,0.06",
  "# Ping interval in seconds\nA,B,0.06",
  '{"scale":"seconds","latency":{"A":{"B":0.06}}}',
])("%j is refused, because its numbers fit both units", (text) =>
  expect(() => read(text)).toThrow("whether the delays are ms or s"),
);

test("a hint that might apply is not passed over in silence", () => {
  const told = notices();
  expect(read(`# Latency with microsecond precision\n${matrix()}`)).toBe(60);
  expect(told[0]).toMatch(/"Latency with microsecond precision" is not taken .* --topology-fields unit=us$/);
});

test("a unit that the numbers confirm neither converts a cell twice nor escapes the limit", () => {
  const mixed = readTopology(saved("# RTT between sites in µs\nA,B,60ms\nA,C,70000\nB,C,60000"));
  expect(mixed.rttMs[0]).toEqual([0, 60, 70]);
  expect(() => read("# RTT between sites in s\nA,B,0.1\nA,C,0.1\nB,C,9000")).toThrow("too long");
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
  [`# us\n${yaml}`, 60],
  [`# RTT between US hosts (us)\n${yaml}`, 0.06],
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
  ["from,to,latency_us_east\nA,B,60", 60],
  ["from,to,rtt,country\nA,B,60,us", 60],
  ["from,to,rtt_ms,jitter_us\nA,B,60,5", 60],
  ['{"region":"us","tier":"s","rtt":{"A":{"B":60}}}', 60],
  ['{"meta":{"cloud":"us","interval_unit":"s"},"rtt":{"A":{"B":60}}}', 60],
  ['{"description":"ping times in us regions","rtt":{"A":{"B":60}}}', 60],
  ['{"one_way":false,"latency":{"A":{"B":60}}}', 60],
  ['{"time_unit":"us","latency":{"A":{"B":60000}}}', 60],
  ['{"unit":"US","latency":{"A":{"B":60000}}}', 60],
  ['{"unit":"second","latency":{"A":{"B":0.06}}}', 60],
  ["from,to,RTT (US)\nA,B,60000", 60],
  ["from,to,rtt_s\nA,B,0.06", 60],
  ["from,to,latencyMicros\nA,B,60000", 60],
  ["from,to,one_way_us\nA,B,30000", 60],
  ["from,to,owd_ms\nA,B,30", 60],
  ["from,to,one_way_min\nA,B,30", 60],
  ["from,to,one_way_p99\nA,B,30", 60],
  ["from,to,rtt_us_p99\nA,B,60000", 60],
  ["from,to,rtt_99_us\nA,B,60000", 60],
  ["from/to one-way,A,B\nA,0,30\nB,30,0", 60],
  ['{"one_way_latencies_ms":{"A":{"B":30}}}', 60],
  ['{"oneWayLinks":[{"from":"A","to":"B","ms":30}]}', 60],
  ['{"one_way_costs":{"A":{"B":30}}}', 60],
  ['{"regions_us":{"A":{"B":60}}}', 60],
  ['{"measured_in":"us-east-1","rtt":{"A":{"B":60}}}', 60],
  ['{"duration_unit":"s","rtt":{"A":{"B":60}}}', 60],
  ['{"unit":"ms one-way","delay":{"A":{"B":30}}}', 60],
  ['{"unit":"one-way microseconds","delay":{"A":{"B":30000}}}', 60],
  ["from,to,rtt_us_p99\nA,B,60", 0.06],
  ["from,to,rtt_us_min\nA,B,60", 0.06],
  ["from,to,rtt_99_us\nA,B,60", 0.06],
  ['{"rtt_unit":"us","rtt":{"A":{"B":60}}}', 0.06],
  ["us,A,B\nA,0,60\nB,60,0", 0.06],
  ["from,to,us\nA,B,60", 0.06],
])("the file %j gives %d ms", (text, ms) => expect(read(text)).toBe(ms));

test.each([
  ...[
    "RTT in ms\n# RTT in µs",
    "The one-way delay is RTT/2",
    "RTT\n# one-way delays",
    "RTT in ms, halved",
    "one-way ≈ RTT/2",
    "One-way delay: half of the value",
    "RTT in ms, halved by the simulator",
    "one-way partitions were not observed",
    "Measured in µs, reported in ms",
    "RTT in µs, converted to ms",
    "RTT in ms (measured in µs)",
    "RTT in ms; one-way delays assumed symmetric",
    "one-way TLS is enabled",
    "deployed in us",
    "all servers are in us",
    "leader in us",
    "Werte in us",
    "Microsecond precision",
    "RTT converted to one-way",
    "RTT divided by 2",
    "Halved",
    "ping times in us, canada and mexico",
    "Latency between regions in us",
    "measured in us",
    "RTT (one-way)",
    "RTT in ms, values in µs",
    "RTT in ms, halved to get one-way delays",
    "RTTs are one-way",
  ].map((remark) => `# ${remark}\n${matrix()}`),
  "# one-way delays\nsrc,dst,rtt\nA,B,60",
  "src,dst,rtt_ms,unit\nA,B,60,us",
  "# RTT in ms\nsrc,dst,rtt,unit\nA,B,60,us",
  "site,A (ms),B (s)\nA,0,60\nB,60,0",
  '{"time_unit": "s", "rtt_ms": {"A": {"B": 60}}}',
  '{"unit": "s", "rtt_ms": {"A": {"B": 60}}}',
  matrix("sites in us"),
  `one_way: false\n# one-way\n${field}`,
  `# unit: us\n${field}`,
  `# one_way: true\n${field}`,
  `# Latencies in µs\nname: lab\n${field}`,
  `${field}  B: {C: 60} # one-way`,
  `unit: s\n${field}`,
])("%j is refused with the flags that settle it", (text) => {
  expect(() => read(text)).toThrow(/whether the delays are .*; use .*--topology-fields (?:unit=ms|kind=round-trip)/);
  expect([read(text, "unit=ms,kind=round-trip"), read(text, "unit=us", true)]).toEqual([60, 0.12]);
});

describe.each([
  ["microseconds", 0.06, "µs; if it does not, pass --topology-fields unit=ms"],
  ["one-way", 120, "one-way; if it does not, pass --topology-fields kind=round-trip"],
])("the comment %j", (remark, ms, advice) => {
  const outcomeOf = (text: string) => {
    const told = notices();
    return [read(text.replace("@", remark)), told.filter((each) => each.includes("is taken to mean"))];
  };

  test.each([
    `processing_delay: 50 # @\n${field}`,
    `crash_at: [10, 20] # @\n${field}`,
    `# @\nclient_delay: 1\n${field}`,
    `# @\nmode: fast\n${field}`,
    `# client_delay: 1 # @\n${field}`,
    `client:\n  latency: 1 # @\n${field}`,
    `client:\n  delay: 1\n  # @\n${field}`,
    `delay: 1\n# @\n\n${field}`,
    `${field}# @\ndisk_latency: 1`,
    `${field}disk:\n  A: 1 # @`,
    `${field}  # B: {C: 1} # @`,
    "links:\n- from: A\n  to: B\n  processing: 5 # @\n  rtt: 60",
    '{"delay": 5 /* @ */, "latency": {"A": {"B": 60}}}',
  ])("belongs to another field in %j", (text) => expect(outcomeOf(text)).toEqual([60, []]));

  test.each([
    `# @\n${matrix()}`,
    `# @\n\n${field}`,
    `delay: 1\n# @\n# from ping\n${field}seed: 1`,
    "delay: 1\nlatency: # @\n  A: {B: 60}",
    "latency:\n  A: {B: 60} # @\n  B: {C: 60}",
    "links:\n  # @\n  - from: A\n    to: B\n    delay: 60",
    "links:\n- from: A\n  id: 7\n  to: B\n  delay: 60 # @",
    '{\n"delay": 5,\n// @\n"latency": {"A": {"B": 60}}\n}',
  ])("counts, and a warning quotes it, in %j", (text) =>
    expect(outcomeOf(text)).toEqual([ms, [`file: warning: "${remark}" is taken to mean ${advice}`]]),
  );
});

test.each([
  ["description", "in microseconds", 0.06],
  ["title", "one-way delays", 120],
  ["tls", "one-way", 120],
])("a warning quotes the field %s: %s, however short it is", (name, remark, ms) => {
  const told = notices();
  expect(read(`${name}: ${remark}\n${field}`)).toBe(ms);
  expect(told[0]).toContain(`warning: "${remark}" is taken to mean`);
});

test("a unit must fit the round trips that one-way delays give", () =>
  expect(read("# One-way delays in µs\nA,B,0.6")).toBe(0.0012));

test("there is no warning if a heading gives the unit too", () => {
  const told = notices();
  expect(read("# in µs\nfrom,to,rtt_us\nA,B,60")).toBe(0.06);
  expect(told).toEqual([expect.stringContaining("read as a list of pairs")]);
});

test("a unit that narrowly misses the possible round trips is left to the user", () => {
  expect(() => read("# RTT in seconds\nEarth,Moon,2.6")).toThrow("whether the delays are ms or s");
  expect(read("# RTT in seconds\nEarth,Moon,2.6", "unit=s")).toBe(2600);
});

test("flags that cannot hold are refused", () => {
  expect(() => read(matrix(), "unit=km")).toThrow("allowed: unit=s, ms, us or ns");
  expect(() => read(matrix(), "kind=round-trip", true)).toThrow("allowed: either kind or --one-way");
  expect(() => read("sites: [A, B]\nrttMs: [[60], []]", "unit=us")).toThrow("rttMs: --topology-fields contradicts");
});
