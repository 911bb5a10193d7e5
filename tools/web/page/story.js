// What went wrong in a run, told on one screen: a sentence, the moments that made it come about, a picture and the nodes'
// logs. All of it is drawn from the server's answer, which a report has in itself. The address holds which failure is
// shown, the instant that is looked at, and how the picture is spaced.
import {readAddress, timeFrom, timeText, writeAddress} from "./address.js";
import {cycleElement} from "./cycle.js";
import {el, replace, visible} from "./dom.js";
import {Picture} from "./picture.js";
import {eventsOf, aboutFault, aboutLine, aboutMessage, aboutOperation, secondsText} from "./story_events.js";
import {excerptElement} from "./story_excerpt.js";
import {StoryLog} from "./story_log.js";
import {Strip} from "./strip.js";
import {waterfallElement} from "./waterfall.js";

const OWN = ["failure", "at", "steps"];  // members of the address
const MOST_TABS = 6;                               // until asked for more
const OPEN_EVIDENCE = 2;                           // more would push the picture off the screen

export class StoryView {
  // Fills `place`, which is on the page: the picture is as wide as it has room there, and comes with the sentence.
  // `links`: {message(number), operation(position)} lead into the whole run; null where there is none.
  constructor(place, answer, links) {
    this.answer = answer;
    this.links = links;
    for (const story of answer.stories) story.operations.sort((a, b) => a.from - b.from);
    this.tabs = el("div", {class: "tabs", role: "group", "aria-label": "Failures of this run"});
    this.headline = el("h1", {id: "headline"});
    this.printed = el("pre", {class: "printed"});
    this.cause = el("div", {id: "cause"});
    this.why = el("p", {class: "why"});
    this.moments = el("ol", {class: "moments"});
    this.note = el("p", {class: "quiet", id: "faults-note"});
    this.evidence = el("div", {id: "evidence"});
    this.cycle = el("div", {});
    this.requests = el("div", {});
    this.stage = el("div", {class: "stage"});
    this.bubble = el("div", {class: "bubble", role: "status", hidden: true});
    this.excerpt = el("div", {});
    this.checker = el("pre", {});
    this.strip = new Strip(answer, (failure) => this.choose(failure));
    this.element = el("section", {id: "story"}, this.tabs, this.headline, this.printed, this.why, this.cause, this.cycle, this.moments, this.note,
      this.evidence, this.requests, this.stage, this.excerpt, el("details", {id: "checker"}, el("summary", {}, "Checker output"), this.checker));
    replace(place, this.element);
    this.read();
    this.show();
    addEventListener("hashchange", () => { this.read(); this.show(); });
    addEventListener("keydown", (e) => this.key(e));
    new ResizeObserver(() => this.resize()).observe(this.stage);
  }

  read() {
    const words = readAddress();
    const failure = Number(words.get("failure") ?? NaN) - 1;
    this.first = this.answer.shown ?? 0;  // a report may be of any
    this.failure = this.answer.stories[failure] ? failure : this.first;
    this.at = timeFrom(words.get("at"));
    this.even = words.get("steps") === "1";
  }

  write() {
    clearTimeout(this.writing);
    this.writing = setTimeout(() => writeAddress(OWN, [
      ...(this.failure !== this.first ? [["failure", this.failure + 1]] : []), ...(this.at === null ? [] : [["at", timeText(this.at)]]),
      ...(this.even ? [["steps", 1]] : [])]), 150);
  }

  get story() { return this.answer.stories[this.failure]; }

