// What became of each program since its sweep before: a sentence, and for each program its sweeps, one above the other, with
// the same seed in the same column, and its failures in groups.
import {el, replace, seedText, svg, visible} from "./dom.js";
import {obligationList} from "./obligations.js";

const COLUMN = ["tried", "failing", "unknown", "bugs", "first"];
const WIDEST = 24;   // px of a column
const LEAST = 3;
const BUGS = 6;      // shown at first
const NAMED = 3;     // programs in the headline

export const count = (number, word) => `${number.toLocaleString("en")} ${word}${number === 1 ? "" : "s"}`;

// "20300101T120000-42-abcdef" as a time.
export function when({name}) {
  const parts = name.match(/^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)/);
  return parts ? `${parts[1]}-${parts[2]}-${parts[3]} ${parts[4]}:${parts[5]}:${parts[6]}` : name;
}

// The same as short as it is clear: the time of today's, the day of others.
function shortly(sweep) {
  const [day, time] = when(sweep).split(" ");
  if (!time) return day;
  const now = new Date();
  const today = [now.getFullYear(), now.getMonth() + 1, now.getDate()].map((part) => String(part).padStart(2, "0")).join("-");
  return day === today ? time.slice(0, 5) : new Date(`${day}T12:00`).toLocaleDateString("en", {day: "numeric", month: "short"});
}

const colour = (program) => program.verdict === "unknown" ? "unknown" : program.wrong ? "wrong" : "right";
const changed = (program) => program.compared > 0 && !program.same;
const nameOf = (program) => visible(program.program || program.workload);

// "2 of 8 seeds fail, 1 is unknown"
function resultsOf({tried, failing, unknown}) {
  const parts = [[failing, "fails", "fail"], [unknown, "is unknown", "are unknown"]].filter(([number]) => number);
  if (!parts.length) return tried === 1 ? "the seed is valid" : `all ${count(tried, "seed")} are valid`;
  return parts.map(([number, one, many], i) =>
    `${number.toLocaleString("en")} ${i ? "" : `of ${count(tried, "seed")} `}${number === 1 ? one : many}`).join(", ");
}

// The columns of a sweep, joined where there is no room for each.
function columnsOf(sweep, join) {
  const columns = [];
  for (let i = 0; i < sweep.columns.length; i += COLUMN.length) {
    const column = Object.fromEntries(COLUMN.map((name, j) => [name, sweep.columns[i + j]]));
    const last = columns.at(-1);
    if ((i / COLUMN.length) % join === 0) {
      columns.push(column);
      continue;
    }
    if (!last.tried || (!last.failing && column.failing)) last.first = column.first;
    for (const name of ["tried", "failing", "unknown"]) last[name] += column[name];
    last.bugs |= column.bugs;
  }
  return columns;
}

class Program {
  constructor(program) {
    this.program = program;
    this.chosen = null;  // a bug that is pointed at
    this.sum = el("span", {class: "quiet sum"}, this.summary());
    this.rows = program.sweeps.map((sweep, i) => this.row(sweep, i));
    const hidden = program.bugs.slice(BUGS);
    const bugs = el("div", {class: "bugs"}, program.bugs.slice(0, BUGS).map((bug, i) => this.bug(bug, i)));
    const more = hidden.length ? el("button", {onclick: () => { more.remove(); bugs.append(...hidden.map((bug, i) => this.bug(bug, BUGS + i))); }},
      `${program.kinds - BUGS} more`) : null;
    this.element = el("section", {class: "program"},
      el("h2", {}, nameOf(program), program.program ? el("span", {class: "quiet"}, visible(program.workload)) : null,
        el("em", {class: colour(program)}, program.change), this.sum),
      el("div", {class: "fields"}, this.rows.map(({element}) => element)), obligationList(program.obligations), bugs, more);
  }

  summary() {
    const {tried, compared, failed, before, stride} = this.program;
    const then = before ? `; ${compared === tried ? "" : `of the ${compared.toLocaleString("en")} in both sweeps, `}${failed.toLocaleString("en")} failed before` : "";
    return `${resultsOf(this.program)}${then}${stride > 1 ? `; ${stride.toLocaleString("en")} seeds per column` : ""}`;
  }

  row(sweep, i) {
    const field = el("a", {class: "field", href: `/sweep/${encodeURIComponent(sweep.name)}`,
      "aria-label": `sweep of ${when(sweep)}: ${resultsOf(sweep)}`});
    const row = {sweep, field, columns: [], element: el("div", {class: i ? "sweep older" : "sweep"},
      el("span", {class: "quiet", title: visible(sweep.command)}, shortly(sweep), sweep.comparable ? "" : ", different options"), field)};
    field.addEventListener("pointermove", (event) => this.tell(row, this.at(row, event)));
    field.addEventListener("pointerleave", () => replace(this.sum, this.summary()));
    field.addEventListener("click", (event) => {
      const column = event.detail ? this.at(row, event) : null;  // by keyboard it is the whole sweep
      if (column?.tried) field.href = `/sweep/${encodeURIComponent(sweep.name)}#seed=${column.first}`;
    });
    return row;
  }

