#!/usr/bin/env node
const gyre = require('./gyre.js');

class Coins extends gyre.Workload {
  checker = 'serial';
  checkerOptions = { observe: ['balance'] };

  generate(draw) {
    return { f: draw.choice(['earn', 'spend']) };
  }

  async invoke(node, op) {
    const response = await fetch(`http://${node}:8000/${op.f}/${op.key}`, { method: 'POST' });
    const body = await response.text();
    if (response.status >= 500) throw new Error(`HTTP ${response.status}`);
    if (response.status >= 400) throw new gyre.Fail(`HTTP ${response.status}`);
    return JSON.parse(body);
  }
}

gyre.main(Coins);
