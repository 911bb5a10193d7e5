#!/usr/bin/env node
// Txn-rw-register, or txn-list-append, with a map of its own at each node, that no other node learns of. As
// python/txn-local.py: right for read-committed, and for one node alone strictly serializable.
'use strict';

const { Node } = require('./node.js');

const node = new Node();
const values = new Map();

function apply([f, key, value]) {
  const old = values.get(key) ?? null;
  if (f === 'r') return [f, key, old];
  values.set(key, f === 'append' ? [...(old ?? []), value] : value);
  return [f, key, value];
}

node.on('txn', ({ body }) => ({ type: 'txn_ok', txn: body.txn.map(apply) }));

node.run();
