import { resourceRule } from "../../engine/rule";
import { collectUnknowns } from "../../engine/unknown";
import { formatJson } from "../../../config/base/values";
import { vaultRelease } from "../../read/vaultCharts";

/** The address of a pod changes with every restart, and then the other members do not find it. */
export const raftMembersAreAddressable = resourceRule(
  {
    name: "raft-members-are-addressable",
    description: "Every Raft member of Vault has a volume and a stable address.",
    severity: "high",
    remediationSteps:
      "set `server.ha.apiAddr` with `$(BAO_K8S_POD_NAME)` or `$(VAULT_K8S_POD_NAME)`, `server.ha.raft.setNodeId: true` and, for OpenBao, `server.podManagementPolicy: Parallel`, and leave `server.dataStorage` enabled.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    const release = vaultRelease(resource);
    if (release?.value("server.ha.raft.enabled") !== true) return;
    const { subject, chartName } = release;
    collectUnknowns([
      () => {
        if (release.value("server.dataStorage.enabled") !== false) return;
        report({ subject, actual: "members have no volume", expected: "one for each" });
      },
      () => {
        const address = release.value("server.ha.apiAddr");
        if (/\$\((?:BAO|VAULT)_K8S_POD_NAME\)\./.test(String(address))) return;
        const actual = `server.ha.apiAddr is ${formatJson(address)}`;
        report({ subject, actual, expected: "the pod's own stable name" });
      },
      () => {
        const isNamed = release.value("server.ha.raft.setNodeId");
        if (isNamed === true) return;
        const actual = `server.ha.raft.setNodeId is ${formatJson(isNamed)}`;
        report({ subject, actual, expected: "true" });
      },
      () => {
        // Vault's chart starts its members in parallel, and has no key for it.
        const policy = release.value("server.podManagementPolicy");
        if (chartName === "vault" || policy === "Parallel") return;
        const actual = `server.podManagementPolicy is ${formatJson(policy)}`;
        report({ subject, actual, expected: "Parallel" });
      },
    ]);
  },
);
