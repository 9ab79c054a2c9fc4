import type { ProxmoxCluster } from "./cluster";
import { hosts, proxmoxError } from "./home";
import type { HaResource, HaRule } from "./objects";
import { checkPrivileges } from "./permissions";

/* The HA configuration of Proxmox VE 9, with the errors of pve-ha-manager 5.2. */

const write = (cluster: ProxmoxCluster, operation: string, work: () => void): void => {
  cluster.request(operation, () => {
    checkPrivileges(cluster, "/", "Sys.Console");
    work();
  });
};

/** 2101 for `vm:2101`. */
export const vmIdOf = ({ id }: Pick<HaResource, "id">): number => Number(id.replace(/^vm:/, ""));

export function putHaResource(
  cluster: ProxmoxCluster,
  verb: "create" | "update",
  { group, ...resource }: HaResource & { readonly group?: string | undefined },
): void {
  write(cluster, `${verb}_ha_resource`, () => {
    if (group !== undefined) {
      throw proxmoxError(500, "invalid parameter 'group': ha groups have been migrated to rules");
    }
    cluster.get("vm", `${vmIdOf(resource)}`);
    const exists = cluster.objects("haResource").get(resource.id) !== undefined;
    if (verb === "create" && exists) {
      throw proxmoxError(500, `resource ID '${resource.id}' already defined`);
    }
    cluster.objects("haResource").put(resource.id, resource);
  });
}

/** Removes a resource from HA and from its rules, and deletes the rules that have no other. */
export function purgeFromHa(cluster: ProxmoxCluster, id: string): void {
  cluster.objects("haResource").remove(id);
  for (const rule of cluster.all("haRule")) {
    const resources = rule.resources.filter((member) => member !== id);
    if (resources.length === 0) cluster.objects("haRule").remove(rule.id);
    else cluster.objects("haRule").put(rule.id, { ...rule, resources });
  }
}

export function deleteHaResource(cluster: ProxmoxCluster, id: string): void {
  write(cluster, "delete_ha_resource", () => {
    if (cluster.objects("haResource").get(id) === undefined) {
      throw proxmoxError(500, `cannot delete service '${id}', not HA managed!`);
    }
    purgeFromHa(cluster, id);
  });
}

export function putHaRule(cluster: ProxmoxCluster, verb: "create" | "update", rule: HaRule): void {
  write(cluster, `${verb}_ha_rule`, () => {
    if (verb === "create" && cluster.objects("haRule").get(rule.id) !== undefined) {
      throw proxmoxError(500, `HA rule '${rule.id}' already defined`);
    }
    const unmanaged = rule.resources.filter((id) => !cluster.objects("haResource").get(id));
    if (unmanaged.length > 0) {
      throw proxmoxError(500, `cannot use unmanaged resource(s) ${unmanaged.join(", ")}.`);
    }
    const known = hosts(cluster.store).map(({ name }) => name);
    const unknown = Object.keys(rule.nodes).filter((name) => !known.includes(name));
    if (unknown.length > 0) {
      throw proxmoxError(500, `cannot use non-existent node(s) ${unknown.join(", ")}.`);
    }
    cluster.objects("haRule").put(rule.id, rule);
  });
}

/** Succeeds if the rule does not exist. */
export function deleteHaRule(cluster: ProxmoxCluster, id: string): void {
  write(cluster, "delete_ha_rule", () => {
    cluster.objects("haRule").remove(id);
  });
}
