import { runAlias } from "../../../cli/commandLine/alias";

/* Alias of `hybrid credentials`: `node start.js cli/credentials/main.ts [stack]`. */

runAlias(([stack = "prod"]) => ["credentials", "--stack", stack]);
