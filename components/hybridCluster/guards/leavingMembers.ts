import { ConfigError } from "../../../config/problems/configError";
import { textFix } from "../../../config/problems/fix";
import { type JsonObject, objectAt, textAt } from "../../../base/json";
import type { DeployedNode } from "../../../config/deployed/state/nodes";
import type { Problem } from "../../../config/problems/problem";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { Settings } from "../../../config/sections/settings";
import { clientCertificate } from "../../shared/certificates/clientCertificate";
import { authorityOf, type ClientAuthorities } from "../../shared/certificates/credentials";
import { validFor } from "../../shared/certificates/validity";
import { type EtcdMembersResult, listEtcdMembers } from "../../talosNode/gate/etcdMembers";

type ControlPlane = Pick<DeployedNode, "name" | "address">;

const runbook = "docs/runbooks/nodes.md#remove-a-node";
const certificateSeconds = 300;

/**
 * A deleted control plane stays an etcd member, and counts as a failed one.
 *
 * @param membersAt asks the control plane at an address for the members of etcd
 */
export async function leavingMemberProblems(
  removed: readonly ControlPlane[],
  kept: readonly ControlPlane[],
  membersAt: (address: string) => Promise<EtcdMembersResult>,
): Promise<readonly Problem[]> {
  const answers = await Promise.all(
    kept.map(async (node) => ({ ...node, result: await membersAt(node.address) })),
  );
  for (const { address, result } of answers) {
    if (result.kind !== "members") continue;
    return result.members
      .filter((member) => removed.some(({ name }) => name === member.name))
      .map(({ name, id }) => ({
        path: "nodes",
        message: `${name} is an etcd member, got no entry with this name; after its deletion, etcd would count it as failed`,
        ...textFix(
          `let it leave etcd (${runbook}, step 3). If it is lost, run: talosctl -e ${address} -n ${address} etcd remove-member ${id}`,
        ),
      }));
  }
  const errors = answers.flatMap(({ name, result }) =>
    result.kind === "members" ? [] : [`${name}: ${result.detail}`],
  );
  return [
    {
      path: "nodes",
      message: `expected that ${removed.map(({ name }) => name).join(", ")} left etcd, got no member list (${errors.join("; ")})`,
      ...textFix(
        "check that this machine reaches port 50000 of these nodes. If etcd has no quorum, follow docs/runbooks/etcd.md#no-quorum",
      ),
    },
  ];
}

/**
 * Asks etcd, but only if the stack file has lost a control plane.
 *
 * @param resources type and outputs of each resource of the state, by URN
 * @throws ConfigError while such a control plane is a member
 */
export async function rejectLeavingMembers(
  { nodes }: Settings,
  deployed: readonly DeployedNode[],
  resources: JsonObject,
  stack: string,
): Promise<void> {
  const controlPlanes = deployed.filter(({ role }) => role === "controlplane");
  const kept = controlPlanes.filter(({ name }) => nodes.some((node) => node.name === name));
  const removed = controlPlanes.filter((node) => !kept.includes(node));
  const secrets = Object.values(resources).find(
    (resource) => textAt(resource, "type") === resourceType.machineSecrets,
  );
  // Without a control plane that stays, the cluster has never run, or `shapeProblems` has refused the change.
  if (removed.length === 0 || kept.length === 0 || secrets === undefined) return;
  const certs = objectAt(secrets, "outputs", "machineSecrets", "certs");
  const credentials = await clientCertificate(
    authorityOf("talos", certs as unknown as ClientAuthorities),
    "O=os:reader,CN=hybrid-gate",
    validFor(certificateSeconds),
  );
  const problems = await leavingMemberProblems(removed, kept, (address) =>
    listEtcdMembers(address, credentials),
  );
  if (problems.length > 0) throw new ConfigError(problems, stack);
}
