#!/usr/bin/env node
// Broadcast: flood with acknowledgement and retry.
//
// A value goes on to every neighbour but the one it came from, and again and again until that
// neighbour has acknowledged it. Lost messages and partitions can delay a value, but not lose it.
'use strict';

const { Node, RPCError } = require('./node.js');

const RETRY_MS = 500;

const node = new Node();
const values = new Set();
let neighbours = [];

async function passOn(value, neighbour) {
  for (;;) {
    try {
      await node.rpc(neighbour, { type: 'broadcast', message: value }, RETRY_MS);
      return;
    } catch (error) {
      if (!(error instanceof RPCError)) throw error;
    }
  }
}

node.on('topology', ({ body }) => {
  neighbours = body.topology[node.id];
  return { type: 'topology_ok' };
});

node.on('broadcast', ({ src, body }) => {
  if (!values.has(body.message)) {
    values.add(body.message);
    for (const neighbour of neighbours) {
      if (neighbour !== src) passOn(body.message, neighbour);
    }
  }
  return { type: 'broadcast_ok' };
});

node.on('read', () => ({ type: 'read_ok', messages: [...values] }));

node.run();
