import { runAlias } from "../../../cli/commandLine/alias";

/* Alias of `hybrid render`: `node start.js cli/render/main.ts [stack]`. */

runAlias(([stack = "prod"]) => ["render", "--stack", stack]);
