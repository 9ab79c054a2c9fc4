import type { ClientCredentials } from "../../shared/certificates/clientCertificate";
import type { ProbeApiServer } from "./apiServer";
import type { EtcdMember, EtcdMembersResult, ListEtcdMembers } from "./etcdMembers";

/** A control plane of the stack file. */
export interface ControlPlane {
  readonly name: string;
  /** IPv4 address; undefined until its machine exists. */
  readonly address: string | undefined;
}

/** Clients of both APIs with their credentials. */
export interface StatusClients {
  readonly kubernetes: ClientCredentials;
  readonly talos: ClientCredentials;
  readonly probeApiServer: ProbeApiServer;
  readonly listEtcdMembers: ListEtcdMembers;
}

export interface ControlPlaneStatus {
  readonly name: string;
  /** The address that was queried. */
  readonly address: string | undefined;
  readonly isInStackFile: boolean;
  /** Whether its API server and its etcd member are ready. */
  readonly ready: boolean;
  /** Failed checks or connection errors, for messages. */
  readonly detail: string;
  /** Its entry in etcd's member list. */
  readonly member?: EtcdMember;
  readonly membersResult: EtcdMembersResult;
}

/** Status of all control planes at one time. */
export interface ClusterStatus {
  /** The control planes of the stack file in its order, then further etcd members. */
  readonly controlPlanes: readonly ControlPlaneStatus[];
  /** Why etcd's member list is unknown; undefined if it is known. */
  readonly membersUnknown: string | undefined;
}

/** Whether a node of this cluster responded, ready or not. */
export const isClusterNode = ({ membersResult: { kind } }: ControlPlaneStatus): boolean =>
  kind === "members" || kind === "etcd unavailable";

const noAddress = "has no address yet; with --target, its machine must be among the targets";

async function controlPlaneStatus(
  { name, address }: ControlPlane,
  isInStackFile: boolean,
  { probeApiServer, listEtcdMembers, kubernetes, talos }: StatusClients,
): Promise<ControlPlaneStatus> {
  if (address === undefined || address === "") {
    const membersResult = { kind: "unreachable", detail: noAddress } as const;
    return { name, address, isInStackFile, ready: false, detail: noAddress, membersResult };
  }
  const [{ ready, detail }, membersResult] = await Promise.all([
    probeApiServer(address, kubernetes),
    listEtcdMembers(address, talos),
  ]);
  return { name, address, isInStackFile, ready, detail, membersResult };
}

/** The member list, if all control planes that returned one returned the same. */
function agreedMembers(controlPlanes: readonly ControlPlaneStatus[]): {
  readonly members: readonly EtcdMember[];
  readonly membersUnknown: string | undefined;
} {
  const lists = controlPlanes.flatMap(({ name, membersResult }) =>
    membersResult.kind === "members" ? [{ name, members: membersResult.members }] : [],
  );
  const idsOf = (members: readonly EtcdMember[]): string =>
    members
      .map(({ id }) => id)
      .sort()
      .join(", ");
  const [first, ...others] = lists;
  if (first === undefined) {
    const errors = controlPlanes.map(({ name, membersResult }) =>
      membersResult.kind === "members" ? name : `${name}: ${membersResult.detail}`,
    );
    return { members: [], membersUnknown: errors.join("; ") };
  }
  const isAgreed = others.every(({ members }) => idsOf(members) === idsOf(first.members));
  const reports = lists.map(({ name, members }) => `${name} reports ${idsOf(members)}`);
  return { members: first.members, membersUnknown: isAgreed ? undefined : reports.join("; ") };
}

/** Whether a control plane may still run at the address in etcd's member list. */
const mayRunAtOldAddress = ({ ready, address, member }: ControlPlaneStatus): boolean =>
  !ready && member !== undefined && member.address !== "" && member.address !== address;

/** Queries all control planes of the stack file, and all other members of etcd. */
export async function clusterStatus(
  controlPlanes: readonly ControlPlane[],
  clients: StatusClients,
): Promise<ClusterStatus> {
  const inStackFile = await Promise.all(
    controlPlanes.map((node) => controlPlaneStatus(node, true, clients)),
  );
  const { members, membersUnknown } = agreedMembers(inStackFile);
  const names = new Set(controlPlanes.map(({ name }) => name));
  const others = await Promise.all(
    members
      .filter(({ name }) => !names.has(name))
      .map((node) => controlPlaneStatus(node, false, clients)),
  );
  const statuses = [...inStackFile, ...others].map((status) => {
    const member = members.find(({ name }) => name === status.name);
    return member === undefined ? status : { ...status, member };
  });
  // Before a change of its address, a control plane runs at the address that etcd knows.
  const current = statuses.map(async (status): Promise<ControlPlaneStatus> => {
    const { member, name, isInStackFile, address, detail } = status;
    if (member === undefined || !mayRunAtOldAddress(status)) return status;
    const old = { name, address: member.address };
    const atOldAddress = await controlPlaneStatus(old, isInStackFile, clients);
    if (atOldAddress.ready) return { ...atOldAddress, member };
    const details = `${atOldAddress.detail}; ${detail} at ${address ?? "no address"}`;
    return { ...atOldAddress, member, detail: details };
  });
  return { controlPlanes: await Promise.all(current), membersUnknown };
}
