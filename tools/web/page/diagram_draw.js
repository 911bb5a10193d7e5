// One frame of the space-time diagram. Lines of one colour are one path, since a frame may have some thousands.
import {colour, seconds} from "./dom.js";
import {isPacket, ratesOf} from "./tiles.js";

const KINDS = ["server", "client", "service", "error", "lost"];
const FEW = 400;      // messages that have arrow heads
const VERY_FEW = 60;  // and words
const MAX_PER_PIXEL = 1;  // messages; with more, arrows merge into stripes, so only the rate is shown
const SHARES = {server: 4, service: 2, client: 1};
const TYPES = ["", "ok", "fail", "info"];

export class Painter {
  constructor(diagram, head) {
    this.diagram = diagram;
    this.head = head;
    this.axis = 0;    // pixels at the left, for the names of lanes
    this.drawn = [];  // messages, where they are: for the pointer
    this.inWindow = [];  // the same, also where only their rate is drawn
    this.bars = [];   // operations
    this.isPacket = diagram.overview.types.map(isPacket);
    this.readColours();
  }

  readColours() {
    this.colours = Object.fromEntries(["page", "text", "dim", "line", "fault", "ok", "info", "fail", "server", "client", "service",
      "error", "lost", "accent"].map((name) => [name, colour(name)]));
  }

  draw() {
    const d = this.diagram;
    const c = d.canvas.getContext("2d");
    this.c = c;
    c.setTransform(d.ratio, 0, 0, d.ratio, 0, 0);
    c.fillStyle = this.colours.page;
    c.fillRect(0, 0, d.width, d.height);
    c.font = "11px ui-monospace, Menlo, Consolas, 'DejaVu Sans Mono', monospace";
    this.places();
    const parts = d.tiles.window(d.view.from, d.view.to);
    this.faults();
    this.grid();
    const places = this.inWindow = d.alone ? this.chainPlaces() : this.tilePlaces(parts);
    this.showsRate = !d.alone && places.length * parts.stride > MAX_PER_PIXEL * d.width;
    if (!d.alone && (this.showsRate || parts.stride > 1)) this.density(parts);
    this.operations();
    this.messages(this.showsRate ? [] : places);
    this.events();
    this.chain();
    this.faultNames();
    this.cursor();
    this.names();
    this.note(parts);
  }

  places() {
    const {shown, width, height} = this.diagram;
    this.axis = Math.min(Math.ceil(Math.max(0, ...shown.map((lane) => this.c.measureText(lane.name).width))) + 12, width / 3);
    // Many clients leave the nodes room.
    const servers = shown.filter((lane) => lane.role === "server").length;
    // Those that talk over sockets have half of it at least.
    const least = this.isPacket.includes(true) ? (shown.length - servers) / Math.max(servers, 1) : 0;
    const shares = shown.map((lane) => shown.length <= 14 ? 1 : lane.role === "server" ? Math.max(SHARES.server, least) : SHARES[lane.role]);
    const unit = (height - this.head - 8) / Math.max(shares.reduce((sum, share) => sum + share, 0), 1);
    this.gap = unit;
    let top = this.head;
    this.y = new Map(shown.map((lane, i) => [lane, (top += shares[i] * unit) - shares[i] * unit / 2]));
  }

  faults() {
    const {c, diagram: d} = this;
    c.fillStyle = this.colours.fault;
    for (const fault of d.run.faults) {
      const x = Math.max(d.x(fault.from), this.axis);
      const end = Math.min(d.x(fault.to), d.width);
      if (end < this.axis || x > d.width) continue;
      c.globalAlpha = 0.1;
      c.fillRect(x, this.head, Math.max(end - x, 1), d.height);
      c.globalAlpha = 1;
    }
  }

  // Over whatever else is there.
  faultNames() {
    const {c, diagram: d} = this;
    let free = this.axis;
    for (const fault of d.run.faults) {
      const x = Math.max(d.x(fault.from), this.axis);
      if (x < free || Math.min(d.x(fault.to), d.width) - x <= 14) continue;
      this.halo(fault.name, x + 2, this.head + 12, this.colours.fault);
      free = x + c.measureText(fault.name).width + 8;
    }
  }

  halo(text, x, y, fill) {
    const {c} = this;
    c.lineWidth = 3;
    c.strokeStyle = this.colours.page;
    c.fillStyle = fill;
    c.strokeText(text, x, y);
    c.fillText(text, x, y);
    c.lineWidth = 1;
  }

