import type { ProxmoxCluster } from "../../../proxmox/cluster";
import { deleteHaResource, deleteHaRule, putHaResource, putHaRule } from "../../../proxmox/ha";
import { runHaManager } from "../../../proxmox/haManager";
import type { HaResource, HaRule } from "../../../proxmox/objects";
import { flag, inRecordedOrder, number, text, texts } from "../../inputs";
import { isProperties, type Properties } from "../../values";
import type { VendorResource } from "../../vendorResource";

const resourceOf = (
  id: string,
  inputs: Properties,
): HaResource & { group: string | undefined } => ({
  id,
  state: text(inputs["state"]) ?? "started",
  failsBack: flag(inputs["failback"], true),
  attempts: Object.fromEntries(
    ["maxRestart", "maxRelocate"].flatMap((key) => {
      const count = number(inputs[key]);
      return count === undefined ? [] : [[key, count]];
    }),
  ),
  group: text(inputs["group"]),
});

export const haResource: VendorResource<ProxmoxCluster> = {
  create: (requests, { inputs }) =>
    requests.send("create", (api) => {
      const id = text(inputs["resourceId"]) ?? "";
      putHaResource(api, "create", resourceOf(id, inputs));
      return { id };
    }),
  update: (requests, { id, news }) =>
    requests.send("update", (api) => {
      putHaResource(api, "update", resourceOf(id, news));
    }),
  // The provider does not recognize the error for a missing resource.
  destroy: (requests, { id }) =>
    requests.send("delete", (api) => {
      deleteHaResource(api, id);
    }),
  read: (cluster, id) => {
    const found = cluster.objects("haResource").get(id);
    if (found === undefined) return undefined;
    const { state, failsBack, attempts } = found;
    return { resourceId: id, type: "vm", state, failback: failsBack, ...attempts };
  },
};

const ruleOf = ({ rule, resources, nodes, strict }: Properties): HaRule => ({
  id: text(rule) ?? "",
  resources: texts(resources),
  nodes: Object.fromEntries(
    Object.entries(isProperties(nodes) ? nodes : {}).map(([host, priority]) => [
      host,
      number(priority) ?? 0,
    ]),
  ),
  isStrict: flag(strict, false),
});

export const haRule: VendorResource<ProxmoxCluster> = {
  checkInputs: ({ type }) =>
    type === "node-affinity"
      ? []
      : [{ property: "type", reason: "only node-affinity is simulated" }],
  create: (requests, { inputs }) =>
    requests.send("create", (api) => {
      const rule = ruleOf(inputs);
      putHaRule(api, "create", rule);
      runHaManager(api.store);
      return rule;
    }),
  update: (requests, { news }) =>
    requests.send("update", (api) => {
      putHaRule(api, "update", ruleOf(news));
      runHaManager(api.store);
    }),
  destroy: (requests, { id }) =>
    requests.send("delete", (api) => {
      deleteHaRule(api, id);
    }),
  read: (cluster, id, recorded) => {
    const found = cluster.objects("haRule").get(id);
    if (found === undefined) return undefined;
    const resources = inRecordedOrder(recorded["resources"], found.resources);
    return {
      rule: id,
      type: "node-affinity",
      resources,
      nodes: found.nodes,
      strict: found.isStrict,
    };
  },
};
