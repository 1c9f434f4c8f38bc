// The sequencer with a bug: it allows clocks to drift, but expects no message to arrive before the time at which it was sent.
import { command, uint, union } from "paxbench";
import sequencer from "./sequencer.mjs";

export default {
  ...sequencer,
  name: "trusting",
  messages: union({ entry: { slot: uint, command }, poll: { slot: uint }, time: { now: uint } }),
  reads: { lease: true },
  drift: () => 0.1,
  create(env, effects) {
    const replica = sequencer.create(env, effects);
    return {
      ...replica,
      onRead: (given) => replica.onRequest(given),
      onTimer() {
        effects.broadcast(env.everyone, { type: "time", now: env.now });
        replica.onTimer();
      },
      onMessage(from, message) {
        if (message.type !== "time") return replica.onMessage(from, message);
        if (message.now > env.now) throw new Error(`a message is ${message.now - env.now} µs early`);
      },
    };
  },
};
