import { ensureIdentity } from "../../../../cli/backups/keys";
import { backupSecretKeys } from "../../../../config/names/coreSecrets";
import type { Owner } from "../../harness/owner";
import { drillAddress, nodeAddress } from "../../grounds/realNode/network";
import { checkEnd, requireEnd } from "../../harness/hybrid";
import { DrillBucket } from "../../grounds/cluster/bucket";
import { talosRelease } from "../talos/programs";
import type { Context } from "./checks";
import { hetznerToken, proxmoxToken } from "./cluster";
import { mirrorDocuments } from "./images";

const domain = "drill.test";
/** It resolves only in a drill that has a discovery service. */
export const discoveryHost = `discovery.${domain}`;
export const bucketHost = `${drillAddress}:9000`;

const localPath = { apiVersion: "v1alpha1", kind: "UserVolumeConfig", name: "local-path" };

/** All that differs from the machine config of a VM. docs/development/drills.md#the-drills-on-real-talos has the reasons. */
const containerPatches: readonly object[] = [
  ...mirrorDocuments,
  {
    machine: {
      kubelet: {
        extraConfig: { featureGates: { KubeletInUserNamespace: true }, failCgroupV1: false },
      },
    },
  },
  // Talos deletes only a document that the node has.
  localPath,
  { ...localPath, $patch: "delete" },
  { ...localPath, volumeType: "directory" },
];

export function set(owner: Owner, path: readonly (string | number)[], value: unknown): void {
  owner.edit((file) => {
    file.setIn(["config", ...path], value);
  });
}

/** @param target a role or a node without patches */
export function addPatch(owner: Owner, target: string, patch: object): void {
  set(owner, ["hybrid:talosPatches", target], [patch]);
}

/** The check would download the charts. */
export const upArguments: readonly string[] = ["up", "--yes", "--skip-check=charts"];

/** Runs `hybrid up`, which must print the texts. @returns its output @throws Error if it fails */
export async function up(context: Context, ...texts: string[]): Promise<string> {
  const end = await context.stage.owner.hybrid(upArguments);
  if (end.code !== 0) throw new Error(`hybrid up: exit code ${end.code}\n${end.output}`);
  checkEnd(context, end, 0, ...texts);
  return end.output;
}

async function addSnapshots(context: Context): Promise<void> {
  const { owner } = context.stage;
  await new DrillBucket(bucketHost).started();
  const recipients = [await ensureIdentity(owner.project)];
  const snapshots = { bucket: "drill", endpoint: `http://${bucketHost}/`, recipients };
  set(owner, ["hybrid:cluster", "etcd"], { snapshots });
  const commands = backupSecretKeys.map(
    (key) => `echo key-of-the-bucket | hybrid secret set ${key}`,
  );
  checkEnd(context, await owner.shell(commands.join("\n"), {}), 0);
}

/** Runs `hybrid init` with further options, and adapts its stack file to the containers. */
export async function initWith(
  context: Context,
  options: readonly string[],
  patches: readonly object[] = [],
): Promise<void> {
  const { owner, vendors } = context.stage;
  const args = [
    ["init", "--defaults", ...vendors.proxmoxOptions, ...options],
    ["--domain", domain, "--email", `ops@${domain}`],
  ].flat();
  const variables = { PROXMOX_VE_API_TOKEN: proxmoxToken, HCLOUD_TOKEN: hetznerToken };
  requireEnd(context, await owner.hybrid(args, { variables }), 0, "hybrid up");
  set(owner, ["hybrid:cluster", "talosVersion"], talosRelease());
  set(owner, ["talos:imageFactoryUrl"], vendors.variables["HYBRID_IMAGE_FACTORY"]);
  set(owner, ["hybrid:talosPatches", "all"], [...containerPatches, ...patches]);
  set(owner, ["hybrid:policy", "rules", "mirrors-fall-back-to-upstream"], "disabled");
  set(owner, ["hybrid:cluster", "discoveryEndpoint"], `https://${discoveryHost}/`);
  set(owner, ["hybrid:cluster", "gate"], { timeoutSeconds: 900, settleSeconds: 30 });
}

/** A cluster at home. */
export async function init(context: Context): Promise<void> {
  const { owner, nodes, controlPlanes, lastNode } = context.stage;
  const isOneNode = nodes.length === 1;
  const gateway = isOneNode ? [] : [nodeAddress(nodes.length)];
  const addresses = [...controlPlanes.map(({ address }) => address), ...gateway].join(",");
  await initWith(context, ["--shape", isOneNode ? "one-vm" : "home", "--addresses", addresses]);
  if (isOneNode) return;
  const { name, address } = lastNode;
  const size = { cores: 4, memoryMiB: 12_288, localPathGiB: 20 };
  set(owner, ["hybrid:nodes", controlPlanes.length], {
    name,
    site: "home",
    role: "worker",
    address,
    vmId: 2_200,
    ...size,
  });
  for (const at of controlPlanes.keys()) set(owner, ["hybrid:nodes", at, "quorumMember"], true);
  await addSnapshots(context);
}
