import { FixableError } from "../../../base/fixableError";
import type { ControlPlaneStatus } from "./clusterStatus";
import type { GatePhase, GateRequest } from "./gateRequest";

/** Why a gate does not open. */
export interface GateBlockers {
  /** Required control planes that are not ready. */
  readonly notReady: readonly ControlPlaneStatus[];
  /** Why etcd's member list is unknown, if the phase needs it. */
  readonly membersUnknown: string | undefined;
  /** Nodes of the cluster whose etcd does not respond. */
  readonly withoutEtcd: readonly ControlPlaneStatus[];
}

/** The blockers in one line. */
export const describeBlockers = ({ notReady, membersUnknown }: GateBlockers): string =>
  [
    ...notReady.map(
      ({ name, address, detail }) => `${name} (${address ?? "no address"}): ${detail}`,
    ),
    ...(membersUnknown === undefined ? [] : [`etcd members unknown (${membersUnknown})`]),
  ].join("; ");

/** State of the control plane after its gate failed. */
const consequences: Readonly<Record<GatePhase, string>> = {
  bootstrap: "The cluster is bootstrapped; no other control plane was configured",
  "before-join": "It was not configured",
  "after-join":
    "It is configured but has not joined; the next 'hybrid up' does not configure it again",
  "before-change": "It was not changed",
  "after-change":
    "It was changed, and the control planes did not become ready again; " +
    "the next 'hybrid up' does not repeat the change",
};

function fixes(
  { phase, nodeName, updateCommand, command = "hybrid up" }: GateRequest,
  blockers: GateBlockers,
): string {
  const { notReady, membersUnknown, withoutEtcd } = blockers;
  const checks = notReady.flatMap(({ address }) =>
    address === undefined ? [] : [`'talosctl -n ${address} service etcd'`],
  );
  const updates = notReady
    .filter(({ name, isInStackFile }) => isInStackFile && name !== nodeName)
    .map(({ name }) => updateCommand(name));
  const removals = notReady.flatMap(({ name, member, membersResult }) =>
    member === undefined || membersResult.kind !== "unreachable"
      ? []
      : [`${name}: 'talosctl -n <a ready control plane> etcd remove-member ${member.id}'`],
  );
  const statuses = withoutEtcd.map(({ address }) => `'talosctl -n ${address ?? ""} etcd status'`);
  const isNoMember =
    membersUnknown === undefined &&
    notReady.some(({ name, member }) => name === nodeName && member === undefined);
  const hasNotJoined = phase === "after-join" || (phase === "after-change" && isNoMember);
  const hasNoQuorum = membersUnknown !== undefined && statuses.length > 0;

  const portCheck = "that this machine reaches ports 6443 and 50000 of each control plane";
  const sentences = [`check ${[...checks, portCheck].join(", ")}`];
  if (hasNotJoined) {
    sentences.push(
      `Check that ${nodeName} reaches the discovery service (docs/operate/network.md#discovery-service)`,
      "Never run 'talosctl bootstrap', which the node's log offers: it would start a second etcd",
    );
  }
  if (hasNoQuorum) {
    sentences.push(
      `etcd has no quorum: start the other control planes first; see ${statuses.join(", ")}`,
    );
  }
  if (phase === "before-change" && updates.length > 0) {
    sentences.push(
      `If wrong settings broke a node, correct them and update that node alone: ${updates.join(", ")}`,
    );
  }
  if (removals.length > 0) {
    sentences.push(`If a machine is lost, remove its etcd member: ${removals.join(", ")}`);
  }
  sentences.push(`Then run '${command}' again`);
  return sentences.join(". ");
}

/** The error of a gate that has timed out. */
export function gateError(request: GateRequest, blockers: GateBlockers): Error {
  const { phase, nodeName, timeoutSeconds } = request;
  return new FixableError(
    `${nodeName}: control planes not ready (${phase}) within ${timeoutSeconds} s: ` +
      `${describeBlockers(blockers)}. ${consequences[phase]}`,
    `${fixes(request, blockers)}.`,
  );
}