  at(row, event) {
    const box = row.field.getBoundingClientRect();
    return row.columns[Math.floor((event.clientX - box.left) / row.wide)];
  }

  tell(row, column) {
    if (!column?.tried) return replace(this.sum, "not tried");
    const state = column.failing ? "fails" : column.unknown ? "unknown" : "valid";
    const kinds = this.program.bugs.filter((_, i) => column.bugs & (1 << i)).map((bug) => visible(bug.kind)).join(", ");
    const first = seedText(column.first, row.sweep.varied);
    replace(this.sum, el("b", {}, column.tried === 1 ? `seed ${first} ` : `${resultsOf(column)}, starting at ${first} `),
      column.tried === 1 ? state : "", kinds ? `: ${kinds}` : "");
  }

  // Each sweep as four paths: valid, unknown and failing columns, and those without the bug that is pointed at.
  draw(width) {
    const total = this.program.sweeps[0].columns.length / COLUMN.length;
    const join = Math.max(1, Math.ceil(LEAST * total / width));
    const wide = Math.min(WIDEST, width / Math.ceil(total / join));
    for (const row of this.rows) row.columns = columnsOf(row.sweep, join);
    const most = Math.max(...this.rows.flatMap(({columns}) => columns.map(({failing, unknown}) => failing + unknown)));
    const gap = wide >= 6 ? 2 : wide >= 4 ? 1 : 0;
    for (const [i, row] of this.rows.entries()) {
      row.wide = wide;
      const height = i ? 10 : 20;
      const paths = {valid: "", unknown: "", failing: "", other: ""};
      row.columns.forEach((column, place) => {
        if (!column.tried) return;
        const box = (name, tall) => { paths[name] += `M${(place * wide).toFixed(2)} ${height}v${-tall}h${(wide - gap).toFixed(2)}v${tall}z`; };
        const bad = column.failing || column.unknown;
        // As tall as there are many, and one can be seen.
        const share = bad ? Math.max(0.25, bad / most) : 0;
        if (share < 1) box("valid", height);
        if (bad) box(this.chosen !== null && !(column.bugs & (1 << this.chosen)) ? "other" : column.failing ? "failing" : "unknown", Math.round(share * height));
      });
      replace(row.field, svg("svg", {width: Math.ceil(wide * row.columns.length), height, "aria-hidden": "true"},
        Object.entries(paths).map(([name, d]) => d ? svg("path", {class: name, d}) : null)));
    }
    this.width = width;
  }

  bug(bug, i) {
    const point = (chosen) => () => { this.chosen = chosen; this.draw(this.width); };
    const address = bug.run ? `/run/${bug.run.split("/").map(encodeURIComponent).join("/")}`
      : `/sweep/${encodeURIComponent(bug.sweep ?? this.program.sweeps[0].name)}#seed=${bug.seed}`;
    return el("a", {class: "bug", href: address, onpointerenter: point(i), onpointerleave: point(null), onfocus: point(i), onblur: point(null)},
      el("b", {}, bug.count.toLocaleString("en")), el("span", {class: "words"}, visible(bug.text || bug.kind),
        el("span", {class: "quiet"}, ` ${visible(bug.kind)}${bug.new ? ", new" : ""}`)), el("span", {class: "more"}, `seed ${seedText(bug.seed, this.program.sweeps[0].varied)}`));
  }
}

export class News {
  constructor() {
    this.headline = el("h1", {id: "news"});
    this.note = el("p", {class: "why"});
    this.body = el("div", {id: "sweeps"});
    this.element = el("div", {}, this.headline, this.note, this.body);
    this.programs = [];
    new ResizeObserver(() => this.draw()).observe(this.body);
  }

  // Draws what the server says, unless it is what was there: what is pointed at would go.
  show({programs, damaged}) {
    const text = JSON.stringify([programs, damaged]);
    if (text === this.text) return;
    this.text = text;
    this.element.hidden = !programs.length && !damaged.length;
    const told = programs.filter((program) => changed(program) || program.verdict !== "valid");
    const named = told.slice(0, NAMED).map((program, i) => [i ? ", " : "", `${nameOf(program)} `, el("em", {class: colour(program)}, program.change)]);
    const others = told.length - NAMED;
    replace(this.headline, named.length ? [named, others > 0 ? `, and ${others} more` : "", "."]
      : damaged.length ? "A sweep cannot be read." : "All programs pass.");
    const kinds = programs.some(({bugs}) => bugs.length);
    replace(this.note, programs.some(changed) ? "Compared with the previous sweep, on the same seeds. " : programs.some(({compared}) => compared) ? "No change since the previous sweep. " : "",
      kinds ? "Failures are grouped by kind. A group may contain more than one bug." : "");
    this.programs = programs.map((program) => new Program(program));
    replace(this.body, this.programs.map(({element}) => element),
      damaged.map((name) => el("p", {class: "problem"}, `sweeps/${visible(name)}.jsonl is not a sweep record that this version of gyre can read.`)));
    this.draw();
  }

  draw() {
    const width = this.body.querySelector(".field")?.clientWidth ?? 0;
    if (width > 0) for (const program of this.programs) program.draw(width);
  }
}
