// The page of one run: what went wrong, if anything did, and below it the whole run: all messages, charts, settings, files.
import {addresses, get} from "./api.js";
import {Anomalies} from "./anomaly.js";
import {Charts} from "./charts.js";
import {Details} from "./details.js";
import {link} from "./list.js";
import {Diagram} from "./diagram.js";
import {Moment} from "./moment.js";
import {obligationList} from "./obligations.js";
import {StoryView} from "./story.js";
import {View} from "./view.js";
import {bytes, el, replace, seconds, seedText, verdictOf, visible} from "./dom.js";

const CALL = ["invoke", "completion", "process", "from", "to", "type", "f"];

// What all parts of the page know of the run.
class Run {
  constructor(id, stored) {
    this.id = id;
    this.stored = stored;
    this.addresses = addresses(id);
    this.concurrency = stored.run?.config?.concurrency ?? 1 << 30;
    this.kept = new Map();
    this.calls = {f: [], list: [], latestEnds: [], total: 0, stride: 1};
  }

  setOverview(overview) {
    this.overview = overview;
    this.view = new View(overview.end);
    this.faults = faultWindows(overview);
  }

  setCalls({f, total, stride, calls}) {
    const list = [];
    const latestEnds = [];
    let latest = -Infinity;
    for (let i = 0; i < calls.length; i += CALL.length) {
      list.push(Object.fromEntries(CALL.map((name, j) => [name, calls[i + j]])));
      latest = Math.max(latest, calls[i + 4]);
      latestEnds.push(latest);
    }
    this.calls = {f, list, latestEnds, total, stride};
  }

  // Returns the name of a process's client, by the same rule as the server's ClientOf(). Some workloads give a new process
  // its own client, and others reuse the thread's client.
  clientOf(process) {
    const own = `c${process + 1}`;
    return this.overview.endpoints.some(({name}) => name === own) ? own : `c${process % this.concurrency + 1}`;
  }

  // Answers are kept: the same message is asked for by the tip, the click and the chain.
  keep(address) {
    if (!this.kept.has(address)) {
      if (this.kept.size > 500) this.kept.clear();
      this.kept.set(address, get(address));
      this.kept.get(address).catch(() => this.kept.delete(address));
    }
    return this.kept.get(address);
  }

  message(number) { return this.keep(this.addresses.message(number)); }
  operation(position) { return this.keep(this.addresses.operation(position)); }

  // Selects a message and the operation that it belongs to, and shows it.
  async selectMessage(number) {
    const message = await this.message(number);
    this.selected = message;
    let operation = null;
    if (message.client) {
      // A client may be that of several processes, one after the other. Of these one at a time does something.
      const thread = (Number(message.client.slice(1)) - 1) % this.concurrency;
      const isIts = (call) => call.process % this.concurrency === thread;
      operation = this.calls.list.find((call) => isIts(call) && call.from <= message.asked && message.asked <= call.to)?.invoke ?? null;
    }
    this.view.reveal(message.sent, message.ended);
    this.view.select({message: number, operation});
    this.view.setCursor(message.sent);
  }

  async selectOperation(position) {
    const operation = await this.operation(position);
    const from = operation.invoke.time;
    const to = operation.completion ? operation.completion.time : from + 1e6;
    this.view.reveal(from, to);
    this.view.select({operation: operation.invoke.index});
    this.view.setCursor(from);
    document.getElementById("messages")?.scrollIntoView({block: "start"});
  }
}

export function faultWindows(overview) {
  const open = new Map();
  const windows = [];
  for (const event of overview.events) {
    if (event.kind !== "fault") continue;
    let fault = null;
    try { fault = JSON.parse(event.text); } catch { continue; }
    const nemesis = overview.nemeses.find((each) => each.begins === fault.f);
    if (nemesis) {
      const window = {name: nemesis.name, from: event.time, to: overview.end, fault};
      open.set(nemesis.ends, [...(open.get(nemesis.ends) ?? []), window]);
      windows.push(window);
    }
    for (const window of open.get(fault.f) ?? []) window.to = event.time;
    open.delete(fault.f);
  }
  return windows;
}

// What it was, above all else.
function top(run) {
  const {run: record} = run.stored;
  const result = record?.result;
  const state = result ? verdictOf(result.valid) : "broken";
  const program = record?.config?.bin?.split("/").at(-1);
  return el("header", {class: "top"}, el("a", {href: "/", title: "All runs"}, "gyre"),
    result ? el("span", {}, program ? el("b", {}, visible(program)) : null, ` ${visible(record.config.workload)}, seed ${seedText(result.seed, result.varied)}`) : visible(run.id),
    el("span", {class: `verdict ${state}`, id: "run-verdict"}, state), result?.anomaly ? el("span", {class: "quiet"}, visible(result.anomaly)) : null);
}

