#!/usr/bin/env node
// Broadcast without gossip: wrong as soon as there are two nodes.
//
// Each node remembers what its own clients said and tells nobody.
'use strict';

const { Node } = require('./node.js');

const node = new Node();
const values = new Set();

node.on('topology', () => ({ type: 'topology_ok' }));

node.on('broadcast', ({ body }) => {
  values.add(body.message);
  return { type: 'broadcast_ok' };
});

node.on('read', () => ({ type: 'read_ok', messages: [...values] }));

node.run();
