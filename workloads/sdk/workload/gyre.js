// The library for workload programs: your own operations and your own checks.
//
//   class Counter extends gyre.Workload {
//     generate(draw) { return { f: 'add', n: draw.integer(1, 5) }; }  // the next operation
//     async invoke(node, op) { return add(node, op.n); }              // runs inside the simulation
//     initial = 0;
//     step(state, op) { return [state + op.n, state + op.n]; }        // the next state and the expected result
//   }
//   gyre.main(Counter);
//
// Operations, results and states are JSON values. Only invoke, setup, connect and closeClient may be async.
// docs/reference/workload-programs.md describes all methods.
'use strict';

const load = typeof module === 'object' ? require : createRequire('/');
const fs = load('node:fs');
const path = load('node:path');
const readline = load('node:readline');

// As the expected result of step: every result is allowed.
const ANY = Symbol('any result');

// Throw it in invoke if the operation did not take effect and never will.
class Fail extends Error {}

// A Fail that means that the system is down, such as HTTP 503. The recovery check does not accept it.
class Unavailable extends Fail {}

// Throw it in a check, with the operations of the history or the events that prove the violation.
class Violation extends Error {
  constructor(message, ...ops) {
    super(message);
    this.ops = ops;
  }
}

const descriptor = Number(process.env.GYRE_WORKLOAD_FD);
const chunk = Buffer.alloc(1 << 16);
const labels = new Map(); // counts since the last response
const TEXT_PARTS = ['a', 'b', 'Z', '0', '-1', ' ', "'", '"', '\\', '%', '/', '..', '<b>', '&', ';', '\n', '\0', 'null',
  '\xe9', '\xdf', '\u65e5\u672c', '\u{1f600}', 'e\u0301', '\u202e', ',', ':', '=', '|', '{', '}', '\t', '\r'];

// gyre sends one line and then waits, so a chunk never has the start of the next line.
function receive() {
  const parts = [];
  while (parts.at(-1)?.at(-1) !== '\n'.charCodeAt(0)) {
    const count = fs.readSync(descriptor, chunk);
    if (count === 0) process.exit(0);
    parts.push(Buffer.from(chunk.subarray(0, count)));
  }
  return JSON.parse(Buffer.concat(parts));
}

// JSON.stringify alone would turn a Set into {} and NaN into null, and would drop a function.
function encode(message) {
  return JSON.stringify(message, (key, value) => {
    const isInstance = value instanceof Object && !Array.isArray(value) && Object.getPrototypeOf(value) !== Object.prototype;
    if (isInstance || typeof value === 'symbol' || (typeof value === 'number' && !Number.isFinite(value))) {
      throw new TypeError(`${String(value)} in "${key}" is not JSON`);
    }
    return value;
  });
}

function send(message) {
  fs.writeFileSync(descriptor, `${encode(message)}\n`);
}

function ask(question) {
  send(question);
  return receive().value;
}

function pick(options, question) {
  if (options.length === 0) throw new RangeError('there is no option to choose');
  return options[ask({ draw: options.length, ...question })];
}

// The only source of randomness for generate. Shrinking moves each draw towards its first possible value.
class Draw {
  constructor(index) {
    this.index = index; // Unique for each operation, and unchanged by shrinking.
  }

  // Includes both bounds.
  integer(low, high) {
    return low + ask({ draw: high - low + 1 });
  }

  // Half of all seeds prefer some options to others.
  choice(options) {
    return pick(options, { mix: true });
  }

  boolean() {
    return this.integer(0, 1) === 1;
  }

  // Takes pairs of a whole weight and an option: [[9, 'read'], [1, 'delete']].
  weighted(pairs) {
    if (!pairs.every(([weight]) => Number.isInteger(weight) && weight >= 0)) {
      throw new TypeError('each pair is [weight, option], with a whole weight from 0 on');
    }
    let left = this.integer(1, pairs.reduce((sum, [weight]) => sum + weight, 0));
    return pairs.find(([weight]) => (left -= weight) <= 0)[1];
  }

  // Has low to high results of element(). It always makes all draws, so shrinking shifts no later draw.
  list(low, high, element) {
    const length = this.integer(low, high);
    const slots = Array.from({ length: high }, () => [this.integer(0, 7) > 0, element()]);
    return slots.slice(0, length).filter(([isKept], at) => isKept || at < low).map(([, value]) => value);
  }