  grid() {
    const {c, diagram: d} = this;
    const span = d.view.to - d.view.from;
    const rough = span / Math.max(d.width / 110, 2);
    const decade = 10 ** Math.floor(Math.log10(rough));
    const step = Math.max([1, 2, 5, 10].find((times) => times * decade >= rough) * decade, 1);
    c.strokeStyle = this.colours.line;
    c.fillStyle = this.colours.dim;
    c.lineWidth = 1;
    c.beginPath();
    for (let t = Math.ceil(d.view.from / step) * step; t < d.view.to; t += step) {
      const x = Math.round(d.x(t)) + 0.5;
      c.moveTo(x, 4);
      c.lineTo(x, d.height);
      c.fillText(seconds(Math.round(t)), x + 4, 15);
    }
    c.stroke();
    c.strokeStyle = this.colours.dim;
    c.globalAlpha = 0.6;
    c.beginPath();
    for (const y of this.y.values()) {
      c.moveTo(this.axis, y);
      c.lineTo(d.width, y);
    }
    c.stroke();
    c.globalAlpha = 1;
  }

  // Where not all messages are drawn: how many there are, as the width of a band around the sender's line.
  density(parts) {
    const {c, diagram: d} = this;
    const rates = ratesOf(parts, d.laneOf).filter(({lane}) => this.y.has(lane));
    const most = rates.reduce((highest, {rate}) => Math.max(highest, rate), 0);
    c.fillStyle = this.colours.accent;
    this.peak = most * 1e9;  // messages per second of one lane
    c.globalAlpha = this.showsRate ? 0.6 : 0.22;
    for (const {lane, from, to, rate} of rates) {
      // In whole pixels, which are filled several times as fast.
      const x = Math.round(d.x(from));
      const width = Math.round(d.x(to)) - x;
      if (x > d.width || x + width < this.axis) continue;
      const half = Math.max(Math.round(rate / most * this.gap * 0.4), 1);
      c.fillRect(x, Math.round(this.y.get(lane)) - half, Math.max(width, 1), 2 * half);
    }
    c.globalAlpha = 1;
  }

  operations() {
    const {c, diagram: d} = this;
    this.bars = [];
    const {list, latestEnds} = d.run.calls;
    const byThread = new Map(d.shown.filter((lane) => lane.thread >= 0).map((lane) => [lane.thread, this.y.get(lane)]));
    const byName = new Map(d.shown.filter((lane) => lane.f !== undefined).map((lane) => [lane.f, this.y.get(lane)]));
    const rightmost = new Map();
    const height = Math.max(Math.round(Math.min(this.gap * 0.4, 14)), 3);
    for (let i = firstAtLeast(latestEnds, d.view.from); i < list.length; ++i) {
      const call = list[i];
      if (call.from > d.view.to) break;
      const y = byName.get(call.f) ?? byThread.get(call.process % d.run.concurrency);
      if (y === undefined || call.to < d.view.from) continue;
      const x = Math.round(d.x(call.from));
      const width = Math.max(Math.round(d.x(call.to)) - x, 2);
      // Within a pixel of the one before on this line, nothing more is to be seen.
      if (x + width < (rightmost.get(y) ?? -1) + 1) continue;
      rightmost.set(y, x + width);
      this.bars.push({call, x, y: Math.round(y - height / 2), width, height});
    }
    c.globalAlpha = 0.65;
    TYPES.forEach((name, type) => {
      c.fillStyle = this.colours[name];
      for (const bar of this.bars) if (bar.call.type === type) c.fillRect(bar.x, bar.y, bar.width, bar.height);
    });
    c.globalAlpha = 1;
    const selected = this.bars.find(({call}) => call.invoke === d.view.operation);
    if (!selected) return;
    c.fillStyle = this.colours[TYPES[selected.call.type]];
    c.strokeStyle = this.colours.text;
    c.fillRect(selected.x, selected.y, selected.width, selected.height);
    c.strokeRect(selected.x - 1.5, selected.y - 1.5, selected.width + 3, selected.height + 3);
  }

  kindOf(type, fate, source, target) {
    if (fate === 1) return "lost";
    if (this.diagram.overview.types[type] === "error") return "error";
    if (source.role === "client" || target.role === "client") return "client";
    return source.role === "service" || target.role === "service" ? "service" : "server";
  }

