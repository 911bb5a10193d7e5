// Latency and rate over time, by uPlot: they share their time axis and the cursor with the diagram; a drag shows that time in
// it, a click sets the cursor.
import {colour, el, outcomeText, replace, svg, visible} from "./dom.js";

const HEIGHTS = {"latency-raw": 420, rate: 200};
const TYPES = [["ok", 1], ["info", 3], ["fail", 2]];
const FEW = 10;  // operations: of fewer only their latencies are drawn
const DASHES = [[], [7, 4], [2, 3]];  // by outcome

// The colour of the operation with this number. The golden angle keeps any number of hues apart.
function hue(f) { return `hsl(${(210 + 137.5 * f) % 360} 70% 48%)`; }

export class Charts {
  constructor(run, uPlot) {
    this.uPlot = uPlot;
    this.run = run;
    this.plots = [];
    this.places = el("div", {class: "charts"});
    this.element = el("section", {id: "charts"}, el("h2", {}, "Latency and rate"), this.places,
      el("p", {class: "quiet"}, "Drag over a time range to see its messages. Click to set the time cursor. Shaded areas are faults.",
        run.calls.stride > 1 ? ` Showing 1 in ${run.calls.stride} operations.` : ""));
    run.view.on("cursor window", () => this.plots.forEach((plot) => this.mark(plot)));
    // Of charts that are out of sight nothing is moved.
    this.seen = new IntersectionObserver((places) => places.forEach(({target, isIntersecting}) => {
      const plot = this.plots.find((each) => each.root.parentElement === target);
      if (!plot) return;
      plot.isSeen = isIntersecting;
      this.mark(plot);
    }));
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => this.draw());
    new ResizeObserver(() => this.resize()).observe(this.places);
    requestAnimationFrame(() => this.draw());
  }

  draw() {
    this.seen.disconnect();
    for (const plot of this.plots) plot.destroy();
    this.plots = [];
    if (!this.run.calls.list.length) {
      replace(this.places, el("p", {class: "quiet"}, "No operation was invoked."));
      return;
    }
    replace(this.places);
    this.latencyRaw();
    if (this.run.calls.list.length < FEW) return;
    this.rate();
  }

  plot(id, title, data, series, y) {
    const {run} = this;
    const place = el("div", {class: "chart", id});
    this.places.append(place);
    const axis = {stroke: colour("dim"), grid: {stroke: colour("line"), width: 1}, ticks: {stroke: colour("line")}, font: "11px sans-serif"};
    const plot = new this.uPlot({
      title, width: place.clientWidth || 320, height: HEIGHTS[id], series: [{label: "time, s"}, ...series],
      scales: {x: {time: false, range: [0, run.overview.end / 1e9]}, y},
      axes: [axis, {...axis, size: 60, values: (u, values) => values.map((v) => v === null ? "" : Number(v.toPrecision(6)).toString())}],
      legend: {show: series.length > 1, live: false},
      cursor: {drag: {x: true, y: false, setScale: false}, points: {show: false}, sync: {key: "gyre"}},
      hooks: {
        drawClear: [(u) => this.shade(u)],
        draw: [(u) => this.mark(u)],
        setSelect: [(u) => this.selected(u)],
        ready: [(u) => u.over.addEventListener("click", (e) => this.clicked(u, e))],
      },
    }, data, place);
    // uPlot's legend does not show dashes.
    place.querySelectorAll(".u-marker").forEach((marker, i) => series[i]?.dash && marker.append(svg("svg", {width: 26, height: 12, display: "block"},
      svg("path", {d: "M0 6h26", stroke: series[i].stroke, "stroke-width": 2, "stroke-dasharray": series[i].dash.join(" ")}))));
    this.plots.push(plot);
    this.seen.observe(place);
  }

  shade(u) {
    const c = u.ctx;
    c.save();
    c.fillStyle = colour("fault");
    c.globalAlpha = 0.13;
    for (const fault of this.run.faults) {
      const x = u.valToPos(fault.from / 1e9, "x", true);
      c.fillRect(x, u.bbox.top, Math.max(u.valToPos(fault.to / 1e9, "x", true) - x, 1), u.bbox.height);
    }
    c.restore();
  }

  // The cursor and the diagram's window, as elements over the chart: they move with each frame of a drag, and drawing the
  // charts again would take longer than a frame.
  mark(u) {
    const {view} = this.run;
    if (u.marks && !u.isSeen) return;
    if (!u.marks) {
      u.marks = ["window", "cursor"].map((name) => el("div", {class: `mark-${name}`}));
      u.over.append(...u.marks);
    }
    const [shown, cursor] = u.marks;
    const wide = u.bbox.width / (window.devicePixelRatio || 1);  // as an element's own width it would cost a layout each time
    const x = (ns) => Math.min(Math.max(u.valToPos(ns / 1e9, "x"), 0), wide);
    const part = view.from > 0 || view.to < view.end;
    shown.style.display = part ? "" : "none";
    shown.style.left = `${x(view.from)}px`;
    shown.style.width = `${Math.max(x(view.to) - x(view.from), 2)}px`;
    cursor.style.display = view.cursor === null ? "none" : "";
    if (view.cursor !== null) cursor.style.left = `${x(view.cursor)}px`;
  }

  selected(u) {
    if (u.select.width < 4) return;
    const from = u.posToVal(u.select.left, "x") * 1e9;
    const to = u.posToVal(u.select.left + u.select.width, "x") * 1e9;
    u.setSelect({left: 0, width: 0, top: 0, height: 0}, false);
    this.dragged = true;
    this.run.view.setWindow(from, to);
  }

  clicked(u, e) {
    if (this.dragged) {
      this.dragged = false;
      return;
    }
    const t = u.posToVal(e.offsetX, "x") * 1e9;
    this.run.view.setCursor(t);
    if (t < this.run.view.from || t > this.run.view.to) this.run.view.centre(t);
  }

  seconds(call) { return call.from / 1e9; }
  latency(call) { return Math.max((call.to - call.from) / 1e6, 1e-6); }
  ended() { return this.run.calls.list.filter((call) => call.completion >= 0); }

  latencyRaw() {
    const calls = this.ended();
    const data = [calls.map((call) => this.seconds(call)),
      ...TYPES.map(([, type]) => calls.map((call) => call.type === type ? this.latency(call) : null))];
    this.plot("latency-raw", "Latency of each operation", data, TYPES.map(([name]) => ({label: `${outcomeText(name)}, ms`, stroke: colour(name), paths: () => null,
      points: {show: true, size: 4, width: 0, fill: colour(name)}})), {distr: 3, range: decades});
  }

  // Second by second, or coarser where the run is long.
  buckets() {
    const calls = this.ended();
    const end = Math.max(...calls.map((call) => call.to)) / 1e9;
    const width = Math.max(1, Math.ceil(end / 240));
    return {calls, width, count: Math.floor(end / width) + 1};
  }

  x(width, count) { return Array.from({length: count}, (_, i) => (i + 0.5) * width); }

  rate() {
    const {calls, width, count} = this.buckets();
    const series = [];
    const data = [this.x(width, count)];
    this.run.calls.f.forEach((name, f) => {
      for (const [title, type] of TYPES) {
        const by = new Array(count).fill(0);
        let any = false;
        for (const call of calls) {
          if (call.f !== f || call.type !== type) continue;
          by[Math.floor(call.to / 1e9 / width)] += this.run.calls.stride / width;
          any = true;
        }
        if (!any) continue;
        data.push(by);
        series.push({label: `${visible(name)} ${outcomeText(title)}, 1/s`, stroke: hue(f), width: 1.5, dash: DASHES[type - 1], points: {show: false}});
      }
    });
    this.plot("rate", "Completed operations per second", data, series, {range: (u, least, most) => [0, Math.max(most * 1.05, 1)]});
  }

  resize() {
    for (const plot of this.plots) {
      const width = plot.root.parentElement.clientWidth;
      if (width > 0 && width !== plot.width) plot.setSize({width, height: plot.height});
    }
  }
}

// A logarithmic axis in whole decades.
function decades(u, least, most) {
  if (!(most > 0)) return [0.1, 1];
  const low = 10 ** Math.floor(Math.log10(least));
  return [low, Math.max(10 ** Math.ceil(Math.log10(most)), low * 10)];
}
