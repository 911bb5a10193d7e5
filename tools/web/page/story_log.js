// What the nodes logged around a failure, merged, with its moments as headings. Rare lines are shown; common ones fold away
// between them, and unfold by a click. So do the packets of real servers.
import {el, replace, visible} from "./dom.js";
import {aboutMessage} from "./story_events.js";

export class StoryLog {
  // `choose(time)`: a line or a moment was clicked.
  constructor(story, choose) {
    this.story = story;
    this.choose = choose;
    this.unfolded = new Set();
    const title = story.traffic.length ? "Node logs and packets" : "Node logs";
    this.list = el("ol", {class: "merged", tabindex: "0", "aria-label": title});
    this.element = el("section", {class: "story-log", "aria-label": title}, el("h2", {}, title), this.list);
    this.draw();
  }

  get isEmpty() { return this.story.lines.length === 0 && this.story.traffic.length === 0; }

  draw() {
    const rows = [];
    let common = [];
    const fold = () => {
      if (common.length) rows.push(...this.folded(common));
      common = [];
    };
    let next = 0;
    const {moments, lines} = this.story;
    const headings = (until) => {
      for (; next < moments.length && moments[next].time <= until; ++next) {
        if (moments[next].kind === "log") continue;  // its line has the number
        fold();
        rows.push(this.heading(moments[next], next));
      }
    };
    const parts = [...this.story.traffic];
    const packets = (until) => {  // of the parts that began before
      for (; parts.length && parts[0].from < until; parts.shift()) {
        headings(parts[0].from);
        fold();
        rows.push(...this.packets(parts[0]));
      }
    };
    for (const line of lines) {
      if (line.time !== undefined) packets(line.time);
      if (line.time !== undefined) headings(line.time - 1);
      if (line.rare) fold();
      if (line.rare) rows.push(this.line(line));
      else common.push(line);
    }
    packets(Infinity);
    headings(Infinity);
    fold();
    this.element.classList.toggle("few", rows.length < 8);
    replace(this.list, rows);
  }

  heading(moment, i) {
    return el("li", {class: "heading", "data-time": moment.time}, el("button", {onclick: () => this.choose(moment.time)},
      el("span", {class: `badge ${moment.kind}`}, i + 1), el("span", {}, visible(moment.text))));
  }

  line(line) {
    const number = this.story.moments.findIndex((moment) => moment.kind === "log" && moment.time === line.time && moment.node === line.node);
    return el("li", {class: line.rare ? "rare" : "common", "data-time": line.time, onclick: () => this.choose(line.time)},
      el("time", {}, (line.time / 1e9).toFixed(3)), el("b", {}, line.node),
      el("span", {title: line.meaning ? visible(line.text) : null}, number < 0 ? null : el("span", {class: "badge log"}, number + 1),
        visible(line.meaning || line.text)));
  }

  // A button that unfolds what has the key, or folds it again.
  folder(key, text) {
    const isOpen = this.unfolded.has(key);
    const toggle = () => {
      if (!this.unfolded.delete(key)) this.unfolded.add(key);
      this.draw();
    };
    return el("li", {class: "fold"}, el("button", {"aria-expanded": String(isOpen), onclick: toggle}, text));
  }

  // What nodes sent from one moment to the next: packets of the picture and rare ones, and how many others there were.
  packets({from, to, rare, packets, directions}) {
    const isFirst = from === this.story.traffic[0].from;
    const own = this.story.messages.filter((message) => message.port && message.sent < to && (isFirst || message.sent >= from));
    const shown = [...own, ...rare].sort((a, b) => a.sent - b.sent);
    const count = packets + shown.length;
    const key = `packets ${from}`;
    if (!count) return [];
    const folder = this.folder(key, `${count} ${count === 1 ? "packet" : "packets"} between nodes`);
    if (!this.unfolded.has(key)) return [folder];
    const single = shown.map((message) => el("li", {class: "packet", "data-time": message.sent, onclick: () => this.choose(message.sent)},
      el("time", {}, (message.sent / 1e9).toFixed(3)), el("b", {}, message.from),
      el("span", {}, `→ ${message.to} ${visible(message.port)}: ${visible(message.words)}`, el("i", {}, ` ${aboutMessage(message).fate}`))));
    return [folder, ...single, ...directions.map((way) => el("li", {class: "packet common"}, el("time"), el("b", {}, way.from),
      el("span", {}, `→ ${way.to} ${visible(way.port)}: ${visible(way.words)}`)))];
  }

  folded(lines) {
    const count = lines.reduce((sum, line) => sum + (line.left_out ?? 1), 0);
    const key = lines.find((line) => line.time !== undefined)?.time;
    if (count > 1 && !this.unfolded.has(key)) return [this.folder(key, `${count} more lines`)];
    return lines.map((line) => line.left_out ? el("li", {class: "fold"}, `${line.left_out} lines omitted; see node-logs/`) : this.line(line));
  }

  // Marks the last row up to `time`, and scrolls the list to it; null: none.
  mark(time) {
    let now = null;
    for (const row of this.list.children) {
      row.classList.toggle("later", time !== null && Number(row.dataset.time) > time);
      row.classList.remove("now");
      if (time !== null && Number(row.dataset.time) <= time) now = row;
    }
    now?.classList.add("now");
    if (now) this.list.scrollTo({top: now.offsetTop - this.list.offsetTop - this.list.clientHeight / 2});
  }
}
