#!/usr/bin/env node
// Orders something, and notes what was confirmed.
const { randomUUID } = require('node:crypto');
const { appendFileSync } = require('node:fs');

const id = randomUUID();
fetch(`http://app:3000/${id}`, { method: 'POST', signal: AbortSignal.timeout(5000) }).then(
  (reply) => reply.ok && appendFileSync('/var/confirmed', `${id}\n`),
  (error) => console.log(error.message));
