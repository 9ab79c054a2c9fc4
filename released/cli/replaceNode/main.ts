import { FixableError } from "../../../config/base/fixableError";
import { runAlias } from "../../../cli/commandLine/alias";
import { switches } from "../../../cli/commands/replace-node/switches";

/* Alias of `hybrid replace-node`: `node start.js cli/replaceNode/main.ts STACK=<name> NODE=<name> [YES=1] …`. */

const variables = process.argv.slice(2).filter((word) => !word.endsWith("="));
const valueOf = (name: string): string | undefined =>
  variables.findLast((word) => word.startsWith(`${name}=`))?.slice(name.length + 1);

/** Not every value is a consent: `DELETE_DATA=no` deletes nothing. */
function isSet(name: string): boolean {
  const value = valueOf(name) ?? "0";
  if (["1", "yes", "true"].includes(value)) return true;
  if (["0", "no", "false"].includes(value)) return false;
  throw new FixableError(`${name}: expected 1 or 0, got '${value}'`, `${name}=1, or remove it`);
}

runAlias(() => {
  const [stack, node] = [valueOf("STACK") ?? "prod", valueOf("NODE")];
  if (node === undefined) {
    throw new FixableError("NODE: missing", `hybrid replace-node <node> --stack ${stack}`);
  }
  const flags = switches.filter(({ variable }) => isSet(variable)).map(({ flag }) => flag);
  return ["replace-node", "--stack", stack, ...flags, "--", node];
});
