/**
 * Tells which sites' replicas stopped serving while another went on. With partial connectivity, the protocol decides which
 * those are, and their clients then wait for their own timeout.
 */
import type { Recorder } from "../../cluster/measure/recorder.ts";
import type { Service } from "../../cluster/measure/service.ts";
import type { Micros } from "../../sdk/core/ids.ts";
import { layoutOf, type Plan } from "../plan/planned.ts";
import { harnessOptionOf } from "../result/harness-option.ts";
import { hasLeader } from "../result/leaders.ts";
import { demandIn, faultSpansOf, type Span } from "../analysis/outage.ts";
import type { Faults, RunResult, SiteResult } from "../result/result.ts";
import { replicaOf, victimsOf } from "./healthy-sites.ts";

/** A replica gets this long to answer, in addition to twice the median latency of those that serve. */
const graceMs = 500;

/** In a live run, the clocks of faults and replicas differ a little, so an answer this close to the end may have come after it. */
const skewMs = 200;

/** Adds `cutOff` to each site of a run with faults. Only the second half of a fault counts, because a failover may fill the first. */
export function withCutOff(plan: Plan, run: RunResult, recorder: Recorder): SiteResult[] {
  // The record of a live replica that was killed is lost, or counts its time from the restart.
  const killed = run.simulated ? [] : victimsIn(plan, run.faults!.events, ["crash", "damage"]);
  const { manager } = layoutOf(plan);
  const services = recorder.services.filter(({ site, group }) => group !== manager && !killed.includes(site));
  // Clients that follow a leader never return to a former one, so it cannot show that it serves again.
  const clientsReturn = harnessOptionOf(run, "ask") !== "leader" || !hasLeader(run);
  const isCutOff = (index: number, fault: ReturnType<typeof faultSpansOf>[number]): boolean => {
    const half = { fromMs: (fault.fromMs + fault.toMs) / 2, toMs: fault.toMs - skewMs };
    const working = services.filter(({ answered }) => answered.some((time) => isIn(time, half)));
    const replica = replicaOf(plan, index);
    const demand = demandIn(run.sites[index]!, fault, run);
    if (victimsIn(plan, fault.events, ["crash", "damage", "pause"]).includes(replica))
      return demand !== "none" && working.length > 0 && !working.some(({ site }) => site === replica);
    return services.some((own) => {
      const chance = own.site === replica && !working.includes(own) && chanceToAnswer(own, working, half, recorder);
      if (!chance) return false;
      if (demand === "served" && own.asked.some((time) => isIn(time, chance))) return true;
      // A replica that nobody asks is idle. But a client that still waits, or has given up on it, may have asked before that chance.
      const hasWaited = demand === "waiting" || (clientsReturn && recorder.longestRepeated.has(index));
      // A local read is answered at the moment at which it arrives, but a write that arrives with an answer is the next one.
      const lastAnswer = (own.answered.findLast((time) => time < 1000 * half.fromMs) ?? -1) + (own.isOfReads ? 1 : 0);
      return hasWaited && own.asked.some((time) => time >= lastAnswer && time < 1000 * chance.toMs);
    });
  };
  const faults = faultSpansOf(run);
  return run.sites.map((site, index) => ({ ...site, cutOff: faults.some((fault) => isCutOff(index, fault)) }));
}

/**
 * Returns the part of `half` in which other replicas answered such requests, and a request came early enough to be answered too.
 * It is null if there is none, as in a short fault or a slow overload.
 */
function chanceToAnswer(own: Service, working: readonly Service[], half: Span, recorder: Recorder): Span | null {
  const peers = working.filter(({ group, isOfReads }) => group === own.group && isOfReads === own.isOfReads);
  if (peers.length === 0) return null;
  const first = Math.min(...peers.map(({ answered }) => answered.find((time) => isIn(time, half))!));
  const usual = Math.max(...peers.map(({ site }) => recorder.latencies("execute", site).getValueAtPercentile(50)));
  const chance = { fromMs: first / 1000, toMs: half.toMs - graceMs - (2 * usual) / 1000 };
  return chance.fromMs < chance.toMs ? chance : null;
}

const isIn = (time: Micros, { fromMs, toMs }: Span): boolean => fromMs <= time / 1000 && time / 1000 < toMs;

const victimsIn = ({ replicas }: Plan, events: Faults["events"], types: readonly string[]) =>
  events
    .filter(({ fault }) => types.includes(fault.type) && fault.manager !== true)
    .flatMap((event) => victimsOf(event, replicas));
