// The events of a story one after the other, in words: what the arrow keys step through, and what is said of each thing in
// the picture.
import {duration, outcomeText, visible} from "./dom.js";

const ENDS = {ok: "", fail: ", rejected", info: ", outcome unknown"};

export function secondsText(ns, digits = 3) {
  return `${(ns / 1e9).toFixed(digits)} s`;
}

// "changes key 1 from 1 to 4, rejected"
export function operationText(operation) {
  return visible(operation.words + ENDS[operation.end]);
}

// What the bubble says: a title, what became of it, and a body as it was sent.
export function aboutMessage(message) {
  const after = duration(message.ended - message.sent);
  const atFirst = message.reason ? `, lost at first: ${visible(message.reason)}` : "";
  const fate = {taken: `arrived ${after} later${atFirst}`, lost: `lost: ${visible(message.reason)}`, "under way": "never arrived"};
  const port = message.port ? ` ${visible(message.port)}` : "";  // of a packet
  return {title: `${message.from} → ${message.to}${port}`, time: message.sent, fate: fate[message.fate], body: visible(message.body)};
}

export function aboutOperation(operation) {
  return {title: `${operation.client}${operation.node ? ` at ${operation.node}` : ""}`, time: operation.from, fate: `took ${duration(operation.to - operation.from)}`,
    body: operationText(operation)};
}

export function aboutLine(line) {
  return {title: `${line.node} logged`, time: line.time, fate: "", body: visible(line.text)};
}

export function aboutFault(fault) {
  return {title: "fault", time: fault.from, fate: `for ${duration(fault.to - fault.from)}`, body: visible(fault.text)};
}

// {time, key, about}, by time; `key` names the thing in the picture: "message 12", "operation 3", "line 7", "moment 0".
export function eventsOf(story) {
  const events = [];
  const add = (time, key, about) => events.push({time, key, about});
  story.operations.forEach((operation, i) => {
    add(operation.from, `operation ${i}`, {...aboutOperation(operation), fate: "begins"});
    add(operation.to, `operation ${i}`, {...aboutOperation(operation), time: operation.to, fate: `ends: ${outcomeText(operation.end)}`});
  });
  story.messages.forEach((message, i) => add(message.sent, `message ${i}`, aboutMessage(message)));
  story.lines.forEach((line, i) => { if (line.rare) add(line.time, `line ${i}`, aboutLine(line)); });
  story.moments.forEach((moment, i) => {
    if (moment.kind === "fault") add(moment.time, `moment ${i}`, {title: `${i + 1}`, time: moment.time, fate: "", body: visible(moment.text)});
  });
  const first = Math.min(...story.operations.map((operation) => operation.from), ...story.moments.map((moment) => moment.time));
  return events.filter((event) => event.time >= first).sort((a, b) => a.time - b.time);
}
