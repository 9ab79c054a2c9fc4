import type { Cluster } from "../../../cli/stack/cluster/cluster";
import { isDeleted, nameOf } from "../../../cli/stack/cluster/objects";
import { type JsonObject, numberAt, objectsAt, textAt } from "../../../base/json";
import { toStrings } from "../../../base/values";
import { type Judge, type TrialContext, withTrial } from "./trial";

/** What admission would refuse of one existing object, if that were created again. */
export interface Refused {
  /** Such as `Deployment default/web`. */
  readonly object: string;
  /** A rule, or a constraint of Gatekeeper. */
  readonly by: string;
  readonly message: string;
}

/** What a deployment starts to enforce. */
export interface Enforcement {
  readonly namespaces: readonly string[];
  readonly policies: readonly JsonObject[];
  readonly hasGatekeeper: boolean;
}

interface Kind {
  readonly kind: string;
  readonly plural: string;
  readonly isNamespaced: boolean;
  /** Such as `/apis/apps/v1`. */
  readonly root: string;
}

/** The kinds of an API group, in all its versions. None if the cluster lacks the group. */
async function kindsOf(cluster: Cluster, group: string): Promise<readonly Kind[]> {
  const roots =
    group === ""
      ? ["/api/v1"]
      : objectsAt(await cluster.find(`/apis/${group}`), "versions").map(
          (version) => `/apis/${textAt(version, "groupVersion")}`,
        );
  const kinds = new Map<string, Kind>();
  // The preferred version comes first.
  for (const root of roots) {
    for (const resource of objectsAt(await cluster.find(root), "resources")) {
      const [plural, kind] = [textAt(resource, "name"), textAt(resource, "kind")];
      if (plural.includes("/") || kinds.has(plural)) continue;
      kinds.set(plural, { kind, plural, root, isNamespaced: resource["namespaced"] === true });
    }
  }
  return [...kinds.values()];
}

const collectionOf = ({ root, plural, isNamespaced }: Kind, namespace: string): string =>
  isNamespaced ? `${root}/namespaces/${namespace}/${plural}` : `${root}/${plural}`;

const titleOf = ({ kind, isNamespaced }: Kind, namespace: string, name: string): string =>
  `${kind} ${isNamespaced ? `${namespace}/` : ""}${name}`;

/** The kinds that the policies check in a namespace, and the namespace itself. */
async function checkedKinds(
  cluster: Cluster,
  policies: readonly JsonObject[],
): Promise<readonly Kind[]> {
  const rules = policies.flatMap((policy) =>
    objectsAt(policy, "spec", "matchConstraints", "resourceRules"),
  );
  const groups = new Set(rules.flatMap(({ apiGroups }) => toStrings(apiGroups)));
  const ofGroups = [...groups].map(async (group) => {
    const plurals = rules
      .filter(({ apiGroups }) => toStrings(apiGroups).includes(group))
      .flatMap(({ resources }) => toStrings(resources));
    return (await kindsOf(cluster, group))
      .filter(({ plural }) => plurals.includes(plural) || plurals.includes("*"))
      .filter(({ kind, isNamespaced }) => isNamespaced || kind === "Namespace");
  });
  return (await Promise.all(ofGroups)).flat();
}

async function refusedByPolicies(
  cluster: Cluster,
  { namespaces, policies }: Enforcement,
  judge: Judge,
): Promise<readonly Refused[]> {
  const refused: Refused[] = [];
  const kinds = await checkedKinds(cluster, policies);
  for (const namespace of namespaces) {
    for (const kind of kinds) {
      const path = collectionOf(kind, namespace);
      const query = kind.isNamespaced ? {} : { fieldSelector: `metadata.name=${namespace}` };
      for (const found of await cluster.list(path, query)) {
        if (isDeleted(found)) continue;
        const object = titleOf(kind, namespace, nameOf(found));
        const { refusals = [] } = (await judge(`${path}/${nameOf(found)}`, found)) ?? {};
        refused.push(...refusals.map(({ rule, message }) => ({ object, by: rule, message })));
      }
    }
  }
  return refused;
}

/** Gatekeeper audits each minute. */
const oldestAuditSeconds = 600;

function denies(constraint: JsonObject): boolean {
  const action = textAt(constraint, "spec", "enforcementAction") || "deny";
  if (action !== "scoped") return action === "deny";
  return objectsAt(constraint, "spec", "scopedEnforcementActions").some(
    (scoped) => scoped["action"] === "deny",
  );
}

/** @throws Error unless the audit of the constraint is recent and complete */
function violationsOf(constraint: JsonObject, now: number): readonly JsonObject[] {
  const subject = `the audit of Gatekeeper's constraint ${nameOf(constraint)}`;
  const auditedAt = textAt(constraint, "status", "auditTimestamp");
  const isRecent = now - Date.parse(auditedAt) < oldestAuditSeconds * 1_000;
  if (!isRecent) throw new Error(`${subject} has no recent result, got "${auditedAt}"`);
  const violations = objectsAt(constraint, "status", "violations");
  const total = numberAt(constraint, "status", "totalViolations");
  if (total > violations.length)
    throw new Error(`${subject} lists only ${violations.length} of ${total} violations`);
  return violations;
}

/** The audit also reports objects that the webhook never gets, such as the pods of a Deployment. */
async function refusedByGatekeeper(
  cluster: Cluster,
  { namespaces }: Enforcement,
  judge: Judge,
): Promise<readonly Refused[]> {
  const constraints: JsonObject[] = [];
  for (const kind of await kindsOf(cluster, "constraints.gatekeeper.sh"))
    constraints.push(...(await cluster.list(collectionOf(kind, ""))));
  const now = (await cluster.serverTime()) ?? Date.now();
  const refused: Refused[] = [];
  for (const constraint of constraints.filter(denies)) {
    for (const violation of violationsOf(constraint, now)) {
      const [name, kindName] = [textAt(violation, "name"), textAt(violation, "kind")];
      const namespace = kindName === "Namespace" ? name : textAt(violation, "namespace");
      if (!namespaces.includes(namespace)) continue;
      const kinds = await kindsOf(cluster, textAt(violation, "group"));
      const kind = kinds.find((candidate) => candidate.kind === kindName);
      if (kind === undefined) continue;
      const path = `${collectionOf(kind, namespace)}/${name}`;
      const found = await cluster.find(path);
      if (found === undefined || isDeleted(found)) continue;
      if ((await judge(path, found))?.reachesWebhook !== true) continue;
      refused.push({
        object: titleOf(kind, namespace, name),
        by: `constraint ${nameOf(constraint)}`,
        message: textAt(violation, "message"),
      });
    }
  }
  return refused;
}

/** @throws Error if any look fails */
export async function refusedObjects(
  context: TrialContext,
  planned: Enforcement,
): Promise<readonly Refused[]> {
  const { cluster } = context;
  const existing = (await cluster.list("/api/v1/namespaces")).map(nameOf);
  const namespaces = planned.namespaces.filter((name) => existing.includes(name));
  const enforcement = { ...planned, namespaces };
  return withTrial(context, planned.policies, namespaces, async (judge) => [
    ...(await refusedByPolicies(cluster, enforcement, judge)),
    ...(planned.hasGatekeeper ? await refusedByGatekeeper(cluster, enforcement, judge) : []),
  ]);
}
