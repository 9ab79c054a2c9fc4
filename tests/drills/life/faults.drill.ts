import { type Fault, Faults } from "../../../simulation/faults";
import { type TalosFault, TalosFaults } from "../../../simulation/talos/faults";
import type { Declaration } from "../harness/declaration";
import type { DrillContext } from "../harness/drill";
import { converge, disagreements } from "../grounds/cluster/convergence";

/** Temporary faults, which the providers retry. */
const temporary: readonly Omit<Fault, "times">[] = [
  { vendor: "hetzner", operation: "create_firewall", kind: "rateLimited" },
  { vendor: "hetzner", operation: "create_primary_ip", kind: "timeout" },
  { vendor: "proxmox", operation: "download_url", kind: "serverError" },
];

interface Permanent {
  readonly fault: Omit<Fault, "times"> | Omit<TalosFault, "times">;
  /** Parts of the one error: the node, what happened, and the fix. */
  readonly error: readonly string[];
}

/** Permanent faults, in the order in which an `up` meets them. */
const permanent: Readonly<Record<string, Permanent>> = {
  "server type sold out": {
    fault: { vendor: "hetzner", operation: "create_server", kind: "stockExhausted" },
    error: ["lab-vps-cp-0", "(resource_unavailable)", "set another serverType or location"],
  },
  "Talos maintenance API refuses connections": {
    fault: { kind: "maintenanceRefused", machine: "lab-vps-cp-0" },
    error: ["lab-vps-cp-0", "connection refused", "50000"],
  },
  "etcd member unhealthy": {
    fault: { kind: "etcdUnhealthy", machine: "lab-vps-cp-0" },
    error: ["lab-vps-cp-0", "control planes not ready", "service etcd"],
  },
  "Proxmox storage full": {
    fault: { vendor: "proxmox", operation: "create_vm", kind: "storageFull" },
    error: ["VmLegacy 'lab-pve-cp-0'", "out of space", "free space on the datastore"],
  },
};

async function fail(context: DrillContext, { fault, error }: Permanent): Promise<void> {
  const { lab } = context.stage;
  const times = "until removed";
  const [faults, id] =
    "vendor" in fault
      ? [new Faults(lab.world), new Faults(lab.world).inject({ ...fault, times })]
      : [new TalosFaults(lab.world), new TalosFaults(lab.world).inject({ ...fault, times })];
  const { code, output } = await lab.upAgain();
  faults.remove(id);
  context.check("'pulumi up' fails", code === 0, false);
  const diagnostics = output.slice(output.indexOf("\nDiagnostics:"));
  const missing = error.filter((part) => !diagnostics.includes(part));
  context.check("the error names the node, the cause and the fix", missing, []);
  context.check("the state matches the vendors", await disagreements(lab), []);
}

export const faults: Declaration = {
  name: "faults",
  description: "vendors and nodes fail during up: retried, or an error with the node and the fix",
  tools: ["cluster"],
  run: async (context) => {
    const { lab, stackFile } = context.stage;
    await lab.start();
    for (const fault of temporary) new Faults(lab.world).inject({ ...fault, times: 2 });
    // The gate waits for a member that never becomes healthy.
    const withShortGate = stackFile.replace(/timeoutSeconds: \d+/, "timeoutSeconds: 10");
    for (const [name, one] of Object.entries(permanent)) {
      lab.configure(one.fault.kind === "etcdUnhealthy" ? withShortGate : stackFile);
      await context.step(name, () => fail(context, one));
    }
    lab.configure(stackFile);
    await context.step("up after the last fault", () => converge(context));
    context.check("the providers retried", new Faults(lab.world).pending(), []);
  },
};
