// Shows the root cause of a failure: its description, the passing run, and each node's values of the number that the cause names.
import {el, visible} from "./dom.js";

// `cause` is missing until `gyre bisect` has run.
export function causeElements(cause) {
  if (!cause) return [];
  return [el("p", {class: `answer${cause.remedy ? " blames" : ""}`}, el("b", {}, `${visible(cause.label)}: `), visible(cause.why)),
    el("p", {class: "evidence"}, visible(cause.evidence))];
}

// Returns the story of the passing run, which can be drawn instead of `story`. Returns null if there is no passing run.
export function passingStory(story) {
  const passing = story.cause?.passing;
  if (!passing?.moments?.length) return null;
  return {...passing, end: passing.moments.at(-1).time, moments: [], traffic: [], keepsBand: story.values.length > 0,
    operations: passing.operations.toSorted((a, b) => a.from - b.from),
    cause: {number: story.cause.number, lanes: story.cause.passing_lanes}};
}

// Converts lanes {node: [{from, text}]} to intervals [{node, from, to, text, apart}]. A node's last interval has `to: null`.
// `apart` is true once any node has had a higher value.
export function valueStretches(lanes) {
  const all = Object.values(lanes).flat().sort((a, b) => a.from - b.from);
  return Object.entries(lanes).flatMap(([node, values]) => values.flatMap(({from, text}, i) => {
    const to = values[i + 1]?.from ?? null;
    const passed = all.find((other) => Number(other.text) > Number(text))?.from ?? Infinity;
    if (passed <= from || passed >= (to ?? Infinity)) return [{node, from, to, text, apart: passed <= from}];
    return [{node, from, to: passed, text, apart: false}, {node, from: passed, to, text, apart: true}];
  }));
}