  // Mostly short. May be empty, or have quotes, control characters, non-ASCII, or up to `longest` code points.
  text(longest = 1000) {
    const part = (index) =>
      TEXT_PARTS[index] ?? String.fromCodePoint(this.integer(0, index < TEXT_PARTS.length + 7 ? 0x7f : 0xd7ff));
    const text = this.list(0, 4, () => part(this.integer(0, TEXT_PARTS.length + 7))).join('');
    const [isLong, length] = [this.integer(0, 7) === 7, this.integer(0, longest)];
    return [...(isLong ? text.repeat(length) : text)].slice(0, isLong ? length : longest).join('');
  }

  // An earlier successful operation with that f, including its result. null if there is none yet.
  earlier(f) {
    return ask({ earlier: f });
  }
}

// Define generate, invoke, and any of step, check, checkFinal, checkEvents, setup, connect and closeClient.
class Workload {
  initial = null; // The model's first state, for each key.
  timed = false; // Whether step gets op.time, for elapsed.
  keepClients = false; // Whether a client lives through an unknown outcome, to test a library that reconnects.
  final = []; // Operations to invoke on each node after the system has recovered.
  checker = null; // The name of a built-in checker.
  checkerOptions = null;
  nodes = []; // The nodes that clients use. Inside the simulation, gyre fills it in if it is empty.
  definite = []; // Codes of errors of invoke, or of their causes, that count as Fail: 'ECONNREFUSED'.
  eventKinds = []; // The kinds of events that checkEvents gets. Empty: all.
  eventServices = []; // The services that checkEvents is about: 'db', 'app->db:5432'. Empty: all.
  requiredLabels = []; // A sweep passes only if some seed counts each of these.

  // For step, if the system is free to pick any of the options. gyre tries all of them.
  choose(options) {
    return pick(options, {});
  }

  // For step: whether `seconds` have passed between two op.time. gyre tries both if both are possible.
  elapsed(since, now, seconds) {
    if (since[1] !== null && now[0] - since[1] > seconds) return true;
    if (now[1] !== null && now[1] - since[0] < seconds) return false;
    return this.choose([false, true]);
  }
}

// Reports a mistake in the workload. The stack omits this library and Node.js.
function exitWith(error) {
  const lines = String(error?.stack ?? error).split('\n');
  fs.writeSync(2, `${lines.filter((line) => !line.includes('/gyre.js:') && !line.includes('node:')).join('\n')}\n`);
  process.exit(1);
}

// For generate and checks: counts this case. A sweep shows the count of each label, and its share of seeds.
function label(name) {
  if (!descriptor) exitWith(new TypeError('gyre.label works only in generate and in checks'));
  labels.set(name, (labels.get(name) ?? 0) + 1);
}

function returnsNothing(value) {
  // `return false` would pass unnoticed.
  if (value !== undefined) throw new TypeError(`a check must throw gyre.Violation, but it returned ${value}`);
}

// `named` is the field for the indexes of the operations or events.
function violationOf(error, named, checked) {
  if (!(error instanceof Violation) && error.code !== 'ERR_ASSERTION') throw error;
  const [where = '', ...outer] = [...error.stack.matchAll(/\n +at .*?(\/[^\n]*:\d+):\d+/g)].map(([, at]) => path.basename(at));
  const end = outer.findIndex((place) => /^gyre\.c?js:/.test(place));
  const indexes = [...(error.ops ?? []), ...checked].map((op) => op.index);
  return { message: error.message, [named]: indexes, where, callers: end < 0 ? outer : outer.slice(0, end) };
}

function violationIn(workload, history) {
  let checked = [];
  try {
    returnsNothing(workload.check?.(history));
    for (const final of history.filter((op) => op.final && op.outcome === 'ok')) {
      checked = [final];
      returnsNothing(workload.checkFinal?.(history, final));
    }
  } catch (error) {
    return violationOf(error, 'ops', checked);
  }
  return null;
}

function violationInEvents(workload, events) {
  try {
    returnsNothing(workload.checkEvents(events));
  } catch (error) {
    return violationOf(error, 'events', []);
  }
  return null;
}

