import { parse } from "protobufjs";
import type { ClientCredentials } from "../../shared/certificates/clientCertificate";
import { callTalos, type TalosTarget } from "./talosApi";

/** The messages of the Talos machine API that the gate uses. */
const schema = parse(
  `
  syntax = "proto3";
  message MembersRequest { bool query_local = 1; }
  message Member {
    uint64 id = 2;
    string hostname = 3;
    repeated string client_urls = 5;
    bool is_learner = 6;
  }
  message Members { repeated Member members = 3; }
  message MembersResponse { repeated Members messages = 1; }
  `,
  { keepCase: true },
).root;

const membersMethod = "/machine.MachineService/EtcdMemberList";
const membersRequest = schema.lookupType("MembersRequest");
const membersResponse = schema.lookupType("MembersResponse");

/** A voting member in etcd's member list, running or not. */
export interface EtcdMember {
  /** In hexadecimal, as `talosctl etcd remove-member` expects it. */
  readonly id: string;
  readonly name: string;
  /** IP address or host name of its client URL; empty before its first start. */
  readonly address: string;
}

/** Response of one control plane's Talos API. */
export type EtcdMembersResult =
  | { readonly kind: "members"; readonly members: readonly EtcdMember[] }
  /** A node of this cluster whose etcd does not respond. */
  | { readonly kind: "etcd unavailable"; readonly detail: string }
  /** A machine in maintenance mode, or a node of another cluster. */
  | { readonly kind: "foreign machine"; readonly detail: string }
  | { readonly kind: "unreachable"; readonly detail: string };

export type ListEtcdMembers = (
  address: string,
  credentials: ClientCredentials,
) => Promise<EtcdMembersResult>;

interface WireMember {
  readonly id: { toString(radix: number): string };
  readonly hostname: string;
  readonly client_urls?: readonly string[];
  readonly is_learner?: boolean;
}

function votingMembers(response: {
  messages?: { members?: WireMember[] }[];
}): readonly EtcdMember[] {
  const members = (response.messages ?? []).flatMap((message) => message.members ?? []);
  return members
    .filter(({ is_learner }) => is_learner !== true)
    .map(({ id, hostname, client_urls = [] }) => ({
      id: id.toString(16),
      name: hostname,
      address: hostOf(client_urls[0]),
    }));
}

/** Host of a URL, an IPv6 address without brackets; empty if the URL is invalid. */
const hostOf = (url = ""): string =>
  URL.canParse(url) ? new URL(url).hostname.replace(/^\[(.*)\]$/, "$1") : "";

/** Whether Node.js rejected a certificate of another authority. */
const isForeignCertificate = (detail: string): boolean =>
  /self-signed certificate|unable to verify|unable to get.* issuer/i.test(detail);

/**
 * Lists the voting etcd members through one control plane. etcd answers with a quorum only, so the
 * list is the cluster's and includes lost members.
 */
export const listEtcdMembers = async (
  target: TalosTarget,
  credentials: ClientCredentials,
): Promise<EtcdMembersResult> => {
  // Queries this node's own etcd: two control planes may belong to two etcd clusters.
  const request = membersRequest.encode({ query_local: true }).finish();
  const response = await callTalos(target, credentials, membersMethod, request);
  if ("messages" in response) {
    const members = response.messages.flatMap((bytes) =>
      votingMembers(membersResponse.decode(bytes) as Parameters<typeof votingMembers>[0]),
    );
    return { kind: "members", members };
  }
  const { detail, isClusterNode, isTimeout } = response;
  if (!isClusterNode) {
    return { kind: isForeignCertificate(detail) ? "foreign machine" : "unreachable", detail };
  }
  // Talos waits for an etcd that does not run.
  return { kind: "etcd unavailable", detail: isTimeout ? "etcd does not answer" : detail };
};
