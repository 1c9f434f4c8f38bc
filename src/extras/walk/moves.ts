/**
 * Draws the steps of a walk with partitions. A move takes about twenty commands in three groups, which random steps alone
 * would never complete. So short stretches in which the cluster runs normally alternate with random steps in one group.
 * Some nodes sleep through many stretches. A mover may sleep with a call in hand until its range has moved once more.
 */
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import { second } from "../../sdk/core/ids.ts";
import type { FaultKind } from "../../sdk/core/protocol.ts";
import type { Random } from "../../sdk/core/random.ts";
import { isMoving } from "../../cluster/group/range-map.ts";
import type { GroupId, NodeId } from "../../cluster/group/spec.ts";
import { Draw } from "./draw.ts";
import { requestOf } from "./rounds.ts";
import type { Step } from "./step.ts";
import type { Walk } from "./walk.ts";

const stretches = 80;
/** A move without faults takes fewer rounds than this. */
const maxRounds = 100;

export function* moves(walk: Walk, random: Random, excludes: readonly FaultKind[]): Generator<Step> {
  const { layout, nodes, clients, agents, settings } = walk;
  const { registers, snapshots } = capabilitiesOf(settings.protocol);
  const of = <T>(choices: readonly T[]): T => choices[random.below(choices.length)]!;
  const happens = (share: number): boolean => random.unit() < share;
  const [crashes, sleeps, bursts] = [of([0, 0.05, 0.15]), of([0, 0.05, 0.15]), of([0.05, 0.2, 0.4])];
  const draws = layout.groups.map((group) => new Draw(walk, random, excludes, group.nodes));
  const nodeOf = (group: GroupId): NodeId => of(layout.groups[group]!.nodes);
  const hasLateMovers = layout.groups[layout.manager!]!.nodes.length >= 3 && happens(0.5);
  const favourite = random.below(layout.ranges);
  /** The stretch at which each sleeping node wakes up. */
  const wakesAt = new Map<NodeId, number>();
  let mover = nodeOf(layout.manager!);
  /** The mover that sleeps until the favourite range is at rest after the move with this epoch. */
  let late: { readonly node: NodeId; readonly epoch: number } | null = null;
  const asleepAt = (stretch: number): NodeId[] => [
    ...[...wakesAt].flatMap(([node, at]) => (at > stretch ? [node] : [])),
    ...(late === null ? [] : [late.node]),
  ];

  for (let stretch = 0; stretch < stretches; stretch++) {
    const entry = agents.map.ranges[favourite]!;
    if (late !== null && entry.epoch >= late.epoch && !isMoving(entry)) late = null;
    const range = happens(0.6) ? favourite : random.below(layout.ranges);
    const { owner, to, from } = agents.map.ranges[range]!;
    const involved = (): GroupId => of([owner, to ?? from ?? random.below(layout.ranges), layout.manager!]);
    // Movers change the map with compare-and-swap, which registers do not have.
    if (!registers && to === null && from === null && happens(0.4)) {
      mover = nodeOf(layout.manager!);
      const target = (owner + 1 + random.below(layout.ranges - 1)) % layout.ranges;
      yield { type: "move", replica: mover, range, to: target };
      if (hasLateMovers && late === null && range === favourite) {
        const call = of(["probe", "freeze", "freeze", "load", "load", "drop"] as const);
        for (let left = maxRounds; left > 0 && !agents.hasCall(mover, call); left--)
          yield { type: "run", rounds: 1, asleep: asleepAt(stretch) };
        if (agents.hasCall(mover, call)) late = { node: mover, epoch: entry.epoch + 2 };
      }
    }
    for (let requests = random.below(4); requests > 0; requests--)
      yield requestOf(walk, random, random.below(clients.length), random.below(settings.replicas));
    // The other nodes of the manager take over only after a timeout.
    if (late !== null && isMoving(entry) && entry.epoch < late.epoch && happens(0.3))
      yield { type: "wait", time: second };
    if (happens(sleeps)) {
      wakesAt.set(happens(0.5) ? mover : nodeOf(involved()), stretch + random.below(of([5, 40])));
      // The others time out, and take over.
      if (happens(0.5)) yield { type: "wait", time: 2 * second };
    }
    if (happens(crashes)) {
      const replica = nodeOf(involved());
      if (snapshots && happens(0.5)) yield { type: "compact", replica };
      yield { type: "crash", replica, records: random.below(2) * random.below(8) };
    }
    if (happens(bursts)) yield* burst(draws[involved()]!, random.below(60));
    for (const { id, up } of nodes)
      if (!up && happens(0.3)) yield { type: "restart", replica: id, compacts: happens(0.5) };
    if (happens(0.1)) yield { type: "partition", groups: [] };
    yield { type: "run", rounds: 1 + random.below(of([3, 10, 30])), asleep: asleepAt(stretch) };
  }
}

function* burst(draw: Draw, steps: number): Generator<Step> {
  for (let left = steps; left > 0; left--) {
    const step = draw.next();
    if (step !== null) yield step;
  }
}
