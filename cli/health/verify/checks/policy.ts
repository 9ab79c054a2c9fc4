import { isReady } from "../../../../components/shared/kubernetes/readiness";
import { ok } from "../../checks/check";
import type { ClusterCheck } from "../check";
import { failed, notChecked, restartCilium } from "../diagnosis";
import { idle, obstacleOf, onNode, podOf, startPod } from "../pods";
import { download, ports, type Probe, withoutPods } from "../probes";

const client = "client";
const enforcementSeconds = 30;

const notEnforced = {
  cause: "Cilium does not enforce policies, so every pod reaches every application and Vault",
  fix: `remove policyEnforcementMode and policyAuditMode from hybrid:helmValues.cilium; without them, ${restartCilium}`,
};

/** A denial counts only if the port was open before the policy, and the allowed port is open after the denial. */
export const policy: ClusterCheck = {
  title: "testing a network policy",
  run: async ({ sandbox, probes }) => {
    const { running } = await probes();
    const skipped = withoutPods(await probes());
    if (running[0] === undefined) return skipped;
    const pod = await startPod(sandbox, podOf(client, idle, onNode(running[0].node.name)), isReady);
    if (!isReady(pod)) throw new Error(await obstacleOf(sandbox, pod));
    const reached = async (
      targets: readonly Probe[],
      port: number,
      attempts?: number,
    ): Promise<readonly Probe[]> => {
      const commands = targets.map(({ podAddress }) => download(`http://${podAddress}:${port}`));
      const outcomes = await sandbox.exec(client, commands, attempts);
      return targets.filter((_, index) => outcomes[index]?.isOk === true);
    };
    const before = await reached(running, ports.second);
    await sandbox.add("networkpolicies", {
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata: { name: "one-port" },
      spec: {
        podSelector: {},
        policyTypes: ["Ingress"],
        ingress: [
          {
            from: [{ podSelector: { matchLabels: { pod: client } } }],
            ports: [{ port: ports.main }],
          },
        ],
      },
    });
    const open = await sandbox.until(
      () => reached(before, ports.second, 2),
      (targets) => targets.length === 0,
      enforcementSeconds,
    );
    const allowed = await reached(before, ports.main);
    const findings = running.map((probe) => {
      const { name } = probe.node;
      if (!before.includes(probe)) {
        return notChecked(
          name,
          "its pod is unreachable also without a policy",
          "'hybrid verify --only network' names the cause",
        );
      }
      if (open.includes(probe))
        return failed(name, "a connection that a policy denies is accepted", notEnforced);
      if (allowed.includes(probe)) return ok(name, "a policy denies one port and allows another");
      return failed(name, "a connection that a policy allows is dropped", {
        cause: "the node does not know the identity of the client's pod",
        fix: restartCilium,
      });
    });
    return [...findings, ...skipped];
  },
};
