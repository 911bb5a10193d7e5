#!/usr/bin/env node
// A workload for a seat reservation service: what its clients do, and what a correct service would answer.
'use strict';

const http = require('node:http');
const gyre = require('./gyre.js');

class Seats extends gyre.Workload {
  // After any other error in invoke, the operation may or may not have taken effect.
  definite = ['ECONNREFUSED'];

  generate(draw) {
    return { f: draw.choice(['hold', 'release']), key: draw.integer(0, 2), who: draw.choice(['ann', 'bob']) };
  }

  invoke(node, op) {
    return new Promise((resolve, reject) => {
      const url = `http://${node}:8000/${op.f}/${op.key}/${op.who}`;
      http.request(url, { method: 'POST' }, (response) => resolve(response.resume().statusCode)).on('error', reject).end();
    });
  }

  initial = null; // The model of one key: who holds the seat.

  step(holder, op) {
    if (op.f === 'hold') return holder === null ? [op.who, 200] : [holder, 409];
    return holder === op.who ? [null, 200] : [holder, 409];
  }
}

gyre.main(Seats);
