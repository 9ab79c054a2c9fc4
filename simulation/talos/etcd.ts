import { randomBytes } from "node:crypto";
import { reaches, type MeshMember } from "../network/kubeSpan";
import type { Network } from "../network/network";
import type { Cluster, EtcdEvent, EtcdMember, InstalledMachine } from "./records";
import { quorumOf } from "./quorum";

const peerPort = 2380;

/** An existing machine that is configured for the cluster. */
export interface Participant extends MeshMember {
  readonly record: InstalledMachine;
  readonly name: string;
  readonly address: string;
  /** Whether its etcd has no injected fault. */
  readonly isEtcdHealthy: boolean;
  readonly hasDiscovery: boolean;
}

/** Whether a machine knows the address of a control plane. */
export const knows = (from: Participant, to: Participant): boolean =>
  from.hasDiscovery ||
  from.machine.id === to.machine.id ||
  URL.parse(from.record.running.endpoint)?.hostname === to.address;

/** A new member with a unique id. */
export function newMember({
  machine,
  name,
  address,
}: Pick<Participant, "machine" | "name" | "address">): EtcdMember {
  const id = randomBytes(8).toString("hex");
  return { id, machineId: machine.id, name, address, isAlive: true };
}

/** The etcd of one cluster. */
export class Etcd {
  #cluster: Cluster;
  /** Events since the last update, the oldest first. */
  public readonly events: EtcdEvent[] = [];

  public constructor(
    cluster: Cluster,
    private readonly participants: readonly Participant[],
    private readonly network: Network,
  ) {
    this.#cluster = cluster;
  }

  public get cluster(): Cluster {
    return this.#cluster;
  }

  /** The machines of the largest connected group of members. */
  public get group(): readonly Participant[] {
    return this.#cluster.group.flatMap((id) => {
      const member = this.#cluster.members.find((candidate) => candidate.id === id);
      return (member && this.participantOf(member)) ?? [];
    });
  }

  /** Updates the status of the members and the quorum. */
  public updateMembers(): void {
    const members = this.#cluster.members.map((member) => ({
      ...member,
      isAlive: this.#isAlive(member),
    }));
    const events = members.flatMap(({ name, isAlive }, index) =>
      isAlive === this.#cluster.members[index]?.isAlive
        ? []
        : { kind: isAlive ? ("returned" as const) : ("died" as const), member: name },
    );
    this.#update(members, ...events);
  }

  /**
   * Adds all control planes with an empty data directory that know a member and reach the quorum. Talos first
   * removes an old member with the same name.
   *
   * @returns the new members
   */
  public addNewMembers(): readonly EtcdMember[] {
    const added: EtcdMember[] = [];
    for (const participant of this.participants) {
      const { record, machine, name } = participant;
      const isCandidate = record.running.role === "controlplane" && record.etcd === undefined;
      if (!isCandidate || !this.#runs(participant) || !this.reachesQuorum(participant)) continue;
      if (!this.group.some((member) => knows(participant, member))) continue;
      const stale = this.#cluster.members.find((member) => member.name === name);
      if (stale) this.remove(stale.id, "removed");
      const member = newMember(participant);
      added.push(member);
      this.#joining.set(machine.id, member.id);
      this.#update([...this.#cluster.members, member], { kind: "joined", member: name });
    }
    return added;
  }

  /** Removes a member that leaves itself (`left`) or that an operator removes (`removed`). */
  public remove(memberId: string, kind: "left" | "removed"): void {
    // The API sends a number, which has no leading zeros.
    const member = this.#cluster.members.find(({ id }) => id === memberId.padStart(16, "0"));
    if (member === undefined) return;
    const others = this.#cluster.members.filter((other) => other !== member);
    this.#update(others, { kind, member: member.name });
  }

  /** Whether a machine reaches members with a quorum. */
  public reachesQuorum(participant: Participant): boolean {
    if (this.#cluster.margin < 0) return false;
    const [leader] = this.group;
    return (
      leader !== undefined &&
      (leader.machine.id === participant.machine.id ||
        reaches(this.network, participant, leader, peerPort))
    );
  }

  public participantOf({ machineId }: EtcdMember): Participant | undefined {
    return this.participants.find(({ machine }) => machine.id === machineId);
  }

  /** Ids of new members by machine id, until the machine records contain them. */
  readonly #joining = new Map<string, string>();

  #runs(participant: Participant): boolean {
    return this.network.isUp(participant.machine) && participant.isEtcdHealthy;
  }

  #isAlive(member: EtcdMember): boolean {
    const participant = this.participantOf(member);
    if (participant === undefined || !this.#runs(participant)) return false;
    const memberId = participant.record.etcd?.memberId ?? this.#joining.get(participant.machine.id);
    return memberId === member.id;
  }

  #update(
    members: readonly EtcdMember[],
    ...events: readonly Pick<EtcdEvent, "kind" | "member">[]
  ): void {
    const { margin: oldMargin, leastMargin } = this.#cluster;
    const living = members.filter((member) => this.#isAlive(member));
    const { group, margin } = quorumOf(members, living, (from, to) => {
      const [a, b] = [this.participantOf(from), this.participantOf(to)];
      return a !== undefined && b !== undefined && reaches(this.network, a, b, peerPort);
    });
    this.#cluster = {
      ...this.#cluster,
      members,
      group: group.map(({ id }) => id),
      margin,
      leastMargin: Math.min(leastMargin, margin),
    };
    for (const event of events) this.#log(event);
    if (oldMargin >= 0 && margin < 0) this.#log({ kind: "quorumLost" });
    if (oldMargin < 0 && margin >= 0) this.#log({ kind: "quorumRegained" });
  }

  #log(event: Pick<EtcdEvent, "kind" | "member">): void {
    const { members, margin } = this.#cluster;
    this.events.push({ ...event, memberCount: members.length, margin });
  }
}