// gyre would never call a method whose name is spelled as in another language.
function checkNames(workload) {
  const methods = ['check', 'checkEvents', 'checkFinal', 'closeClient', 'connect', 'generate', 'invoke', 'setup', 'step'];
  const known = [...Object.keys(new Workload()), ...methods];
  const meant = new Map([['finalcheck', 'checkFinal'], ...known.map((name) => [name.toLowerCase(), name])]);
  for (let owner = workload; owner !== null; owner = Object.getPrototypeOf(owner)) {
    for (const name of Object.getOwnPropertyNames(owner)) {
      const right = name.startsWith('_') ? name : meant.get(name.replaceAll('_', '').toLowerCase()) ?? name;
      if (right !== name && !workload[right]) throw new TypeError(`gyre does not use ${name}: rename it to ${right}`);
    }
  }
}

// The workload outside the simulation.
function serveModel(workload) {
  const names = { generate: 'generate', invoke: 'invoke', step: 'step', check: 'check', checkFinal: 'check_final',
    checkEvents: 'check_events' };
  const handlers = {
    describe() {
      checkNames(workload);
      const { initial, timed, final, checker, checkerOptions, nodes, keepClients } = workload;
      const methods = Object.keys(names).filter((name) => workload[name]).map((name) => names[name]);
      const renamed = { checker_options: checkerOptions, keep_clients: keepClients,
        event_kinds: workload.eventKinds, event_services: workload.eventServices, required_labels: workload.requiredLabels };
      const files = Object.keys(load.cache).filter((file) => !file.includes('/node_modules/'));
      return { workload: { version: 1, methods, initial, timed, final, checker, nodes, files, ...renamed } };
    },
    generate: ({ index }) => ({ op: workload.generate(new Draw(index)) ?? null }),
    step({ state, op }) {
      const pair = workload.step(state, op);
      if (!Array.isArray(pair) || pair.length !== 2) throw new TypeError('step must return [next state, expected result]');
      return { next: { state: pair[0] ?? null, result: pair[1] === ANY ? undefined : pair[1] ?? null } };
    },
    check: ({ history }) => ({ violation: violationIn(workload, history) }),
    check_events: ({ events }) => ({ violation: violationInEvents(workload, events) }),
  };
  for (;;) {
    const request = receive();
    const response = handlers[request.type](request);
    send(labels.size > 0 ? { ...response, labels: [...labels.keys()], counts: Object.fromEntries(labels) } : response);
    labels.clear();
  }
}

function causesOf(error) {
  return error instanceof Error ? [error, ...causesOf(error.cause ?? error.errors?.[0])] : [];
}

// Whether the workload's code is wrong. A library may throw almost anything: fetch reports lost connections as TypeError.
function isMistake(error) {
  if (causesOf(error).some((cause) => cause instanceof Violation)) return true; // Only a check can report one.
  if (error instanceof ReferenceError || error?.code === 'MODULE_NOT_FOUND' || !(error instanceof Error)) return true;
  const frame = error.stack.split('\n').find((line) => /^ +at /.test(line)) ?? 'node:';
  return (error instanceof TypeError || error.code === 'ERR_ASSERTION') && !error.cause && !/node:|node_modules/.test(frame);
}

// Whether the operation failed because the system did not respond. Only errors of the operating system have `syscall`.
function isUnreachable(error) {
  return causesOf(error).some((cause) => cause instanceof Unavailable || cause.syscall || cause.name === 'TimeoutError');
}

function summaryOf(error) {
  return (error instanceof Fail ? error : causesOf(error).at(-1)).message.slice(0, 200).replace(/\p{Surrogate}/gu, '?');
}

async function setUp(workload) {
  let last = '';
  for (const node of workload.setup ? workload.nodes : []) {
    for (;;) {
      try {
        await workload.setup(node);
        break;
      } catch (error) {
        if (isMistake(error) && error.code !== 'ERR_ASSERTION' && !(error instanceof Violation)) throw error;
        const line = `Waiting for ${node}: ${summaryOf(error)}`;
        if (line !== last) console.error(line);
        last = line;
        await new Promise((resolve) => setTimeout(resolve, 100));
      }
    }
  }
}

