/** Parses network addresses from flags and cluster files. */
import { isIPv4 } from "node:net";
import type { Address } from "../../../hosts/transport/tcp/endpoint.ts";

/** Parses `host:port`, with an IPv6 host in brackets. Returns undefined if the text is not an address. */
export const parseAddress = (text: string): Address | undefined => {
  const [, bracketed, plain, port] = /^(?:\[([^\]]+)\]|([^:\s]+)):(\d+)$/.exec(text) ?? [];
  const host = bracketed ?? plain;
  return host !== undefined && Number(port) <= 65_535 ? { host, port: Number(port) } : undefined;
};

export const isLoopback = (host: string): boolean =>
  host === "localhost" || host === "::1" || (isIPv4(host) && host.startsWith("127."));
