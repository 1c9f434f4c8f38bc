/** These flags give the number of clients, and exclude each other. */
export const clientKeys: readonly string[] = ["clients", "total-clients"];
