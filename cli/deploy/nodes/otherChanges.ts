import { settingsPlace } from "../../../config/problems/wording";
import { partsOfUrn } from "../../stack/state/resources";
import type { NodeContext } from "./context";

/** The engine's errors for changes outside the targets of a run. Pulumi has no option that leaves them pending. */
const removal = /Resource '(urn:.+)' will be destroyed but was not specified in --target/g;
const addition = /depends on '(urn:.+)' which was (?:was )?not specified in --target/g;

const urnsIn = (output: string, pattern: RegExp): readonly string[] => [
  ...new Set([...output.matchAll(pattern)].map(([, urn = ""]) => urn)),
];

/** Such as `App lab-app-web`. */
function describeResource(urn: string): string {
  const { type, name } = partsOfUrn(urn);
  return `${type.slice(type.lastIndexOf(":") + 1)} ${name}`;
}

/**
 * The pending changes of the stack file that have made a run for single nodes fail, each with its fix.
 *
 * @param output of `pulumi preview --target`
 */
export function otherChanges(
  { stack, command, resources }: Pick<NodeContext, "stack" | "command" | "resources">,
  output: string,
): readonly string[] {
  const removed = urnsIn(output, removal);
  const parents = new Map(resources.map(({ urn, parent = "" }) => [urn, parent]));
  const outermost = removed.filter((urn) => !removed.includes(parents.get(urn) ?? ""));
  const refusal = (verb: string, urns: readonly string[]): readonly string[] =>
    urns.length === 0
      ? []
      : [
          `${settingsPlace(stack)} ${verb} ${urns.map(describeResource).sort().join(", ")}, which a deployment of one node cannot apply. ` +
            `Fix: undo that edit until '${command}' has ended, or first apply it alone: ` +
            `hybrid up --stack ${stack}`,
        ];
  return [...refusal("removes", outermost), ...refusal("adds", urnsIn(output, addition))];
}
