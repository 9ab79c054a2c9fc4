import { readFileSync, renameSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { passphraseFile } from "../../../../cli/stack/passphrase";
import { diskOfHandle } from "../../../../cli/stack/vendors/attachedDisks";
import { type Json, objectAt, textAt } from "../../../../base/json";
import { etcdDirectoryOf } from "../../../../lab/controlPlane/controlPlane";
import { desiredOf } from "../../../../simulation/desired";
import { machineVendors } from "../../../../simulation/machineVendors";
import type { Store } from "../../../../simulation/store";
import { MachineApi } from "../../../../simulation/talos/machineApi";
import { recordsOf } from "../../../../simulation/talos/records";
import { objectsOf } from "../../grounds/cluster/estate";
import type { DrillContext } from "../../harness/drill";
import { type Owner, stack } from "../../harness/owner";
import { stepOf } from "../../harness/runbooks/page";

export const [controlPlane, worker, vm] = ["main-vps-0", "main-vps-1", "main-home-0"];

/** A cluster whose disks each have the name of their first application as a marker. */
export class MarkedCluster {
  public readonly world: Store;
  /** By application. */
  public readonly disks = new Map<string, { readonly volume: string; readonly id: string }>();

  public constructor(
    public readonly context: DrillContext,
    public readonly owner: Owner,
  ) {
    this.world = context.stage.lab.world;
  }

  public async mark(): Promise<void> {
    for (const one of await objectsOf(this.owner, "PersistentVolume")) {
      const id = diskOfHandle(textAt(one, "spec", "csi", "volumeHandle"));
      const app = textAt(one, "spec", "claimRef", "namespace");
      if (id && !this.disks.has(app)) this.disks.set(app, { volume: one.metadata.name, id });
    }
  }

  /** The marker that an application reads, on any node or on one; empty without a mount. */
  public reads(app: string, node?: string): string {
    const mounted = recordsOf(this.world)
      .mounts.entries()
      .filter(([id]) => node === undefined || id === this.machine(node).id)
      .map(([, mounts]) => mounts[this.disks.get(app)?.volume ?? ""]);
    return [...this.disks]
      .flatMap(([marker, { id }]) => (mounted.includes(id) ? marker : []))
      .join();
  }

  public eachReadsItsOwn(): Promise<void> {
    const apps = [...this.disks.keys()];
    return this.context.eventually(
      "each reads its own marker",
      apps,
      () => apps.map((app) => this.reads(app)),
      120,
    );
  }

  public machine(node: string): { readonly id: string; readonly address: string } {
    const found = machineVendors(this.world)
      .flatMap((one) => one.machines())
      .find(({ name }) => name === node);
    return { id: found?.id ?? "", address: found?.addresses[0] ?? "" };
  }

  /** Runs commands with the variables of the runbooks. @throws Error if one fails */
  public async type(commands: string, input?: string): Promise<string> {
    const values = {
      STACK: stack,
      NODE: worker,
      NODE_ADDRESS: this.machine(controlPlane).address,
      WORK: this.world.directory,
      PULUMI_CONFIG_PASSPHRASE_FILE: passphraseFile(this.owner.project, stack),
      PULUMI_SKIP_CONFIRMATIONS: "true",
    };
    const { code, output } = await this.owner.shell(commands, values, input);
    if (code !== 0) throw new Error(`${commands}\nexit code ${code}\n${output}`);
    return output;
  }

  public follow(step: string): Promise<string> {
    this.context.runSteps.add(`attachments#${step}`);
    return this.type(stepOf(`attachments#${step}`), "yes\n");
  }

  /** Stands in for `talosctl bootstrap --recover-from`, which the drill `talos` runs. */
  public bootstrap(): void {
    const { world, owner } = this;
    const config = parse(readFileSync(path.join(owner.project, "talosconfig"), "utf8")) as Json;
    const [keys] = Object.values(objectAt(config, "contexts"));
    const client = {
      caCertificate: textAt(keys, "ca"),
      clientCertificate: textAt(keys, "crt"),
      clientKey: "",
    };
    const [{ address }, vendors] = [this.machine(controlPlane), machineVendors(world)];
    world.transaction(() => {
      new MachineApi(world, vendors).bootstrap({ node: address, endpoint: address, client });
      const { cluster } = desiredOf(world, vendors);
      if (cluster)
        renameSync(path.join(world.directory, "raised"), etcdDirectoryOf(world.directory, cluster));
    });
  }
}
