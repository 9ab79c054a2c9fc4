import { aboutRemovalIn, featureKeyOf, featureType } from "../../../config/deployed/state/features";
import { aboutApp } from "../../../platform/apps/deployed/changes";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { valueAt } from "../../../base/values";
import { features } from "../../../platform/features";
import { urnsOfUsedFeatures } from "../../../migrations/state/usedFeatures";
import { isHarmless } from "./harmless";
import { isRetained, type Plan, type PlannedResource } from "./plan";
import { isVolume } from "./protectedTypes";

/** The deletions that follow from one edit of the stack file: of an application, a feature or a tenant. */
export interface EntryChange {
  /** `partial-removal`: the application or the feature stays, and loses a part. */
  readonly rule: "removal" | "partial-removal";
  /** URN of the component, or of the namespace of a tenant. */
  readonly resource: string;
  /** As the owner knows it. */
  readonly name: string;
  readonly deletions: readonly PlannedResource[];
  /** The warnings in which the program states the consequences. */
  readonly warnings: readonly string[];
  /** Whether it has no data and no secret of its own. */
  readonly isHarmless: boolean;
}

const isGenerated = ({ type }: PlannedResource): boolean => type.startsWith("random:");
const isNamespace = ({ type }: PlannedResource): boolean => type === "kubernetes:core/v1:Namespace";

/** Whether a deletion leaves all stored data. Any other needs an override of its own. */
const keepsData = (resource: PlannedResource): boolean =>
  resource.action === "delete" &&
  resource.before?.isProtected !== true &&
  (isRetained(resource) ||
    isHarmless(resource) ||
    isGenerated(resource) ||
    // The claims of a feature's charts and StatefulSets stay.
    (featureKeyOf(resource.before?.parent ?? "") !== undefined &&
      /:(Release|StatefulSet)$/.test(resource.type)));

/** By URN of a feature's password, the application that loses the database, the bucket or the login of it. */
function usersOfPasswords({ resources }: Plan): ReadonlyMap<string, string> {
  const secrets = resources.filter(({ urn }) =>
    urn.includes(`${resourceType.app}$kubernetes:core/v1:Secret::`),
  );
  return new Map(
    secrets.flatMap(({ action, before }) =>
      (before?.propertyDependencies["stringData"] ?? [])
        .filter((urn) => urn.includes(featureType("")))
        // The Secret of a proxy stays if the application gets a client of its own.
        .filter((urn) => action === "delete" || urn.includes("-login-cookie-"))
        .map((urn) => [urn, before?.parent ?? ""] as const),
    ),
  );
}

const warningsFrom = ({ warnings = [] }: Plan, start: string): readonly string[] =>
  warnings.filter((warning) => warning.startsWith(start));

function ofApp(
  plan: Plan,
  { urn, name: resourceName, action, before }: PlannedResource,
  deletions: readonly PlannedResource[],
): readonly EntryChange[] {
  const stated = before?.inputs["app"];
  const name = typeof stated === "string" ? stated : resourceName.replace(/^.*?-app-/, "");
  const isRemoved = action === "delete";
  const matters = (resource: PlannedResource): boolean =>
    resource.urn.includes(featureType(""))
      ? !isRemoved || !resource.urn.includes(featureType("login"))
      : !isHarmless(resource) && !isNamespace(resource);
  // Such pods keep running, without network policy and login.
  const leavesPods = isRemoved && before?.inputs["literals"] !== undefined;
  const hasLoss = leavesPods || deletions.some(matters);
  if (!isRemoved && !hasLoss) return [];
  const rule = isRemoved ? "removal" : "partial-removal";
  const warnings = warningsFrom(plan, `${aboutApp(name)} `);
  return [{ rule, resource: urn, name, deletions, warnings, isHarmless: !hasLoss }];
}

