// A cycle of transactions as a graph: a box for each transaction, and an arrow to the one that must come after it.
// The browser lays out the texts, so they cannot overlap.
import {el, visible} from "./dom.js";
import {operationText} from "./story_events.js";

/**
 * @param {{sights: {from: number, text: string, missed: boolean, type?: string, why?: string}[],
 *   operations: {position: number, name: string, client: string, node: string}[]}} story
 * @returns {Element | null}
 */
export function cycleElement({sights, operations}) {
  if (sights.length === 0) return null;
  return el("figure", {class: "cycle", "aria-label": "The cycle of transactions"}, sights.map((sight) => {
    const from = operations.find(({position}) => position === sight.from);
    return from && [
      el("p", {class: "card"}, el("b", {}, visible(from.name)), visible(`${from.name === from.client ? "" : `, ${from.client}`} at ${from.node}: `),
        operationText(from)),
      el("p", {class: `sight${sight.missed ? " missed" : ""}`}, el("b", {}, visible(sight.type)), " ", visible(sight.why))];
  }));
}
