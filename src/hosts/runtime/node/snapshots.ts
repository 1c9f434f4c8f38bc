/** Takes the snapshots of a node's replicas and compacts its journal with them, when that is long or a scenario asks. */
import type { SnapshotTaken } from "../../../cluster/faults/maintenance.ts";
import type { GroupId } from "../../../cluster/group/spec.ts";
import type { NodeJournal } from "../../storage/node-journal.ts";

export interface SnapshotSource {
  readonly group: GroupId;
  /** Returns the records that stand for the replica's present state. */
  compacted(): Iterable<Uint8Array> | null;
  /** This is called once for each `request`. */
  snapshotTaken(taken: SnapshotTaken): void;
}

export class Snapshots {
  readonly #journal: NodeJournal | null;
  readonly #replicas: readonly SnapshotSource[];
  readonly #requests: SnapshotSource[] = [];

  constructor(journal: NodeJournal | null, replicas: readonly SnapshotSource[]) {
    this.#journal = journal;
    this.#replicas = replicas;
  }

  request(replica: SnapshotSource): void {
    this.#requests.push(replica);
  }

  /** Call this between steps. A request waits for a rewrite that is in progress, because that has an older state. */
  takeIfDue(): void {
    const journal = this.#journal;
    if ((this.#requests.length === 0 && journal?.isLong !== true) || journal?.isRewriting === true) return;
    const requests = this.#requests.splice(0);
    const sizes = new Map<GroupId, number>();
    // The new file replaces the records of all groups, whichever of them has asked.
    const replicas = journal === null ? [...new Set(requests)] : this.#replicas;
    const records = new Map(replicas.map((each) => [each.group, counted(each.compacted()!, each.group, sizes)]));
    const report = (outcome: SnapshotTaken["journal"]): void => {
      for (const replica of requests) replica.snapshotTaken({ bytes: sizes.get(replica.group) ?? 0, journal: outcome });
    };
    if (journal !== null)
      return journal.rewrite(records, (isRewritten) => report(isRewritten ? "compacted" : "failed"));
    // Without a journal the records are still encoded, because that is part of what a snapshot costs.
    for (const each of records.values()) while (each.next().done !== true);
    report("none");
  }
}

function* counted(records: Iterable<Uint8Array>, group: GroupId, sizes: Map<GroupId, number>): Generator<Uint8Array> {
  for (const record of records) {
    sizes.set(group, (sizes.get(group) ?? 0) + record.length);
    yield record;
  }
}
