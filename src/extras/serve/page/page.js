// The dashboard. It polls /v1/cluster twice a second. Preact escapes all text.
import { Figures } from "./charts.js";
import { Groups } from "./groups.js";
import { stateOf } from "./headline.js";
import { Keys } from "./keys.js";
import { render } from "./preact.js";
import { Links, Replicas } from "./replicas.js";
import {
  act,
  clock,
  force,
  html,
  may,
  poll,
  request,
  session,
  shownGroup,
  signIn,
  signOut,
  toggle,
} from "./session.js";

const minutes = (seconds) => `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;

const Load = ({ load: { running, writesPerSec, secondsLeft } }) => html`<p class="load">
  ${running && html`<span>Load: ${writesPerSec} writes/s, ${minutes(secondsLeft)} left</span>`}
  ${!running && may("write") && html`<span class="hint">${writesPerSec} writes/s that change no key</span>`}
  ${
    may("write") &&
    html`<button class=${running ? "" : "primary"} onClick=${toggle(() => act(running ? "DELETE" : "PUT", "v1/cluster/load"))}>${running ? "stop load" : "start load"}</button>`
  }
</p>`;

const Events = ({ events }) => html`<section class="events">
  <h2>Events</h2>
  ${events.length === 0 && html`<p class="hint">Faults and elections will appear here.</p>`}
  <ol tabindex="0" aria-label="events, latest first">
    ${events.toReversed().map(({ time, kind, text }) => html`<li class=${kind}><time>${clock(time)}</time> <span>${text}</span></li>`)}
  </ol>
</section>`;

/** A link cannot send the token in a header, and in its URL the token would stay in the browser's history. */
const openWithToken = async (event) => {
  if (session.token === null) return;
  event.preventDefault();
  const response = await request(event.target.href).catch(() => null);
  if (response !== null) location.assign(URL.createObjectURL(await response.blob()));
};

const submitToken = (event) => {
  event.preventDefault();
  signIn(new FormData(event.target).get("token").trim());
};

const Refusal = ({ refusal, forceable }) => html`<div class="refusal" hidden=${refusal === ""}>
  <p role="alert">${refusal}</p>
  ${forceable !== null && may("admin") && html`<button onClick=${() => force(forceable)}>force the change</button>`}
</div>`;

const Page = ({ cluster, isGone, token, needsToken }) => {
  const [tone, headline, detail] = cluster === null && !isGone ? [] : stateOf(session);
  document.title = [tone === "serving" ? null : headline, cluster?.title, "paxbench"].filter(Boolean).join(" · ");
  return html`
    <div class="title">
      <h1>${cluster?.title ?? "paxbench"}</h1>
      <p>${cluster?.subtitle}</p>
      <nav>
        <a href="openapi.json">OpenAPI</a>
        ${cluster !== null && html`<a href="metrics" onClick=${openWithToken}>metrics</a>`}
        ${cluster !== null && token !== null && html`<span>${cluster.role} token</span><button onClick=${() => signOut()}>sign out</button>`}
      </nav>
    </div>
    <header>
      ${
        tone !== undefined &&
        html`<div class="state ${tone}">
          <p><strong role="status">${headline}</strong> <span>${detail}</span></p>
          ${!isGone && cluster.load !== null && html`<${Load} load=${cluster.load} />`}
        </div>`
      }
      <${Refusal} ...${session} />
    </header>
    ${
      needsToken &&
      html`<section class="sign-in">
        <h2>This service needs a token</h2>
        <form onSubmit=${submitToken}><label>Token <input name="token" type="password" required /></label><button class="primary">sign in</button></form>
      </section>`
    }
    ${
      cluster !== null &&
      html`<div class="panels ${isGone ? "gone" : ""}">
        ${cluster.groups && html`<${Groups} groups=${cluster.groups} />`}
        <${Replicas} replicas=${shownGroup().replicas} />
        <${Figures} cluster=${cluster} />
        <div class="below">
          ${cluster.load !== null && html`<${Keys} />`}
          <${Events} events=${cluster.events} />
          ${shownGroup().replicas.length > 1 && html`<${Links} replicas=${shownGroup().replicas} />`}
        </div>
      </div>`
    }
  `;
};

session.changed = () => render(html`<${Page} ...${session} />`, document.querySelector("main"));
for (;;) {
  await poll();
  await new Promise((resolve) => setTimeout(resolve, 500));
}
