// The cards of the replicas and the table of their links, with the buttons that inject faults.
import { conditionOf, count, html, inject, linkOf, may, runs, session, shownGroup, toggle } from "./session.js";

const allows = (step) => may("admin") && session.cluster.steps.includes(Object.keys(step)[0]);

const Step = ({ steps, label, of, disabled = false }) =>
  allows(steps[0]) &&
  html`<button aria-label=${of === undefined ? label : `${label} ${of}`} disabled=${disabled} onClick=${toggle(() => inject(...steps))}>${label}</button>`;

const Replica = ({ shown }) => {
  const { replica, member, executed, handled, handledPerSec, status, process } = shown;
  const { replicas, leader, manager } = shownGroup();
  const condition = conditionOf(shown);
  const role = replica === leader && condition === "up" ? "leader" : member ? "member" : "spare";
  const of = `replica ${replica}`;
  const isDown = condition === "down";
  const hasCut = replicas.some((peer) => peer !== shown && [linkOf(shown, peer), linkOf(peer, shown)].includes("cut"));
  const heals = [{ heal: [replica, "all"] }, { heal: ["all", replica] }];
  return html`<article class="replica ${condition} ${role}" aria-label=${of}>
    <h2>${of} <span class="badge">${condition.replace("-", " ")}</span> <span class="role">${role}</span></h2>
    <dl>
      <dt>executed</dt><dd class="executed">${count.format(executed)}</dd>
      <dt>requests</dt><dd class="handled">${count.format(handled)}</dd>
      <dt>requests/s</dt><dd>${runs(shown) ? count.format(handledPerSec) : "–"}</dd>
    </dl>
    <p class="status">${runs(shown) && Object.entries(status).map(([name, value]) => html`<span>${name} <b>${String(value) || "–"}</b></span> `)}</p>
    <p class="buttons">
      ${
        process !== null &&
        html`
        <${Step} label=${isDown ? "restart" : "crash"} steps=${[isDown ? { restart: replica } : { crash: replica }]} of=${of} />
        <${Step} label="pause 5 s" steps=${[{ pause: { replica, for: "5s" } }]} of=${of} disabled=${!runs(shown)} />`
      }
      ${
        replicas.length > 1 &&
        html`<${Step} label=${hasCut && condition === "cut-off" ? "heal" : "cut off"} steps=${hasCut && condition === "cut-off" ? heals : [{ isolate: replica }]} of=${of} disabled=${!runs(shown)} />`
      }
      ${!manager && html`<${Step} label=${member ? "remove" : "add"} steps=${[member ? { remove: replica } : { add: replica }]} of=${of} />`}
    </p>
  </article>`;
};

/** A wide screen has up to six cards in a row, and rows of equal length. */
export const Replicas = ({ replicas }) => {
  const columns = Math.ceil(replicas.length / Math.ceil(replicas.length / 6));
  return html`<div class="replicas" style=${{ "--columns": columns }}>
    ${replicas.map((shown) => html`<${Replica} key=${shown.replica} shown=${shown} />`)}
  </div>`;
};

const Link = ({ from, to }) => {
  if (from === to) return html`<td></td>`;
  const link = linkOf(from, to);
  if (link === "absent") return html`<td class="absent" title="One of the two replicas does not run.">–</td>`;
  const action = link === "up" ? "cut" : "heal";
  const step = { [action]: [from.replica, to.replica] };
  const label = `${action} ${from.replica} to ${to.replica}`;
  return html`<td class=${link}>
    ${allows(step) ? html`<button title=${label} aria-label=${label} onClick=${toggle(() => inject(step))}>${link}</button>` : link}
  </td>`;
};

export const Links = ({ replicas }) => html`<section class="links">
  <div class="heading"><h2>Links</h2><${Step} label="heal all" steps=${[{ heal: "all" }]} /></div>
  <div class="scrolls"><table>
    <tr><td></td>${replicas.map(({ replica }) => html`<th scope="col">to ${replica}</th>`)}</tr>
    ${replicas.map(
      (from) =>
        html`<tr><th scope="row">from ${from.replica}</th>${replicas.map((to) => html`<${Link} from=${from} to=${to} />`)}</tr>`,
    )}
  </table></div>
  ${allows({ cut: [] }) && html`<p class="hint">Click a link to cut or heal it.</p>`}
</section>`;