  // Where a message is on the canvas.
  place(number, sent, ended, from, to, type, fate) {
    const d = this.diagram;
    const sourceLane = d.laneOf[from];
    const targetLane = d.laneOf[to];
    const y1 = this.y.get(sourceLane);
    let y2 = this.y.get(targetLane);
    if (y1 === undefined || y2 === undefined) return null;
    const x1 = d.x(sent);
    let x2 = d.x(ended);
    if (sourceLane === targetLane) y2 = y1 + Math.min(18, this.gap / 2);
    else if (fate === 2) [x2, y2] = [x1 + 8, y1 + Math.sign(y2 - y1) * Math.min(this.gap / 2, 40)];
    return {number, x1, y1, x2, y2, type, fate, sourceLane, targetLane, kind: this.kindOf(type, fate, sourceLane, targetLane)};
  }

  messages(places) {
    const {c, diagram: d} = this;
    this.drawn = places;
    c.lineWidth = 1;
    c.globalAlpha = d.chain.size ? 0.25 : this.drawn.length > FEW ? 0.45 : 0.85;
    for (const kind of KINDS) {
      c.strokeStyle = c.fillStyle = this.colours[kind];
      c.setLineDash(kind === "lost" ? [4, 3] : []);
      c.beginPath();
      for (const m of this.drawn) {
        if (m.kind !== kind) continue;
        c.moveTo(m.x1, m.y1);
        c.lineTo(m.x2, m.y2);
      }
      c.stroke();
      c.setLineDash([]);
      if (this.drawn.length > FEW && kind !== "lost") continue;
      for (const m of this.drawn) if (m.kind === kind) this.tipOf(m);
    }
    this.words = [];
    if (this.drawn.length <= VERY_FEW) for (const m of this.drawn) this.word(m);
    c.globalAlpha = 1;
  }

  tilePlaces(parts) {
    const d = this.diagram;
    const places = [];
    const seen = new Set();
    this.passing = 0;  // packets that are under way before the window and after it
    for (const {tile} of parts) {
      for (let i = 0; i < tile.count; ++i) {
        const reaches = tile.ended[i] >= d.view.from && tile.sent[i] <= d.view.to;
        if (!reaches || 2 ** tile.level[i] < parts.stride || seen.has(tile.number[i])) continue;
        seen.add(tile.number[i]);
        if (this.isPacket[tile.type[i]] && tile.sent[i] < d.view.from && tile.ended[i] > d.view.to) {
          ++this.passing;
          continue;
        }
        const m = this.place(tile.number[i], tile.sent[i], tile.ended[i], tile.source[i], tile.target[i], tile.type[i], tile.fate[i]);
        if (m) places.push(m);
      }
    }
    return places;
  }

  tipOf(m) {
    const c = this.c;
    c.beginPath();
    if (m.fate === 1) {
      for (const side of [-1, 1]) {
        c.moveTo(m.x2 - 4, m.y2 - 4 * side);
        c.lineTo(m.x2 + 4, m.y2 + 4 * side);
      }
      c.stroke();
      return;
    }
    const angle = Math.atan2(m.y2 - m.y1, m.x2 - m.x1);
    c.moveTo(m.x2, m.y2);
    c.lineTo(m.x2 - 7 * Math.cos(angle - 0.4), m.y2 - 7 * Math.sin(angle - 0.4));
    c.lineTo(m.x2 - 7 * Math.cos(angle + 0.4), m.y2 - 7 * Math.sin(angle + 0.4));
    c.fill();
  }

  // What a message is, where no other word is in the way.
  word(m) {
    const text = this.diagram.overview.types[m.type].slice(0, 24);
    const x = m.x1 + (m.x2 - m.x1) * 0.3;
    const y = m.y1 + (m.y2 - m.y1) * 0.3 - 3;
    const right = x + this.c.measureText(text).width;
    if (this.words.some((other) => Math.abs(other.y - y) < 11 && x < other.right && other.x < right)) return;
    this.words.push({x, y, right});
    this.halo(text, x, y, this.colours[m.kind]);
  }

  // Starts, deaths and findings of nodes.
  events() {
    const {c, diagram: d} = this;
    let phase = -Infinity;
    for (const event of d.overview.events) {
      if (event.time < d.view.from || event.time > d.view.to || event.kind === "fault") continue;
      const x = d.x(event.time);
      if (event.kind === "phase") {
        c.fillStyle = this.colours.dim;
        c.fillRect(x, this.head, 1, d.height);
        if (x > phase + 60) this.halo(event.text, x + 4, d.height - 4, this.colours.dim);
        phase = x;
        continue;
      }
      const y = this.y.get(d.laneOf[event.node]);
      if (y === undefined) continue;
      c.fillStyle = this.colours[event.kind === "start" ? "ok" : "fail"];
      c.beginPath();
      c.arc(x, y, event.kind === "hold" ? 2 : 4, 0, 7);
      c.fill();
    }
  }