function facts(run) {
  const {stored} = run;
  const result = stored.run?.result;
  const again = `gyre replay ${/^[\w@%+=:,./-]+$/.test(stored.directory) ? stored.directory : `'${stored.directory.replaceAll("'", "'\\''")}'`}`;
  const copied = el("span", {role: "status", class: "quiet"});
  const perOperation = stored.results?.net?.servers?.["msgs-per-op"];
  const stable = stored.results?.workload?.["stable-latencies"];
  const rows = result ? [
    ["operations", result.operations], ["messages", result.messages],
    ...(perOperation ? [["messages between nodes", `${perOperation.toFixed(2)} per operation`]] : []),
    ...(stable ? [["stable latency", `${stable["0.5"]} ms (median), ${stable["1"]} ms (maximum)`]] : []),
    ["virtual time", `${Number(result.virtual_s?.toFixed(3))} s`],
    ["real time", `${result.wall_s.toFixed(2)} s${result.wall_s > 0 ? `, ${(result.virtual_s / result.wall_s).toFixed(1)}x` : ""}`],
    ["ended", result.reason], ["determinism", `${result.grade}${result.leak ? `: ${result.leak}` : ""}`], ["digest", result.digest ?? "none"],
  ] : [];
  return [stored.problems.map((problem) => el("p", {class: "problem", role: "alert"}, visible(problem))),
    el("p", {class: "copy"}, "To reproduce: ", el("code", {id: "replay"}, visible(again)), " ",
      el("button", {onclick: () => navigator.clipboard.writeText(again).then(() => replace(copied, " copied"))}, "copy"), copied),
    el("dl", {class: "facts"}, rows.map(([name, value]) => el("div", {}, el("dt", {}, name), el("dd", {}, visible(value)))))];
}

function findings(run) {
  const list = run.stored.results?.findings ?? [];
  if (!list.length) return null;
  return el("section", {}, el("h2", {}, "Findings about the nodes"), el("ul", {class: "findings"}, list.slice(0, 20).map((finding) =>
    el("li", {class: finding.invalidates ? "bad" : null},
      el("button", {onclick: () => { run.view?.centre(finding.time, 2e9); run.view?.setCursor(finding.time); }}, seconds(finding.time, 3)),
      ` ${visible(finding.node)} ${visible(finding.kind)}: `, el("span", {class: "words"}, visible(finding.text))))),
  list.length > 20 ? el("p", {class: "quiet"}, `and ${list.length - 20} more in results.json`) : null);
}

function configuration(run) {
  const config = run.stored.run?.config;
  if (!config) return null;
  const rows = Object.entries(config).filter(([, value]) => value !== "" && !(Array.isArray(value) && !value.length));
  return el("section", {}, el("h2", {}, "Configuration"), el("details", {}, el("summary", {}, `${rows.length} settings; gyre ${visible(run.stored.run.version)}`),
    el("table", {class: "config"}, el("tbody", {}, rows.map(([name, value]) =>
      el("tr", {}, el("th", {scope: "row"}, visible(name)), el("td", {}, visible(typeof value === "string" ? value : JSON.stringify(value)))))))));
}

function files(run) {
  const pictures = ["messages.svg", "timeline.html", "latency-raw.svg", "latency-quantiles.svg", "rate.svg"];
  return el("section", {id: "files"}, el("h2", {}, "Files"),
    el("p", {}, "Plots: ", pictures.map((name, i) => [i ? ", " : "", el("a", {href: run.addresses.picture(name)}, name)])),
    el("ul", {class: "files"}, run.stored.files.map((file) => el("li", {},
      el("a", {href: run.addresses.file(file.path)}, visible(file.path)), ` ${bytes(file.size)} `,
      el("a", {href: `${run.addresses.file(file.path)}?download=1`, "aria-label": `download ${visible(file.path)}`}, "download")))));
}

const reading = (progress) => {
  const note = document.getElementById("indexing");
  if (note) note.textContent = `Reading the journal: ${Math.round(progress * 100)} %.`;
};

