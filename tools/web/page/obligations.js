// The obligations of a run or a sweep, each with its state and its evidence.
import {el, visible} from "./dom.js";

// In the order of the list, with the verdict whose color each state has.
const VERDICTS = {violated: "invalid", unchecked: "unknown", met: "valid"};

/** @typedef {{name: string, state: string, evidence?: string, subject?: string}} Obligation */

/** @param {Obligation} obligation */
const stateOf = ({state}) => Object.hasOwn(VERDICTS, state) ? state : "unchecked";

/**
 * The stores of older versions have no obligations.
 * @param {Obligation[]} [obligations]
 */
function sortedObligations(obligations) {
  const all = Array.isArray(obligations) ? obligations.filter(Boolean) : [];
  return Object.keys(VERDICTS).flatMap((state) => all.filter((each) => stateOf(each) === state));
}

/** @param {Obligation[]} [obligations] */
export function verdictOfObligations(obligations) {
  const [worst] = sortedObligations(obligations);
  return worst ? VERDICTS[stateOf(worst)] : null;
}

/** @param {Obligation[]} [obligations] */
export function obligationList(obligations) {
  const sorted = sortedObligations(obligations);
  if (!sorted.length) return null;
  return el("ul", {class: "obligations", "aria-label": "obligations"}, sorted.map((each) => el("li", {},
    el("span", {class: `verdict ${VERDICTS[stateOf(each)]}`}, stateOf(each)),
    el("span", {}, el("b", {}, visible([each.name, each.subject].filter(Boolean).join(" "))), " ",
      visible(each.evidence ?? "")))));
}
