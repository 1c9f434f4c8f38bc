/** The adapter for etcd (https://etcd.io) 3.4 or newer, which uses its gRPC API. See docs/other-programs.md. */
import { UsageError } from "paxbench";
import { defineExternal, type LocalMember } from "paxbench/external";
import { digestsOf } from "./digests.ts";
import { EtcdMember, bytesAroundKey } from "./member.ts";

const urlOf = (port: number | undefined): string => `http://127.0.0.1:${port!}`;
const nameOf = ({ number }: LocalMember): string => `member-${number}`;

/** The defaults of --max-txn-ops and --max-request-bytes. */
const [maxKeys, maxBytes] = [128, 1.5 * 2 ** 20];

export default defineExternal({
  name: "etcd",
  summary: "etcd, by its gRPC API: members started here, or those of --endpoints",
  largest: { keys: maxKeys, bytes: maxBytes - maxKeys * bytesAroundKey },
  localReads: true,
  program: {
    file: "etcd",
    install: "apt install etcd-server (Debian)",
    versionArgs: ["--version"],
    ports: 2,
    syncs: true,
    // etcd also reads each flag from a variable, including --unsafe-no-fsync.
    environment: (own) => ({
      ...Object.fromEntries(Object.entries(own).filter(([name]) => !name.startsWith("ETCD_"))),
      ...(process.arch === "arm64" && { ETCD_UNSUPPORTED_ARCH: "arm64" }),
    }),
    start(self, all) {
      const [endpoint, peer] = [urlOf(self.ports[0]), urlOf(self.ports[1])];
      const settings = {
        name: nameOf(self),
        "data-dir": self.folder,
        "listen-client-urls": endpoint,
        "advertise-client-urls": endpoint,
        "listen-peer-urls": peer,
        "initial-advertise-peer-urls": peer,
        "initial-cluster": all.map((member) => `${nameOf(member)}=${urlOf(member.ports[1])}`).join(","),
        // The token is unique, so that leftover members of a crashed run cannot join.
        "initial-cluster-token": `${process.pid}-${all[0]!.ports[0]!}`,
        "quota-backend-bytes": String(8 * 2 ** 30), // This is the most that etcd recommends.
        logger: "zap",
        "log-level": "error",
      };
      return { endpoint, args: Object.entries(settings).flatMap(([name, value]) => [`--${name}`, value]) };
    },
  },
  validate(version) {
    const [major, minor] = version.split(".").map(Number) as [number, number];
    if (major !== 3 || !(minor >= 4)) throw new UsageError(`version ${version} of etcd; allowed: 3.4 or newer`);
  },
  connect: (endpoint, prefix) => new EtcdMember(endpoint, prefix),
  digests: digestsOf,
  async moveLeader(from, to) {
    await from.ask("Maintenance/MoveLeader", { target: (await to.rawStatus()).header.member });
  },
});