  chainPlaces() {
    return [...this.diagram.chain.values()].map((m) => this.place(m.number, m.sent, m.ended, m.from, m.to, m.type, m.fate)).filter(Boolean);
  }

  // What is selected and what belongs to it, over everything else.
  chain() {
    const {c, diagram: d} = this;
    const marked = this.chainPlaces();
    if (marked.length) this.words = [];  // its own go before the others
    c.lineWidth = 2;
    for (const m of marked) {
      c.strokeStyle = c.fillStyle = this.colours[m.kind];
      c.beginPath();
      c.moveTo(m.x1, m.y1);
      c.lineTo(m.x2, m.y2);
      c.stroke();
      this.tipOf(m);
      if (marked.length <= VERY_FEW) this.word(m);
      if (!this.drawn.some((other) => other.number === m.number)) this.drawn.push(m);
    }
    c.lineWidth = 3;
    for (const m of [...this.drawn, ...this.selected()]) {
      if (m.number !== d.view.message && m.number !== d.hovered) continue;
      c.strokeStyle = c.fillStyle = this.colours.accent;
      c.beginPath();
      c.moveTo(m.x1, m.y1);
      c.lineTo(m.x2, m.y2);
      c.stroke();
      this.tipOf(m);
    }
    c.lineWidth = 1;
  }

  // The selected message, which may not be among those that are drawn.
  selected() {
    const m = this.diagram.run.selected;
    if (!m || m.number !== this.diagram.view.message) return [];
    const endpoints = this.diagram.overview.endpoints;
    const end = (name) => endpoints.findIndex((endpoint) => endpoint.name === name);
    const fate = {taken: 0, lost: 1}[m.fate] ?? 2;
    return [this.place(m.number, m.sent, m.ended, end(m.from), end(m.to), this.diagram.overview.types.indexOf(m.type), fate)].filter(Boolean);
  }

  cursor() {
    const {c, diagram: d} = this;
    if (d.view.cursor === null) return;
    const x = d.x(d.view.cursor);
    if (x < this.axis || x > d.width) return;
    const text = seconds(d.view.cursor).slice(0, 11);
    const width = c.measureText(text).width + 6;
    const left = Math.min(x, d.width - width);
    c.fillStyle = this.colours.accent;
    c.fillRect(x - 0.5, 3, 1, d.height);
    c.fillRect(left, 3, width, 16);
    c.fillStyle = this.colours.page;
    c.fillText(text, left + 3, 15);
  }

  names() {
    const {c, diagram: d} = this;
    c.fillStyle = this.colours.page;
    c.fillRect(0, 0, this.axis, d.height);
    let last = -Infinity;
    for (const [lane, y] of this.y) {
      if (y < last + 11) continue;
      c.fillStyle = this.colours[lane.role];
      c.fillText(lane.name, 4, y + 4, this.axis - 8);
      last = y;
    }
    c.fillStyle = this.colours.line;
    c.fillRect(this.axis - 1, 0, 1, d.height);
  }

  // Below the diagram. While it moves, ten times a second are enough: new words cost a layout of the page.
  note(parts) {
    const d = this.diagram;
    d.canvas.dataset.ready = parts.waiting ? "0" : "1";
    this.parts = parts;
    this.noting ??= setTimeout(() => {
      this.noting = null;
      this.write(this.parts);
    }, this.said ? 100 : 0);
  }

  write({stride, waiting}) {
    const d = this.diagram;
    const text = d.tiles.failure ? d.tiles.failure.message
      : `${[Math.max(d.view.from, 0), d.view.to].map((ns) => seconds(ns, d.view.to - d.view.from > 1e8 ? 3 : 6)).join(" to ")}` +
        (d.alone ? `; showing only the messages of op ${d.view.operation}`
          : this.showsRate ? `; the bands show how many messages each lane sends, up to ${Number(this.peak.toPrecision(2))} per second; zoom in to see them`
            : stride > 1 ? `; showing 1 in ${stride} messages (the bands show the message rate); zoom in to see all` : "; showing all messages") +
        (this.passing && !d.alone && !this.showsRate ? `; ${this.passing * stride} packets are hidden because they are in flight for this whole range` : "") +
        (waiting ? " ..." : "");
    if (text !== this.said) d.note.textContent = this.said = text;
  }
}

// The first place in a sorted array with a value of at least `value`.
function firstAtLeast(sorted, value) {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (sorted[middle] < value) low = middle + 1;
    else high = middle;
  }
  return low;
}
