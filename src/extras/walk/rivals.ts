/** Picks requests that conflict with each other. Without a leader, only those make the outcome of a recovery depend on its quorum. */
import { conflicts, noop, type Command } from "../../sdk/core/command.ts";
import { Footprint } from "../../sdk/core/footprint.ts";
import type { ReplicaId } from "../../sdk/core/ids.ts";
import { shuffled, type Random } from "../../sdk/core/random.ts";
import type { Step } from "./step.ts";
import type { Walk } from "./walk.ts";

export class Rivals {
  readonly #walk: Walk;
  readonly #random: Random;
  /** The keys of the first request, with which the later ones should conflict. */
  #contended: Command | null = null;

  constructor(walk: Walk, random: Random) {
    this.#walk = walk;
    this.#random = random;
  }

  /** Sends the request of a client whose operation conflicts with the first one, or else that of any idle client. */
  *request(replica: ReplicaId): Generator<Step> {
    const { clients } = this.#walk;
    const idle = shuffled([...clients.keys()], this.#random).filter((client) => !clients[client]!.busy);
    const isRival = (command: Command): boolean => conflicts(command, this.#contended ?? command);
    const client = idle.find((each) => isRival(this.#commandOf(each))) ?? idle[0];
    if (client === undefined) return;
    this.#contended ??= this.#commandOf(client);
    yield { type: "request", client, replica };
  }

  #commandOf(client: number): Command {
    const footprint = new Footprint();
    footprint.add(this.#walk.load.peek(client));
    return { ...noop, ...footprint.take() };
  }
}
