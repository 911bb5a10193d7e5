// The picture of a failure: operations as bars, messages as arrows, faults hatched and log lines as dots, on one time axis.
// Drawn anew for each frame: it has some hundred elements at most.
import {duration, svg, visible} from "./dom.js";
import {BAND, GAP, HEAD, lanesOf, placeOf, wallsOf} from "./picture_lanes.js";
import {evenScale, trueScale} from "./scale.js";
import {operationText} from "./story_events.js";

const GLIDE = 450;    // ms from one spacing to the other
const NARROW = 620;   // px
const WIDEST_WORDS = 520;  // px of a line of an operation's words; a longer one would cross more arrows
const LEFT_OUT = 40;  // messages; of more none is labelled but the answer that was wrong
const LATE = 2e8;     // ns from which on a packet only waits: the time after which TCP sends again
const HATCH = "url(#hatch)";
const WORDS = "600 14px";
const LABEL = "11px";
const EXPECTED = ", expected ";

const ruler = document.createElement("canvas").getContext("2d");
function widthOf(text, font) {
  ruler.font = `${font} ${getComputedStyle(document.body).fontFamily}`;
  return ruler.measureText(text).width;
}

// Whether the line [x1, y1, x2, y2] passes through the box [left, top, right, bottom].
function crosses([x1, y1, x2, y2], [left, top, right, bottom]) {
  const range = (from, to, low, high) => from === to ? (low <= from && from <= high ? [0, 1] : [1, 0])
    : [(low - from) / (to - from), (high - from) / (to - from)].sort((a, b) => a - b);
  const [across, down] = [range(x1, x2, left, right), range(y1, y2, top, bottom)];
  return Math.max(across[0], down[0], 0) <= Math.min(across[1], down[1], 1);
}

function overlap(a, b) { return a[0] < b[2] && b[0] < a[2] && a[1] < b[3] && b[1] < a[3]; }

// Hides the lines that would pass through a text.
function backing(x, y, width, height) { return svg("path", {class: "backing", d: `M${x - 2} ${y}h${width + 4}v${height}H${x - 2}z`}); }

export function isWrong(story, operation) {
  return story.moments.some((moment) => moment.kind === "wrong" && moment.time === operation.to);
}

// What a packet says, and how late it was. Its size alone is left to the bubble.
function packetLabel({label, news, sent, ended}) {
  const late = ended - sent > LATE ? `${((ended - sent) / 1e9).toFixed(1)} s later` : "";
  return [news ? label : "", late].filter(Boolean).join(", ");
}

export class Picture {
  // `story`: of the server's answer. `nodes`: all of the run, in their order.
  constructor(story, nodes) {
    this.story = story;
    this.nodes = nodes;
    this.even = false;
    this.share = 1;    // of the glide to that spacing
    this.cursor = null;
    this.hot = null;   // the key of the event that is pointed at
    this.end = Math.max(...story.moments.map(({time}) => time), 0);
    const clipped = (from, to) => [from, Math.max(Math.min(to, this.end), from)];
    this.open = story.operations.map(({from, to}) => clipped(from, to));
    const instants = (times) => times.map((time) => [time, time]);
    this.spans = [...instants(this.open.flat()), ...instants(story.moments.map(({time}) => time)),
      ...story.messages.filter(({sent}) => sent < this.end).flatMap(({sent, ended, port}) =>
        port && ended - sent > LATE ? instants(clipped(sent, ended)) : [clipped(sent, ended)])];
    this.begin = Math.min(...this.spans.map(([from]) => from));
    this.element = svg("svg", {class: "picture-of-failure", role: "img", "aria-label": this.words()});
  }

  // Whether there is anything that took time.
  get isWorthwhile() { return [...this.open, ...this.spans].some(([from, to]) => to > from); }

  words() {
    const {operations, messages} = this.story;
    return `${operations.length} operations and ${messages.length} messages over time; arrow keys step through them.`;
  }

