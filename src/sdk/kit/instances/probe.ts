/** A probe is a `learn` for no instance. Its id is its send time, offset beyond all ids that `CatchUp` uses. */
import type { Micros } from "../../core/ids.ts";
import type { MessageOf } from "./messages.ts";

const offset = 2 ** 48;

export const probeAt = (now: Micros): MessageOf<"learn"> => ({
  type: "learn",
  question: offset + Math.floor(now),
  spans: [],
});

export const isProbe = ({ question }: { readonly question: number }): boolean => question >= offset;

export const sendTimeOf = ({ question }: MessageOf<"learned">): Micros => question - offset;