// What went wrong in the run, as soon as it is known; nothing where nothing is, or where it cannot be told.
async function showStory(run, place, told) {
  const valid = run.stored.run?.result?.valid;
  const {count, "ok-count": ok} = run.stored.results?.stats ?? {};
  if (valid === true) replace(place, el("h1", {}, `This run passed all checks.${count > 1 ? ` ${ok} of ${count} operations succeeded.` : ""}`));
  if (valid === true || valid === undefined) return false;
  const answer = await told;
  if (answer.error) replace(place, el("p", {class: "problem", role: "alert"}, visible(answer.error.message)));
  if (!answer.stories.length) return false;
  const show = async (select) => {
    if (!run.view) return;  // still being read
    await select().catch(() => {});
    document.getElementById("messages").scrollIntoView();
  };
  new StoryView(place, answer, {message: (number) => show(() => run.selectMessage(number)),
    operation: (position) => show(() => run.selectOperation(position))});
  place.prepend(...await smallerRun(run));
  return true;
}

// A link to what `gyre shrink` has made of the run, which is easier to read.
async function smallerRun(run) {
  if (!run.stored.files.some(({path}) => path === "smaller.json")) return [];
  const smaller = await get(run.addresses.file("smaller.json")).catch(() => null);
  if (typeof smaller?.id !== "string") return [];
  const counted = (count, noun) => `${count} ${noun}${count === 1 ? "" : "s"}`;
  return [el("p", {id: "smaller", class: "card"}, el("a", {href: link(smaller)}, "Start with the smallest run that reproduces this failure"),
    `: ${counted(smaller.operations, "operation")} and ${counted(smaller.faults, "fault")}.`)];
}

// Until what there is now is on the screen; a page in the background is not drawn at all.
function painted() {
  return new Promise((resolve) => {
    requestAnimationFrame(() => setTimeout(resolve));
    setTimeout(resolve, 200);
  });
}

export async function showRun(app, id) {
  // All at once: one after the other they would take as many times as long to come.
  const told = get(addresses(id).story, reading).catch((error) => ({error, stories: []}));
  const overview = get(addresses(id).overview, reading);
  overview.catch(() => {});  // until somebody waits for it
  const run = new Run(id, await get(addresses(id).run));
  document.title = `${id} - gyre`;
  const story = el("div", {});
  const pictures = el("div", {}, el("p", {class: "quiet", role: "status", id: "indexing"}, "Reading the journal."));
  const whole = el("section", {id: "whole"});
  replace(app, top(run), story, pictures);
  const isTold = await showStory(run, story, told);
  if (isTold) await painted();  // the rest takes longer to make than the story
  const anomalies = new Anomalies(run).element;
  replace(whole, isTold ? el("h1", {}, "The whole run") : null, facts(run), obligationList(run.stored.results?.obligations),
    isTold ? el("details", {id: "found"}, el("summary", {}, "All anomalies"), anomalies) : anomalies, findings(run), pictures, configuration(run), files(run));
  app.append(whole);
  await showPictures(run, pictures, overview);
  if (isTold && /(^#|&)(t|msg|op|from)=/.test(location.hash)) whole.scrollIntoView();  // a place in the whole run
}

async function showPictures(run, pictures, overview) {
  try {
    run.setOverview(await overview);
  } catch (error) {
    replace(pictures, el("p", {class: "problem", role: "alert"}, visible(error.message)));
    return;
  }
  const diagram = new Diagram(run);
  const moment = new Moment(run);
  replace(pictures, run.overview.damage ? el("p", {class: "problem", role: "alert"}, visible(run.overview.damage)) : null,
    el("div", {class: "beside"}, diagram.element, el("aside", {}, new Details(run).element, moment.element)));
  // A history can be large: the messages come first.
  await diagram.firstPicture();
  const read = await get(run.addresses.calls).catch((error) => ({error}));
  if (read.error) {
    pictures.prepend(el("p", {class: "problem", role: "alert"}, visible(read.error.message)));
    return;
  }
  run.setCalls(read);
  diagram.showCommands(read.f);
  diagram.dirty();
  moment.show();
  const {default: uPlot} = await import("/page/uPlot.esm.js");  // half of all script: what went wrong does not wait for it
  pictures.append(new Charts(run, uPlot).element);
  if (run.view.message !== null) {
    const {message, cursor, from, to} = run.view;
    const placed = location.hash.includes("from=");
    await run.selectMessage(message).catch(() => {});
    if (placed) run.view.setWindow(from, to);
    if (cursor !== null) run.view.setCursor(cursor);
  } else if (run.view.operation !== null) {
    run.view.select({operation: run.view.operation});
  }
  window.gyre = {run, diagram};  // for the console, and tests
  document.body.dataset.ready = "1";
}