function ofFeature(
  plan: Plan,
  { urn, action }: PlannedResource,
  deletions: readonly PlannedResource[],
): readonly EntryChange[] {
  const section = `hybrid:${featureKeyOf(urn) ?? ""}`;
  const warnings = warningsFrom(plan, `${aboutRemovalIn(featureKeyOf(urn) ?? "")} `);
  const common = { rule: "removal", isHarmless: false } as const;
  const whole = { ...common, resource: urn, name: section, deletions, warnings };
  if (action === "delete") return deletions.every(isHarmless) ? [] : [whole];
  // Such as the monitoring without Grafana.
  if (!deletions.some(isNamespace) && deletions.some(isVolume)) {
    const text = `${section} loses a part. Its volumes keep their data, and are used again when the part returns.`;
    return [{ ...whole, rule: "partial-removal", warnings: [text] }];
  }
  // A namespace that a feature gives up is one of its parts, such as a tenant or Gatekeeper.
  return deletions.filter(isNamespace).map((namespace) => {
    const name = String(valueAt(namespace.before?.inputs, "metadata", "name"));
    const own = warnings.filter((warning) => warning.split(" ").includes(name));
    const releases = deletions.filter(
      ({ type, before }) => type === resourceType.release && before?.inputs["namespace"] === name,
    );
    const ofPart = [namespace, ...releases];
    return { ...common, resource: namespace.urn, name, deletions: ofPart, warnings: own };
  });
}

/** A provider without a section ends with its last user. That is no edit of its own. */
function withImpliedFeatures(
  changes: readonly EntryChange[],
  { resources }: Plan,
): readonly EntryChange[] {
  const implied = changes.filter(
    ({ resource }) => features[featureKeyOf(resource) ?? ""]?.role === "implied provider",
  );
  const providersOf = (change: EntryChange): readonly EntryChange[] => {
    if (change.isHarmless || implied.includes(change)) return [];
    const used =
      featureKeyOf(change.resource) === undefined
        ? urnsOfUsedFeatures(change.deletions)
        : (resources.find(({ urn }) => urn === change.resource)?.before?.dependencies ?? []);
    return implied.filter(({ resource }) =>
      used.some((urn) => urn.includes(`${featureType(featureKeyOf(resource) ?? "")}$`)),
    );
  };
  const merged = new Set(changes.flatMap(providersOf));
  return changes
    .filter((change) => !merged.has(change))
    .map((change) => {
      const all = [change, ...providersOf(change)];
      return {
        ...change,
        deletions: all.flatMap(({ deletions }) => deletions),
        warnings: all.flatMap(({ warnings }) => warnings),
      };
    });
}

/** @param losses the resources of protected types that the plan deletes or replaces */
export function entryChanges(
  plan: Plan,
  losses: readonly PlannedResource[],
): readonly EntryChange[] {
  const users = usersOfPasswords(plan);
  const candidates = losses.filter(keepsData);
  const deletionsOf = (component: string): readonly PlannedResource[] =>
    candidates.filter(({ urn, before }) => (users.get(urn) ?? before?.parent) === component);
  const changes = plan.resources.flatMap((resource) => {
    if (resource.type === resourceType.app) return ofApp(plan, resource, deletionsOf(resource.urn));
    return resource.type.startsWith(featureType(""))
      ? ofFeature(plan, resource, deletionsOf(resource.urn))
      : [];
  });
  return withImpliedFeatures(changes, plan);
}

/** The consequences of a change, in the words of the program if the plan has them. */
export function consequencesOf({ name, rule, warnings, deletions }: EntryChange): string {
  const names = (some: readonly PlannedResource[]): string =>
    some.map((resource) => resource.name).join(", ");
  const keys = deletions.filter((resource) => isGenerated(resource) && !isHarmless(resource));
  const unstated =
    warnings.length === 0 ? keys : keys.filter(({ urn }) => urn.includes(featureType("")));
  const edit = rule === "removal" ? "is removed" : `loses ${names(deletions)}`;
  return [
    ...(warnings.length > 0 ? warnings : [`${name} ${edit}. No stored data is deleted.`]),
    ...(unstated.length > 0 ? [`  These generated secrets are deleted: ${names(unstated)}.`] : []),
  ].join("\n");
}
