// A table of the journal entries that are relevant to a failure: messages, faults, node starts and log lines, in time order.
// The story's moments are the headings.
import {el, visible} from "./dom.js";
import {aboutMessage, secondsText} from "./story_events.js";

function messageRow(message, story, links) {
  const {title, fate, body} = aboutMessage(message);
  const kind = story.blamed?.includes(message.number) ? "blamed" : message.fate === "lost" ? "lost" : "";
  const again = message.repeats ? `; repeated ${message.repeats === 1 ? "once" : `${message.repeats} times`}` : "";
  const who = links ? el("button", {title: "Show in the whole run", onclick: () => links.message(message.number)}, visible(title)) : visible(title);
  return {time: message.sent, kind, who, what: [body, " ", el("i", {}, fate + again + (message.note ? `; ${visible(message.note)}` : ""))]};
}

// Returns null if the story has no excerpt, as with real servers.
export function excerptElement(story, links) {
  const {excerpt} = story;
  if (!excerpt?.messages.length) return null;
  const rows = [
    ...excerpt.events.map(({time, node, text}) => ({time, kind: "event", who: visible(node), what: visible(text)})),
    ...excerpt.lines.map(({time, node, text}) => ({time, kind: "log", who: visible(`${node} logs`), what: visible(text)})),
    ...excerpt.messages.map((message) => messageRow(message, story, links)),
    ...story.moments.map(({time, kind, text}, i) => ({time, kind: "heading", who: el("span", {class: `badge ${kind}`}, i + 1), what: visible(text)})),
  ].sort((a, b) => a.time - b.time);
  const list = el("div", {class: "rows", tabindex: "0", role: "group", "aria-label": "From the journal"}, el("table", {}, el("tbody", {},
    rows.map(({time, kind, who, what}) => el("tr", {class: kind}, el("td", {}, secondsText(time, 6)), el("td", {}, who), el("td", {}, what))))));
  const toFirstMoment = () => { list.scrollTop = Math.max((list.querySelector(".heading")?.offsetTop ?? 0) - list.clientHeight / 3, 0); };
  return el("details", {id: "excerpt", open: true, ontoggle: toFirstMoment},
    el("summary", {}, `From the journal: ${excerpt.messages.length} of ${excerpt.of} messages that may be relevant`), list);
}
