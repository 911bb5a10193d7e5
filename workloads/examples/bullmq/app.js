#!/usr/bin/env node
// Adds a BullMQ job for each HTTP request. The application handles every 'error' event and every rejection.
// With --queue-per-job, each request opens its own Queue. One failed connection then cannot affect later requests.
'use strict';
const http = require('node:http');
const {createPostgresBackend, withBackend} = require('bullmq');

const {Queue} = withBackend(createPostgresBackend);

function open() {
  const queue = new Queue('jobs', {connection: 'postgres://postgres@n0/postgres'});
  return queue.on('error', (error) => console.log('error event:', error.message));
}

const shared = process.argv.includes('--queue-per-job') ? null : open();

http.createServer(async (request, response) => {
  const queue = shared ?? open();
  try {
    response.end((await queue.add('job', {})).id);
  } catch (error) {
    response.writeHead(503).end(error.message || error.code);
  }
  if (!shared) await queue.close().catch((error) => console.log('close:', error.message));
}).listen(8000);
