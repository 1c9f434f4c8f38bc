/**
 * Notices a manager that has lost its journals. The manager records a move before any partition hears of it, so a map that is
 * read after a partition's report has at least the epochs of that report.
 */
import { decodeMap, mapKey, type RangeMap } from "../../cluster/group/range-map.ts";
import type { NodeId } from "../../cluster/group/spec.ts";
import type { ReplicaState } from "../../hosts/runtime/node/request-stats.ts";
import type { Links } from "./gateway/links.ts";
import type { Sessions } from "./gateway/sessions.ts";

/** A service compares the reports at this interval, and gives the manager this long to reply, in ms. */
const [auditInterval, managerTimeout] = [1000, 10_000];

/** Returns what the map lacks, or null if nothing. The nodes must have reported `states` before the map was read. */
export const lostMove = (links: Links, states: ReadonlyMap<NodeId, ReplicaState>, map: RangeMap): string | null => {
  for (const [partition, { nodes }] of links.layout.groups.slice(0, -1).entries()) {
    const reports = nodes.map((node) => states.get(node)?.groups?.find(({ group }) => group === partition));
    const traitors = links.traitorsAround(nodes[0]!) ?? 0;
    for (const [range, { epoch }] of map.ranges.entries()) {
      const known = reports.map((report) => report?.epochs?.[range] ?? 0).sort((a, b) => b - a)[traitors]!;
      if (known > epoch)
        return (
          `partition ${partition} knows a later epoch of range ${range} than the manager (${known}, not ${epoch}), ` +
          "so the manager has lost a move; restart it with its latest journals"
        );
    }
  }
  return null;
};

/**
 * Logs a line whenever the manager turns out to have lost a move, until `signal` aborts. If the partitions have lost the move
 * too, the gateway goes back to the manager's map, because it would otherwise never reach that range again.
 */
export const auditMap = async (
  links: Links,
  sessions: Sessions,
  log: (line: string) => void,
  signal: AbortSignal,
): Promise<void> => {
  const { env, layout } = links;
  const states = new Map<NodeId, ReplicaState>();
  links.on("linked", (node) => states.delete(node));
  links.on("received", (node, message) => message.type === "state" && states.set(node, message.state));
  for (let isLogged = false; !signal.aborted; await env.sleep(auditInterval)) {
    const before = new Map(states);
    const maps = [...before.values()].flatMap(({ map }) => map ?? []);
    const known = sessions.map;
    const isCurrent = (map: RangeMap): boolean =>
      map.version >= (known?.version ?? 0) && lostMove(links, before, map) === null;
    if (maps.length === 0 || maps.some(isCurrent)) isLogged = false;
    else if (!isLogged) {
      // The manager's reports may only be late, so its log decides.
      const read = await sessions.submitToManager({ type: "get", key: mapKey }, env.now() + managerTimeout);
      if (read === null) continue;
      const map = decodeMap(read.result.value, layout.ranges);
      const line = lostMove(links, before, map);
      if (line !== null) log(line);
      else if (map.version < (known?.version ?? 0)) sessions.map = map;
      isLogged = line !== null;
    }
  }
};
