"use strict";
/*
 * Up to 0.7.0, the Go modules were in tools/ itself. Git gives a moved file the time of the checkout, so make would build
 * each tool again. This script dates a module back to the checkout that brought its content, which the reflog knows.
 * The Makefile runs it once in a clone. Without the history, the times stay, and make builds.
 */
const { spawnSync } = require("node:child_process");
const { readdirSync, statSync, utimesSync, writeFileSync } = require("node:fs");

/** @returns the lines of the output: none after an error */
function git(args, input) {
  const { status, stdout } = spawnSync("git", args, { input, encoding: "utf8" });
  return status === 0 ? stdout.split("\n").filter((line) => line !== "") : [];
}

/** The commits that this clone has had, the newest first. */
const checkouts = () =>
  git(["reflog", "--date=unix", "--format=%H %gd"]).map((line) => {
    const [, commit, seconds] = /^(\w+) .*\{(\d+)\}$/.exec(line);
    return { commit, seconds: Number(seconds) };
  });

/** The time since which the clone has had the source as it was directly before or after the commit `move`. */
function unchangedSince({ source, former }, move, history) {
  const moved = git(["rev-parse", `${move}:${source}`, `${move}^:${former}`]);
  const requests = history.map(({ commit }) => `${commit}:${source}\n${commit}:${former}\n`);
  // Two lines for each checkout.
  const objects = git(["cat-file", "--batch-check=%(objectname)"], requests.join(""));
  let since;
  for (const [index, { seconds }] of history.entries()) {
    if (!moved.includes(objects[2 * index]) && !moved.includes(objects[2 * index + 1])) break;
    since = seconds;
  }
  return since;
}

function dateBack(source, seconds) {
  const edited = git(["diff", "--name-only", "HEAD", "--", source]);
  for (const file of git(["ls-files", source])) {
    if (!edited.includes(file) && statSync(file).mtimeMs > seconds * 1000) {
      utimesSync(file, seconds, seconds);
    }
  }
}

/** The move has changed a path in this script, which installs a tool. */
const keycloak = "features/login/drill/keycloak.sh";
const moves = [
  ...readdirSync("tools/go").map((name) => ({
    source: `tools/go/${name}`,
    former: `tools/${name}`,
  })),
  { source: keycloak, former: keycloak },
];

const [move] = git(["log", "-1", "--format=%H", "--diff-filter=A", "--", "tools/go/pulumi/go.mod"]);
if (move !== undefined) {
  const history = checkouts();
  for (const paths of moves) {
    const since = unchangedSince(paths, move, history);
    if (since !== undefined) dateBack(paths.source, since);
  }
}
writeFileSync(".tools/module-times", "");
