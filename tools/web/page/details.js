// The message or operation that is selected, in full.
import {duration, el, outcomeText, replace, seconds, visible} from "./dom.js";
import {MESSAGE, rows} from "./api.js";

const MOST_CHAIN = 40;

export class Details {
  constructor(run) {
    this.run = run;
    this.body = el("div", {id: "details", "aria-live": "polite"});
    this.element = el("section", {}, el("h2", {}, "Selected"), this.body);
    run.view.on("selection", () => this.show());
    this.show();
  }

  async show() {
    const {message, operation} = this.run.view;
    if (message === null && operation === null) {
      replace(this.body, el("p", {class: "quiet"}, "Click a message or an operation to inspect it. Click anywhere else in the diagram to set the time cursor."));
      return;
    }
    try {
      const [m, o] = await Promise.all([message === null ? null : this.run.message(message), operation === null ? null : this.run.operation(operation)]);
      if (message !== this.run.view.message || operation !== this.run.view.operation) return;
      replace(this.body, m ? this.message(m) : null, o ? this.operation(o) : null,
        m && !o ? el("p", {class: "quiet"}, "This message could not be traced back to a client request.") : null);
    } catch (error) {
      replace(this.body, el("p", {class: "problem", role: "alert"}, visible(error.message)));
    }
  }

  message(m) {
    const go = (number, text) => el("button", {onclick: () => this.run.selectMessage(number)}, text);
    return el("div", {class: "card", id: "selected-message"},
      el("h3", {}, `${m.from} → ${m.to} `, el("span", {class: "quiet"}, visible(m.type))),
      el("p", {}, `sent ${seconds(m.sent, 6)}, `, m.fate === "taken" ? `delivered ${duration(m.ended - m.sent)} later` : "",
        m.fate === "lost" ? el("b", {class: "bad"}, `lost ${duration(m.ended - m.sent)} later: ${visible(m.reason)}`) : "",
        m.fate !== "taken" && m.fate !== "lost" ? "still in flight at the end of the journal" : "",
        m.lostAtFirst ? el("b", {class: "bad"}, `, lost at first: ${visible(m.lostAtFirst)}`) : "", `; number ${m.number}, #${BigInt.asUintN(32, BigInt(m.id))}`),
      el("pre", {class: "body"}, pretty(m.body)),
      m.bodySize > m.body.length ? el("p", {class: "quiet"}, `${m.bodySize} bytes, truncated`) : null,
      el("p", {class: "ops"}, m.cause !== null ? go(m.cause, "the message that triggered it") : null,
        m.root !== null && m.root !== m.number ? go(m.root, "the client's request") : null));
  }

  operation(o) {
    const call = o.invoke;
    const end = o.completion;
    const chain = rows(o.chain, MESSAGE);
    const endpoints = this.run.overview.endpoints;
    return el("div", {class: "card", id: "selected-operation"},
      el("h3", {}, `op ${call.index}: ${visible(call.f)} `, el("span", {class: end ? end.type : "info"}, end ? outcomeText(end.type) : "never completed")),
      el("p", {}, `client ${o.client ?? this.run.clientOf(call.process)}, ${seconds(call.time, 6)}`, end ? `, took ${duration(end.time - call.time)}` : ""),
      el("p", {class: "body"}, el("b", {}, "request "), visible(JSON.stringify(call.value)).slice(0, 4000)),
      end ? el("p", {class: "body"}, el("b", {}, "result "), visible(JSON.stringify(end.value)).slice(0, 4000),
        end.error !== undefined ? [el("br"), el("b", {}, "error "), visible(JSON.stringify(end.error)).slice(0, 1000)] : null) : null,
      el("details", {open: chain.length <= 12}, el("summary", {}, `${chain.length} related messages`),
        el("ol", {class: "chain"}, chain.slice(0, MOST_CHAIN).map((m) =>
          el("li", {}, el("button", {"data-message": m.number, onclick: () => this.run.selectMessage(m.number)},
            `${seconds(m.sent, 6)} ${endpoints[m.from].name} → ${endpoints[m.to].name} ${visible(this.run.overview.types[m.type])}`),
          m.fate === 1 ? el("b", {class: "bad"}, " lost") : null))),
        chain.length > MOST_CHAIN ? el("p", {class: "quiet"}, `and ${chain.length - MOST_CHAIN} more in the diagram`) : null));
  }
}

function pretty(body) {
  try {
    const text = JSON.stringify(JSON.parse(body), null, 1);
    // Numbers beyond 2^53 would be shown as others than were sent.
    return visible(/\d{16}/.test(body) ? body : text);
  } catch {
    return visible(body);
  }
}
