// The table of the partitions and the manager. It selects the group that the rest of the page shows, and moves ranges.
import { html, inject, may, session } from "./session.js";

export const isOut = ({ outageSince }) => outageSince !== null;
export const isDegraded = ({ state, connected, members }) => state === "serving" && connected.length < members;
/** A group counts as serving until its last commands have been reported, and a flexible quorum may even go on. */
export const lacksQuorum = ({ state, connected, quorum }) => state === "serving" && connected.length < quorum;

const select = (group) => {
  session.selected = group;
  session.changed();
};

const Range = ({ shown: { range, from, partition, movingTo } }) => {
  const { ranges, steps } = session.cluster;
  const end = ranges[range + 1]?.from;
  const move = ({ target }) => {
    void inject({ move: { range, to: Number(target.value) } });
    target.value = "";
  };
  return html`<span class="range">
    <b>${range}</b> ${range === 0 ? "start" : JSON.stringify(from)} to ${end === undefined ? "end" : JSON.stringify(end)}
    ${movingTo !== null && html` <i>moving to partition ${movingTo}</i>`}
    ${
      movingTo === null &&
      may("admin") &&
      steps.includes("move") &&
      html`<select aria-label="move range ${range}" onChange=${move}>
        <option value="">move…</option>
        ${ranges.map((_, to) => to !== partition && html`<option value=${to}>to partition ${to}</option>`)}
      </select>`
    }
  </span>`;
};

const Group = ({ shown, index }) => {
  const { name, manager, state, leader, connected, members } = shown;
  const { ranges, mapVersion } = session.cluster;
  const own = ranges.filter(({ partition }) => partition === shown.partition);
  const tone = isOut(shown) ? "outage" : isDegraded(shown) ? "degraded" : state;
  return html`<tr>
    <th scope="row"><button class=${index === session.selected ? "primary" : ""} aria-pressed=${index === session.selected} onClick=${() => select(index)}>${name}</button></th>
    <td class=${tone}>${lacksQuorum(shown) ? "no quorum" : state.replace("-", " ")}</td>
    <td>${connected.length} of ${members}</td>
    <td>${leader === null ? "–" : `replica ${leader}`}</td>
    <td>${manager ? `map version ${mapVersion}` : own.length === 0 ? "none" : own.map((each) => html`<${Range} key=${each.range} shown=${each} />`)}</td>
  </tr>`;
};

export const Groups = ({ groups }) => html`<section class="groups">
  <div class="heading"><h2>Groups</h2><span class="hint">Select a group to see its replicas and links.</span></div>
  <div class="scrolls"><table>
    <tr><td></td>${["state", "members", "leader", "ranges"].map((head) => html`<th scope="col">${head}</th>`)}</tr>
    ${groups.map((shown, index) => html`<${Group} key=${index} shown=${shown} index=${index} />`)}
  </table></div>
</section>`;
