// One sweep: how many seeds ended how, the failures in groups, and every seed as a square of its verdict's colour; read
// again while it grows.
import {getLines} from "./api.js";
import {el, replace, seedText, visible} from "./dom.js";
import {exercisedSection, latestSummary} from "./exercised.js";
import {link} from "./list.js";
import {when} from "./news.js";
import {verdictOfObligations} from "./obligations.js";
import {readAddress, writeAddress} from "./address.js";

const REFRESH = 5000;    // ms
const SQUARES = 1000;    // that are made at a time
const ENDLESS = 1e9;     // the last seed of a sweep that ends by its time budget
const STATES = ["invalid", "unknown", "broken", "valid"];

// The sweep's command, for one seed.
function again(command, seed) {
  const option = /--(seeds|first-seed)[ =]\S+/;
  return option.test(command) ? command.replace(option, `--seeds ${seed}`) : command.replace(" sweep ", ` sweep --seeds ${seed} `);
}

class Sweep {
  constructor(app, name) {
    this.name = name;
    this.limit = SQUARES;
    this.state = "";
    this.chosen = null;
    this.summary = el("p", {id: "sweep-summary"});
    this.groups = el("div", {id: "groups"});
    this.exercised = el("div", {id: "exercised"});
    this.detail = el("div", {id: "seed", "aria-live": "polite"});
    this.squares = el("div", {class: "squares", id: "squares"});
    this.more = el("p", {});
    this.title = el("h1", {}, "sweep");
    this.command = el("code", {});
    const states = el("select", {id: "state", "aria-label": "verdict", onchange: (e) => { this.state = e.target.value; this.draw(); }},
      [["", "all seeds"], ["invalid", "invalid"], ["unknown", "unknown"], ["broken", "broken"], ["valid", "valid"]]
        .map(([value, text]) => el("option", {value}, text)));
    replace(app, el("p", {class: "crumbs"}, el("a", {href: "/"}, "All runs")), this.title, this.summary,
      el("p", {class: "copy"}, this.command), this.groups, this.exercised,
      el("h2", {}, "Seeds"), el("div", {class: "controls"}, states),
      this.detail, this.squares, this.more);
  }

  async read() {
    const [head, ...outcomes] = await getLines(`/api/sweep/${encodeURIComponent(this.name)}`);
    if (!head || !("gyre-sweep" in head)) throw new Error("This is not a sweep record that this version of gyre can read.");
    if (this.outcomes?.length === outcomes.length) return;
    this.head = head;
    this.outcomes = outcomes.sort((a, b) => a.seed - b.seed);
    this.draw();
  }

  draw() {
    const {head, outcomes} = this;
    document.title = `sweep of ${head.workload}`;
    const isEndless = head.last === ENDLESS;
    const last = isEndless ? outcomes.at(-1)?.seed ?? head.first : head.last;
    replace(this.title, `${visible(head.workload)}, seeds ${seedText(head.first, head.varies)} to ${seedText(last, head.varies)}`);
    replace(this.command, visible(head.command));
    const counts = STATES.map((state) => [state, outcomes.filter((outcome) => outcome.state === state).length]).filter(([, count]) => count);
    const verdict = verdictOfObligations(latestSummary(outcomes)?.obligations) ?? "valid";
    const isUnmet = verdict !== "valid" && outcomes.every((outcome) => outcome.state === "valid");
    replace(this.summary, `${when({name: this.name})}: ${outcomes.length}${isEndless ? "" : ` of ${last - head.first + 1}`} seeds finished: `,
      counts.map(([state, count], i) => [i ? ", " : "", el("span", {class: `verdict ${state}`}, `${count} ${state}`)]),
      isUnmet ? [". The sweep is ", el("span", {class: `verdict ${verdict}`}, verdict), ": an obligation is not met."] : null);
    replace(this.groups, this.groupCards());
    replace(this.exercised, exercisedSection(outcomes));
    const shown = outcomes.filter((outcome) => !this.state || outcome.state === this.state);
    replace(this.squares, shown.slice(0, this.limit).map((outcome) => this.square(outcome)));
    replace(this.more, shown.length > this.limit
      ? el("button", {onclick: () => { this.limit += SQUARES * 4; this.draw(); }}, `${shown.length - this.limit} more`) : null);
  }

  // As `gyre test --seed` takes it.
  seedOf(outcome) {
    return seedText(outcome.seed, this.head.varies);
  }

  square(outcome) {
    const title = `seed ${this.seedOf(outcome)}, ${outcome.state}${outcome.text ? `: ${visible(outcome.text)}` : ""}`;
    return el("button", {class: `square ${outcome.state}`, title, "data-seed": outcome.seed, onclick: () => this.choose(outcome)},
      outcome.seed);
  }

  choose(outcome) {
    this.chosen = outcome;
    writeAddress(["seed"], [["seed", String(outcome.seed)]]);
    replace(this.detail, el("div", {class: "card"},
      el("p", {}, `Seed ${this.seedOf(outcome)}: `, el("span", {class: `verdict ${outcome.state}`}, outcome.state),
        outcome.group ? `, ${visible(outcome.group)}` : ""),
      outcome.text ? el("p", {class: "words"}, visible(outcome.text)) : null,
      outcome.run ? el("p", {}, el("a", {href: link({id: outcome.run})}, "Open the run")) : null,
      el("p", {class: "copy"}, el("code", {}, visible(outcome.replay ?? again(this.head.command, outcome.seed))))));
    this.detail.scrollIntoView({block: "nearest"});
  }

  groupCards() {
    const groups = new Map();
    for (const outcome of this.outcomes) {
      if (!outcome.group) continue;
      const group = groups.get(outcome.group) ?? {first: outcome, count: 0};
      ++group.count;
      groups.set(outcome.group, group);
    }
    const sorted = [...groups.entries()].sort(([, a], [, b]) =>
      STATES.indexOf(a.first.state) - STATES.indexOf(b.first.state) || b.count - a.count);
    return sorted.map(([name, {first, count}]) => el("div", {class: `anomaly ${first.state}`},
      el("h3", {}, `${visible(name)}, ${count} ${count === 1 ? "seed" : "seeds"}`),
      el("p", {class: "words"}, `Seed ${this.seedOf(first)}: ${visible(first.text)}`),
      el("button", {onclick: () => this.choose(first)}, `seed ${this.seedOf(first)}`)));
  }
}

export async function showSweep(app, name) {
  document.title = "sweep";
  const sweep = new Sweep(app, name);
  await sweep.read();
  const seed = readAddress().get("seed");
  const outcome = sweep.outcomes.find((each) => String(each.seed) === seed);
  if (outcome) sweep.choose(outcome);
  setInterval(() => {
    if (document.visibilityState === "visible") sweep.read().catch(() => {});
  }, REFRESH);
}
