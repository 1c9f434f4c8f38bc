// The form that writes and reads a key, and shows the same request for curl.
import { Component } from "./preact.js";
import { html, request, session } from "./session.js";

/** A reply is cut after this many characters. */
const longestReply = 400;

const quoted = (word) => (/^[\w%+,./:=@-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
const urlOf = (key) => new URL(`v1/kv/${encodeURIComponent(key.toWellFormed())}`, location.href).href;

const curlOf = ({ method, key, value }) =>
  [
    "curl",
    ...(session.token === null ? [] : ['-H "Authorization: Bearer $TOKEN"']),
    // After -d, a value that begins with @ would name a file.
    ...(method === "PUT" ? ["-X PUT", value.startsWith("@") ? "--data-raw" : "-d", quoted(value)] : []),
    quoted(urlOf(key)),
  ].join(" ");

export class Keys extends Component {
  state = { method: "PUT", key: "greeting", value: "hello", isOpen: false, reply: null };

  render(_, { key, value, isOpen, reply }) {
    const typeKey = ({ target }) => this.setState({ key: target.value });
    // Enter in the field of the value always writes, so typing there shows that request.
    const typeValue = ({ target }) => this.setState({ value: target.value, method: "PUT" });
    const writeOnEnter = (event) =>
      void (event.key === "Enter" && !event.isComposing && !disabled && this.#send(event, "PUT"));
    const writes = session.cluster.role !== "read";
    const method = writes ? this.state.method : "GET";
    // One request at a time leaves the browser's few connections to the polls and the buttons.
    const disabled = isOpen || session.isGone;
    // Enter presses a form's first submit button, so only the button of the request that is shown has that type.
    const button = (own, label) =>
      html`<button type=${own === method ? "submit" : "button"} disabled=${disabled} onClick=${(event) => this.#send(event, own)}>${label}</button>`;
    return html`<section class="keys">
      <h2>${writes ? "Write and read a key" : "Read a key"}</h2>
      <form>
        <label>Key <input required value=${key} onInput=${typeKey} autocapitalize="off" spellcheck=${false} /></label>
        ${
          writes &&
          html`<label>Value <input value=${value} onInput=${typeValue} onKeyDown=${writeOnEnter} autocapitalize="off" /></label>
          ${button("PUT", "write")}`
        }
        ${button("GET", "read")}
      </form>
      <pre class="curl">${curlOf({ method, key, value })}</pre>
      <output class=${reply?.ok === false ? "refused" : ""}>
        ${isOpen ? "Waiting for the reply…" : reply && html`<b>${reply.head}</b> ${reply.text}`}
      </output>
    </section>`;
  }

  async #send(event, method) {
    event.preventDefault();
    if (!event.target.form.reportValidity()) return;
    this.setState({ method, isOpen: true });
    this.setState({ reply: await this.#ask(method), isOpen: false });
  }

  async #ask(method) {
    const { key, value } = this.state;
    if (key === "." || key === "..")
      return { ok: false, head: "Not sent:", text: "a URL cannot name this key. The JSON routes accept it." };
    const began = performance.now();
    try {
      const response = await request(urlOf(key), { method, ...(method === "PUT" && { body: value }) });
      const body = await response.text();
      const text = response.ok || body === "" ? body : JSON.parse(body).message;
      return {
        ok: response.ok,
        head: `${response.status} in ${Math.round(performance.now() - began)} ms`,
        text: text.length > longestReply ? `${text.slice(0, longestReply)}…` : text,
      };
    } catch {
      return { ok: false, head: "No reply.", text: method === "PUT" ? "The write may have taken effect." : "" };
    }
  }
}
