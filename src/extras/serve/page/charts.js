// The charts of throughput and latency. They mark faults and elections, and shade outages.
import { Component, createRef } from "./preact.js";
import { clock, count, html, session } from "./session.js";
import UPlot from "./uplot.js";

const height = 196;
/** The labels of the marks have this many rows above the plot, each of this height in px. */
const [rows, rowHeight] = [3, 13];
/** The time axis spans at least this many seconds. */
const shortestSpan = 30;
const font = "system-ui, sans-serif";

const short = new Intl.NumberFormat("en-US", { maximumSignificantDigits: 3 });
const compact = new Intl.NumberFormat("en-US", { notation: "compact", maximumSignificantDigits: 3 });
const duration = (ms) => (ms >= 1000 ? `${short.format(ms / 1000)} s` : `${short.format(ms)} ms`);

/** Returns a colour of the style sheet in the current scheme. A canvas does not understand variables. */
const colourOf = (name) => {
  const { style } = document.querySelector("#palette");
  style.color = `var(--${name})`;
  return getComputedStyle(document.querySelector("#palette")).color;
};

const markColours = { fault: "warn", repair: "good", leader: "lead", info: "faint" };

/** `events` are those of one group. */
const drawOutages = (plot, events) => {
  const { ctx, bbox } = plot;
  const end = plot.scales.x.max;
  const xOf = (at) => Math.max(bbox.left, plot.valToPos(at, "x", true));
  const changes = events.filter(({ kind }) => kind === "outage" || kind === "serving");
  ctx.fillStyle = colourOf("bad-tint");
  for (const [index, { kind, since: from }] of changes.entries())
    if (kind === "outage" && changes[index - 1]?.kind !== "outage")
      ctx.fillRect(
        xOf(from),
        bbox.top,
        xOf(changes.slice(index).find((next) => next.kind === "serving")?.time ?? end) - xOf(from),
        bbox.height,
      );
};

/** Later events get their labels first. A mark whose label has no room is only a line. */
const drawMarks = (plot, { events }) => {
  const { ctx, bbox } = plot;
  const scale = devicePixelRatio;
  const free = Array.from({ length: rows }, () => Infinity);
  const labels = [];
  ctx.save();
  Object.assign(ctx, { font: `${11 * scale}px ${font}`, textAlign: "right", textBaseline: "top", lineWidth: scale });
  for (const { time, kind, mark } of events.toReversed()) {
    const x = Math.round(plot.valToPos(time, "x", true));
    if (mark === undefined || x < bbox.left) continue;
    const left = x - ctx.measureText(mark).width - 6 * scale;
    const row = left < 0 ? -1 : free.findIndex((edge) => x < edge);
    const top = row < 0 ? bbox.top : (row * rowHeight + 2) * scale;
    ctx.fillStyle = ctx.strokeStyle = colourOf(markColours[kind]);
    ctx.setLineDash(kind === "leader" ? [] : [3 * scale, 3 * scale]);
    ctx.beginPath();
    ctx.moveTo(x, top);
    ctx.lineTo(x, bbox.top + bbox.height);
    ctx.stroke();
    if (row < 0) continue;
    labels.push({ mark, left, right: x - 3 * scale, top, colour: ctx.fillStyle });
    free[row] = left;
  }
  // The labels come last and clear their background, because the lines of higher rows cross them.
  for (const { mark, left, right, top, colour } of labels) {
    ctx.clearRect(left + 2 * scale, top, right - left - 2 * scale, (rowHeight - 1) * scale);
    ctx.fillStyle = colour;
    ctx.fillText(mark, right, top);
  }
  ctx.restore();
};

/** Returns the indexes of the values that have no neighbour, because a line would not show them. */
const loneValues = (plot, series) => {
  const values = plot.data[series];
  return [...values.keys()].filter((i) => values[i] !== null && (values[i - 1] ?? values[i + 1] ?? null) === null);
};

/** Returns the gaps of a line in px. Samples are a second apart, unless the service was suspended between them. */
export const gaps = (plot, _series, _first, _last, ofNulls) => {
  const [times] = plot.data;
  const xOf = (time) => plot.valToPos(time, "x", true);
  const pauses = times.flatMap((time, i) => (time - times[i - 1] > 2 ? [[xOf(times[i - 1]), xOf(time)]] : []));
  return [...ofNulls, ...pauses].sort(([a], [b]) => a - b);
};

const lineOf = ({ colour }) => {
  const stroke = () => colourOf(colour);
  return { stroke, width: 2, gaps, points: { show: false, filter: loneValues, size: 5, fill: stroke } };
};

/**
 * A line chart over time. `series` has the label, the colour and the sample's field of each line. The legend shows the
 * sample under the pointer, or else `latest`.
 */
class Chart extends Component {
  state = { pointed: null };
  #holder = createRef();
  #plot = null;
  #observer = new ResizeObserver(([{ contentRect }]) => this.#plot.setSize({ width: contentRect.width, height }));

