/**
 * Passes each request of a partition to the shard of its range, and replies `moved` if the group does not serve that range.
 * It replies so only to requests that were ordered, because a replica that lags does not know what its group serves.
 */
import type { Reader } from "../../sdk/core/bytes.ts";
import { moved, readOperation } from "../../sdk/core/operation.ts";
import { firstAgent, type RangeId, type Tenure } from "../../sdk/core/ranges.ts";
import type { ReadPath } from "../../sdk/core/read-kind.ts";
import { minRows, RequestTable } from "../../sdk/core/request-table.ts";
import { readRequest, RequestHeader, type Request } from "../../sdk/core/request.ts";
import type { Contention } from "./contention.ts";
import type { EngineHost, EngineState, Observer, ShardObserver } from "./host.ts";
import type { StateMachine } from "./machine.ts";
import { RangeTable, type HostedRange, type RangeHost } from "./range-table.ts";
import { respondToAll, Shard, type Progress, type RequestExecutor } from "./shard.ts";

/** Makes a group a partition. */
export interface RangeSettings {
  /** The number of ranges in the cluster. */
  readonly count: number;
  /** The range that the group serves at first. */
  readonly first: RangeId;
}

interface RouterHost {
  readonly replier: Pick<EngineHost, "respond" | "respondAll">;
  readonly observer: Pick<Observer, "opened" | "reached">;
  readonly contention: Contention | null;
  readonly progress: Progress;
}

/** `Contention` knows a key by its range, above these many bits of its number in that range. */
const keyBits = 23;
const keyMask = 2 ** keyBits - 1;

/** The checkers see the moves themselves, not the calls that make them. */
const unobserved: ShardObserver = { applied() {}, scanned() {}, installed() {} };

/** All replicas of a thread share one table, because each is done with it before another one takes a step. */
const shared = new RequestTable();

export class RangeRouter implements RequestExecutor, RangeHost {
  /** The shard of the agents and the operators, whose machine is the table of ranges. */
  readonly control: Shard;
  readonly #table: RangeTable;
  readonly #count: number;
  readonly #machine: () => StateMachine;
  readonly #host: RouterHost;
  readonly #header = new RequestHeader();

  /** `machine` creates the empty state of a range. */
  constructor({ count, first }: RangeSettings, machine: () => StateMachine, host: RouterHost) {
    this.#count = count;
    this.#machine = machine;
    this.#host = host;
    this.#table = new RangeTable(this, first);
    this.control = new Shard(this.#table, { ...host, observer: unobserved, contention: null });
  }

  /** Returns undefined if the group does not serve the range. */
  machineOf(range: RangeId): StateMachine | undefined {
    return this.#table.shards[range]?.machine;
  }

  /** Returns the key for a number that `Contention` got. */
  keyOf(key: number): string {
    return this.machineOf(key >>> keyBits)!.keyOf(key & keyMask);
  }

  // --- RequestExecutor ---

  executeAll(reader: Reader, replies: boolean): void {
    while (shared.read(reader) && this.#executeTable(reader, replies));
    while (!reader.done) {
      this.#header.read(reader);
      const { client, sequence } = this.#header;
      const shard = this.#shardOf(client);
      if (shard !== undefined) shard.execute(this.#inShard(client), sequence, reader, replies);
      else {
        readOperation(reader);
        if (replies) this.#refuse(client, sequence);
      }
    }
  }

  read(request: Request): void {
    const shard = this.#shardOf(request.client);
    if (shard === undefined) this.#refuse(request.client, request.sequence);
    else shard.read({ ...request, client: this.#inShard(request.client) });
  }

  readAll(reader: Reader, _path: ReadPath): void {
    while (!reader.done) this.read(readRequest(reader));
  }

  isOpen(client: number, time: number): boolean {
    return this.#shardOf(client)?.isOpen(client, time) ?? false;
  }

  answerRetry(client: number, sequence: number): boolean {
    return this.#shardOf(client)?.answerRetry(this.#inShard(client), sequence) ?? false;
  }

  hasExecuted(client: number, sequence: number): boolean {
    return this.#shardOf(client)?.hasExecuted(this.#inShard(client), sequence) ?? false;
  }

  unexecuted({ clients, sequences, count }: RequestTable): number {
    for (let row = 0; row < count; row++) if (this.hasExecuted(clients[row]!, sequences[row]!)) return row;
    return count;
  }

  // --- RangeHost ---

  open(tenure: Tenure): HostedRange {
    const { replier, contention, progress } = this.#host;
    const [count, { range }] = [this.#count, tenure];
    const machine = this.#machine();
    const observer = this.#host.observer.opened(machine, tenure);
    const accessed = (key: number, readOnly: boolean, further: boolean): void =>
      contention!.accessed((range << keyBits) | (key & keyMask), readOnly, further);
    const shard = new Shard(machine, {
      replier: {
        respond: (client, sequence, result, header) =>
          replier.respond(client * count + range, sequence, result, header),
        respondAll: (table, position) => {
          const { clients } = table;
          for (let row = 0; row < table.count; row++) clients[row] = clients[row]! * count + range;
          respondToAll(replier, table, position);
          return true;
        },
      },
      observer,
      contention: contention && {
        accessed,
        accessedAll: ({ cells, gets, count: rows }) => {
          for (let row = 0; row < rows; row++) accessed(cells[row]!, gets[row] === 1, false);
        },
      },
      progress,
      ranges: count,
    });
    return { shard, observer };
  }

  closed(): void {
    this.#host.contention?.forgetKeys();
  }

  reached(state: EngineState): void {
    this.#host.observer.reached?.(state);
  }

  // --- Helpers. ---

  #shardOf(client: number): Shard | undefined {
    return client >= firstAgent ? this.control : this.#table.shards[client % this.#count];
  }

  /** A shard numbers its clients without the range, so that its sessions are dense. */
  #inShard(client: number): number {
    return client >= firstAgent ? client : Math.floor(client / this.#count);
  }

  /** Executes the first rows of the table, as far as they belong to one range. Returns false if it executed nothing. */
  #executeTable(reader: Reader, replies: boolean): boolean {
    const { clients } = shared;
    const range = clients[0]! % this.#count;
    const shard = this.#table.shards[range];
    if (shard?.acceptsTables !== true) return false;
    let rows = 0;
    for (; rows < shared.count && clients[rows]! % this.#count === range; rows++)
      clients[rows] = clients[rows]! / this.#count;
    shared.count = rows;
    return rows >= minRows && shard.executeTable(shared, reader, replies);
  }

  #refuse(client: number, sequence: number): void {
    this.reached("request for a range that has moved");
    this.#host.replier.respond(client, sequence, moved);
  }
}
