import type {
  PolicyResource,
  ResourceValidationPolicy,
  StackValidationPolicy,
} from "@pulumi/policy";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { isNodeMachine, isProgramResource } from "../../read/ancestry";
import { shownResource } from "../../engine/namedResource";
import { assumedValues, type UncheckedValue, uncheckedValues } from "../../engine/uncheckedValues";

/** Time at which a value is known and its rule runs again. */
const moments = {
  resource: "in the update, before the resource is created or changed",
  stack: "at the end of the update, when all is created",
};

const momentOf = ({ isOfStack }: UncheckedValue): string =>
  isOfStack ? moments.stack : moments.resource;

const valueOf = ({ resource, what }: UncheckedValue): string =>
  resource === undefined ? what : `${resource} ${what}`;

/** Maximum number of rule names in one line. */
const mostNames = 3;

function namesOf(rules: readonly string[]): string {
  const rest = rules.length - mostNames;
  return rest <= 1
    ? rules.join(", ")
    : `${rules.slice(0, mostNames).join(", ")} and ${rest} other rules`;
}

/** A line for each value, with the rules that need it. They are sorted: the order of the engine varies. */
function linesOf(values: readonly UncheckedValue[]): readonly string[] {
  const rules = new Map<string, Set<string>>();
  for (const value of values) {
    const shown = valueOf(value);
    rules.set(shown, (rules.get(shown) ?? new Set()).add(value.rule));
  }
  return [...rules].map(([shown, waiting]) => `  ${shown}: ${namesOf([...waiting])}`).toSorted();
}

/** Properties that the program derives from the address of a node. */
const addressProperty = /^\.(?:address|node|endpoint|configPatches\.\d+)$/;

/** Omits the values that only wait for a node's new primary IP. They contain nothing that the owner wrote. */
function withoutNewAddresses(
  values: readonly UncheckedValue[],
  resources: readonly PolicyResource[],
): readonly UncheckedValue[] {
  if (
    !resources.some(
      (resource) => resource.type === resourceType.primaryIp && isNodeMachine(resource),
    )
  )
    return values;
  const own = new Set(resources.filter(isProgramResource).map(shownResource));
  return values.filter(
    ({ resource = "", what }) => !(own.has(resource) && addressProperty.test(what)),
  );
}

/** Lists what a preview could not check. Nothing violates it. */
export const uncheckedValuesAreListed: ResourceValidationPolicy & StackValidationPolicy = {
  name: "unchecked-values-are-listed",
  description: "Lists the values that are unknown in this preview, and when they are checked.",
  enforcementLevel: "advisory",
  severity: "medium",
  remediationSteps: "none; the values are checked at the listed time.",
  configSchema: { properties: {} },
  validateResource: (resource) => {
    uncheckedValues.beginAt(resource);
    assumedValues.beginAt(resource);
  },
  validateStack: ({ resources }, report) => {
    const assumed = assumedValues
      .take()
      .map((line) => `  ${line}`)
      .toSorted();
    if (assumed.length > 0) {
      const headline =
        "assumed: an unknown name is that of the resource on which it depends. The update checks the real name.";
      report([headline, ...assumed].join("\n"));
    }
    const all = withoutNewAddresses(uncheckedValues.take(), resources);
    if (all.length === 0) return;
    const whens = new Set(all.map(momentOf));
    const count = new Set(all.map(valueOf)).size;
    report(
      [
        `unchecked: ${count === 1 ? "1 value" : `${count} values`} not known in this preview.`,
        ...[...whens].flatMap((when) => [
          `Checked ${when}:`,
          ...linesOf(all.filter((value) => momentOf(value) === when)),
        ]),
      ].join("\n"),
    );
  },
};
