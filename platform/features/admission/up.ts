import { printable } from "../../../cli/base/terminal/printable";
import type { Plan } from "../../../cli/deploy/guard/plan";
import type { UpNotes } from "../../../cli/deploy/up/featureNotes";
import { FixableError, problemOfError } from "../../../base/fixableError";
import { type JsonObject, objectAt, textAt, valueAt } from "../../../base/json";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { printedChange } from "../../../config/problems/printedFix";
import {
  enforcesInReserved,
  isOfAdmission,
  specialNamespaces,
} from "../../plans/deployedAdmission";
import { type Enforcement, type Refused, refusedObjects } from "./refusedObjects";
import { exemptionPrefix, withoutExemptionHint } from "./rule";
import { unusedNamespaces } from "./scope";

const resourcesOf = ({ resources }: Plan, side: "before" | "after"): readonly JsonObject[] =>
  resources.flatMap(({ urn, type, [side]: state }) =>
    state === undefined ? [] : { urn, type, inputs: state.inputs as JsonObject },
  );

/** Undefined unless the plan starts to enforce in the reserved namespaces of an existing cluster. */
function startedBy(plan: Plan): Enforcement | undefined {
  const [before, after] = [resourcesOf(plan, "before"), resourcesOf(plan, "after")];
  const hasCluster = before.some((resource) => textAt(resource, "type").startsWith("kubernetes:"));
  if (!hasCluster || enforcesInReserved(before) || !enforcesInReserved(after)) return undefined;
  const own = after.filter((resource) => isOfAdmission(textAt(resource, "urn")));
  return {
    namespaces: unusedNamespaces(specialNamespaces(after) ?? []),
    policies: own
      .filter((resource) => textAt(resource, "type").endsWith(":ValidatingAdmissionPolicy"))
      .map((resource) => objectAt(resource, "inputs")),
    hasGatekeeper: own.some((resource) => valueAt(resource, "type") === resourceType.release),
  };
}

const linesOf = (refused: readonly Refused[]): readonly string[] =>
  [...Map.groupBy(refused, ({ object }) => object)].flatMap(([object, findings]) => [
    `  ${printable(object)}`,
    ...findings.map(({ by, message }) => `    ${by}: ${printable(withoutExemptionHint(message))}`),
  ]);

const where = "'default' and the other reserved namespaces";

/** Stops the deployment that starts to enforce, while an object there could not be created again. */
const checkReservedNamespaces: UpNotes = async (plan, context) => {
  const enforcement = startedBy(plan);
  if (enforcement === undefined) return [];
  const { stack, wait, interruption } = context;
  const warn = `To deploy without enforcing there: ${printedChange({ path: "admission.reservedNamespaces", value: "warn" }, stack)}`;
  const look = async (): Promise<readonly Refused[]> =>
    refusedObjects(
      { cluster: (await context.administrator()).cluster, wait, interruption },
      enforcement,
    );
  const refused = await look().catch((error: unknown) => {
    interruption.throwIfAborted();
    throw new FixableError(
      `hybrid:admission.reservedNamespaces: this deployment starts to enforce in ${where}, and their objects could not be checked: ${printable(problemOfError(error))}. Nothing was deployed`,
      `correct the cause, and run the command again.\n${warn}`,
      { cause: error },
    );
  });
  if (refused.length === 0)
    return [`Admission starts to enforce in ${where}. It would refuse none of their objects.`];
  throw new FixableError(
    [
      `hybrid:admission.reservedNamespaces: this deployment starts to enforce in ${where}.`,
      "These objects would keep running, but could not be created again, also not after a restore:",
      ...linesOf(refused),
      "Nothing was deployed",
    ].join("\n"),
    [
      "correct or delete each object.",
      `To accept what a rule finds, give the object the annotation ${exemptionPrefix}<rule> with a reason.`,
      ...(enforcement.hasGatekeeper ? ["Gatekeeper needs a minute to see a change."] : []),
      warn,
    ].join("\n"),
  );
};

export default checkReservedNamespaces;