  // All of one failure.
  show() {
    const {story} = this;
    this.events = eventsOf(story);
    this.drawTabs();
    replace(this.headline, story.headline.map(({text, is}) => is ? el("em", {class: is}, visible(text)) : visible(text)));
    this.printed.hidden = !story.printed;
    replace(this.printed, visible(story.printed));
    replace(this.cause, story.needed_faults ? el("p", {class: "words"}, visible(story.needed_faults.trim().replace("\n\n", "\n"))) : null);
    replace(this.note, (story.faults_note ?? "").split("`").map((part, i) => i % 2 ? el("code", {}, part) : part));
    this.note.hidden = !story.faults_note;
    replace(this.evidence, (story.evidence ?? []).map(({title, lines}, i) => lines.length === 0 ? el("p", {class: "words"}, visible(title))
      : el("details", {open: i < OPEN_EVIDENCE}, el("summary", {}, visible(title)), el("pre", {class: "log"}, visible(lines.join("\n"))))));
    replace(this.cycle, cycleElement(story));
    replace(this.requests, waterfallElement(story));
    this.element.classList.toggle("has-requests", this.requests.hasChildNodes());
    replace(this.why, visible([story.why, story.deadline].filter(Boolean).join(" ")));
    replace(this.checker, visible(story.reason));
    replace(this.excerpt, excerptElement(story, this.links));
    this.moments.hidden = story.moments.length < 2;  // the headline says it
    replace(this.moments, story.moments.map((moment, i) => el("li", {}, el("button", {"data-time": moment.time, onclick: () => this.look(moment.time)},
      el("span", {class: `badge ${moment.kind}`}, i + 1), el("time", {}, secondsText(moment.time)), visible(moment.text)))));
    this.drawn = null;
    this.picture = new Picture(story, this.answer.nodes);
    this.picture.even = this.even;
    this.log = new StoryLog(story, (time) => this.look(time));
    this.frame = el("div", {class: "frame-of-picture"}, this.picture.element, this.bubble);
    this.spacing = el("div", {class: "switch", role: "group", "aria-label": "Spacing of the picture"},
      [[false, "To scale"], [true, "Step by step"]].map(([even, text]) => el("button", {"data-even": String(even), onclick: () => this.space(even)}, text)));
    const picture = this.picture.isWorthwhile
      ? el("section", {class: "happened", "aria-label": "What happened"}, el("div", {class: "bar"}, el("h2", {}, "What happened"), keys(this.answer), this.spacing),
        this.strip.isWorthwhile ? this.strip.element : null, this.frame) : null;
    this.stage.classList.toggle("alone", story.lines.length + story.traffic.length === 0 || !picture);
    replace(this.stage, picture, this.log.isEmpty ? null : this.log.element);
    this.listen();
    this.drawSpacing();
    this.resize();
  }

  drawTabs() {
    const {stories} = this.answer;
    this.tabs.hidden = stories.length < 2;
    const shown = this.allTabs ? stories.length : Math.max(MOST_TABS, this.failure + 1);
    const name = (story, i) => `${story.subject || story.kind}${stories.findIndex((other) => other.subject === story.subject) < i ? ` (${i + 1})` : ""}`;
    replace(this.tabs, el("span", {class: "quiet"}, `${stories.length} failures`),
      stories.slice(0, shown).map((story, i) => el("button", {"aria-pressed": String(i === this.failure), title: visible(plain(story)),
        onclick: () => this.choose(i)}, visible(name(story, i)))),
      shown < stories.length ? el("button", {onclick: () => { this.allTabs = true; this.drawTabs(); }}, `${stories.length - shown} more`) : null);
  }

  choose(failure) {
    Object.assign(this, {failure, at: null});
    this.show();
    this.write();
  }

  space(even) {
    this.even = even;
    this.hide();
    this.picture.space(even);
    this.drawSpacing();
    this.write();
  }

  drawSpacing() {
    for (const button of this.spacing.children) button.ariaPressed = String(button.dataset.even === String(this.even));
  }

  resize() {
    const width = this.frame.clientWidth;
    if (width === this.drawn) return;
    this.drawn = width;
    if (width) this.picture.resize(width);
    if (width) this.strip.draw(width, this.failure, this.picture.begin, this.picture.end);
    this.look(this.at);
  }

