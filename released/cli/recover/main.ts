import { FixableError } from "../../../config/base/fixableError";
import { runAlias } from "../../../cli/commandLine/alias";

/* Alias of `hybrid recover`: `node start.js cli/recover/main.ts <stack>`. */

runAlias(([stack]) => {
  if (stack === undefined)
    throw new FixableError("stack: missing", "hybrid recover --stack <name>");
  return ["recover", "--stack", stack];
});
