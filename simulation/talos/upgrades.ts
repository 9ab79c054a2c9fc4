import { randomUUID } from "node:crypto";
import { schematicIdOf } from "../../config/model/nodes/schematicId";
import { minorDistance, tagOf } from "../../base/versions";
import type { Machine, MachineVendor } from "../machine";
import { Outages } from "../outages";
import type { Store } from "../store";
import { connect, type Target } from "./connection";
import { TalosFaults } from "./faults";
import { type Boot, bootOf, type InstalledMachine, recordsOf } from "./records";
import { rpcError } from "./rpcError";
import { updateRecords } from "./updateRecords";

const rebootMilliseconds = 1_500;
/** An installer accepts the two minor versions before its own. */
const longestJump = 2;

/**
 * The calls of the Talos API that install and boot another image.
 *
 * @throws VendorError with the gRPC status
 */
export class MachineUpgrades {
  readonly #faults: TalosFaults;

  /** @param afterReboot calls its argument when a machine has had the time to boot */
  public constructor(
    private readonly store: Store,
    private readonly vendors: readonly MachineVendor[],
    private readonly afterReboot = (start: () => void): void => {
      setTimeout(start, rebootMilliseconds);
    },
  ) {
    this.#faults = new TalosFaults(store);
  }

  public boot(target: Target): Boot {
    return this.#connect(target).boot;
  }

  public pull(target: Target, image: string): void {
    if (!this.#faults.take("imageMissing", this.#connect(target).machine.name)) return;
    throw rpcError("NotFound", `failed to resolve reference "${image}": not found`);
  }

  /** The call of Talos 1.13. It writes the other boot entry, and checks neither etcd nor pods. */
  public install(target: Target, image: string): void {
    const { machine, record, boot } = this.#connect(target);
    const installed = tagOf(image);
    if (minorDistance(boot.version, installed) > longestJump) {
      throw rpcError(
        "FailedPrecondition",
        `host version ${boot.version} is too old to upgrade to Talos ${installed}`,
      );
    }
    // A second installation before the reboot overwrites the entry of the running version.
    const fallback = boot.installed ?? boot.version;
    const fallbackSchematic = boot.installedSchematic ?? boot.schematic;
    const installedSchematic = schematicIdOf(image);
    recordsOf(this.store).machines.put(machine.id, {
      ...record,
      boot: { ...boot, installed, installedSchematic, fallback, fallbackSchematic },
    });
  }

  /** The call of Talos 1.12. It checks etcd, installs and reboots. */
  public upgrade(target: Target, image: string): void {
    this.pull(target, image);
    const { role, clusterId } = this.#connect(target).record.running;
    const members = recordsOf(this.store).clusters.get(clusterId)?.members ?? [];
    if (
      role === "controlplane" &&
      (members.length === 2 || members.some(({ isAlive }) => !isAlive))
    ) {
      throw rpcError("FailedPrecondition", "error validating etcd for upgrade");
    }
    this.install(target, image);
    this.reboot(target);
  }

  public reboot(target: Target): void {
    const { machine, boot } = this.#connect(target);
    const { installed, installedSchematic, fallback = boot.version, fallbackSchematic } = boot;
    if (installed === undefined) {
      this.#restart(target, boot);
    } else if (this.#faults.take("noBoot", machine.name)) {
      this.#restart(target, { version: fallback, schematic: fallbackSchematic }, { hangs: true });
    } else {
      const rejectsEtcdData = this.#faults.take("oldEtcdData", machine.name);
      this.#restart(target, {
        version: installed,
        schematic: installedSchematic,
        fallback,
        fallbackSchematic,
        rejectsEtcdData,
      });
    }
  }

  public rollback(target: Target): void {
    const { version, schematic, fallback, fallbackSchematic } = this.boot(target);
    if (fallback === undefined) throw rpcError("FailedPrecondition", "no previous installation");
    this.#restart(target, {
      version: fallback,
      schematic: fallbackSchematic,
      fallback: version,
      fallbackSchematic: schematic,
    });
  }

  #restart(target: Target, boot: Omit<Boot, "id">, { hangs = false } = {}): void {
    const outages = new Outages(this.store);
    const { machine, record } = this.#connect(target);
    const outage = { kind: "machineDown", machine: machine.id } as const;
    this.store.transaction(() => {
      recordsOf(this.store).machines.put(machine.id, {
        ...record,
        boot: { ...boot, id: randomUUID() },
      });
      outages.begin(outage);
      updateRecords(this.store, this.vendors);
    });
    if (hangs) return;
    this.afterReboot(() => {
      outages.end(outage);
      updateRecords(this.store, this.vendors);
    });
  }

  #connect(target: Target): { machine: Machine; record: InstalledMachine; boot: Boot } {
    const { machine, record } = connect(this.store, this.vendors, target);
    if (record !== undefined) return { machine, record, boot: bootOf(machine, record) };
    throw rpcError("Unimplemented", "API is not implemented in maintenance mode");
  }
}
