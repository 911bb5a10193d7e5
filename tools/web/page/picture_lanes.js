// Where everything has its place in the picture of a failure: a lane for each client, node and service.

const MOST_NODES = 9;   // that are all shown; of more those that take part
const LINE = 18;        // px of a line of an operation's words
const MOST_WORDS = 3;   // lines of them

export const GAP = 20;   // px between the words of two operations
export const HEAD = 50;  // px above the rows, for the moments and the lengths of time
export const BAND = 26;  // px of the band of what the key could hold

// Nodes that a partition leaves together stand together, so that it is one wall.
function orderOf(nodes, faults) {
  const cut = faults.findLast((fault) => fault.details.grudge);
  if (!cut) return nodes;
  const deaf = new Map(nodes.map((node) => [node, (cut.details.grudge[node] ?? []).toSorted().join(" ")]));
  const sides = [...new Set(nodes.map((node) => deaf.get(node)))];
  if (sides.length > 3) return nodes;
  return sides.flatMap((side) => nodes.filter((node) => deaf.get(node) === side));
}

// The words in lines that fit, by `widthOf`: [{text, begin: its place in `words`}]. What is too much ends in an ellipsis.
function wrapped(words, room, widthOf) {
  const lines = [""];
  for (const word of words.split(" ")) {
    const longer = lines.at(-1) ? `${lines.at(-1)} ${word}` : word;
    if (widthOf(longer) <= room || !lines.at(-1)) lines[lines.length - 1] = longer;
    else lines.push(word);
  }
  const shown = lines.slice(0, MOST_WORDS);
  if (lines.length > MOST_WORDS) shown[MOST_WORDS - 1] += " …";
  let next = 0;
  return shown.map((line) => {
    const begin = next;
    next += line.length + 1;
    let cut = line;
    while (cut.length > 4 && widthOf(cut) > room) cut = `${cut.slice(0, -4)}…`;
    return {text: cut, begin};
  });
}

// One lane for each client, with the words of its operations above it. Words that could overlap go one above the other.
// `extentOf(operation, width)` is the range of x that words of that width may cover.
function clientsOf(story, top, {room, widthOf, wordsOf, extentOf}) {
  const clients = [];
  const rows = story.operations.map((operation) => {
    const {name, client, node} = operation;
    if (!clients.some((other) => other.name === name)) clients.push({name, client, node, rows: []});
    const lane = clients.find((other) => other.name === name);
    if (lane.node !== node) lane.node = "";
    const lines = wrapped(wordsOf(operation), room, widthOf);
    const [from, to] = extentOf(operation, Math.max(...lines.map(({text}) => widthOf(text))));
    const lift = Math.max(0, ...lane.rows.filter((row) => row.from < to && from < row.to).map((row) => row.lift + LINE * row.lines.length));
    lane.rows.push({lines, from, to, lift});
    return lane.rows.at(-1);
  });
  let y = top;
  clients.forEach((lane) => {
    y += 24 + Math.max(...lane.rows.map((row) => row.lift + LINE * row.lines.length));
    for (const each of [lane, ...lane.rows]) each.y = y;
  });
  return {clients, rows, y};
}

// {clients: [{y, name, client, node}], rows: of operations [{y, lines, lift}], lanes: by name {y, role}, height}.
// `text` is for clientsOf. Its `room` is in px.
export function lanesOf(story, nodes, text) {
  const taking = new Set(story.messages.flatMap((message) => [message.from, message.to]));
  for (const {node} of [...story.operations, ...story.lines.filter((line) => line.rare)]) if (node) taking.add(node);
  if (nodes.includes(story.subject)) taking.add(story.subject);
  const named = new Set(story.operations.map((operation) => operation.client));
  if (story.operations.length) named.add(story.driver);  // it sends the requests of all clients
  const others = nodes.filter((node) => !named.has(node));  // a container with test commands has their rows
  const shown = nodes.length > MOST_NODES || !story.operations.length ? others.filter((node) => taking.has(node)) : others;
  const {clients, rows, y: below} = clientsOf(story, HEAD + (story.values.length ? BAND : -6), text);
  let y = below;
  const lanes = new Map();
  const add = (name, role, gap) => lanes.set(name, {y: y += gap, role});
  const beside = [...taking].filter((name) => !nodes.includes(name) && !named.has(name));
  const idle = new Set(story.messages.map(({client}) => client));
  for (const name of beside.filter((other) => idle.has(other))) add(name, "client", 30);
  y += 6;
  for (const node of orderOf(shown, story.faults)) add(node, "node", 42);
  for (const name of beside.filter((other) => !idle.has(other))) add(name, "service", 42);
  return {clients, rows, lanes, height: y + 22};
}

// Where a message begins or ends: on its node's lane, or on that of the client that it belongs to. The message of a
// driver belongs to an operation that is open at that time, best for its whole call. It has no place if there is none.
export function placeOf(name, peer, time, call, {operations, driver}, {rows, lanes}) {
  if (lanes.has(name)) return lanes.get(name).y;
  if (name !== driver) return rows[operations.findIndex(({client}) => client === name)]?.y;
  const openFor = ([from, to]) => [...operations.keys()].filter((i) => operations[i].from <= from && to <= operations[i].to);
  const open = [...openFor(call ?? [time, time]), ...openFor([time, time])];
  return rows[open.find((i) => operations[i].node === peer) ?? open[0]]?.y;
}

// Walls between neighbours that do not hear each other: [{from, to, y, fault, deaf}].
export function wallsOf(story, {lanes}) {
  const nodes = [...lanes].filter(([, lane]) => lane.role === "node");
  return story.faults.flatMap((fault, number) => {
    const {grudge} = fault.details;
    if (!grudge) return [];
    const apart = (a, b) => grudge[a]?.includes(b) || grudge[b]?.includes(a);
    return nodes.slice(1).flatMap(([node, lane], i) => apart(node, nodes[i][0])
      ? [{from: fault.from, to: fault.to, y: (lane.y + nodes[i][1].y) / 2, number}] : []);
  });
}
