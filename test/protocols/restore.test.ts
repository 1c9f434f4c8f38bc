import { ScriptedCluster } from "paxbench/testing";
import { firstReplicas, type Protocol } from "paxbench";
import { expect, test } from "vitest";
import { loadProtocol, resolvePlugin } from "../../src/hosts/plugins/modules.ts";

test.each(["raft", "multipaxos", "omnipaxos"])(
  "%s persists nothing while it restores a journal that ends with a snapshot",
  async (name) => {
    const protocol: Protocol = await loadProtocol(resolvePlugin("protocol", name, "."));
    const cluster = new ScriptedCluster(protocol, 4, { trim: "1" }, firstReplicas(3));
    cluster.deliverAll();
    cluster.request(0, 1);
    cluster.deliverAll();
    cluster.change(0, firstReplicas(4));
    cluster.request(0, 2);
    cluster.deliverAll();
    const { journal } = cluster.incarnations[3]!;
    journal.length = journal.findIndex((record) => "state" in record) + 1;
    cluster.restart(3); // which goes on with a compacted journal, and leaves this one as `restore` did
    expect(journal.at(-1)).toHaveProperty("state");
  },
);
