// Reports the files of `node --test` whose process ends before its tests do. Node.js omits such an end from its output
// if an earlier test of that file has failed. It preloads this file in the runner, and in the process of each file.
"use strict";

const { readdirSync, readFileSync, rmSync, writeFileSync } = require("fs");

const directory = `${__dirname}/..`;

if (process.execArgv.includes("--test")) {
  process.on("exit", () => {
    const marks = readdirSync(directory).filter((name) => name.startsWith("running-"));
    const unended = marks.map((name) => readFileSync(`${directory}/${name}`, "utf8")).sort();
    if (unended.length > 0) writeFileSync(`${directory}/report`, JSON.stringify({ unended }));
  });
} else if (require("worker_threads").isMainThread) {
  const mark = `${directory}/running-${process.pid}`;
  writeFileSync(mark, process.argv[1]);
  // Neither process.exit nor a signal emits this event.
  process.on("beforeExit", () => rmSync(mark, { force: true }));
  process.execArgv = process.execArgv.filter((option) => !option.endsWith("/gyre_node_reporter.js"));
}
