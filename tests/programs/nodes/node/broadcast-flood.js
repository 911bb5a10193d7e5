#!/usr/bin/env node
// Broadcast: flood without retry.
//
// Every value is sent once to every neighbour. Right as long as the network delivers each message;
// a lost one takes its value along, for all nodes behind that link.
'use strict';

const { Node } = require('./node.js');

const node = new Node();
const values = new Set();
let neighbours = [];

node.on('topology', ({ body }) => {
  neighbours = body.topology[node.id];
  return { type: 'topology_ok' };
});

node.on('broadcast', ({ src, body }) => {
  if (!values.has(body.message)) {
    values.add(body.message);
    for (const neighbour of neighbours) {
      if (neighbour !== src) node.send(neighbour, { type: 'broadcast', message: body.message });
    }
  }
  return { type: 'broadcast_ok' };
});

node.on('read', () => ({ type: 'read_ok', messages: [...values] }));

node.run();
