// The part of a sweep's page that says what the sweep tested: services, operations, and assertions that no seed reached.
import {el, visible} from "./dom.js";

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
 * Some seeds carry a summary of all seeds up to them. Records of earlier releases have none.
 * @param {{state: string, exercised?: Exercised}[]} outcomes
 */
export function exercisedSection(outcomes) {
  const summaries = outcomes.flatMap((outcome) => outcome.exercised ?? []);
  const latest = summaries.sort((a, b) => b.seeds - a.seeds)[0];
  if (!latest) return null;
  const hasFailure = outcomes.some((outcome) => outcome.state === "invalid");
  return [
    el("h2", {}, latest.seeds === outcomes.length ? "Tested" : `Tested by the first ${latest.seeds} seeds`),
    latest.warning && !hasFailure ? el("p", {class: "words"}, `Warning: ${visible(latest.warning)}`) : null,
    table(["service", "faults", "longest outage", "reaction"], latest.services.map((service) => [
      service.name, service.faults.join(", ") || "none", `${service.longest_outage_s} s`, reactionText(service)])),
    table(["operation", "ok", "failed", "unknown"],
      latest.operations.map(({name, ok, failed, unknown}) => [name, ok, failed, unknown])),
    table(["assertions never satisfied"], latest.unmet_assertions.map((name) => [name])),
    table(["lines of the model that no seed reached"], latest.unreached_model_lines.map((place) => [place])),
  ];
}
