// Reports each test of jest to gyre. Node.js preloads this file, which then hides that option from the tests.
"use strict";

const { writeFileSync } = require("fs");
const Module = require("module");

function report(results) {
  const fields = ["numRuntimeErrorTestSuites", "testResults", "fullName", "status", "invocations", "failing"];
  writeFileSync(`${__dirname}/../report`, JSON.stringify(results, fields));
}

const load = Module._load;
let isWrapped = false;

Module._load = function loadWithReporter(request, ...rest) {
  const loaded = load.call(this, request, ...rest);
  if (isWrapped || request !== "@jest/core" || typeof loaded.runCLI !== "function") return loaded;
  // jest's command line loads the package from several files, so each of them gets the wrapper.
  const runCLI = async (...options) => {
    isWrapped = true;
    if (Module._load === loadWithReporter) Module._load = load;
    const run = await loaded.runCLI(...options);
    if (run && run.results) report(run.results);
    return run;
  };
  return Object.create(loaded, { runCLI: { value: runCLI, enumerable: true } });
};

process.execArgv = process.execArgv.filter((option) => !option.endsWith("/gyre_jest_reporter.js"));
