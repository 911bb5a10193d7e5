// Shows a story's requests as waterfalls: one row for each call, indented below the call that it was made for, and one for
// each fault that hit the request. A row expands to the whole request and response.
import {duration, el, visible} from "./dom.js";
import {secondsText} from "./story_events.js";

const MAX_INDENT = 8;

// The content security policy forbids style attributes, so the position is set through the DOM.
function track(request, from, to) {
  const percent = (time) => Math.min(Math.max(100 * (time - request.from) / Math.max(request.to - request.from, 1), 0), 100);
  const bar = el("i", {});
  bar.style.left = `${percent(from)}%`;
  bar.style.width = `${percent(to) - percent(from)}%`;
  return el("span", {class: "track"}, bar);
}

function faultRow(request, {from, to, text}) {
  return el("div", {class: "span of-fault"}, el("b", {}, "Fault"), el("b", {title: visible(text)}, visible(text)),
    el("span", {}, `${secondsText(from)} to ${secondsText(to)}`), track(request, from, to));
}

function callRow(request, call) {
  const nodes = el("span", {}, visible(`${call.from} → ${call.to}`));
  nodes.style.paddingLeft = `${12 * Math.min(call.depth, MAX_INDENT)}px`;
  const whole = (...parts) => el("pre", {}, visible(parts.filter(Boolean).join("\n").trimEnd()));
  return el("details", {class: `call${call.failed ? " failed" : ""}${call.fault ? " hit" : ""}`},
    el("summary", {class: "span"}, nodes, el(call.has_value ? "b" : "span", {}, visible(`${call.request} ${call.request_body}`)),
      el("span", {class: "result"}, call.fault ? el("b", {}, "Fault: ") : null, visible(call.result)),
      track(request, call.start, call.ended), el("time", {}, duration(call.ended - call.start))),
    el("p", {class: "quiet"}, visible(`${call.protocol}, port ${call.port}, at ${secondsText(call.start, 6)}`)),
    whole(call.request, call.request_body), call.failed || !call.response ? whole(call.result) : whole(call.response, call.response_body));
}

function requestElement(request) {
  const notes = [secondsText(request.from), request.repeats ? `${request.repeats + 1} times with the same result` : "",
    request.left_out ? `without ${request.left_out} of its calls` : ""];
  return el("div", {class: "request"},
    el("h3", {}, el("span", {}, visible(request.title)), el("span", {class: "quiet"}, notes.filter(Boolean).join(", "))),
    request.faults.map((fault) => faultRow(request, fault)), request.calls.map((call) => callRow(request, call)));
}

// Returns null for a story without decoded requests.
export function waterfallElement({requests = []}) {
  if (!requests.length) return null;
  const [first, ...others] = requests.map(requestElement);
  return el("section", {id: "waterfall", "aria-label": "Requests across services"}, first,
    others.length ? el("details", {open: true}, el("summary", {}, `Related requests: ${others.length}`), others) : null);
}
