/** Validates the flags that say where a service offers etcd's API, and to whom. */
import { X509Certificate } from "node:crypto";
import { hostname } from "node:os";
import { UsageError } from "../../../sdk/core/errors.ts";
import { mebibyte } from "../../../sdk/core/option.ts";
import { readText } from "../../../sdk/text/file.ts";
import type { Address } from "../../../hosts/transport/tcp/endpoint.ts";
import { isLoopback } from "../../../bench/plan/cluster/address.ts";
import { listenAddressOf, type Listening } from "./listening.ts";
import { wholeNumber } from "../../../bench/plan/state/flag-values.ts";

export interface EtcdListening extends Address {
  /** These are in PEM. Without `clientCa`, clients need no certificate. It is null without TLS. */
  readonly secure: (NonNullable<Listening["secure"]> & { readonly clientCa: string | null }) | null;
  /** The most bytes that the store may take. */
  readonly quota: number;
  /** The URL at which clients reach this gateway, if the user has named one. */
  readonly advertise?: string;
}

export interface EtcdFlags {
  readonly "etcd-listen"?: string | undefined;
  readonly "etcd-advertise"?: string | undefined;
  readonly "etcd-client-ca"?: string | undefined;
  readonly "etcd-quota"?: string | undefined;
}

/** In MiB. Each replica has the whole store in memory, and a snapshot of it must fit into one buffer. */
const [defaultQuota, maxQuota] = [256, 1024];

/** Returns null without `--etcd-listen`. The certificate is that of the REST API. May throw a `UsageError`. */
export const etcdListeningOf = (flags: EtcdFlags, { secure, tokens }: Listening): EtcdListening | null => {
  const { "etcd-listen": listen, "etcd-client-ca": caFile, "etcd-quota": quota, "etcd-advertise": advertise } = flags;
  if (listen === undefined) {
    const given = (["etcd-client-ca", "etcd-quota", "etcd-advertise"] as const).find(
      (flag) => flags[flag] !== undefined,
    );
    if (given === undefined) return null;
    throw new UsageError(`--${given}: allowed with --etcd-listen`);
  }
  const address = listenAddressOf("--etcd-listen", listen);
  if (caFile !== undefined && secure === null)
    throw new UsageError("--etcd-client-ca: allowed with --tls-cert and --tls-key");
  if (!isLoopback(address.host) && caFile === undefined)
    throw new UsageError(
      `--etcd-listen ${listen}: other machines could reach that; allowed with --tls-cert, --tls-key and --etcd-client-ca, or on 127.0.0.1`,
    );
  if (tokens !== null && caFile === undefined)
    throw new UsageError(
      "--etcd-listen with --tokens: etcd's API checks no tokens, so any program could use it; allowed with --tls-cert, --tls-key and --etcd-client-ca",
    );
  return {
    ...address,
    secure: secure && { ...secure, clientCa: caFile === undefined ? null : certificatesIn(caFile) },
    quota: (quota === undefined ? defaultQuota : wholeNumber("--etcd-quota", quota, 1, maxQuota)) * mebibyte,
    ...(advertise !== undefined && { advertise: clientUrlOf(advertise) }),
  };
};

/** Returns the URL for the list of members. Clients dial it, so the machine's name stands in for "all addresses". */
export const advertisedUrl = ({ advertise }: EtcdListening, bound: string): string =>
  advertise ?? (isWildcard(bound) ? bound.replace(/\/\/.*:/, `//${hostname()}:`) : bound);

const isWildcard = (url: string): boolean => ["0.0.0.0", "[::]"].includes(URL.parse(url)?.hostname ?? "");

const clientUrlOf = (typed: string): string => {
  if (
    /^https?:\/\/(?:[\w.-]{1,253}|\[[\da-fA-F:.]+\]):[1-9]\d*\/?$/.test(typed) &&
    URL.canParse(typed) &&
    !isWildcard(typed)
  )
    return typed.replace(/\/$/, "");
  throw new UsageError(`--etcd-advertise ${typed}: clients cannot dial that; give one URL such as https://db1:2379`);
};

const certificatesIn = (file: string): string => {
  const text = readText(file);
  try {
    void new X509Certificate(text);
  } catch {
    throw new UsageError(`--etcd-client-ca ${file}: has no certificate; pass CA certificates in PEM`);
  }
  return text;
};