  resize(width) {
    this.width = width;
    this.narrow = width < NARROW;
    this.left = this.narrow ? 44 : 92;
    const [from, to] = [this.left + 14, width - 14];
    const {scale, bursts} = trueScale(this.spans, this.open, from, to, this.narrow ? 46 : 88, this.narrow ? 40 : 84);
    this.bursts = bursts;
    this.scales = {true: scale, even: evenScale([...this.open, ...this.spans], from, to)};
    const wordsOf = (operation) => operationText(operation) +
      (isWrong(this.story, operation) && this.story.expected ? EXPECTED + this.story.expected : "");
    const extentOf = (operation, wide) => {
      const starts = Object.values(this.scales).map((each) => this.inside(each.x(operation.from), wide));
      return [Math.min(...starts), Math.max(...starts) + wide + GAP];
    };
    this.layout = lanesOf(this.story, this.nodes,
      {room: Math.min(width - this.left - 8, WIDEST_WORDS), widthOf: (text) => widthOf(text, WORDS), wordsOf, extentOf});
    this.walls = wallsOf(this.story, this.layout);
    this.draw();
  }

  // Glides to the other spacing, unless motion is unwelcome.
  space(even) {
    if (even === this.even) return;
    this.even = even;
    const begin = performance.now();
    const still = matchMedia("(prefers-reduced-motion: reduce)").matches;
    const frame = (now) => {
      if (this.even !== even) return;
      const past = still ? 1 : Math.min(Math.max(now - begin, 0) / GLIDE, 1);
      this.share = 1 - (1 - past) ** 3;
      this.draw();
      if (past < 1) requestAnimationFrame(frame);
    };
    frame(begin);
  }

  x(time) { return this.scale.x(time); }
  inside(x, wide) { return Math.max(Math.min(x, this.width - wide - 4), this.left); }
  isCrossed(box) { return this.arrows.some((arrow) => arrow && crosses([arrow.x1, arrow.y1, arrow.reach, arrow.y2], box)); }
  isFree(box) {
    return !this.isCrossed(box) && !this.taken.some((other) => overlap(box, other));
  }
  later(time) { return this.cursor !== null && time > this.cursor ? " later" : ""; }
  thing(key, time, kind, ...children) {
    return svg("g", {"data-key": key, class: `thing ${kind}${this.later(time)}${this.hot === key ? " hot" : ""}`}, children);
  }

  draw() {
    if (!this.width) return;
    const {scales, layout, story} = this;
    const [target, origin] = this.even ? [scales.even, scales.true] : [scales.true, scales.even];
    this.scale = this.share === 1 ? target : origin.towards(target, this.share);
    this.taken = [...layout.lanes.values()].map(({y}) => [0, y - 2, this.width, y + 2]);
    for (const [name, value] of [["width", this.width], ["height", layout.height], ["viewBox", `0 0 ${this.width} ${layout.height}`]]) {
      this.element.setAttribute(name, value);
    }
    this.arrows = story.messages.map((message) => this.arrow(message));
    this.homes = story.operations.map((operation, i) => this.home(operation, i));
    const operations = story.operations.map((operation, i) => this.operation(operation, i));  // their words take room first
    // The labels of the blamed messages take room first.
    const isBlamed = (i) => story.blamed?.includes(story.messages[i].number) ?? false;
    const messages = [...story.messages.keys()].sort((a, b) => isBlamed(b) - isBlamed(a));
    this.element.replaceChildren(
      svg("defs", {}, svg("pattern", {id: "hatch", width: 6, height: 6, patternUnits: "userSpaceOnUse", patternTransform: "rotate(45)"},
        svg("line", {y2: 6, class: "hatch"}))),
      ...this.lanes(), ...this.moments(), ...this.band(), ...this.faults(), ...this.axis(),
      ...messages.map((i) => this.message(story.messages[i], i, isBlamed(i))).filter(Boolean),
      ...this.lines(), ...operations,
      ...(this.cursor === null ? [] : [svg("line", {class: "cursor", x1: this.x(this.cursor), x2: this.x(this.cursor), y1: HEAD - 24, y2: layout.height})]));
  }

  // Solid where time runs, dotted where silence is folded away.
  lanes() {
    const {lanes, clients} = this.layout;
    const lane = (name, more, y, role) => {
      const parts = [svg("text", {x: 0, y: y + 4}, svg("tspan", {class: "name"}, name), more && !this.narrow ? ` ${more}` : "")];
      this.bursts.forEach(([from, to], i) => {
        const begin = i === 0 ? this.left : this.x(from);
        const end = i === this.bursts.length - 1 ? this.width : this.x(to);
        parts.push(svg("line", {x1: begin, x2: end, y1: y, y2: y}));
        if (i > 0) parts.push(svg("line", {class: "folded", x1: this.x(this.bursts[i - 1][1]), x2: begin, y1: y, y2: y}));
      });
      return svg("g", {class: `lane ${role}`}, parts);
    };
    return [...clients.map(({y, name, client, node}) => lane(name, `${name === client ? "" : client}${node ? ` at ${node}` : ""}`.trim(), y, "client")),
      ...[...lanes].map(([name, {y, role}]) => lane(name, "", y, role))];
  }

