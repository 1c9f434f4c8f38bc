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
 * error of the last action, and `forceable` is the refused request, if it can be forced. `refusedIn` is the situation
 * that the first poll after the refusal has found, and `awaitsChange` says that an open change of members has caused it.
 * `selected` is the index of the group that is shown. `changed` redraws the page.
 */
export const session = {
  cluster: null,
  isGone: false,
  token: stored !== null && oddIn(stored) === undefined ? stored : null,
  needsToken: false,
  refusal: "",
  forceable: null,
  refusedIn: null,
  awaitsChange: false,
  selected: 0,
  changed: () => {},
};

/** Returns the selected group. Without partitions, that is the cluster. */
export const shownGroup = () => session.cluster.groups?.[session.selected] ?? session.cluster;

export const conditionOf = ({ condition }) => (session.isGone ? "unknown" : condition);
export const runs = (replica) => ["up", "no-quorum", "cut-off"].includes(conditionOf(replica));

/** A link whose replicas do not both run is neither up nor cut. */
export const linkOf = (from, to) =>
  !runs(from) || !runs(to) ? "absent" : from.reaches.includes(to.replica) ? "up" : "cut";

/**
 * Returns a text that changes with anything that a refusal may depend on. It leaves out the leader, because the election
 * after a crash would remove a refusal that still holds.
 */
const situationOf = ({ cluster, isGone, selected }) => {
  const groups = cluster === null ? [] : (cluster.groups ?? [cluster]);
  const replicas = groups.map((group) =>
    group.replicas.map((from, _, all) => [from.member, runs(from), all.map((to) => linkOf(from, to))]),
  );
  return JSON.stringify([isGone, selected, replicas, cluster?.changing, cluster?.ranges]);
};

const refuse = (refusal, forceable = null, awaitsChange = false) =>
  Object.assign(session, { refusal, forceable, awaitsChange, refusedIn: null });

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
  Object.assign(session, { cluster: null, isGone: false, needsToken: true });
  refuse(refusal);
  session.changed();
};

export const signIn = (token) => {
  const odd = oddIn(token);
  if (odd !== undefined) return signOut(`A token has only ASCII characters and no spaces, but this one has "${odd}".`);
  keepToken(token);
  session.needsToken = false;
  refuse("");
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
    else if (response.status < 500) refuse(reply.message);
  } catch {
    session.isGone = true;
    // The service does not even read a request whose token is too long.
    if (session.cluster === null && token !== null) return signOut("The service has not accepted this token.");
  }
  const situation = situationOf(session);
  // A change takes a few ms, so it may be over before the first poll after the refusal.
  const hasEnded = session.awaitsChange && !session.cluster?.changing;
  if (hasEnded || situation !== (session.refusedIn ??= situation)) refuse("");
  session.changed();
};

/** Sends the request of a button, and shows its refusal. `step` is the body of a step. */
export const act = async (method, path, step) => {
  try {
    const response = await request(path, { method, body: JSON.stringify(step) });
    const reply = await response.json();
    // The page has a button for this parameter.
    const message = reply.message?.replace(", or ?force=true", "");
    refuse(response.ok ? "" : message, reply.forceable ? { path, step } : null, reply.changing);
  } catch {
    // The poll shows that the service is gone.
  }
  await poll();
};

/** Two clicks within this many ms are a double click. */
const doubleClick = 500;
const clickedAt = new WeakMap();

/** Returns the handler of a button that its action turns into its opposite, so that a double click acts only once. */
export const toggle =
  (action) =>
  ({ currentTarget: button, timeStamp }) => {
    if (timeStamp - clickedAt.get(button) < doubleClick) return;
    clickedAt.set(button, timeStamp);
    void action();
  };

/** Repeats a refused step in its own group, whichever is selected now. */
export const force = ({ path, step }) => act("POST", `${path}${path.includes("?") ? "&" : "?"}force=true`, step);

/** Returns the URL for a step in the selected group. */
const stepsUrl = () => {
  const { partition, manager } = shownGroup();
  const query = Object.entries({ partition, manager }).filter(([, is]) => is !== undefined);
  return `v1/cluster/steps${query.length === 0 ? "" : `?${new URLSearchParams(query)}`}`;
};

export const inject = async (...steps) => {
  for (const step of steps) await act("POST", "move" in step ? "v1/cluster/steps" : stepsUrl(), step);
};
