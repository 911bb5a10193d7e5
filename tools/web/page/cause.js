// The cause of a failure on its page: the sentence, the run that passes, and the values of the number that it is about.
import {el, visible} from "./dom.js";

// `cause` is missing until `gyre bisect` has looked for one.
export function causeElements(cause) {
  if (!cause) return [];
  return [el("p", {class: `answer${cause.remedy ? " blames" : ""}`}, el("b", {}, `${visible(cause.label)}: `), visible(cause.why)),
    el("p", {class: "evidence"}, visible(cause.evidence))];
}

// The story of the run that passes, to be drawn in place of `story`; null if there is none.
export function passingStory(story) {
  const passing = story.cause?.passing;
  if (!passing?.moments?.length) return null;
  return {...passing, end: passing.moments.at(-1).time, moments: [], traffic: [], keepsBand: story.values.length > 0,
    operations: passing.operations.toSorted((a, b) => a.from - b.from),
    cause: {number: story.cause.number, lanes: story.cause.passing_lanes}};
}

// [{node, from, to, text, apart}] of lanes {node: [{from, text}]}; the last `to` of a node is null. A value is apart from the
// time on at which some node has had a higher one.
export function valueStretches(lanes) {
  const all = Object.values(lanes).flat().sort((a, b) => a.from - b.from);
  return Object.entries(lanes).flatMap(([node, values]) => values.flatMap(({from, text}, i) => {
    const to = values[i + 1]?.from ?? null;
    const passed = all.find((other) => Number(other.text) > Number(text))?.from ?? Infinity;
    if (passed <= from || passed >= (to ?? Infinity)) return [{node, from, to, text, apart: passed <= from}];
    return [{node, from, to: passed, text, apart: false}, {node, from: passed, to, text, apart: true}];
  }));
}