  axis() {
    const parts = [];
    this.bursts.forEach(([from, to], i) => {
      const x1 = this.x(from);
      const x2 = this.x(to);
      // The longest of the words that has room between the two.
      const text = (begin, end, ...words) => {
        const fitting = words.find((each) => widthOf(each, "12px") + 6 < end - begin);
        if (!fitting) return null;
        const [x, wide] = [(begin + end) / 2, widthOf(fitting, "12px")];
        return svg("g", {}, backing(x - wide / 2, HEAD - 22, wide, 12), svg("text", {x, y: HEAD - 12, "text-anchor": "middle"}, fitting));
      };
      if (to > from) {
        parts.push(svg("path", {class: "ruler", d: `M${x1 + 1} ${HEAD - 20}v8m0-4H${x2 - 1}m0-4v8`}), text(x1, x2, duration(to - from)));
      }
      if (i > 0) {
        const length = duration(from - this.bursts[i - 1][1]);
        parts.push(text(this.x(this.bursts[i - 1][1]), x1, `${length} later`, length));
      }
    });
    return parts.filter(Boolean);
  }

  // What the key could hold: the measure for what the operations showed.
  band() {
    const {values, subject} = this.story;
    if (!values.length) return [];
    const right = this.x(this.spans.reduce((latest, [, to]) => Math.max(latest, to), 0));
    const parts = values.map(({from, text, count}, i) => {
      const x = Math.max(this.x(from), this.left + 14);
      const width = (i + 1 < values.length ? this.x(values[i + 1].from) : right) - x;
      if (width < 1) return null;
      const words = [visible(text), `${count} values`].find((each) => widthOf(each, "650 15px") + 10 < width);
      return svg("g", {class: `band${this.later(from)}`}, svg("rect", {x, y: HEAD, width: Math.max(width - 1, 1), height: BAND - 4, rx: 3}),
        words ? svg("text", {x: x + 6, y: HEAD + 16}, words) : null);
    });
    return [svg("text", {x: 0, y: HEAD + 16}, svg("tspan", {class: "name"}, subject), this.narrow ? "" : " is"), ...parts.filter(Boolean)];
  }

  // Their numbers above, each as near to its instant as the others leave room.
  moments() {
    const {moments} = this.story;
    const pitch = Math.min(22, (this.width - 22) / moments.length);
    const places = moments.map(({time}) => this.x(time));
    for (let i = 1; i < places.length; ++i) places[i] = Math.max(places[i], places[i - 1] + pitch);
    let limit = this.width - 11;
    for (let i = places.length - 1; i >= 0; --i, limit -= pitch) places[i] = Math.min(places[i], limit);
    return moments.map((moment, i) => {
      const x = this.x(moment.time);
      // What a node did of its own is on its lane.
      const at = moment.kind === "wrong" && !this.story.operations.length ? this.layout.lanes.get(this.story.subject)?.y : undefined;
      return this.thing(`moment ${i}`, moment.time, `moment ${moment.kind}`,
        svg("path", {d: `M${places[i]} 20L${x} ${HEAD - 24}V${this.layout.height - 8}`}),
        svg("circle", {cx: places[i], cy: 11, r: 10}), svg("text", {x: places[i], y: 15, "text-anchor": "middle"}, i + 1),
        at === undefined ? null : svg("circle", {cx: x, cy: at, r: 6}));
    });
  }

  faults() {
    const hatched = (fault, number, y, name) => {
      const from = Math.max(this.x(fault.from), this.left);
      const to = fault.to >= this.end ? this.width : this.x(fault.to);
      const isTold = this.story.moments.some((moment) => moment.time === fault.from);
      const isFolded = !isTold && this.bursts.slice(1).some(([next], i) => fault.from >= this.bursts[i][1] && fault.to <= next);
      if (isFolded || to - from < 2) return null;
      const wide = widthOf(name, "12px");
      let x = from + 8;
      while (x + wide + 8 < to && this.isCrossed([x - 2, y - 7, x + wide + 2, y + 7])) x += 4;
      const words = x + wide + 8 < to ? [backing(x, y - 6, wide, 12), svg("text", {x, y: y + 4}, name)] : null;
      this.taken.push([from, y - 5, to, y + 5]);
      return this.thing(`fault ${number}`, fault.from, "fault", svg("rect", {x: from, y: y - 5, width: to - from, height: 10, fill: HATCH}), words);
    };
    const walls = this.walls.map((wall) => hatched(wall, wall.number, wall.y, this.story.faults[wall.number].name));
    const onNodes = this.story.faults.flatMap((fault, number) => {
      const nodes = fault.details.nodes ?? Object.keys(fault.details.clocks ?? {});
      return nodes.filter((node) => this.layout.lanes.has(node))
        .map((node) => hatched(fault, number, this.layout.lanes.get(node).y, fault.name));
    });
    return [...walls, ...onNodes].filter(Boolean);
  }

