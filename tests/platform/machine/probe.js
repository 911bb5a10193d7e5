// Prints one line "@SOURCE OUTCOME" for each source of variation in Node.js.
"use strict";

const fs = require("fs");
const { pbkdf2 } = require("crypto");

const lines = [];
const say = (source, outcome) => lines.push(`@js_${source} ${outcome}`);
const sleep = (ms, value) => new Promise((resolve) => { setTimeout(resolve, ms, value); });
const immediate = () => new Promise((resolve) => { setImmediate(resolve, "immediate"); });
const hash = () => new Promise((resolve) => { pbkdf2("a", "b", 12000, 32, "sha256", () => resolve("hash")); });
const read = (name) => fs.promises.readFile(__filename).then(() => name);
const work = (length) => JSON.stringify(Array.from({ length }, (_, i) => ({ i })));

async function main() {
  say("timeout0_or_immediate", await Promise.race([sleep(0, "timeout"), immediate()]));
  say("math_random_mod4", Math.floor(Math.random() * 4));
  const stamp = Date.now();
  work(1000);
  say("same_ms_around_work", stamp === Date.now());
  const [date, start] = [Date.now(), performance.now()];
  await sleep(10);
  say("timer_by_date", ["early", "exact", "late"][Math.sign(Date.now() - date - 10) + 1]);
  say("timer_by_performance", performance.now() - start < 10 ? "early" : "not_early");
  say("two_file_reads", await Promise.race([read("a"), read("b")]));
  say("hash_or_5ms_timer", await Promise.race([sleep(5, "timer"), hash()]));
  const first = sleep(3, "3ms");
  work(3000);
  say("timers_around_work", await Promise.race([first, sleep(2, "2ms")]));
  console.log(lines.join("\n"));
}

main();
