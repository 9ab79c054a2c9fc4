import { deleteHaResource, deleteHaRule, putHaResource, putHaRule } from "../../proxmox/ha";
import { runHaManager } from "../../proxmox/haManager";
import { createMapping, deleteMapping } from "../../proxmox/hostObjects";
import type { Routes } from "../request";
import { type Call, partsOf } from "./call";

/** PCI mappings, and the configuration of HA. */
export const clusterObjectRoutes: Routes<Call> = {
  "POST cluster/mapping/pci": ({ cluster, sent: { id: name = "", map = "" } }) => {
    const {
      node = "",
      path = "",
      id = "",
      "subsystem-id": subsystemId = "",
      iommugroup,
    } = partsOf(map);
    createMapping(cluster, {
      name,
      maps: [{ node, path, id, subsystemId, iommuGroup: Number(iommugroup) }],
    });
  },
  "GET cluster/mapping/pci/*": ({ cluster }, name) => ({
    type: "pci",
    map: cluster
      .get("mapping", name)
      .maps.map(
        ({ id, iommuGroup, node, path, subsystemId }) =>
          `id=${id},iommugroup=${iommuGroup},node=${node},path=${path},subsystem-id=${subsystemId}`,
      ),
  }),
  "DELETE cluster/mapping/pci/*": ({ cluster }, name) => {
    deleteMapping(cluster, name);
  },

  "POST cluster/ha/resources": ({ cluster, sent }) => {
    const {
      sid = "",
      state = "started",
      failback,
      group,
      max_restart = "1",
      max_relocate = "1",
    } = sent;
    const attempts = { maxRestart: Number(max_restart), maxRelocate: Number(max_relocate) };
    putHaResource(cluster, "create", {
      id: sid,
      state,
      failsBack: failback !== "0",
      attempts,
      group,
    });
  },
  "GET cluster/ha/resources/*": ({ cluster }, sid) => {
    const { state, failsBack, attempts } = cluster.get("haResource", sid);
    return {
      sid,
      type: "vm",
      state,
      max_restart: attempts?.["maxRestart"],
      max_relocate: attempts?.["maxRelocate"],
      ...(!failsBack && { failback: 0 }),
    };
  },
  "DELETE cluster/ha/resources/*": ({ cluster }, sid) => {
    deleteHaResource(cluster, sid);
  },

  "POST cluster/ha/rules": ({
    cluster,
    sent: { rule = "", resources = "", nodes = "", strict },
  }) => {
    const priorities = nodes.split(",").map((entry) => {
      const [host = "", priority = "0"] = entry.split(":");
      return [host, Number(priority)] as const;
    });
    putHaRule(cluster, "create", {
      id: rule,
      resources: resources.split(","),
      nodes: Object.fromEntries(priorities),
      isStrict: strict === "1",
    });
    runHaManager(cluster.store);
  },
  "GET cluster/ha/rules/*": ({ cluster }, rule) => {
    const found = cluster.get("haRule", rule);
    return {
      rule,
      type: "node-affinity",
      resources: found.resources.join(","),
      nodes: Object.entries(found.nodes)
        .map((entry) => entry.join(":"))
        .join(","),
      strict: Number(found.isStrict),
    };
  },
  "DELETE cluster/ha/rules/*": ({ cluster }, rule) => {
    deleteHaRule(cluster, rule);
  },
};
