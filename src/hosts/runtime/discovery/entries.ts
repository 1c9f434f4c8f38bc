/** The keys of one cluster in etcd, and their values. src/hosts/runtime/README.md lists them. */
import { z } from "zod";
import { maxReplicas } from "../../../sdk/core/ids.ts";
import type { GroupId, NodeId } from "../../../cluster/group/spec.ts";
import type { Address } from "../../transport/tcp/endpoint.ts";
import { fingerprintBytes } from "../../transport/tcp/hello.ts";

const whole = z.int().min(0);
const replica = whole.max(maxReplicas - 1);

const address = z.object({ host: z.string().min(1), port: z.int().min(1).max(65_535) });

const registration = z.object({
  fingerprint: z.hex().length(2 * fingerprintBytes),
  /** The node's view of each of its groups. It has none until it has started. */
  groups: z.record(z.string(), z.object({ members: z.array(replica), changes: whole })),
  /** It has a link to these nodes. */
  linked: z.array(whole),
  /** It has considered these nodes down for the whole grace period. */
  dead: z.array(whole),
  /** It has refused these nodes, because they had lost their state. */
  refused: z.array(whole).default([]),
});
export type Registration = z.infer<typeof registration>;

const replacement = z.object({
  members: z.array(replica),
  old: replica,
  new: replica,
  /** The group had completed this many changes before. */
  after: whole,
  /** Every node requests the change as this client, so that it takes effect once. */
  client: whole,
});
export type Replacement = z.infer<typeof replacement>;

export interface Entry {
  readonly value: string;
  readonly lease: number;
  readonly modified: number;
}

/** Holds the cluster's keys at one revision, without their prefix. A value that cannot be read counts as absent. */
export class Entries {
  readonly revision: number;
  readonly byKey: ReadonlyMap<string, Entry>;

  constructor(revision: number, byKey: ReadonlyMap<string, Entry>) {
    this.revision = revision;
    this.byKey = byKey;
  }

  address(node: NodeId): Address | undefined {
    return this.#parsed(`addresses/${node}`, address);
  }

  registration(node: NodeId): Registration | undefined {
    const key = `replicas/${node}`;
    return this.byKey.get(key)?.lease === 0 ? undefined : this.#parsed(key, registration);
  }

  /** Returns whether a peer has refused the node, and the node has not started since. */
  isRefused(node: NodeId): boolean {
    if (Object.keys(this.registration(node)?.groups ?? {}).length > 0) return false;
    return this.registered.some((peer) => this.registration(peer)!.refused.includes(node));
  }

  /** The nodes that are registered, which may include some that this cluster does not have. */
  get registered(): NodeId[] {
    const nodes = [...this.byKey.keys()].flatMap((key) => /^replicas\/(\d+)$/.exec(key)?.[1] ?? []);
    return nodes.map(Number).filter((node) => this.registration(node) !== undefined);
  }

  replacement(group: GroupId): Replacement | undefined {
    return this.#parsed(`changes/${group}`, replacement);
  }

  #parsed<T>(key: string, shape: z.ZodType<T>): T | undefined {
    try {
      return shape.safeParse(JSON.parse(this.byKey.get(key)?.value ?? "null")).data;
    } catch {
      return undefined;
    }
  }
}
