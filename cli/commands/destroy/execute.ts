import { problemOfError } from "../../../base/fixableError";
import { messageOf } from "../../../base/messageOf";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { isTransient, NotYet } from "../../base/wait";
import type { Accounts } from "../../deploy/removal/accounts";
import { without } from "../../deploy/removal/stateEdits";
import type { StackContext } from "../../stack/context";
import { isOfProgram, isReal, referenceOf, type Resource } from "../../stack/state/resources";
import { engineFailure, runEngine } from "../../stack/state/runEngine";
import { isSameDisk } from "../../stack/vendors/diskIdentity";
import {
  deleteVolume,
  type HetznerObjects,
  hetznerObjects,
  keepAddress,
  unprotectAddress,
  unprotectServer,
} from "./hetzner";
import { inventoryOf } from "./inventory";
import type { DestroyPlan } from "./plan";

/* The steps after the confirmation. Each of them can be repeated. */

export type DestroySteps = Pick<
  StackContext,
  "stack" | "pulumi" | "run" | "progress" | "wait" | "interruption"
> & {
  readonly accounts: Accounts;
  readonly logFile: string;
};

/** Repeats `act` until it finds nothing to do. @param act returns what it has worked on */
function untilDone(
  { progress, wait, interruption }: DestroySteps,
  what: string,
  act: () => Promise<readonly string[]>,
): Promise<undefined> {
  const look = async (): Promise<NotYet | undefined> => {
    interruption.throwIfAborted();
    const open = (await act()).join(", ");
    if (open === "") return undefined;
    progress.status(open);
    return new NotYet(open);
  };
  // `inventoryOf` wraps the error of a vendor.
  const whileLost = (error: unknown): NotYet => {
    const cause = (error as Error).cause ?? error;
    if (!isTransient(cause)) throw error;
    return new NotYet(problemOfError(cause));
  };
  return wait.until(() => look().catch(whileLost), { what, seconds: 180, pollSeconds: 2 });
}

const isAmong = (some: readonly { readonly id: number }[], id: number | null): boolean =>
  some.some((object) => object.id === id);

/** Lets Hetzner delete the servers and the addresses of the state, but no other address with its server. */
export async function removeProtections(context: DestroySteps, plan: DestroyPlan): Promise<void> {
  const vps = context.accounts.vps?.client;
  if (vps === undefined) return;
  await untilDone(context, "the removal of the protections", async () => {
    const now: HetznerObjects = await hetznerObjects(vps);
    const adopted = now.addresses.filter(
      (address) =>
        address.auto_delete &&
        isAmong(plan.servers, address.assignee_id) &&
        plan.adoptedAddresses.includes(address.id),
    );
    const servers = now.servers.filter(
      (server) => server.protection.delete && isAmong(plan.servers, server.id),
    );
    const addresses = now.addresses.filter(
      (address) => address.protection.delete && isAmong(plan.addresses, address.id),
    );
    for (const address of adopted) await keepAddress(vps, address);
    for (const server of servers) await unprotectServer(vps, server);
    for (const address of addresses) await unprotectAddress(vps, address);
    return [...adopted, ...servers, ...addresses].map(({ name }) => name);
  });
}

const targets = (resources: readonly Resource[]): readonly string[] =>
  resources.flatMap(({ urn }) => ["--target", urn]);

/** The provider of Proxmox fails to read an account that is gone. */
const missingAccounts: readonly (readonly [RegExp, RegExp])[] = [
  [/no such user/, /^proxmoxve:.*:(UserLegacy|Token)$/],
  [/no such token/, /^proxmoxve:.*:Token$/],
];

/**
 * Deletes resources with the engine. A provider may fail at a resource that a killed run or a person has deleted. So
 * a second attempt follows a refresh, which omits the VMs: it would wait for their guest agents.
 */
export async function deleteResources(
  context: DestroySteps,
  { deleted }: DestroyPlan,
): Promise<void> {
  const { pulumi, interruption } = context;
  const keys = new Set(deleted.map(referenceOf));
  const left = async (): Promise<readonly Resource[]> =>
    (await pulumi.state()).deployment.resources.filter((resource) =>
      keys.has(referenceOf(resource)),
    );
  const engine = async (args: readonly string[], resources: readonly Resource[]) => {
    interruption.throwIfAborted();
    // Without a target, the engine would take every resource.
    if (resources.length === 0) return { code: 0, output: "" };
    const all = [...args, "--yes", "--skip-preview", ...targets(resources)];
    return runEngine(context, all);
  };
  const destroy = ["destroy", "--ignore-protect", "--continue-on-error"];
  let result = await engine(destroy, deleted);
  // A killed engine has left its lock.
  if (result.code !== 0 && result.code !== 128 + 9) {
    const readable = (await left()).filter(
      (resource) => isReal(resource) && resource.type !== resourceType.homeVm,
    );
    const { output } = await engine(["refresh"], readable);
    const gone = readable.filter(
      (resource) =>
        isOfProgram(resource) &&
        missingAccounts.some(([error, type]) => error.test(output) && type.test(resource.type)),
    );
    if (gone.length > 0) await pulumi.importState(without(await pulumi.state(), gone));
    result = await engine(destroy, await left());
  }
  interruption.throwIfAborted();
  if (result.code !== 0) throw new Error(engineFailure("destroy", result, context));
}

/** Deletes the disks of the claims. One that fails does not keep the others. */
export async function deleteVolumes(context: DestroySteps, plan: DestroyPlan): Promise<void> {
  const { accounts, interruption } = context;
  const { vps, home } = accounts;
  const failures = new Map<string, string>();
  const started = new Set<string>();
  await untilDone(context, "the deletion of the volumes", async () => {
    const now = await inventoryOf(accounts);
    const open: string[] = [];
    const attempt = async (
      name: string,
      remove: () => Promise<unknown> | undefined,
    ): Promise<void> => {
      interruption.throwIfAborted();
      if (failures.has(name)) return;
      open.push(name);
      await remove()?.catch((error: unknown) => failures.set(name, messageOf(error)));
    };
    for (const volume of now.vps?.volumes ?? []) {
      if (!isAmong(plan.volumes, volume.id)) continue;
      await attempt(volume.name, () =>
        vps && volume.server === null ? deleteVolume(vps.client, volume) : undefined,
      );
    }
    for (const disk of now.home?.disks ?? []) {
      const name = `${disk.volid} on ${disk.host}`;
      if (!plan.disks.some((planned) => isSameDisk(planned, disk))) continue;
      // Its task may still run.
      await attempt(name, () =>
        started.has(name)
          ? undefined
          : home?.client.deleteDisk(disk.host, disk.datastore, disk.volid),
      );
      started.add(name);
    }
    return open;
  });
  if (failures.size > 0)
    throw new Error([...failures].map(([name, cause]) => `${name}: ${cause}`).join("\n"));
}
