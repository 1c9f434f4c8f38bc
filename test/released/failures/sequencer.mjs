// Replica 0 orders all commands, and the others poll for what they have missed. It uses no library that could change.
import { command, defineProtocol, uint, union } from "paxbench";

const messages = union({ entry: { slot: uint, command }, poll: { slot: uint } });
const pollInterval = 400_000;

export default defineProtocol({
  name: "sequencer",
  title: "Sequencer",
  summary: "a fixed replica orders all commands",
  papers: [],
  messages,
  records: messages,
  timers: ["poll"],
  options: {},
  needsAll: () => true,
  create(env, effects) {
    const log = [];
    let executed = 0;
    const poll = () => {
      effects.send(0, { type: "poll", slot: executed });
      effects.setTimer("poll", pollInterval);
    };
    return {
      restore: (journal) => void log.push(...journal),
      start: poll,
      onTimer: poll,
      onRequest(given) {
        if (env.self !== 0) return effects.forward(0, given);
        log.push({ type: "entry", slot: log.length, command: given });
        effects.persist(log.at(-1));
        effects.broadcast(env.everyone, log.at(-1));
      },
      onMessage(from, message) {
        if (message.type === "poll") return log.slice(message.slot).forEach((entry) => effects.send(from, entry));
        if (message.slot !== executed) return;
        effects.commit(executed++, message.command);
        effects.execute(message.command);
      },
      status: () => ({ executed }),
    };
  },
});
