import type { Vendor } from "../../../config/model/nodes/topology";

/** A state of a node in which the Talos provider repeats its request for ten minutes, and prints nothing. */
export interface WaitCause {
  /** Matches the error of the provider, and that of our own client. */
  readonly error: RegExp;
  readonly text: string;
  /** Whether a node passes this state while it boots. */
  readonly isPartOfBoot?: true;
  readonly fix: (address: string, vendor: Vendor) => string;
}

export const waitPage = "docs/operate/everyday.md#a-deployment-waits-for-a-node";

const networkChecks: Readonly<Record<Vendor, string>> = {
  hetzner:
    "check that hybrid:network.adminCidrs has the public address of this machine, that your network " +
    "allows outgoing TCP to port 50000, and that the server's console at Hetzner shows Talos",
  proxmox:
    "check that this machine reaches the home LAN, and that the VM's console in Proxmox shows this address. Check the node's " +
    "address in hybrid:nodes, and lanCidr, gateway, proxmox.bridge and proxmox.vlanId in hybrid:sites.home",
  nobody:
    "check that this machine reaches the home LAN, the node's cable, and that its screen shows this address. " +
    "Check the node's address in hybrid:nodes, and lanCidr and gateway in hybrid:sites.home",
};

const foreignMachine = {
  error: /signed by unknown authority|certificate required/,
  text: "the machine belongs to another Talos cluster and was not changed",
  // Without partition labels, a reset wipes the whole system disk, including its boot loader.
  fix: (ip: string): string =>
    "check the address. To erase that machine: talosctl --talosconfig <file of the other cluster> " +
    `-e ${ip} -n ${ip} reset --graceful=false --reboot ` +
    "--system-labels-to-wipe STATE --system-labels-to-wipe EPHEMERAL, " +
    "then run 'hybrid up' again. Without that talosconfig: docs/runbooks/nodes.md#replace-a-node",
} satisfies WaitCause;

/** Talos can hang while it reads the cloud-init drive. */
const closedApi = {
  error: /connection refused|ECONNREFUSED/,
  text: "a machine answers, but its Talos API has not started",
  isPartOfBoot: true,
  fix: (_address: string, vendor?: Vendor): string =>
    "open its console. If the log of a new machine stops after 'downloading config', reset the machine" +
    (vendor === "hetzner" ? "" : ". Check that no other device has its address in hybrid:nodes"),
} satisfies WaitCause;

const causes: readonly WaitCause[] = [
  foreignMachine,
  closedApi,
  {
    error:
      /no route to host|i\/o timeout|network is unreachable|host is down|timed out|no response|E(HOST|NET)(UNREACH|DOWN)/,
    text: "nothing answers",
    isPartOfBoot: true,
    fix: (_address, vendor) => networkChecks[vendor],
  },
  {
    error: /certificate (has expired|is not yet valid|expired)|expired certificate/,
    text: "the clocks of the node and of this machine differ",
    isPartOfBoot: true,
    fix: () => "correct the clock of this machine, or that of the node or its host",
  },
  {
    error: /time is not in sync yet/,
    text: "Talos waits for a time server",
    isPartOfBoot: true,
    fix: (_address, vendor) =>
      "check that the node reaches its time server on UDP port 123, and check " +
      (vendor === "hetzner"
        ? "hybrid:talosPatches"
        : "gateway and nameservers in hybrid:sites.home"),
  },
  {
    error: /bootstrap is not available yet/,
    text: "Talos has not started its container runtime",
    isPartOfBoot: true,
    fix: () => "open its console, and look for errors of disks, volumes and hybrid:talosPatches",
  },
  {
    error: /etcd data directory is not empty/,
    text: "the node was bootstrapped before",
    fix: () => "after this deployment has ended, run 'hybrid recover'",
  },
];

export const waitCauseOf = (error: string): WaitCause | undefined =>
  causes.find((cause) => cause.error.test(error));
