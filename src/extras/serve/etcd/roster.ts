/** The gateways that serve etcd's API. The replicas store the list, so that it names a dead gateway too, as etcd's list of members does. */
import { decode, encode, list, struct, text, uint, type Infer } from "../../../sdk/core/codec.ts";
import type { KeyOperation, KeyResult } from "../../../sdk/core/operation.ts";
import { rosterKey } from "../../../cluster/machines/service/machine.ts";

/** `homes` are the replicas that the gateway has started. Journals contain this encoding. */
const entry = struct({ url: text, homes: list(uint) });
export type Entry = Infer<typeof entry>;
const stored = list(entry);

/** Gateways without replicas may get a new address at each start, so only this many of them are kept, the latest ones. */
const maxWithoutHomes = 100;

/** Resolves to null if there is no reply by `deadline`, in ms. */
type Submit = (operation: KeyOperation, deadline: number) => Promise<KeyResult | null>;

export class Roster {
  /** The entries as they were last read or written. */
  entries: readonly Entry[] = [];
  readonly #submit: Submit;

  constructor(submit: Submit) {
    this.#submit = submit;
  }

  /** Reads the list, and adds this entry if it is missing. Both methods resolve to false if no quorum has answered. */
  enter(own: Entry, deadline: number): Promise<boolean> {
    return this.update((entries) => including(entries, own), deadline);
  }

  async update(change: (entries: readonly Entry[]) => readonly Entry[], deadline: number): Promise<boolean> {
    for (;;) {
      const read = await this.#submit({ type: "get", key: rosterKey }, deadline);
      if (read === null) return false;
      this.entries = read.value === null ? [] : decode(stored, read.value);
      const changed = change(this.entries);
      if (changed === this.entries) return true;
      const value = encode(stored, changed);
      const written = await this.#submit({ type: "cas", key: rosterKey, expected: read.value, value }, deadline);
      if (written === null) return false;
      if (!written.ok) continue;
      this.entries = changed;
      return true;
    }
  }
}

/** A gateway replaces those that had one of its replicas, and one without replicas that had its URL. */
export const including = (entries: readonly Entry[], own: Entry): readonly Entry[] => {
  if (entries.some(({ url, homes }) => url === own.url && homes.join() === own.homes.join())) return entries;
  const others = entries.filter(({ url, homes }) =>
    homes.length === 0 ? url !== own.url : !homes.some((home) => own.homes.includes(home)),
  );
  const all = [...others, own];
  const dropped = new Set(all.filter(({ homes }) => homes.length === 0).slice(0, -maxWithoutHomes));
  return all.filter((each) => !dropped.has(each));
};
