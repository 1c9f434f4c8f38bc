/** Says how many connections of single clients a process can have. */
import type { ConnectionLimit } from "../../transport/tcp/endpoint.ts";
import { linux, type Kernel } from "../coordinator/machine.ts";

/** A node needs fewer files than this for itself, apart from its links to other nodes. */
const ownFiles = 64;

/** Node has already raised its limit to the hard one. Other systems than Linux report only the connection that fails. */
export const limitOfFiles = (nodes: number, kernel: Kernel = linux): ConnectionLimit => {
  const files = Number(/^Max open files +(\d+)/m.exec(kernel("/proc/self/limits"))?.[1] ?? Infinity);
  return { connections: Math.max(0, files - ownFiles - nodes), name: `the limit of ${files} open files (ulimit -n)` };
};

/** Returns the limit of the connections from this machine to one address. The other nodes need a port each too. */
export const limitOfPorts = (nodes: number, kernel: Kernel = linux): ConnectionLimit => {
  const [, first = 1, last = Infinity] = /(\d+)\s+(\d+)/.exec(kernel("/proc/sys/net/ipv4/ip_local_port_range")) ?? [];
  const ports = Number(last) - Number(first) + 1;
  return { connections: ports - nodes - 1, name: `the range of ${ports} local ports (net.ipv4.ip_local_port_range)` };
};

/** This bounds the memory that the clients of a run can take from a replica, which may also serve others. */
const ofAnyReplica: ConnectionLimit = { connections: 2 ** 14, name: "the limit of a replica" };

export const limitOfReplica = (nodes: number, kernel: Kernel = linux): ConnectionLimit => {
  const ofFiles = limitOfFiles(nodes, kernel);
  return ofFiles.connections < ofAnyReplica.connections ? ofFiles : ofAnyReplica;
};
