#!/usr/bin/env node
// Each order that was confirmed is there.
const { existsSync, readFileSync } = require('node:fs');
const { setTimeout } = require('node:timers/promises');

const all = async () => {
  for (let i = 0; i < 60; i += 1) {
    try {
      const reply = await fetch('http://app:3000/', { signal: AbortSignal.timeout(5000) });
      if (reply.ok) return new Set((await reply.text()).split('\n'));
    } catch (error) {
      console.log(error.message);
    }
    await setTimeout(1000);
  }
  throw new Error('the server does not answer');
};

all().then((there) => {
  const confirmed = existsSync('/var/confirmed') ? readFileSync('/var/confirmed', 'utf8').trim().split('\n') : [];
  const lost = confirmed.filter((id) => !there.has(id));
  if (lost.length > 0) throw new Error(`lost: ${lost.join(', ')}`);
  console.log(`${confirmed.length} are there`);
});
