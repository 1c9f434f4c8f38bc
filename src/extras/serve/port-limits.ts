/** The limits that the REST port and etcd's port have in common. */

export const maxConnections = 10_000;
/** A client has this many ms for the TLS handshake, and as many to begin a request. */
export const headTimeout = 5000;
/** A client has this many ms to transfer a whole message. */
export const messageTimeout = 15_000;
