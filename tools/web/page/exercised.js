// The part of a sweep's page that says what it tested: figures, labels, services, operations, errors, the plan and options.
import {el, visible} from "./dom.js";
import {obligationList} from "./obligations.js";

const MAX_VALUES = 8;  // of one drawn option; more are shown as a range

/**
 * @typedef {object} Service
 * @property {string} name
 * @property {string[]} faults
 * @property {number} longest_outage_s
 * @property {string} reaction
 * @property {Record<string, number>} seeds_by_reaction
 * @property {number} [example_seed]
 * @property {number} [reacted_after_s]
 * @property {string} [evidence]
 *
 * @typedef {object} Exercised
 * @property {number} seeds
 * @property {Service[]} services
 * @property {{name: string, ok: number, failed: number, unknown: number}[]} operations
 * @property {string[]} unmet_assertions
 * @property {string[]} unreached_model_lines
 * @property {?string} warning
 * @property {{name: string, seeds: number, count?: number, required: boolean}[]} [labels]
 * @property {{name: string, median: number, worst: number, worst_seed: string}[]} [figures]
 * @property {Record<string, Record<string, number>>} [drawn] seeds, by option and value
 * @property {{node: string, error: string, count: number}[]} [errors]
 * @property {number} [planned_outages]
 * @property {string[]} [untried_outages]
 * @property {number} [tried_pairs]
 * @property {string[]} [faults_left_out]
 * @property {import("./obligations.js").Obligation[]} [obligations]
 */

/**
 * @param {string[]} header
 * @param {(string | number)[][]} rows
 */
function table(header, rows) {
  if (rows.length === 0) return null;
  return el("table", {}, el("tr", {}, header.map((name) => el("th", {}, name))),
    rows.map((row) => el("tr", {}, row.map((cell) => el("td", {}, visible(String(cell)))))));
}

/** @param {Service} service */
function reactionText(service) {
  if (service.reaction === "none") return "none seen";
  const count = service.seeds_by_reaction[service.reaction];
  return `${service.reaction} in ${count} ${count === 1 ? "seed" : "seeds"}. ` +
    `Seed ${service.example_seed}, after ${service.reacted_after_s} s: ${service.evidence}`;
}

/**
 * @param {number} part
 * @param {number} all
 */
function share(part, all) {
  return part === 0 ? "never" : `${part} of ${all} (${part * 100 < all ? "<1" : Math.floor(part * 100 / all)}%)`;
}

/** @param {Exercised} exercised */
function planRows({planned_outages: planned, untried_outages: untried = [], tried_pairs: pairs, faults_left_out: leftOut = []}) {
  return [
    ["planned faults tried", planned ? `${planned - untried.length} of ${planned}` : ""],
    ["not yet tried", untried.join(", ")],
    ["pairs of faults tried", pairs ? String(pairs) : ""],
    ["kinds left out", leftOut.join(", ")],
  ].filter(([, text]) => text);
}

/**
 * @param {Record<string, number>} seedsByValue
 * @param {number} seeds
 */
function drawnText(seedsByValue, seeds) {
  const values = Object.keys(seedsByValue).sort((a, b) => Number(a) - Number(b));
  const drawn = Object.values(seedsByValue).reduce((sum, count) => sum + count, 0);
  const parts = values.length > MAX_VALUES ? [`${values.length} values from ${values[0]} to ${values.at(-1)} (${drawn})`]
    : values.map((value) => `${value} (${seedsByValue[value]})`);
  return [...(drawn < seeds ? [`default (${seeds - drawn})`] : []), ...parts].join(", ");
}

/**
 * One row for each error, and one column for each node that had any.
 * @param {NonNullable<Exercised["errors"]>} errors
 */
function errorTable(errors) {
  const nodes = [...new Set(errors.map(({node}) => node))].sort();
  return table(["error", ...nodes.map((node) => visible(node))], [...new Set(errors.map(({error}) => error))].map((error) => [
    error, ...nodes.map((node) => errors.find((each) => each.error === error && each.node === node)?.count ?? "")]));
}

/**
 * Some seeds carry a summary of all seeds up to them.
 * @param {{state: string, exercised?: Exercised}[]} outcomes
 */
export function latestSummary(outcomes) {
  return outcomes.flatMap((outcome) => outcome.exercised ?? []).sort((a, b) => b.seeds - a.seeds)[0];
}

/** @param {{state: string, exercised?: Exercised}[]} outcomes */
export function exercisedSection(outcomes) {
  const latest = latestSummary(outcomes);
  if (!latest) return null;
  const hasFailure = outcomes.some((outcome) => outcome.state === "invalid");
  return [
    el("h2", {}, latest.seeds === outcomes.length ? "Tested" : `Tested by the first ${latest.seeds} seeds`),
    obligationList(latest.obligations),
    latest.warning && !hasFailure ? el("p", {class: "words"}, `Warning: ${visible(latest.warning)}`) : null,
    table(["figure", "median", "worst", "in seed"],
      (latest.figures ?? []).map(({name, median, worst, worst_seed: seed}) => [name, median, worst, seed])),
    table(["label", "seeds", "count"], (latest.labels ?? []).map(({name, seeds, count}) => [name, share(seeds, latest.seeds), count ?? ""])),
    table(["service", "faults", "longest outage", "reaction"], latest.services.map((service) => [
      service.name, service.faults.join(", ") || "none", `${service.longest_outage_s} s`, reactionText(service)])),
    table(["operation", "ok", "failed", "unknown"],
      latest.operations.map(({name, ok, failed, unknown}) => [name, ok, failed, unknown])),
    errorTable(latest.errors ?? []),
    table(["plan", ""], planRows(latest)),
    table(["drawn option", "values (seeds)"],
      Object.entries(latest.drawn ?? {}).map(([name, values]) => [`--${name}`, drawnText(values, latest.seeds)])),
    table(["assertions never satisfied"], latest.unmet_assertions.map((name) => [name])),
    table(["lines of the model that no seed reached"], latest.unreached_model_lines.map((place) => [place])),
  ];
}
