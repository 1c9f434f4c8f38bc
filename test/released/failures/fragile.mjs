// The sequencer with a bug: after a restart it fails at a compare-and-swap. The error shows when and what clients sent.
import { operationsOf } from "paxbench";
import sequencer from "./sequencer.mjs";

export default {
  ...sequencer,
  name: "fragile",
  create(env, effects) {
    const replica = sequencer.create(env, effects);
    let records = [];
    return {
      ...replica,
      restore: (journal) => replica.restore((records = [...journal])),
      onRequest(command) {
        const cas = [...operationsOf(command)].find(({ expected }) => expected);
        if (cas === undefined || records.length === 0) return replica.onRequest(command);
        throw new Error(`a cas of ${cas.key} from ${String.fromCharCode(...cas.expected.subarray(0, 6))}`);
      },
    };
  },
};
