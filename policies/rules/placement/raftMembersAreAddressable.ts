import { releaseRule } from "../../engine/releaseRule";
import type { Report } from "../../engine/rule";
import { formatJson } from "../../../base/values";
import { vaultRelease } from "../../read/vaultCharts";
import { checkEach } from "../../engine/unknown";
import type { Release } from "../../read/releases";

/** The pod's name as a label of a host name. */
const podNameInAddress = /\$\((?:BAO|VAULT)_K8S_POD_NAME\)\./;

function checkVolume({ subject, value }: Release, report: Report): void {
  if (value("server.dataStorage.enabled") !== false) return;
  report({ subject, actual: "members have no volume", expected: "one for each" });
}

function checkAddress({ subject, value }: Release, report: Report): void {
  const address = value("server.ha.apiAddr");
  if (podNameInAddress.test(String(address))) return;
  const actual = `server.ha.apiAddr is ${formatJson(address)}`;
  report({ subject, actual, expected: "the pod's own stable name" });
}

function checkNodeId({ subject, value }: Release, report: Report): void {
  const setsNodeId = value("server.ha.raft.setNodeId");
  if (setsNodeId === true) return;
  const actual = `server.ha.raft.setNodeId is ${formatJson(setsNodeId)}`;
  report({ subject, actual, expected: "true" });
}

function checkParallelStart({ subject, value, chartName }: Release, report: Report): void {
  const policy = value("server.podManagementPolicy");
  // Vault's chart starts its members in parallel, and has no key for it.
  if (chartName === "vault" || policy === "Parallel") return;
  const actual = `server.podManagementPolicy is ${formatJson(policy)}`;
  report({ subject, actual, expected: "Parallel" });
}

/** The address of a pod changes with every restart, and then the other members do not find it. */
export const raftMembersAreAddressable = releaseRule(
  {
    name: "raft-members-are-addressable",
    description: "Every Raft member of Vault has a volume and a stable address.",
    severity: "high",
    noAdmissionPolicy: "The API server gets Helm values only compressed in a Secret.",
    remediationSteps:
      "set `server.ha.apiAddr` with `$(BAO_K8S_POD_NAME)` or `$(VAULT_K8S_POD_NAME)`, `server.ha.raft.setNodeId: true` and, for OpenBao, `server.podManagementPolicy: Parallel`, and leave `server.dataStorage` enabled.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    const release = vaultRelease(resource);
    if (release?.value("server.ha.raft.enabled") !== true) return;
    checkEach([checkVolume, checkAddress, checkNodeId, checkParallelStart], (check) => {
      check(release, report);
    });
  },
);
