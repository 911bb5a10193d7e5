// Shows a story's requests as waterfalls: one row for each call, indented below the call that it was made for, and one for
// each fault that hit the request. A row expands to the whole request and response. All waterfalls have one time scale.
import {duration, el, visible} from "./dom.js";
import {secondsText} from "./story_events.js";

const MAX_INDENT = 8;
const MAX_EARLIER_ROWS = 6;  // more would push the most relevant request off the first screen

// `axis` has the start of the request, and the length of time that a track stands for.
// The content security policy forbids style attributes, so the position is set through the DOM.
function track(axis, from, to) {
  const percent = (time) => Math.min(Math.max(100 * (time - axis.from) / axis.length, 0), 100);
  const bar = el("i", {});
  bar.style.left = `${percent(from)}%`;
  bar.style.width = `${percent(to) - percent(from)}%`;
  return el("span", {class: "track"}, bar);
}

function faultRow(axis, {from, to, text}) {
  return el("div", {class: "span of-fault"}, el("b", {}, "Fault"), el("b", {title: visible(text)}, visible(text)),
    el("span", {}, `${secondsText(from)} to ${secondsText(to)}`), track(axis, from, to));
}

function callRow(axis, call) {
  const nodes = el("span", {}, visible(`${call.from} → ${call.to}`));
  nodes.style.paddingLeft = `${12 * Math.min(call.depth, MAX_INDENT)}px`;
  const whole = (...parts) => el("pre", {}, visible(parts.filter(Boolean).join("\n").trimEnd()));
  // A call that succeeded in spite of a fault is not a failure.
  const mark = call.fault && !call.failed ? el("span", {class: "during", title: visible(call.fault)}, "during a fault") : null;
  return el("details", {class: `call${call.failed ? " failed" : ""}`},
    el("summary", {class: "span"}, nodes, el(call.has_value ? "b" : "span", {}, visible(`${call.request} ${call.request_body}`)),
      el("span", {class: "result"}, mark, visible(call.result)),
      track(axis, call.start, call.ended), el("time", {}, duration(call.ended - call.start))),
    el("p", {class: "quiet"}, visible(`${call.protocol}, port ${call.port}, at ${secondsText(call.start, 6)}`)),
    whole(call.request, call.request_body), call.failed || !call.response ? whole(call.result) : whole(call.response, call.response_body));
}

function requestElement(request, length, isMain) {
  const axis = {from: request.from, length};
  const notes = [secondsText(request.from), request.repeats ? `${request.repeats + 1} times with the same result` : "",
    request.left_out ? `without ${request.left_out} of its calls` : ""];
  return el("div", {class: isMain ? "request main" : "request"},
    el("h3", {}, el("span", {}, visible(request.title)), el("span", {class: "quiet"}, notes.filter(Boolean).join(", "))),
    request.faults.map((fault) => faultRow(axis, fault)), request.calls.map((call) => callRow(axis, call)));
}

// The requests are in the order of time. Returns null for a story without decoded requests.
export function waterfallElement({requests = []}) {
  if (!requests.length) return null;
  const length = Math.max(1, ...requests.map(({from, to}) => to - from));
  const sorted = requests.toSorted((a, b) => a.from - b.from);
  const elements = sorted.map((request) => requestElement(request, length, request === requests[0]));
  const main = sorted.indexOf(requests[0]);
  const earlier = elements.slice(0, main);
  const rows = sorted.slice(0, main).reduce((sum, {calls, faults}) => sum + 1 + calls.length + faults.length, 0);
  const ruler = el("div", {class: "span ruler"}, el("span", {}, "From → to"), el("span", {}, "Request"), el("span", {}, "Response"),
    el("span", {class: "ticks"}, el("span", {}, "0"), el("span", {}, duration(length / 2)), el("span", {}, duration(length))), el("time", {}, "Took"));
  return el("section", {id: "waterfall", "aria-label": "Requests across services"}, ruler,
    rows > MAX_EARLIER_ROWS ? el("details", {}, el("summary", {}, `Earlier requests: ${main}`), earlier) : earlier, elements.slice(main));
}
