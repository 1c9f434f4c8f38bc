// The page's state, and its requests to the service.
import htm from "./htm.js";
import { h } from "./preact.js";

export const html = htm.bind(h);
export const count = new Intl.NumberFormat("en-US");
export const clock = (time) => new Date(time * 1000).toLocaleTimeString("en-GB");

/** A poll without a reply after this many ms means that the service is gone. */
const pollTimeout = 5000;

/** Returns the first character that no token can have. A browser refuses to send most of them in a header. */
const oddIn = (token) => /[^!-~]/u.exec(token)?.[0];

const stored = sessionStorage.getItem("token");

/**
 * `cluster` is the latest reply of /v1/cluster, and `isGone` says that the poll after it has failed. `refusal` is the
 * error of the last action, and `forceable` is the refused step, if it can be forced. `selected` is the index
 * of the group that is shown. `changed` redraws the page.
 */
export const session = {
  cluster: null,
  isGone: false,
  token: stored !== null && oddIn(stored) === undefined ? stored : null,
  needsToken: false,
  refusal: "",
  forceable: null,
  selected: 0,
  changed: () => {},
};

/** Returns the selected group. Without partitions, that is the cluster. */
export const shownGroup = () => session.cluster.groups?.[session.selected] ?? session.cluster;

/** Returns whether the service is there, and the visitor's token has at least this role. */
export const may = (role) => {
  const roles = ["read", "write", "admin"];
  return !session.isGone && roles.indexOf(session.cluster.role) >= roles.indexOf(role);
};

export const request = (path, options = {}) =>
  fetch(path, { headers: session.token === null ? {} : { Authorization: `Bearer ${session.token}` }, ...options });

const keepToken = (token) => {
  session.token = token;
  if (token === null) sessionStorage.removeItem("token");
  else sessionStorage.setItem("token", token);
};

export const signOut = (refusal = "") => {
  keepToken(null);
  Object.assign(session, { cluster: null, isGone: false, needsToken: true, refusal, forceable: null });
  session.changed();
};

export const signIn = (token) => {
  const odd = oddIn(token);
  if (odd !== undefined) return signOut(`A token has only ASCII characters and no spaces, but this one has "${odd}".`);
  keepToken(token);
  Object.assign(session, { needsToken: false, refusal: "" });
  void poll();
};

export const poll = async () => {
  if (session.needsToken) return;
  const { token } = session;
  try {
    const response = await request("v1/cluster", { signal: AbortSignal.timeout(pollTimeout) });
    const reply = await response.json();
    if (token !== session.token) return; // The visitor has signed in or out meanwhile.
    if (response.status === 401) return signOut(token === null ? "" : "The service does not know this token.");
    session.isGone = !response.ok;
    if (response.ok) session.cluster = reply;
    else if (response.status < 500) session.refusal = reply.message;
  } catch {
    session.isGone = true;
    // The service does not even read a request whose token is too long.
    if (session.cluster === null && token !== null) return signOut("The service has not accepted this token.");
  }
  session.changed();
};

/** Sends the request of a button, and shows its refusal. `step` is the body of a step. */
export const act = async (method, path, step) => {
  try {
    const response = await request(path, { method, body: JSON.stringify(step) });
    const reply = await response.json();
    Object.assign(session, { refusal: response.ok ? "" : reply.message, forceable: reply.forceable ? step : null });
  } catch {
    // The poll shows that the service is gone.
  }
  await poll();
};

/** Returns the URL for a step in the selected group. */
export const stepsUrl = (force = false) => {
  const { partition, manager } = shownGroup();
  const query = Object.entries({ partition, manager, force: force || undefined }).filter(([, is]) => is !== undefined);
  return `v1/cluster/steps${query.length === 0 ? "" : `?${new URLSearchParams(query)}`}`;
};

export const inject = async (...steps) => {
  for (const step of steps) await act("POST", "move" in step ? "v1/cluster/steps" : stepsUrl(), step);
};
