// A worker thread writes two records, and the test, which polls every 100 ms, reads as soon as the file is not empty.
// Report: pinojs/pino#2433. With "fixed" it polls until the last record is there.
'use strict';

const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');
const { setTimeout: sleep } = require('node:timers/promises');
const { Worker, isMainThread, parentPort, workerData } = require('node:worker_threads');

async function test(fixed) {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'log-'));
  const file = path.join(folder, 'records');
  fs.writeFileSync(file, '');
  const transport = new Worker(__filename, { workerData: file });
  transport.postMessage('info');
  transport.postMessage('error');
  let text;
  do {
    await sleep(100);
    text = fs.readFileSync(file, 'utf8');
  } while (fixed ? !text.endsWith('error\n') : text === '');
  await transport.terminate();
  fs.rmSync(folder, { recursive: true });
  if (text !== 'info\nerror\n') {
    console.error(`the log holds ${JSON.stringify(text)}`);
    process.exitCode = 1;
  }
}

if (isMainThread) {
  test(process.argv[2] === 'fixed');
} else {
  const log = fs.createWriteStream(workerData, { flags: 'a' });
  parentPort.on('message', (record) => log.write(`${record}\n`));
}
