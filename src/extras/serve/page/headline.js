// The headline, which says whether the cluster is in service.
import { isDegraded, isOut, lacksQuorum } from "./groups.js";

const noOutage = "No outage has been seen yet.";

const names = (some) => (some.length > 3 ? `${some.length} groups` : some.map(({ name }) => name).join(", "));

/** Is like `stateOf`, for a running cluster with partitions. */
const stateOfGroups = ({ groups, ranges }) => {
  const [out, degraded] = [groups.filter(isOut), groups.filter(isDegraded)];
  const served = ranges.filter(({ partition }) => !isOut(groups[partition])).length;
  const share = `${served} of ${ranges.length} ranges`;
  if (served < ranges.length) return ["outage", `Serving ${share}`, `Out of service: ${names(out)}.`];
  if (groups.some(lacksQuorum)) return ["degraded", `No quorum in ${names(groups.filter(lacksQuorum))}`, noOutage];
  if (out.length > 0) return ["degraded", "Serving", `Out of service, without a range to serve: ${names(out)}.`];
  return degraded.length > 0
    ? ["degraded", "Serving", `Members are missing: ${names(degraded)}.`]
    : ["serving", "Serving", share];
};

/** Returns the state's class, its headline, and a sentence that explains it. */
export const stateOf = ({ cluster, isGone }) => {
  if (isGone) return ["ended", "Ended", "paxbench does not answer: it has ended, or is out of reach."];
  const { state, connected, members, quorum, outageSince, time, changing } = cluster;
  if (cluster.groups !== undefined && state !== "starting" && state !== "ended") return stateOfGroups(cluster);
  const share = `${connected.length} of ${members} ${members === 1 ? "member" : "members"}`;
  if (lacksQuorum(cluster)) return ["degraded", `No quorum, ${share}`, `${noOutage} A quorum needs ${quorum}.`];
  const out = `Out of service for ${Math.round(time - outageSince)} s.`;
  return {
    starting: ["ended", "Starting", ""],
    serving: [
      connected.length < members ? "degraded" : "serving",
      connected.length < members ? `Serving, ${share}` : "Serving",
      changing ? "The members are changing." : connected.length < members ? `A quorum needs ${quorum}.` : share,
    ],
    "no-quorum": ["outage", `No quorum, ${share}`, `${out} A quorum needs ${quorum}.`],
    "no-leader": ["outage", `No leader, ${share}`, `${out} The members must elect one.`],
    stalled: ["outage", `Stalled, ${share}`, `${out} Requests do not complete.`],
    ended: ["ended", "Ended", cluster.load === null ? "The run's load is over." : "The service is stopping."],
  }[state];
};
