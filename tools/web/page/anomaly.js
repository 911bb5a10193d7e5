// What is wrong, in words, with its picture and the operations that it is about, which lead into the diagram.
import {el, replace, visible} from "./dom.js";

const SHOWN = 3;       // until asked for more
const MOST_OPS = 24;

export class Anomalies {
  constructor(run) {
    this.run = run;
    this.list = run.stored.results?.anomalies ?? [];
    this.shown = SHOWN;
    this.body = el("div");
    this.element = this.list.length ? el("section", {id: "anomalies"}, el("h2", {}, "Anomalies"), this.body) : el("section", {id: "anomalies"}, this.otherwise());
    if (this.list.length) this.draw();
  }

  otherwise() {
    const result = this.run.stored.run?.result;
    if (!result) return null;
    if (result.valid === true) return el("p", {}, "No anomalies found.");
    return el("p", {}, visible(`${result.anomaly ?? ""}${result.text ? `: ${result.text}` : ""}`));
  }

  draw() {
    replace(this.body, this.list.slice(0, this.shown).map((anomaly, i) => this.one(anomaly, i)),
      this.shown < this.list.length
        ? el("button", {onclick: () => { this.shown = this.list.length; this.draw(); }}, `${this.list.length - this.shown} more`) : null);
  }

  one(anomaly, i) {
    const [words, ...lines] = String(anomaly.text).split("\n");
    // Lines are a drawing, which the picture shows better, or a proof that belongs to the words: the transactions of a
    // cycle, and why each comes before the next.
    const announced = anomaly.witness?.steps !== undefined;
    const rest = lines.length ? el("pre", {}, visible(lines.join("\n"))) : null;
    const operations = this.run.stored.operations[i];
    const said = el("span", {role: "status", class: "quiet"});
    const go = (position) => this.run.selectOperation(position).catch((error) => { said.textContent = error.message; });
    const picture = operations.length ? el("img", {class: "picture", loading: "lazy", alt: `a picture of this anomaly: ${visible(words)}`,
      src: this.run.addresses.picture(`anomaly-${i}.svg`), onerror: (e) => e.target.remove()}) : null;
    return el("article", {class: "anomaly"},
      el("h3", {}, visible(anomaly.kind)), el("p", {class: "words"}, visible(words)), announced ? rest : null,
      operations.length ? el("p", {class: "ops"}, "Go to: ", operations.slice(0, MOST_OPS).map(([role, position]) =>
        el("button", {"data-op": position, onclick: () => go(position)}, `${role} ${position}`)), said) : null,
      picture ? el("div", {class: "wide"}, picture) : null,
      rest && !announced ? el("details", {}, el("summary", {}, "as text"), rest) : null);
  }
}
