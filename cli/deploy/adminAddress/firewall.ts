import { isList, type Json, type JsonObject, objectsAt } from "../../../base/json";
import type { ExportedState, StateResource } from "../../../base/pulumi/state";
import { toStrings } from "../../../base/values";
import { withChanges } from "../../stack/state/stateEdits";
import type { Hetzner } from "../../stack/vendors/hetzner";
import { isAdmitted, kubernetesPort, talosPort } from "./diagnosis";

const isRuleOf = (port: number, rule: JsonObject): boolean =>
  rule["direction"] === "in" && rule["protocol"] === "tcp" && rule["port"] === `${port}`;

/** The rules of the cluster's firewall, as Hetzner has them now. */
export const readFirewall = async (project: Hetzner, id: string): Promise<readonly JsonObject[]> =>
  objectsAt(await project.request("GET", `firewalls/${id}`), "firewall", "rules");

export const admits = (rules: readonly JsonObject[], address: string): boolean =>
  [talosPort, kubernetesPort].every((port) =>
    rules.some(
      (rule) => isRuleOf(port, rule) && isAdmitted(toStrings(rule["source_ips"]), address),
    ),
  );

/** A network to which the APIs of Talos and Kubernetes are opened, in place of another. */
export interface AdminChange {
  readonly added: string;
  readonly removed?: string | undefined;
}

const withChange = (
  cidrs: readonly string[],
  { added, removed }: AdminChange,
): readonly string[] => [
  ...new Set([...cidrs.map((cidr) => (cidr === removed ? added : cidr)), added]),
];

/** @param key of the sources: Hetzner and the provider spell it differently */
function changed(
  rules: readonly JsonObject[],
  key: string,
  change: AdminChange,
): readonly JsonObject[] {
  return rules.map((rule) => {
    if (!isRuleOf(talosPort, rule) && !isRuleOf(kubernetesPort, rule)) return rule;
    return { ...rule, [key]: withChange(toStrings(rule[key]), change) };
  });
}

/** Changes the two rules at Hetzner. All others stay. */
export async function changeAdminRules(
  project: Hetzner,
  id: string,
  change: AdminChange,
): Promise<void> {
  const rules = await readFirewall(project, id);
  // A request omits the fields that a response has as null or empty.
  const sent = changed(rules, "source_ips", change).map((rule) =>
    Object.fromEntries(
      Object.entries(rule).filter(
        ([, value]) => value !== null && !(isList(value) && value.length === 0),
      ),
    ),
  );
  await project.request("POST", `firewalls/${id}/actions/set_rules`, { body: { rules: sent } });
}

/** The same change in the state. A refresh would reorder the rules, and the plan would show them all as changed. */
export function withAdminChange(
  state: ExportedState,
  urn: string,
  change: AdminChange,
): ExportedState {
  const withRules = (
    properties: StateResource["inputs"] = {},
  ): Readonly<Record<string, unknown>> => {
    const rules = objectsAt(properties as Json, "rules");
    return rules.length === 0
      ? properties
      : { ...properties, rules: changed(rules, "sourceIps", change) };
  };
  const { resources } = state.deployment;
  const { inputs, outputs, parent } = resources.find((resource) => resource.urn === urn) ?? {};
  const changes = new Map<string, Partial<StateResource>>([
    [urn, { inputs: withRules(inputs), outputs: withRules(outputs) }],
  ]);
  // The component has the list as an input, for the policy pack.
  const cluster = resources.find((resource) => resource.urn === parent);
  if (cluster?.inputs?.["adminCidrs"] !== undefined) {
    const adminCidrs = withChange(toStrings(cluster.inputs["adminCidrs"]), change);
    changes.set(cluster.urn, { inputs: { ...cluster.inputs, adminCidrs } });
  }
  return withChanges(state, changes);
}
