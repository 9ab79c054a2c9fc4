import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { Check, CheckContext } from "../../../cli/health/checks/check";
import { appBackups } from "../../../cli/health/doctor/appBackups";
import { lock } from "../../../cli/health/doctor/lock";
import { secretsSet } from "../../../cli/health/doctor/secretsSet";
import { orphanedDisks, reservedGuest } from "../../../cli/health/doctor/volumes";
import type { JsonObject } from "../../../base/json";
import { endStep, journalName } from "../../../config/run/restoreRun";
import { releasedFindings } from "../../../platform/features/tenants/doctor";
import { closeFakes, fakeProject } from "../../support/fakeCluster";
import { ago, StatusCluster } from "../../support/statusCluster";
import { bucket, stackWith, wiki } from "../backups/cluster";

afterEach(closeFakes);

const settings = stackWith({ backup: bucket, apps: [wiki] });
const volid = "local-zfs:vm-9999-pvc-photos";
const unfinished = { recovery: "{}" };

interface World {
  readonly isDeployed?: boolean;
  /** The record of a restore in the cluster. */
  readonly record?: JsonObject;
  readonly hasJournal?: boolean;
  readonly attached?: Readonly<Record<string, string>>;
  readonly guest?: JsonObject;
}

/** The cluster has no PersistentVolume, Proxmox has one disk, and the verification is overdue. */
async function fixesOf(check: Check, world: World = {}): Promise<string> {
  const {
    isDeployed = true,
    record,
    attached = {},
    guest = { type: "qemu", vmid: 300, node: "atlas" },
  } = world;
  const directory = fakeProject({});
  if (world.hasJournal) {
    const file = path.join(directory, journalName("main"));
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, "{}");
  }
  const api = new StatusCluster(settings);
  const overdue = {
    spec: { schedule: "13 3 * * *" },
    status: { lastSuccessfulTime: ago(900_000) },
  };
  api.set("cronJobs", "hybrid-backup/maintenance", overdue);
  const impatient = Object.assign(api, {
    list: () => Promise.resolve([]),
    find: () => Promise.resolve(record && { data: record }),
  });
  const hetzner = { volumes: () => Promise.resolve([]) };
  const context = {
    directory,
    stack: "main",
    settings,
    secrets: () => Promise.resolve({ hcloudCsiToken: "token" }),
    administrator: () => Promise.resolve({ cluster: { impatient }, resources: [], nodes: [] }),
    state: {
      outputs: () => Promise.resolve(isDeployed ? { kubeconfig: "" } : {}),
      backendUrl: () => Promise.resolve("https://127.0.0.1:1"),
      overview: () => {
        const pending = [{ type: "creating", resource: { urn: "urn::server", type: "server" } }];
        return Promise.resolve({ deployment: { resources: [], pending_operations: pending } });
      },
    },
    hetzner: { withToken: () => hetzner },
    proxmox: {
      placedDisks: () =>
        Promise.resolve([{ volid, size: 2 ** 30, host: "atlas", isShared: false }]),
      privileges: () => Promise.resolve(["VM.Audit"]),
      resources: () => Promise.resolve([guest]),
      scsiDisks: () => Promise.resolve(attached),
    },
  } as unknown as CheckContext;
  return (await check.run(context)).flatMap(({ fix }) => fix ?? []).join("\n");
}

it.each<[string, World, RegExp]>([
  ["in a running cluster", {}, /then pvesm free local-zfs:vm-9999-pvc-photos$/],
  ["after a restore", { record: { ...unfinished, [endStep]: "" } }, /then pvesm free/],
  ["without a cluster in the state", { isDeployed: false }, /^keep it: [^:]*$/],
  ["during a restore", { record: unfinished }, /^finish .* hybrid restore --stack main$/],
  ["before a restore has a cluster", { isDeployed: false, hasJournal: true }, /^finish /],
  ["that a VM has", { attached: { scsi1: volid } }, /^keep it while it is attached to VM 300/],
])("advises for a disk without a PersistentVolume %s", async (_, world, expected) => {
  expect(await fixesOf(orphanedDisks, world)).toMatch(expected);
});

it("starts no deletion of expired backups during a restore", async () => {
  expect(await fixesOf(appBackups)).toContain("create job --from=cronjob/maintenance");
  expect(await fixesOf(appBackups, { record: unfinished })).toMatch(/^finish the restore first/);
});

it.each([
  ["qemu", "qemu-server"],
  ["lxc", "lxc"],
])("frees the ID of a %s guest without its deletion", async (type, folder) => {
  const fix = await fixesOf(reservedGuest, { guest: { type, vmid: 9999, node: "atlas" } });
  expect(fix).toContain(`on atlas: mv -n /etc/pve/${folder}/9999.conf /root/`);
});

it("advises a recovery of pending operations only after a run that may be active", async () => {
  expect(await fixesOf(lock)).toMatch(/\nwait until that command ends\. If .* hybrid recover/);
});

it.each([true, false])(
  "names the former key before a new one, if deployed: %s",
  async (isDeployed) => {
    const generating = (await fixesOf(secretsSet, { isDeployed }))
      .split("\n")
      .filter((fix) => fix.includes("generate"));
    expect(generating.map((fix) => fix.includes("earlier Pulumi.main.yaml"))).toEqual([
      isDeployed,
      isDeployed,
    ]);
  },
);

it("advises the deletion of a tenant's released volume only if nothing else needs its disk", () => {
  const volume = (name: string, phase: string, volumeHandle: string, policy = "Retain") => ({
    metadata: { name },
    spec: {
      claimRef: { namespace: "tenant-alice", name: "data" },
      csi: { volumeHandle },
      persistentVolumeReclaimPolicy: policy,
    },
    status: { phase },
  });
  const fixOf = (...args: Parameters<typeof releasedFindings>) => releasedFindings(...args)[0]?.fix;
  const released = volume("old", "Released", "1");
  expect(fixOf([released, volume("new", "Bound", "2")])).toContain("kubectl patch pv old");
  expect(fixOf([released, volume("new", "Bound", "1")])).toBe(
    "keep its disk, which the volume new also uses",
  );
  expect(fixOf([volume("old", "Released", "1", "Delete")])).toContain("describe pv old");
  expect(fixOf([released], "finish the restore")).toBe("finish the restore");
});
