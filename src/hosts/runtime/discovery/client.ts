/** A client of etcd that fails over between endpoints. */
import { EtcdChannel } from "../../transport/etcd/channel.ts";
import type { Secure } from "../../transport/tcp/endpoint.ts";

/** Every endpoint has failed a call, which may still have taken effect. */
export class Unavailable extends Error {}

export class EtcdClient {
  readonly #endpoints: readonly URL[];
  readonly #secure: Secure | null;
  readonly #timeout: number;
  #current = 0;
  #channel: EtcdChannel | null = null;
  #isClosed = false;

  /** Over HTTPS the client also trusts the authority of `secure`, and shows its certificate. `timeout` is in ms. */
  constructor(endpoints: readonly URL[], secure: Secure | null, timeout: number) {
    this.#endpoints = endpoints;
    this.#secure = secure;
    this.#timeout = timeout;
  }

  /** Tries each endpoint once, so the call must be safe to repeat. Rejects with `Unavailable`. */
  async call<T>(method: string, request: object): Promise<T> {
    const failures: string[] = [];
    while (failures.length < this.#endpoints.length && !this.#isClosed) {
      const url = this.#endpoints[this.#current]!;
      const channel = (this.#channel ??= new EtcdChannel(url.origin, this.#secure));
      const timer = setTimeout(() => channel.close("no answer"), this.#timeout);
      try {
        return await channel.call<T>(method, request);
      } catch (error) {
        failures.push(`${url.origin}: ${(error as Error).message}`);
        if (channel !== this.#channel) continue;
        this.#disconnect();
        this.#current = (this.#current + 1) % this.#endpoints.length;
      } finally {
        clearTimeout(timer);
      }
    }
    throw new Unavailable(failures.join("; "));
  }

  watch(range: object, changed: () => void): void {
    this.#channel?.watch(range, changed);
  }

  close(): void {
    this.#isClosed = true;
    this.#disconnect();
  }

  #disconnect(): void {
    this.#channel?.close();
    this.#channel = null;
  }
}
