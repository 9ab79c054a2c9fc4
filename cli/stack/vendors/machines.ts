import { writeFileSync } from "node:fs";
import path from "node:path";
import {
  administratorCredentials,
  decoded,
} from "../../../components/shared/certificates/credentials";
import { listDirectory } from "../../../components/talosNode/gate/machineState";
import type { Hardware } from "../../../components/talosNode/machines/own/hardware";
import { resetLabels } from "../../../components/talosNode/machines/own/installation";
import { talosconfig } from "../../../components/shared/certificates/talosconfig";
import { objectAt, textAt } from "../../../base/json";
import { messageOf } from "../../../base/messageOf";
import type { MachineKeys } from "../../../config/deployed/state/nodes";
import type { MachineNode } from "../../../config/model/nodes/topology";
import { machineVolumesDirectory, volumesGiBOf } from "../../../config/model/storage/volumeClasses";
import { isOwnMachineUrn, resourceType } from "../../../base/pulumi/resourceTypes";
import { withTemporaryFolder } from "../../../base/temporaryFolder";
import { authoritiesIn } from "../cluster/fromState";
import type { StackContext } from "../context";
import { outputsOf, type Resource, resourceNameOf } from "../state/resources";
import { deadDiskFix } from "./deadDisk";
import { type DiskDoubt, volumesDoubt } from "./machineDisks";

/* Existing machines have no vendor. Each answers for itself, also when the state has only the cluster's keys. */

export type MachineAnswer = Awaited<ReturnType<StackContext["readHardware"]>>;

export interface DeployedMachine extends MachineKeys {
  readonly name: string;
  /** To which its machine config was sent; empty if it has none. */
  readonly address: string;
}

export const deployedMachines = (resources: readonly Resource[]): readonly DeployedMachine[] =>
  resources
    .filter(({ urn }) => isOwnMachineUrn(urn))
    .map((machine) => {
      const configuration = resources.find(
        ({ type, parent }) => type === resourceType.configurationApply && parent === machine.parent,
      );
      return {
        ...(objectAt(outputsOf(machine), "keepers") as MachineKeys),
        name: resourceNameOf(machine),
        address: textAt(configuration && outputsOf(configuration), "node"),
      };
    });

export const hasMac = (answer: MachineAnswer, mac: string): answer is Hardware =>
  "links" in answer && answer.links.some((link) => link.mac === mac);

/** The existing machines, with the credentials of a decrypted state. */
export class Machines {
  public constructor(
    private readonly context: Pick<StackContext, "readHardware">,
    private readonly resources: readonly Resource[],
  ) {}

  public async read(address: string): Promise<MachineAnswer> {
    const credentials = await this.#credentials();
    return this.context.readHardware(address, credentials && decoded(credentials));
  }

  /** The directories of the volumes of a node that runs; undefined if it has no partition for them, and needs none. */
  public async directories(
    node: MachineNode,
    hardware: Hardware,
  ): Promise<readonly string[] | DiskDoubt | undefined> {
    const doubt = volumesDoubt(node, hardware);
    if (doubt ? !doubt.isReplaced : volumesGiBOf(node) === 0) return doubt;
    try {
      const credentials = await this.#credentials();
      if (!credentials) throw new Error("the state has no keys of Talos");
      const names = await listDirectory(
        node.address,
        decoded(credentials),
        machineVolumesDirectory,
      );
      return doubt ?? names;
    } catch (error) {
      // After another error, a dead disk is still mounted, and Talos takes no new one before a reboot.
      if (doubt && messageOf(error).includes("no such file")) return doubt;
      const fix = `run the command again. If it fails again, ${deadDiskFix(node.address)}`;
      return { cause: `the volumes cannot be listed: ${messageOf(error)}`, fix };
    }
  }

  /**
   * Returns a node to maintenance mode. Talos stays installed, and the volumes of applications stay. It does
   * nothing unless a node of the cluster with this MAC address answers.
   *
   * @returns what has answered before the reset
   */
  public async reset(
    { run, prepare }: Pick<StackContext, "run" | "prepare">,
    { address, mac }: Pick<DeployedMachine, "address" | "mac">,
    isGraceful = false,
  ): Promise<MachineAnswer> {
    const [hardware, credentials] = [await this.read(address), await this.#credentials()];
    if (!hasMac(hardware, mac) || !hardware.isNode || credentials === undefined) return hardware;
    await prepare({ tools: ["talosctl"] });
    return withTemporaryFolder("credentials", async (directory) => {
      const file = path.join(directory, "talosconfig");
      const target = { clusterName: "reset", endpoints: [address], nodes: [address] };
      writeFileSync(file, talosconfig(target, credentials), { mode: 0o600 });
      const wipe = resetLabels(hardware).map((label) => `--system-labels-to-wipe=${label}`);
      const args = [
        "reset",
        `--graceful=${String(isGraceful)}`,
        "--reboot",
        "--wait=false",
        ...wipe,
      ];
      const { code, output } = await run("talosctl", args, { variables: { TALOSCONFIG: file } });
      if (code !== 0) throw new Error(`'talosctl reset' failed for ${address}: ${output.trim()}`);
      return hardware;
    });
  }

  async #credentials() {
    const authorities = authoritiesIn(this.resources);
    return authorities && administratorCredentials("talos", authorities, new Date());
  }
}
