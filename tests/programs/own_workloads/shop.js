// A shop and its payment provider, the two services of compose.yaml. The shop charges each order from an outbox.
'use strict';

const fs = require('node:fs');
const http = require('node:http');

const bug = process.env.BUG;
const data = fs.existsSync('data') ? JSON.parse(fs.readFileSync('data')) : { outbox: [], cancelled: [], charges: [] };

function save() {
  fs.writeFileSync('data.tmp', JSON.stringify(data));
  fs.renameSync('data.tmp', 'data');
}

function callProvider(path) {
  return new Promise((resolve, reject) => {
    const request = http.get({ host: 'payments', port: 8000, path, agent: false, timeout: 500 }, async (response) => {
      response.toArray().then((parts) => resolve(JSON.parse(Buffer.concat(parts)))).catch(reject);
    });
    request.on('timeout', () => request.destroy()).on('error', reject);
  });
}

function charge(order) {
  callProvider(`/charge/${order}`).then(() => {
    data.outbox = data.outbox.filter((other) => other !== order);
    save();
  }, () => setTimeout(charge, 500, order));
}

const routes = {
  place(order) {
    data.outbox.push(order);
    setTimeout(charge, 20, order);
    return true;
  },
  cancel: (order) => !data.cancelled.includes(order) && data.cancelled.push(order) > 0,
  ledger: () => callProvider('/charges'),
  charge: (order) => (bug === 'double-charge' || !data.charges.includes(order)) && data.charges.push(order) > 0,
  charges: () => data.charges,
};

if (bug !== 'forgets-outbox') data.outbox.forEach(charge);
http.createServer(async (request, response) => {
  const [, route, order] = request.url.split('/');
  try {
    const result = await routes[route](Number(order));
    save();
    response.end(JSON.stringify(result));
  } catch {
    response.destroy();
  }
}).listen(8000);