  componentDidMount() {
    const { series, scale, yAxis } = this.props;
    const grid = { stroke: () => colourOf("line"), width: 1 };
    const axis = { stroke: () => colourOf("faint"), font: `12px ${font}`, grid, ticks: { show: false } };
    const options = {
      width: this.#holder.current.clientWidth,
      height,
      padding: [rows * rowHeight + 4, 8, 0, 0],
      series: [{}, ...series.map(lineOf)],
      scales: { x: { range: () => this.#span() }, y: scale },
      axes: [
        {
          ...axis,
          grid: { show: false },
          values: (_, times) => times.map((time) => this.#tick(time)),
          space: 60,
          size: 24,
        },
        { ...axis, size: 58, ...yAxis },
      ],
      legend: { show: false },
      cursor: { drag: { x: false }, y: false },
      hooks: {
        drawClear: [
          (plot) =>
            Map.groupBy(this.props.cluster.events, ({ group }) => group).forEach((events) => drawOutages(plot, events)),
        ],
        draw: [(plot) => drawMarks(plot, this.props.cluster)],
        setCursor: [({ cursor }) => this.setState({ pointed: cursor.idx ?? null })],
      },
    };
    this.#plot = new UPlot(options, this.#data(), this.#holder.current);
    this.#observer.observe(this.#holder.current);
  }

  componentDidUpdate({ cluster }) {
    if (cluster !== this.props.cluster) this.#plot.setData(this.#data());
  }

  componentWillUnmount() {
    this.#observer.disconnect();
    this.#plot.destroy();
  }

  render({ title, cluster, series, latest, format, note }, { pointed }) {
    const sample = cluster.samples[pointed ?? -1];
    const entry = ({ label, colour, field, isTrouble }) => {
      const value = (sample ?? latest)[field] ?? null;
      return html`<span class="${field} ${isTrouble && value > 0 ? "alarming" : ""}" style=${{ "--colour": `var(--${colour})` }}>
        <b>${value === null ? "–" : format(value)}</b> ${label}
      </span>`;
    };
    return html`<section class="figure">
      <div class="heading"><h2>${title}</h2><span class="hint">${sample === undefined ? note : `at ${clock(sample.time)}`}</span></div>
      <p class="legend">${series.map(entry)}</p>
      <div ref=${this.#holder} />
    </section>`;
  }

  #span() {
    const { samples, time, state } = this.props.cluster;
    const end = state === "ended" ? (samples.at(-1)?.time ?? time) : time;
    return [Math.min(samples[0]?.time ?? end, end - shortestSpan), end];
  }

  /** A label near the right edge would be clipped. */
  #tick(time) {
    const [start, end] = this.#span();
    return ((end - time) / (end - start)) * this.#holder.current.clientWidth < 28 ? "" : clock(time);
  }

  #data() {
    const { cluster, series } = this.props;
    const valuesOf = ({ field, isTrouble }) => {
      const values = cluster.samples.map((sample) => sample[field]);
      // A line of zeros would cover the throughput when that is 0 too.
      return isTrouble ? values.map((value, i) => (value || values[i - 1] || values[i + 1] ? value : null)) : values;
    };
    return [{ field: "time" }, ...series].map(valuesOf);
  }
}

/** The burst of retries after an outage lasts a second or two. It may leave the chart, or it would flatten the rest. */
const topOf = ({ data }, most) => {
  const values = data
    .slice(1)
    .flat()
    .filter((value) => value > 1)
    .sort((a, b) => b - a);
  return values.length < 8 || most < 4 * values[2] ? most * 1.1 : 2 * values[2];
};

const throughput = {
  title: "Throughput",
  format: (value) => count.format(value),
  scale: { range: (plot, _least, most) => [0, Math.max(25, topOf(plot, most))] },
  yAxis: { values: (_, values) => values.map((value) => compact.format(value)) },
};
const completed = [{ label: "requests/s", colour: "lead", field: "opsPerSec" }];
const troubled = [
  { label: "failed/s", colour: "bad", field: "failed", isTrouble: true },
  { label: "waiting", colour: "warn", field: "waiting", isTrouble: true },
];

const decade = (value, round) => 10 ** round(Math.log10(value));
const latency = {
  title: "Latency at the replicas",
  format: duration,
  series: [
    { label: "median", colour: "good", field: "p50Ms" },
    { label: "p99", colour: "tail", field: "p99Ms" },
  ],
  scale: {
    distr: 3,
    range: (_plot, least, most) =>
      least > 0 && most > 0 ? [decade(least, Math.floor), decade(most * 1.01, Math.ceil)] : [1, 100],
  },
  yAxis: {
    splits: (_plot, _axis, least, most) =>
      Array.from({ length: Math.round(Math.log10(most / least)) + 1 }, (_, power) => least * 10 ** power),
    filter: (_, splits) => splits,
    values: (_, values) => values.map(duration),
  },
};

export const Figures = ({ cluster }) => {
  const { samples, requests, load, state, outageSince } = cluster;
  const isLive = !session.isGone && state !== "ended";
  const latest = isLive ? { ...samples.at(-1), waiting: requests?.waiting } : {};
  const isIdle = isLive && latest.opsPerSec === 0;
  const advice = isIdle && load?.running === false && outageSince === null && cluster.role !== "read";
  const failures = requests?.failed > 0 ? `${count.format(requests.failed)} failed in total` : "";
  const silence = outageSince === null ? "no requests" : "no replies";
  return html`<div class="figures">
    <${Chart} ...${throughput} cluster=${cluster} latest=${latest}
      series=${requests === null ? completed : [...completed, ...troubled]}
      note=${failures || (advice ? "Start the load, then crash a replica." : "")} />
    <${Chart} ...${latency} cluster=${cluster} latest=${latest} note=${isIdle ? silence : "log scale"} />
  </div>`;
};
