/**
 * Clients of the REST API's store. They append unique values to lists and read them, within and across ranges. So their history shows
 * a stale read, a request that took effect twice or despite a refusal, and a commit of which a part is missing.
 */
import { checkTransactions } from "../../../check/serializability/check.ts";
import { RecordedHistory } from "../../../check/recorded-history.ts";
import { readTransactions } from "../../../check/serializability/reader.ts";
import { anomalyText } from "../../../check/serializability/text.ts";
import { invariant } from "../../../sdk/core/assert.ts";
import { hasReplica, membersOf, millisecond, second, type ReplicaId } from "../../../sdk/core/ids.ts";
import type { RangeId } from "../../../sdk/core/ranges.ts";
import type { Entry, Step } from "../../../cluster/machines/service/calls.ts";
import type { ServiceMachine } from "../../../cluster/machines/service/machine.ts";
import { Refusal } from "../../serve/refusal.ts";
import type { SimulatedGateway } from "./gateway.ts";
import type { SimulatedService } from "./service.ts";

type Access = Step & { readonly type: "get" | "append" };

const clients = 3;
/** One run in this many ends with a burst of this many transactions. */
const [burstRarity, burstSize] = [6, 20];
/** A transaction on two ranges has five phases if it never waits. */
const maxPhases = 10;
/** From this timeout on, it takes too long to wait for the locks of a dead gateway. */
const longTimeout = 5 * second;
const encoder = new TextEncoder();

export class RestClients {
  readonly #service: SimulatedService;
  readonly #history = new RecordedHistory();
  readonly #keys: readonly string[];
  /** The latest revision of each key that each gateway has returned. */
  readonly #shown = new Map<SimulatedGateway, Map<string, number>>();
  /** Each operation is a process of its own in the history, because its outcome may stay unknown. */
  #operations = 0;
  #values = 0;