  // The box of an operation's words if they start above its bar, with a margin that other words keep out of.
  home(operation, i) {
    const {y, lines, lift} = this.layout.rows[i];
    const wide = Math.max(...lines.map(({text}) => widthOf(text, WORDS)));
    const at = this.inside(this.x(operation.from), wide);
    return [at - GAP, y - 11 - lift - 18 * lines.length, at + wide + GAP, y - 12 - lift];
  }

  operation(operation, i) {
    const {y, lines, lift} = this.layout.rows[i];
    const wrong = isWrong(this.story, operation);
    const x = this.x(operation.from);
    const width = Math.max(this.x(operation.to) - x, 4);
    const tall = operation.end === "fail" ? 5 : 10;  // not by colour alone
    const [left, top, right, bottom] = this.homes[i];
    const wide = right - left - 2 * GAP;
    // Above the start of the bar, or as near to it as the arrows and the words of other operations leave room.
    const isFree = (start) => this.isFree([start - 2, top, start + wide + 2, bottom]) &&
      !this.homes.some((other, j) => j !== i && overlap([start, top, start + wide, bottom], other));
    const starts = Array.from({length: 2 * Math.ceil((wide + width) / 8) + 4}, (_, step) => this.inside(x + (step % 2 ? -4 : 4) * step, wide));
    const at = starts.filter((start) => start + wide > x - 16 && start < x + width + 16).find(isFree) ?? left + GAP;
    this.homes[i] = [at - GAP, top, at + wide + GAP, bottom];
    const ownLength = operationText(operation).length;  // behind it comes what it should have shown
    const words = lines.map(({text, begin}, number) => {
      const base = top + 13 + 18 * number;
      this.taken.push([at, base - 13, at + wide, base + 4]);
      const [own, soft] = [ownLength, ownLength + EXPECTED.length].map((end) => Math.max(end - begin, 0));
      const part = (kind, words) => words ? svg("tspan", {class: kind}, words) : null;
      return svg("text", {class: "halo", x: at, y: base}, text.slice(0, own), part("soft", text.slice(own, soft)), part("right", text.slice(soft)));
    });
    return this.thing(`operation ${i}`, operation.from, `operation ${operation.end}${wrong ? " wrong" : ""}`,
      svg("rect", {x, y: y - tall, width, height: tall, rx: 2}),
      // It only waited while silence is folded away.
      this.bursts.slice(1).map(([next], number) => [this.bursts[number][1], next]).filter(([from, to]) => operation.from <= from && to <= operation.to)
        .map(([from, to]) => svg("path", {class: "waits", d: `M${this.x(from)} ${y - tall / 2}H${this.x(to)}`})),
      backing(at, top + 2, wide, bottom - top - 1), words);
  }

  // The line of a message, from (x1, y1) to (reach, y2). Returns null if the picture does not have the message.
  arrow(message) {
    const [x1, x2] = [this.x(message.sent), this.x(Math.max(message.ended, message.sent))];
    const y1 = placeOf(message.from, message.to, message.sent, message.call, this.story, this.layout);
    const y2 = placeOf(message.to, message.from, message.ended, message.call, this.story, this.layout);
    if (message.sent >= this.end || y1 === undefined || y2 === undefined) return null;
    const isLate = message.fate !== "lost" && message.ended > this.end;  // still in flight at the failure
    const arrived = message.fate === "taken" && !isLate;
    // A message that is dropped at once still gets a short arrow.
    const reach = isLate ? this.width + 40 : arrived || x2 - x1 > 8 ? x2 : x1 + 24 * Math.sign(this.width - x1 - 30);
    return {x1, y1, x2, y2, reach, isLate, arrived};
  }

