/** Reports what one shard of a live replica executes to the coordinator, as far as the requests are the run's. */
import { firstAgent, type Tenure } from "../../../sdk/core/ranges.ts";
import type { RequestTable } from "../../../sdk/core/request-table.ts";
import type { Executed } from "../../../sdk/core/sequence-sets.ts";
import type { RangeObserver } from "../../../cluster/engine/host.ts";
import type { StateMachine } from "../../../cluster/engine/machine.ts";
import type { WorkCounter } from "../../../cluster/measure/work.ts";
import { maxClients } from "../client-numbers.ts";
import { ExecutionLog } from "./executions.ts";
import type { ShardReport } from "./reports.ts";

type Report = (report: ShardReport) => void;

export class ShardReporter implements RangeObserver {
  readonly #machine: StateMachine;
  readonly #tenure: { readonly tenure?: Tenure };
  readonly #work: Pick<WorkCounter, "executed">;
  readonly #report: Report;
  #executions: ExecutionLog;
  /** The run's clients have the `maxClients` numbers from here on. */
  #firstClient = 0;
  #agentWrites = 0;

  constructor(machine: StateMachine, tenure: Tenure | null, work: Pick<WorkCounter, "executed">, report: Report) {
    this.#machine = machine;
    this.#tenure = tenure === null ? {} : { tenure };
    this.#work = work;
    this.#report = report;
    this.#executions = this.#newLog();
  }

  /** This grows whenever the run's clients or the nodes' agents may have changed the state. */
  get progress(): number {
    return this.#executions.size + this.#agentWrites;
  }

  /** Begins a run whose clients have the numbers from `firstClient` on, as the shard counts them. */
  attach(firstClient: number): void {
    this.#firstClient = firstClient;
    this.#executions = this.#newLog();
  }

  flush(): void {
    this.#executions.flush();
  }

  // --- RangeObserver ---

  applied(key: number, readOnly: boolean, client: number, sequence: number, further: boolean): void {
    if (!further) this.#work.executed();
    const own = client - this.#firstClient;
    if (own >= 0 && own < maxClients) this.#executions.add(key, readOnly, own, sequence, further);
    else if (client >= firstAgent && !readOnly) this.#agentWrites++;
  }

  appliedAll(table: RequestTable): void {
    this.#work.executed(table.count);
    this.#executions.addTable(table, this.#firstClient);
  }

  scanned(client: number, sequence: number): void {
    this.#work.executed();
    const own = client - this.#firstClient;
    if (own >= 0 && own < maxClients) this.#executions.addScan(own, sequence);
  }

  installed(executed: Executed): void {
    this.flush();
    this.#report({ type: "installed", executed: this.#ownPart(executed), ...this.#tenure });
  }

  received(executed: Executed, checksum: number): void {
    this.#report({ type: "received", executed: this.#ownPart(executed), checksum, tenure: this.#tenure.tenure! });
  }

  released(checksum: number): void {
    this.flush();
    this.#report({ type: "released", checksum, tenure: this.#tenure.tenure! });
  }

  // --- Helpers. ---

  #ownPart(executed: Executed): Executed {
    const own = [...executed].map(([client, requests]) => [client - this.#firstClient, requests] as const);
    return new Map(own.filter(([client]) => client >= 0 && client < maxClients));
  }

  #newLog(): ExecutionLog {
    return new ExecutionLog(
      (chunk) => this.#report({ type: "executed", chunk, ...this.#tenure }),
      (writer, key) => this.#machine.writeKey(writer, key),
    );
  }
}