  constructor(service: SimulatedService) {
    this.#service = service;
    this.#keys = ["", ...(service.world.settings.partitioning?.splits ?? [])].flatMap((first) => [
      `${first}!`,
      `${first}#`,
    ]);
  }

  async run(): Promise<void> {
    const service = this.#service;
    await service.load(Array.from({ length: clients }, () => () => this.#turn()));
    if (service.world.layout.ranges > 1 && service.settings.timeout < longTimeout)
      await service.within("an interrupted commit is open", this.#interruptCommit());
    // No request may help here, because a watch needs the rest of a commit even if nobody asks for its keys.
    await this.#everywhere("has a transaction that nobody finishes", (gateway, range) => this.#isSwept(gateway, range));
    // After this write, no copy that a move has left behind is up to date.
    await service.within("a write fails", this.#call(this.#keys.map(this.#appendTo), true));
    await this.#everywhere("has a member that answers no read", (gateway, range) => this.#allAnswer(gateway, range));
    if (service.world.layout.ranges > 1 && service.random.below(burstRarity) === 0)
      await service.within("a burst is open", this.#burst());
    await service.within("a read fails", this.#call(this.#keys.map(readOf), true));
  }

  /** Returns the first anomaly in the history so far. */
  anomaly(): string | undefined {
    if (this.#operations === 0) return undefined;
    const transactions = readTransactions(this.#history.toJsonLines(), "list-append");
    const [first] = checkTransactions(transactions, { consistency: "strict-serializable" }).anomalies;
    return first && anomalyText(first).trim();
  }

  /** A save is a read of all keys in the history. */
  beginSave(): (saved: ServiceMachine) => void {
    const process = this.#called(this.#keys.map(readOf));
    return ({ extension }) => this.#returned(process, extension.find({ type: "get", keys: this.#keys }).entries);
  }

  /** A sequential read goes to each replica, because few of them lag. */
  async #turn(): Promise<void> {
    const service = this.#service;
    const { random } = service;
    const gateway = service.pick(service.gateways);
    const keys = Array.from({ length: 1 + random.below(3) }, () => service.pick(this.#keys));
    const steps = keys.map((key) => (random.below(3) === 0 ? readOf(key) : this.#appendTo(key)));
    const kind = random.below(3);
    if (kind === 0) return this.#call(steps, true);
    if (kind === 1) await this.#call(steps, false, gateway);
    const replicas = Array.from({ length: service.world.settings.replicas }, (_, replica) => replica);
    if (random.below(2) === 0)
      await this.#read(keys[0]!, "linearizable", gateway, service.pick([undefined, ...replicas]));
    else await Promise.all(replicas.map((replica) => this.#read(keys[0]!, "sequential", gateway, replica)));
  }

  readonly #appendTo = (key: string): Access => ({ type: "append", key, value: encoder.encode(`${++this.#values} `) });

  /** A call with an idempotency key is repeated at any gateway until it has an answer. */
  async #call(steps: readonly Access[], isIdempotent: boolean, gateway?: SimulatedGateway): Promise<void> {
    const service = this.#service;
    const process = this.#called(steps);
    const idempotency = isIdempotent ? { key: `call ${process}`, digest: `1:${process}` } : null;
    const send = () => service.request(({ store }) => store.call({ idempotency, conditions: [], steps }), gateway);
    const outcome = await (isIdempotent ? service.until(send) : send());
    if (outcome instanceof Refusal && outcome.reason === "unavailable")
      return this.#history.failed(process, service.world.queue.now);
    if (outcome instanceof Error) return service.reached("call with an unknown outcome");
    invariant(outcome.type === "done", "a short call without conditions is executed");
    if (outcome.repeated) service.reached("call answered from the idempotency cache");
    if (outcome.position.size > 1) service.reached("commit across ranges");
    this.#returned(process, outcome.results);
    if (gateway !== undefined) this.#show(gateway, outcome.results);
  }

  async #read(
    key: string,
    consistency: "linearizable" | "sequential",
    gateway: SimulatedGateway,
    replica?: ReplicaId,
  ): Promise<void> {
    const service = this.#service;
    const before = this.#shown.get(gateway)?.get(key) ?? 0;
    const process = consistency === "linearizable" ? this.#called([readOf(key)]) : null;
    const page = await service.request(
      ({ store }) => store.read({ type: "get", keys: [key] }, { consistency, replica }),
      gateway,
    );
    if (page instanceof Error) return;
    if (process !== null) this.#returned(process, page.entries);
    const { revision } = page.entries[0]!;
    if (revision < before)
      service.report("reads", `a gateway returned revision ${revision} of ${key} after revision ${before}`);
    this.#show(gateway, page.entries);
  }

  #show(gateway: SimulatedGateway, entries: readonly Entry[]): void {
    const shown = this.#shown.getOrInsert(gateway, new Map());
    for (const { key, revision } of entries) shown.set(key, Math.max(revision, shown.get(key) ?? 0));
  }

  /** Simultaneous transactions on the same keys must cost about as much as the same ones in turn. */
  async #burst(): Promise<void> {
    const service = this.#service;
    const count = async (): Promise<number> => {
      const read = () => service.request(({ store }) => Promise.all(store.ranges.map((range) => range.latest())));
      return (await service.until(read)).reduce((sum, { phases = 0 }) => sum + phases, 0);
    };
    const [before, keys] = [await count(), [this.#keys[0]!, this.#keys.at(-1)!]];
    await Promise.all(
      Array.from({ length: burstSize }, () => this.#call(keys.map(this.#appendTo), false, service.gateways[0])),
    );
    const commands = (await count()) - before;
    service.reached("burst of transactions");
    if (commands > maxPhases * burstSize)
      service.report("progress", `${burstSize} simultaneous transactions have taken ${commands} commands`);
  }

  /** One gateway dies or stalls between two requests of a commit, and the other may then read some of its keys in turn. */
  async #interruptCommit(): Promise<void> {
    const service = this.#service;
    const { random, settings, world } = service;
    const [victim, other] = [service.gateways[0]!, service.gateways[1]!];
    const interrupted = Promise.withResolvers<void>();
    // A commit sends a prepare to each range, a decision, and a resolve to each range.
    let left = world.layout.ranges + service.pick([-1, 0, 0, 1, 2, 2]);
    victim.env.onRequest = () => {
      if (--left !== 0) return;
      if (random.below(2) === 0) service.crash(0, 0);
      else victim.env.stall(Math.floor(settings.timeout / 2));
      service.reached("commit interrupted at its gateway");
      interrupted.resolve();
    };
    const call = this.#call(this.#keys.map(this.#appendTo), false, victim);
    await Promise.race([call, interrupted.promise]);
    victim.env.onRequest = null;
    await service.pause();
    for (const key of this.#keys.slice(0, service.pick([0, 1, Infinity, Infinity])))
      await this.#read(key, "linearizable", other);
    await call;
  }

  /** Waits until the condition has held for each range at each gateway. */
  #everywhere(lack: string, holds: (gateway: SimulatedGateway, range: RangeId) => Promise<boolean>): Promise<unknown> {
    const service = this.#service;
    const waits = service.gateways.flatMap((gateway) =>
      gateway.store.ranges.map((_, range) =>
        service.within(
          `range ${range} ${lack}`,
          service.until(() => service.request(() => holds(gateway, range), gateway)),
        ),
      ),
    );
    return Promise.all(waits);
  }

  async #isSwept({ store }: SimulatedGateway, range: RangeId): Promise<boolean> {
    const gateway = store.ranges[range]!;
    const first = this.#service.random.below(gateway.replicas);
    const found = await gateway.ask({ query: { type: "attempts" }, atLeast: 0, counts: false }, first, 0);
    return found?.attempts!.length === 0;
  }

  /** A read that one member cannot answer goes on to the next, so clients would see only a delay. */
  async #allAnswer({ store }: SimulatedGateway, range: RangeId): Promise<boolean> {
    const { layout, nodes } = this.#service.world;
    const gateway = store.ranges[range]!;
    await gateway.probe(this.#service.settings.timeout / millisecond);
    const question = {
      query: { type: "get", keys: [] },
      atLeast: gateway.seen.revision,
      counts: false,
    } as const;
    const group = store.sessions.ownerOf(range);
    const members = membersOf(store.sessions.membersOf(group)).filter(
      (member) => !hasReplica(store.witnesses, member) && nodes[layout.groups[group]!.nodes[member]!]!.up,
    );
    const answers = await Promise.all(members.map((member) => gateway.ask(question, member, 0)));
    return answers.every((answer, index) => answer?.replica === members[index]);
  }

  #called(operations: readonly Access[]): number {
    this.#history.called(this.#operations, { type: "txn", operations }, this.#service.world.queue.now);
    return this.#operations++;
  }

  #returned(process: number, entries: readonly Entry[]): void {
    const results = entries.map(({ value }) => ({ ok: true, value }));
    this.#history.returned(process, { ok: true, results }, this.#service.world.queue.now);
  }
}

const readOf = (key: string): Access => ({ type: "get", key });