  message(message, i, blamed) {
    if (!this.arrows[i]) return null;
    const {x1, y1, x2, y2, reach, isLate, arrived} = this.arrows[i];
    const role = (name) => this.layout.lanes.get(name)?.role ?? "client";
    const ofClient = role(message.from) === "client" || role(message.to) === "client";
    const answered = ofClient && this.story.operations.find(({client, to}) => client === message.to && message.ended === to);
    const wrong = answered && isWrong(this.story, answered);
    const says = answered && (message.port || message.news);
    const wall = this.walls.find(({from, to, y}) => from <= message.ended && message.sent <= to && (y - y1) * (y - y2) < 0);
    const share = arrived ? 1 : wall && message.reason === "partition" ? (wall.y - y1) / (y2 - y1) : 0.6;
    const [x, y] = [x1 + (reach - x1) * share, y1 + (y2 - y1) * share];
    const angle = Math.atan2(y2 - y1, reach - x1) * 180 / Math.PI;
    const end = arrived ? svg("path", {class: "head", transform: `translate(${x2} ${y2}) rotate(${angle})`, d: "M0 0l-8-3.5v7z"})
      : [svg("line", {class: "ghost", x1: x, y1: y, x2: reach, y2}), isLate ? null : svg("path", {class: "cross", d: `M${x - 5} ${y - 5}l10 10m0-10l-10 10`})];
    if (!arrived) this.taken.push([x - 7, y - 7, x + 7, y + 7]);
    const together = this.story.messages.filter((other) => other.from === message.from && other.sent === message.sent);
    const isMany = together.length > 3 && together[0] !== message;  // of a fan one is named
    const labelled = blamed || wrong || says || (!ofClient && !isMany && this.story.messages.length <= LEFT_OUT);
    const label = message.port ? packetLabel(message) : message.label;
    return this.thing(`message ${i}`, message.sent, `message${ofClient ? " client" : ""}${wrong ? " wrong" : ""}${arrived || isLate ? "" : " lost"}${blamed ? " blamed" : ""}`,
      svg("line", {class: "reach", x1, y1, x2: x, y2: y}), svg("line", {x1, y1, x2: x, y2: y}), end,
      wrong || says ? svg("circle", {class: "answer", cx: x1, cy: y1, r: 6}) : null,
      labelled && label ? this.label(visible(label), ofClient || blamed, x1, y1, reach, y2) : null);
  }

  // Next to its arrow, where it covers nothing and no arrow crosses it; else it is left to the bubble.
  label(text, isBold, x1, y1, x2, y2) {
    const wide = widthOf(text, isBold ? `600 ${LABEL}` : LABEL);
    // A flat arrow needs more distance to pass above or below the text.
    const aside = wide / 2 + 6 + Math.min(8 * Math.abs((x2 - x1) / (y2 - y1 || 1)), 60);
    const places = [0.5, 0.4, 0.6, 0.3, 0.7, 0.2, 0.8, 0.1, 0.9].flatMap((share) => {
      const [x, y] = [x1 + share * (x2 - x1), y1 + share * (y2 - y1)];
      return [[x + aside, y], [x - aside, y], [x, y - 12], [x, y + 12]];
    });
    for (const [wanted, y] of places) {
      const x = Math.max(Math.min(wanted, this.width - wide / 2 - 2), this.left + wide / 2);
      const box = [x - wide / 2 - 2, y - 7, x + wide / 2 + 2, y + 7];
      if (!this.isFree(box)) continue;
      this.taken.push(box);
      return svg("text", {class: "halo label", x, y: y + 4, "text-anchor": "middle"}, text);
    }
    return null;
  }

  // Dots where the lines were logged that are worth reading.
  lines() {
    const first = this.spans.reduce((least, [from]) => Math.min(least, from), Infinity);
    return this.story.lines.map((line, i) => {
      if (!line.rare || line.time < first || !this.layout.lanes.has(line.node)) return null;
      const told = this.story.moments.some((moment) => moment.kind === "log" && moment.time === line.time);
      return this.thing(`line ${i}`, line.time, "line",
        svg("circle", {cx: this.x(line.time), cy: this.layout.lanes.get(line.node).y, r: told ? 6 : 3.5}));
    }).filter(Boolean);
  }

  // Where the bubble of a thing points to.
  placeOfKey(key, time) {
    const box = this.element.querySelector(`[data-key="${key}"]`)?.getBBox();
    return {x: this.x(time), y: box ? box.y + box.height : HEAD};
  }
}
