"use strict";
const { existsSync, readFileSync } = require("fs");
const path = require("path");

/*
 * `node testSummary.js <log directory>` counts the results of drills, Go tests, jest tests and failed checks.
 * Prints the failed Go tests and checks, and a line with the totals. Exit code 1 after a failure.
 */

const directory = process.argv[2];
const read = (file) => {
  const full = path.join(directory, file);
  return existsSync(full) ? readFileSync(full, "utf8") : "";
};
const total = { passed: 0, failed: 0, skipped: 0, ...JSON.parse(read("drills.json") || "{}") };

/** Counts a failure, also one outside of a test, such as a compiler error. */
function fail(name, output = "") {
  total.failed++;
  console.log(`FAILED ${name}\n${output}`.trimEnd());
}

function countGo() {
  if (!existsSync(path.join(directory, "go-test.json"))) return;
  const events = read("go-test.json")
    .split("\n")
    .filter((line) => line.startsWith("{"))
    .map((line) => JSON.parse(line));
  if (events.length === 0) return fail("go test: no results");
  const ends = events.filter(({ Action }) => ["pass", "fail", "skip"].includes(Action));
  const tests = ends.filter(({ Test }) => Test !== undefined);
  // A test with subtests does not count itself.
  const isLeaf = ({ Package, Test }) =>
    !tests.some((other) => other.Package === Package && other.Test.startsWith(`${Test}/`));
  for (const end of tests.filter(isLeaf)) {
    if (end.Action === "pass") total.passed++;
    else if (end.Action === "skip") total.skipped++;
    else fail(`${end.Package} ${end.Test}`, outputOf(events, end));
  }
  const packages = ends.filter(({ Test, Action }) => Test === undefined && Action === "fail");
  for (const end of packages) {
    const hasFailedTest = tests.some((t) => t.Package === end.Package && t.Action === "fail");
    if (!hasFailedTest) fail(end.Package, outputOf(events, end));
  }
}

const outputOf = (events, end) =>
  events
    .filter(({ Action }) => Action === "output" || Action === "build-output")
    .filter((event) => event.Action === "build-output" || event.Package === end.Package)
    .filter((event) => event.Action === "build-output" || event.Test === end.Test)
    .map(({ Output }) => Output)
    .join("");

function countJest() {
  const text = read("jest.json");
  if (text === "") return fail("jest: no results");
  const result = JSON.parse(text);
  total.passed += result.numPassedTests;
  total.failed += result.numFailedTests + result.numRuntimeErrorTestSuites;
  total.skipped += result.numPendingTests + result.numTodoTests;
  // For example an open handle.
  if (!result.success && total.failed === 0) fail("jest: failed outside of the tests");
}

for (const check of read("failed-checks").split("\n").filter(Boolean)) fail(check);
countGo();
countJest();
console.log(`${total.passed} passed, ${total.failed} failed, ${total.skipped} skipped`);
process.exitCode = total.failed === 0 ? 0 : 1;
