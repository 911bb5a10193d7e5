// Timers count whole milliseconds of another clock than Date.now(), by which a wait of 200 ms may take 199.
// Report: DataDog/dd-trace-js#9372. With "fixed" the lower bound allows for the rounding.
'use strict';

const TIMEOUT = 200;
const slack = process.argv[2] === 'fixed' ? 5 : 0;

function expectTrace() {
  return new Promise((_, reject) => setTimeout(() => reject(new Error('no trace came')), TIMEOUT));
}

const start = Date.now();
expectTrace().catch(() => {
  const elapsed = Date.now() - start;
  if (elapsed < TIMEOUT - slack) {
    console.error(`gave up after ${elapsed} ms, before ${TIMEOUT}`);
    process.exitCode = 1;
  }
});
