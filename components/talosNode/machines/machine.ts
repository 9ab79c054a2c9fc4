import type * as pulumi from "@pulumi/pulumi";

/** Options of the server or VM only, not of its other resources such as its address. */
export type MachineOptions = Pick<pulumi.CustomResourceOptions, "dependsOn" | "hooks">;

export interface Machine {
  /** The Hetzner server, the Proxmox VM, or what stands for an existing machine. */
  readonly resource: pulumi.CustomResource;
  /** IPv4 address of the node: public on a VPS, in the LAN at home. */
  readonly address: pulumi.Output<string>;
  /** Unique for each created machine, even if name, id and address are reused. */
  readonly identity: pulumi.Output<string>;
}
