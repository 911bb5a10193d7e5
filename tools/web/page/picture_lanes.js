// Where everything has its place in the picture of a failure: a row for each operation, a lane for each node and service.

const MOST_NODES = 9;   // that are all shown; of more those that take part
const LINE = 18;        // px of a line of an operation's words
const MOST_WORDS = 3;   // lines of them
const SIGHTS = 24;      // px between operations for what they saw of one another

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

// {rows: of operations [{y, lines}], lanes: by name {y, role}, height}. `room`: px for an operation's words.
export function lanesOf(story, nodes, room, widthOf, wordsOf) {
  const taking = new Set(story.messages.flatMap((message) => [message.from, message.to]));
  for (const {node} of [...story.operations, ...story.lines.filter((line) => line.rare)]) if (node) taking.add(node);
  if (nodes.includes(story.subject)) taking.add(story.subject);
  const named = new Set(story.operations.map((operation) => operation.client));
  const others = nodes.filter((node) => !named.has(node));  // a container with test commands has their rows
  const shown = nodes.length > MOST_NODES || !story.operations.length ? others.filter((node) => taking.has(node)) : others;
  let y = HEAD + (story.values.length || story.keepsBand ? BAND : -6);
  const rows = story.operations.map((operation, i) => {
    const lines = wrapped(wordsOf(operation), room, widthOf);
    y += 12 + LINE * lines.length + 12 + (i && story.sights.length ? SIGHTS : 0);
    return {y, lines, name: operation.name, client: operation.client, node: operation.node};
  });
  const lanes = new Map();
  const add = (name, role, gap) => lanes.set(name, {y: y += gap, role});
  const beside = [...taking].filter((name) => !nodes.includes(name) && !named.has(name));
  const clients = new Set(story.messages.map(({client}) => client));
  for (const name of beside.filter((other) => clients.has(other))) add(name, "client", 30);
  y += 6;
  for (const node of orderOf(shown, story.faults)) add(node, "node", 42);
  for (const name of beside.filter((other) => !clients.has(other))) add(name, "service", 42);
  return {rows, lanes, height: y + 22};
}

// Where a message begins or ends: on its node's lane, or at the operation of the client that it belongs to.
export function placeOf(name, time, story, {rows, lanes}) {
  if (lanes.has(name)) return lanes.get(name).y;
  const own = story.operations.map((operation, i) => [operation, rows[i]]).filter(([operation]) => operation.client === name);
  const [, row] = own.find(([operation]) => operation.from <= time && time <= operation.to) ?? own[0];
  return row.y;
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
