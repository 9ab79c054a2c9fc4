import { command } from "../shared/command";
import { withStack } from "../maintenance/stack";
import { shellWord } from "../shared/shell";
import { replaceNode } from "./replaceNode";

/*
 * `make replace-node`, or `node start.js cli/replaceNode/main.ts STACK=<name> NODE=<name> [YES=1] …` with the
 * same variables: docs/runbooks/replace-nodes.md.
 */

const variables = process.argv.slice(2).filter((word) => !word.endsWith("="));
const valueOf = (name: string): string | undefined =>
  variables.findLast((word) => word.startsWith(`${name}=`))?.slice(name.length + 1);

/** Not every value is a consent: `DELETE_DATA=no` deletes nothing. */
function isSet(name: string): boolean {
  const value = valueOf(name) ?? "0";
  if (["1", "yes", "true"].includes(value)) return true;
  if (["0", "no", "false"].includes(value)) return false;
  throw new Error(`${name}: expected 1 or 0, got '${value}'. Fix: ${name}=1, or remove it`);
}

command(async (signal) => {
  const [name, nodeName] = [valueOf("STACK") ?? "prod", valueOf("NODE")];
  if (nodeName === undefined) {
    throw new Error(
      `NODE: missing. Fix: make replace-node STACK=${name} NODE=<name in hybrid:nodes>`,
    );
  }
  const request = {
    nodeName,
    isConfirmed: isSet("YES"),
    isLost: isSet("LOST"),
    deletesData: isSet("DELETE_DATA"),
    resetsGpu: isSet("GPU"),
  };
  const again = ["make replace-node", ...variables.map(shellWord)].join(" ");
  console.log(`checking the stack ${name} …`);
  await withStack({ name, command: again, signal, log: console.log }, (stack) =>
    replaceNode(stack, request),
  );
  return 0;
});
