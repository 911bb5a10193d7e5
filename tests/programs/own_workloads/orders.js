#!/usr/bin/env node
// Orders in a shop: each is charged exactly once, and can be cancelled once.
'use strict';

const http = require('node:http');
const gyre = require('./gyre.js');

class Orders extends gyre.Workload {
  nodes = ['shop'];
  definite = ['ECONNREFUSED'];
  final = [{ f: 'ledger' }];

  async setup(node) {
    await this.invoke(node, { f: 'ledger' });
  }

  generate(draw) {
    const placed = draw.choice(['place', 'cancel']) === 'cancel' && draw.earlier('place');
    return placed ? { f: 'cancel', order: placed.order } : { f: 'place', order: draw.index };
  }

  async invoke(node, op) {
    const response = await new Promise((resolve, reject) => {
      http.get({ host: node, port: 8000, path: `/${op.f}/${op.order}`, agent: false }, resolve).on('error', reject);
    });
    return JSON.parse(Buffer.concat(await response.toArray()));
  }

  check(history) {
    const cancels = new Map();
    for (const op of history.filter(({ f, result }) => f === 'cancel' && result)) {
      if (cancels.has(op.order)) throw new gyre.Violation(`order ${op.order} was cancelled twice`, cancels.get(op.order), op);
      cancels.set(op.order, op);
    }
  }

  checkFinal(history, ledger) {
    for (const op of history.filter(({ f }) => f === 'place')) {
      const charges = ledger.result.filter((order) => order === op.order).length;
      if (charges > 1) throw new gyre.Violation(`order ${op.order} was charged ${charges} times`, op);
      if (charges === 0 && op.outcome === 'ok') throw new gyre.Violation(`order ${op.order} was never charged`, op);
    }
  }
}

gyre.main(Orders);
