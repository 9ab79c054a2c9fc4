import { runAlias } from "../commandLine/alias";

/* Alias of `hybrid recover`: `node start.js cli/recover/main.ts <stack>`. */

runAlias(([stack]) => {
  if (stack === undefined) throw new Error("stack: missing. Fix: hybrid recover --stack <name>");
  return ["recover", "--stack", stack];
});
