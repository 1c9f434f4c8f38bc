// The sequencer with a bug: after one second its leader orders only one request every two seconds, and after twenty none.
// So the cluster still answers for a while after the faults are healed, but never settles.
import sequencer from "./sequencer.mjs";

export default {
  ...sequencer,
  name: "weary",
  create(env, effects) {
    const replica = sequencer.create(env, effects);
    let orderedAt = 0;
    return {
      ...replica,
      onRequest(given) {
        if (env.self !== 0) return replica.onRequest(given);
        if (env.now > 20_000_000 || (env.now > 1_000_000 && env.now < orderedAt + 2_000_000)) return;
        orderedAt = env.now;
        replica.onRequest(given);
      },
    };
  },
};