  // Goes to an instant: what came later is dimmed. null: to none.
  look(time, event = this.events.findLast((each) => each.time === time) ?? null) {
    this.at = time;
    this.event = event;
    this.picture.cursor = time;
    this.picture.hot = event?.key ?? null;
    this.picture.draw();
    this.log.mark(time);
    for (const button of this.moments.querySelectorAll("button")) {
      const when = Number(button.dataset.time);
      button.classList.toggle("later", time !== null && when > time);
      button.setAttribute("aria-current", String(time !== null && when === time));
    }
    if (event) this.tell(event.key, event.time, event.about);
    else this.hide();
    this.write();
  }

  step(by) {
    const now = this.event ? this.events.indexOf(this.event) : this.at === null ? (by > 0 ? -1 : this.events.length)
      : this.events.findLastIndex((event) => event.time <= this.at) + (by > 0 ? 0 : 1);
    const event = this.events[now + by];
    this.look(event?.time ?? null, event ?? null);
  }

  key(e) {
    if (e.ctrlKey || e.metaKey || e.altKey || e.target.closest?.("input, select, textarea, canvas, #whole")) return;
    const keys = {ArrowRight: () => this.step(1), ArrowLeft: () => this.step(-1), Escape: () => this.look(null), t: () => this.space(!this.even),
      n: () => this.choose((this.failure + 1) % this.answer.stories.length)};
    if (!keys[e.key]) return;
    e.preventDefault();
    keys[e.key]();
  }

  listen() {
    const {element} = this.picture;
    const thing = (e) => e.target.closest("[data-key]")?.dataset.key;
    element.addEventListener("pointermove", (e) => {
      const key = thing(e);
      if (key === this.pointed) return;
      this.pointed = key;
      const about = key && this.about(key);
      if (about) this.tell(key, about.time, about, e);
      else if (this.event) this.tell(this.event.key, this.event.time, this.event.about);
      else this.hide();
    });
    element.addEventListener("pointerleave", () => {
      this.pointed = null;
      if (!this.event) this.hide();
    });
    element.addEventListener("click", (e) => {
      const key = thing(e);
      if (!key) return this.look(null);
      const about = this.about(key);
      this.look(about.time, this.events.find((event) => event.key === key) ?? null);
    });
  }

  // What the bubble says of a thing in the picture.
  about(key) {
    const [kind, number] = key.split(" ");
    const {story} = this;
    const moment = (each) => ({title: `${Number(number) + 1}`, time: each.time, fate: "", body: visible(each.text)});
    return {message: () => aboutMessage(story.messages[number]), operation: () => aboutOperation(story.operations[number]),
      line: () => aboutLine(story.lines[number]), fault: () => aboutFault(story.faults[number]), moment: () => moment(story.moments[number])}[kind]();
  }

  tell(key, time, {title, fate, body}, pointer = null) {
    const [kind, number] = key.split(" ");
    const links = pointer ? null : {message: () => this.links?.message(this.story.messages[number].number),
      operation: () => this.links?.operation(this.story.operations[number].position)}[kind];
    replace(this.bubble, el("p", {}, el("b", {}, title), ` ${secondsText(time, 6)}${fate ? `, ${fate}` : ""}`), el("p", {class: "body"}, body),
      links && this.links ? el("button", {onclick: links}, "Show in the whole run") : null);
    this.bubble.hidden = false;
    const box = this.frame.getBoundingClientRect();
    const place = pointer ? {x: pointer.clientX - box.left, y: pointer.clientY - box.top} : this.picture.placeOfKey(key, time);
    const right = this.frame.clientWidth - this.bubble.offsetWidth;
    this.bubble.style.left = `${Math.max(Math.min(place.x + 14, right), 0)}px`;
    this.bubble.style.top = `${place.y + 14}px`;
  }

  hide() { this.bubble.hidden = true; }
}

function keys({stories}) {
  const key = (name, does) => [el("kbd", {}, name), ` ${does} `];
  return el("span", {class: "quiet keys"}, el("kbd", {}, "←"), " ", key("→", "step through"), key("t", "spacing"),
    stories.length > 1 ? key("n", "next failure") : null);
}

function plain(story) {
  return story.headline.map(({text}) => text).join("");
}
