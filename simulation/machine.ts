import type { Site } from "../config/sections/settings";

/** A Hetzner server, a Proxmox VM or an existing machine. */
export interface Machine {
  /** Unique and never reused: `hcloud/42`, `proxmox/atlas/2101#1`. */
  readonly id: string;
  readonly site: Site;
  /** Name at the vendor. The machine configuration sets the hostname. */
  readonly name: string;
  /** Hetzner location, or the Proxmox node. Empty for an existing machine. */
  readonly location: string;
  /** IPv4 addresses: public on a VPS, in the LAN at home. */
  readonly addresses: readonly string[];
  readonly isPoweredOn: boolean;
  /** It runs, but reaches no other machine. The simulation treats it as down. */
  readonly isDisconnected?: boolean;
  readonly cpuCount: number;
  readonly memoryMiB: number;
  /** Size of the system disk. */
  readonly diskMiB: number;
  readonly gpuCount: number;
  /** `hcloud://42`, `proxmox://home/2101` */
  readonly providerId: string;
}

export interface Packet {
  /** Source address. */
  readonly from: string;
  readonly protocol: "tcp" | "udp";
  readonly port: number;
}

/** The machines of one vendor. */
export interface MachineVendor {
  machines(): readonly Machine[];
  /** Whether the vendor's firewalls allow a packet to a machine. */
  firewallAllows(machine: Machine, packet: Packet): boolean;
}
