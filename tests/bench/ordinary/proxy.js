// Forwards requests to app, whose address it looks up only once.
'use strict';

const dns = require('dns');
const http = require('http');

let address;

http.createServer(async (request, response) => {
  const fail = () => response.destroy();
  try {
    address ??= (await dns.promises.lookup('app')).address;
  } catch {
    fail();
    return;
  }
  const options = {host: address, port: 8000, method: request.method, path: request.url, signal: AbortSignal.timeout(3000)};
  http.request(options, (reply) => reply.on('error', fail).pipe(response.writeHead(reply.statusCode))).on('error', fail).end();
}).listen(8000);