// The workload inside the simulation. Each client has its own instance of the workload.
function serveDriver(WorkloadClass) {
  const clients = new Map();
  const running = new Map(); // The promise of each client's last operation.
  let nodes = [];
  const instance = () => Object.assign(new WorkloadClass(), { nodes });
  async function invoke(client, { node, op, keep }) {
    if (keep) await running.get(client); // The last operation may have outlasted gyre's timeout.
    try {
      if (!clients.has(client)) {
        const connecting = instance();
        await connecting.connect?.(node);
        clients.set(client, connecting);
      }
      return { outcome: 'ok', result: (await clients.get(client).invoke(node, op)) ?? null };
    } catch (error) {
      if (isMistake(error)) throw error;
      const isDefinite = (cause) => clients.get(client).definite.includes(cause.code);
      const fails = error instanceof Fail || !clients.has(client) || causesOf(error).some(isDefinite);
      const unreachable = !clients.has(client) || isUnreachable(error);
      return { outcome: fails ? 'fail' : 'unknown', error: summaryOf(error), unreachable };
    }
  }
  // Waits for the client's last operation, which may have outlasted gyre's timeout.
  async function retire(client) {
    await running.get(client);
    const workload = clients.get(client);
    running.delete(client);
    clients.delete(client);
    try {
      await workload?.closeClient?.();
    } catch (error) {
      if (isMistake(error)) throw error; // Closing a broken connection often fails.
    }
  }
  async function answer({ src, dest, body }) {
    nodes = body.node_ids ?? nodes;
    if (body.replaces) retire(body.replaces).catch(exitWith);
    running.set(src, body.type === 'init' ? setUp(instance()) : invoke(src, body));
    const fields = await running.get(src);
    console.log(encode({ src: dest, dest: src, body: { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...fields } }));
    if (fields?.outcome === 'unknown' && !body.keep) await retire(src);
  }
  readline.createInterface({ input: process.stdin }).on('line', (line) => answer(JSON.parse(line)).catch(exitWith));
}

// Serves gyre's requests. Call it at the end of your program, with your subclass of Workload.
function main(WorkloadClass) {
  try {
    if (descriptor) serveModel(new WorkloadClass());
    serveDriver(WorkloadClass);
  } catch (error) {
    exitWith(error);
  }
}

function runGyre(words) {
  // The npm package has the binary next to this file.
  const packaged = typeof module === 'object' && path.basename(__dirname) === 'gyre-sim' ? `${__dirname}/bin/gyre` : 'gyre';
  let cwd = process.cwd();
  while (cwd !== '/' && !fs.existsSync(`${cwd}/gyre.toml`)) cwd = path.dirname(cwd);
  // NODE_TEST_CONTEXT would become part of the run's environment, and of its seed file.
  const options = { cwd: cwd === '/' ? '.' : cwd, env: { ...process.env, NODE_TEST_CONTEXT: undefined }, maxBuffer: Infinity };
  return new Promise((resolve, reject) => {
    load('node:child_process').execFile(process.env.GYRE ?? packaged, words.map(String), options, (error, out, err) => {
      if (!error) resolve();
      else if (error.syscall) reject(new Error('Cannot run gyre. Put it on PATH, or set GYRE to its path.', { cause: error }));
      else reject(new Error(out + err));
    });
  });
}

// For test runners: runs `gyre sweep OPTIONS`, and rejects with the shrunk report of the first bad seed.
function sweep(...options) {
  return runGyre(['sweep', '--shrink', ...options]);
}

// For test runners: replays a seed file or a directory of them, and rejects with the report unless gyre exits with 0.
function replay(file, ...options) {
  return runGyre(['replay', file, ...options]);
}

const gyre = { ANY, Fail, Unavailable, Violation, Workload, label, main, replay, sweep };
if (typeof module === 'object') module.exports = { ANY, Fail, Unavailable, Violation, Workload, label, main, replay, sweep };

// In a package with "type": "module", Node.js loads this file as an ES module, which needs import and export statements.
// CommonJS rejects those statements, so the next line hides them. In CommonJS, `await` is a name: a division and a
// comment follow it. In an ES module, it is an operator: a regular expression and the statements follow it.
// The spread makes Node.js's scanner for CommonJS exports see a comment too.
if (!gyre) void [...await /1/* 0];
import { createRequire } from 'node:module';
export { ANY, Fail, Unavailable, Violation, Workload, label, main, replay, sweep, gyre as default };
// */ ];
