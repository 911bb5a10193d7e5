#!/usr/bin/env node
// An echo node with an async read loop. The argument names a flaw that shows at the fifth request.
'use strict';

const readline = require('readline');

const flaw = process.argv[2];
const served = [];

function position(id) {
  let at = 0;
  while (served[at] !== id) { // the loop line
    if (flaw !== 'loop' || served.length !== 5) at++; // the loop line
  }
  return at;
}

function awaitTurn(turn) {
  while (!turn.done); // the inlined line
}

// Makes V8 compile awaitTurn into its caller before the loop becomes endless.
function takeTurns() {
  for (let i = 0; i <= 200000; i++) awaitTurn({done: i < 200000});
}

function handle(request) {
  if (request.type === 'init') return {type: 'init_ok'};
  served.push(request.msg_id);
  if (flaw === 'dead' && served.length === 5) console.error(request.trace.id); // the dead line
  if (flaw === 'inlined' && served.length === 5) takeTurns();
  return {type: 'echo_ok', echo: request.echo, position: position(request.msg_id)};
}

async function read() {
  for await (const line of readline.createInterface({input: process.stdin})) {
    const request = JSON.parse(line);
    const body = {...handle(request.body), in_reply_to: request.body.msg_id};
    console.log(JSON.stringify({src: request.dest, dest: request.src, body}));
  }
  process.exit(0);
}

// Stands for a heartbeat.
setInterval(() => {}, 100);
read().catch((error) => console.error('reader failed:', error));
