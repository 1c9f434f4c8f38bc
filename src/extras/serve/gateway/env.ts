/** A gateway gets its time, its random numbers and its connections from here, so `fuzz` can run it in virtual time. */
import { randomInt } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { Endpoint, type EndpointListener, type EndpointSettings } from "../../../hosts/transport/tcp/endpoint.ts";

export type Cancel = () => void;

export type Connections = Pick<Endpoint, "dial" | "linked" | "flush" | "abort" | "close"> & {
  frames(node: number): { push(bytes: Uint8Array, length: number): void };
};

/** All times are in ms. Of the timers, only `every` keeps the process alive. */
export interface GatewayEnv {
  /** Reads a monotonic clock. */
  now(): number;
  timeOfDay(): number;
  after(delay: number, action: () => void): Cancel;
  every(interval: number, action: () => void): Cancel;
  sleep(delay: number): Promise<null>;
  /** Runs the action at the end of this turn of the event loop. */
  soon(action: () => void): void;
  /** Returns a random integer in 0 … limit-1. `limit` must be less than 2^48. */
  readonly below: (limit: number) => number;
  connect(settings: EndpointSettings, listener: EndpointListener): Connections;
}

export const liveEnv: GatewayEnv = {
  now: () => performance.now(),
  timeOfDay: () => Date.now(),
  after(delay, action) {
    const timer = setTimeout(action, Math.max(0, delay)).unref();
    return () => clearTimeout(timer);
  },
  every(interval, action) {
    const timer = setInterval(action, interval);
    return () => clearInterval(timer);
  },
  sleep: (delay) => sleep(delay, null, { ref: false }),
  soon: (action) => void setImmediate(action),
  below: (limit) => randomInt(limit),
  connect: (settings, listener) => new Endpoint(settings, listener),
};
