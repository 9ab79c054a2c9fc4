import { withKeptVersions } from "../../../../platform/apps/deployed/keptVersions";
import { nodeKeyName } from "../../../../config/problems/workerPaths";
import { allNodes } from "../../../../config/model/nodes/allNodes";
import type { JsonObject } from "../../../../base/json";
import { fixedSettingsOf } from "../../../../config/deployed/changes/fixedSettings";
import { servedAtEntry } from "../../../../config/deployed/changes/shapeChanges";
import { hasSite } from "../../../../config/model/nodes/topology";
import { isEmpty, type StateResource } from "../../../../base/pulumi/state";
import { resourceType } from "../../../../base/pulumi/resourceTypes";
import type { Settings } from "../../../../config/sections/settings";
import { fullKey } from "../../../../config/file/configKeys";
import { deployedOwnerId } from "../../../../config/deployed/state/dnsOwner";
import { databasesOf } from "../../../../platform/features/postgres/databases";
import { settingsPlace } from "../../../../config/problems/wording";
import { saltOfStackFile } from "../../../stack/passphrase";
import { StackSecrets } from "../../../stack/project/stackSecrets";
import { bucketContextOf } from "../../../backups/recovery/context";
import { openStack, refuseRestore, type RestoreRun, timeLimitOf, usePassphrase } from "../context";
import { planRecovery } from "../../../backups/recovery/plan";
import { formerStorage } from "../../../backups/recovery/storage";
import { disksOfNewCluster } from "../disks";
import { erasureNotes } from "../ownMachines";
import { deployedAppsIn, mainImagesIn, pendingEditsOf } from "../pendingEdits";
import { endedPrices, type Proposal } from "../proposal";
import { gpuNotes, roomNotes, unmetRequirements } from "../requirements";
import { surveyShares, survivalNotes } from "../shares";
import { withPending } from "../stackEdits";
import { askVendors, type Views } from "../vendors";
import { copyBackups, folderProblems } from "./folders";
import { carriedResources, carriedSettings, type Names, type StackKeys } from "./keys";

/* A move is a new cluster with the keys and a copy of the backups of the old one. */

/** Call it while Pulumi has the passphrase of this stack. A section with a secret in it is no secret of its own. */
async function keysOf(run: RestoreRun): Promise<StackKeys> {
  const file = new StackSecrets(run);
  const secrets = Object.entries(await run.secrets()).filter(
    ([key]) => file.stateOf(key.includes(":") ? key : fullKey(key)) === "set",
  );
  return { settings: run.settings, secrets: Object.fromEntries(secrets) };
}

function databaseProblems(from: Settings, to: Settings): readonly string[] {
  const [before, after] = [databasesOf(from), databasesOf(to)];
  return after.flatMap(({ app, path, cluster }) => {
    const old = before.find((database) => database.app === app);
    if (old === undefined) {
      if (!from.apps.some(({ name }) => name === app)) return [];
      return `hybrid:${path}: ${app} has its data in no PostgreSQL, got a database. Fix: set it to false`;
    }
    if (old.cluster === cluster) return [];
    const fix =
      old.site === undefined ? "remove 'site' from its database" : "give its database 'site: home'";
    return `hybrid:${path}: the backup of ${app} is that of the PostgreSQL cluster ${old.cluster}, got ${cluster}. Fix: ${fix}`;
  });
}

/** Why the data of one stack cannot return in another, each with its fix. */
export function moveProblems(from: Settings, to: Settings): readonly string[] {
  const [before, after] = [fixedSettingsOf(from), fixedSettingsOf(to)];
  const fixed = [
    "vault.flavor",
    "vault.storage.backend",
    "vault.unseal.by",
    "dns.externalDns.ownerId",
  ]
    .filter((key) => key in before && key in after && before[key] !== after[key])
    .map(
      (key) =>
        `hybrid:${key}: the backups need "${before[key]}", got "${after[key]}". Fix: set that value`,
    );
  const { name } = to.cluster;
  // Firewalls, accounts and DNS records are named after their cluster.
  const twin = `hybrid:cluster.name: the old cluster has this name, got "${name}". Fix: set another one`;
  return [
    ...(name === from.cluster.name ? [twin] : []),
    ...folderProblems(from, to),
    ...fixed,
    ...databaseProblems(from, to),
  ];
}

/** With one owner ID, each cluster would delete the records of the other before the data is back. */
export function ownerIdProblems(
  from: Settings,
  to: Settings,
  resources: readonly StateResource[],
): readonly string[] {
  const { ownerId, zones = [] } = to.dns.provider ?? {};
  const sharesZone = zones.some((zone) => from.dns.provider?.zones.includes(zone));
  if (!sharesZone || ownerId !== deployedOwnerId(from, resources)) return [];
  return [
    `hybrid:dns.provider.ownerId: the old cluster has this ID, got "${ownerId}". Fix: remove the key. The restore offers to take the records over`,
  ];
}

/** A restore never refuses an application without `access`, so it lists what a VPS publishes. */
export function publicNotes(from: Settings, to: Settings): readonly string[] {
  const served = servedAtEntry(to);
  if (hasSite(from, "vps") || !hasSite(to, "vps") || served.length === 0) return [];
  return [
    `The entry moves to a VPS, so these become public: ${served.join(", ")}.`,
    "To keep an application in the LAN, first give it 'access: home'.",
  ];
}

/** The old cluster keeps its addresses until it is destroyed. */
function addressProblems(from: Settings, to: Settings, { vps, home }: Views): readonly string[] {
  const vms = allNodes(from)
    .filter((node) => node.site === "home")
    .filter(({ name }) => home?.guests.some((guest) => guest.name === name));
  const taken = (key: string, value: string): string =>
    `${key}: is in use by the old cluster, got "${value}". Fix: choose another one`;
  const { address } = to.gateway;
  return [
    ...allNodes(to).flatMap((node, index) => {
      if (node.site === "home")
        return vms.some((vm) => vm.address === node.address)
          ? taken(nodeKeyName(to, index, ".address"), node.address)
          : [];
      const hasAddress = vps?.objects[resourceType.primaryIp]?.some(
        ({ name }) => name === node.name,
      );
      return hasAddress && !node.primaryIpv4
        ? taken(nodeKeyName(to, index, ".name"), node.name)
        : [];
    }),
    ...(address && vms.length > 0 && address === from.gateway.address
      ? [taken("hybrid:gateway.address", address)]
      : []),
  ];
}

export async function proposeMove(old: RestoreRun, stack: string): Promise<Proposal> {
  const { resources } = (await old.pulumi.decryptedState()).deployment;
  const from = await keysOf(old);
  const opened = await openStack(old, stack);
  const { settings, progress, pulumi } = opened;
  if (!isEmpty(await pulumi.state())) {
    refuseRestore([
      `--into: expected a stack that was never deployed, got "${stack}". Fix: create another one with 'hybrid init'`,
    ]);
  }
  const inFile = (problem: string): string => `${settingsPlace(stack)}: ${problem}`;
  refuseRestore(
    [
      ...moveProblems(old.settings, settings),
      ...ownerIdProblems(old.settings, settings, resources),
    ].map(inFile),
  );
  const edits = carriedSettings(from, await keysOf(opened));
  const run = withPending(opened, edits.secrets);
  const created = allNodes(settings).map(({ name }) => name);
  const { machines } = await progress.phase("asking the vendors", async () => {
    const views = await askVendors(run, []);
    refuseRestore(
      [
        ...(await unmetRequirements(run, created, views)),
        ...addressProblems(old.settings, settings, views),
      ].map(inFile),
    );
    return views;
  });
  const { shares, refusals } = surveyShares(settings, resources, machines);
  refuseRestore(refusals.map(inFile));
  const recovery = await progress.phase("looking for backups", async () => {
    const [bucket, at] = [bucketContextOf(old, resources), timeLimitOf(old)];
    const storage = await formerStorage(bucket, resources, at);
    const { lostClaims } = disksOfNewCluster(storage.claims, { silence: {} }, settings);
    return planRecovery(
      bucket,
      { isNewCluster: true, storage, lostClaims, volumes: [], shares, at },
      {
        resources,
        target: settings,
        skipped: old.options.skip,
        deployedApps: deployedAppsIn(resources),
      },
    );
  });
  const left = old.settings.apps
    .map(({ name }) => name)
    .filter((name) => !settings.apps.some((app) => app.name === name));
  // The new state has no applications, and the backups are of the old versions.
  const { kept } = withKeptVersions(settings.apps, () => resources as unknown as JsonObject[]);
  return {
    journal: {
      recovery: { ...recovery, images: mainImagesIn(resources) },
      isNewCluster: true,
      lostNodes: [],
      lostResources: [],
      movedFrom: old.stack,
    },
    edits: { ...edits, changes: [...edits.changes, ...endedPrices(settings, created), ...kept] },
    created,
    resources,
    pending: pendingEditsOf(settings, resources, recovery),
    notes: [
      ...(await roomNotes(run)),
      ...(await gpuNotes(run, created)),
      ...erasureNotes(machines, created),
      ...survivalNotes({ shares }),
      ...publicNotes(old.settings, settings),
      `The new cluster gets new authorities, the generated keys of ${old.stack}, and a copy of its backups.`,
      `${old.stack} keeps its machines, disks and cost. What it writes after these backups does not move.`,
      ...(left.length > 0
        ? [
            `${settingsPlace(stack)} lacks these applications, so they do not move: ${left.join(", ")}`,
          ]
        : []),
    ],
  };
}

/** Gives the new stack the backups, then the keys. With the keys in its state, this step is complete. */
export async function carryOver(run: RestoreRun, movedFrom: string): Promise<void> {
  const { pulumi, progress } = run;
  const empty = await pulumi.state();
  if (!isEmpty(empty)) return;
  const old = await openStack(run, movedFrom);
  const [state, from] = [await old.pulumi.decryptedState(), await keysOf(old)];
  await usePassphrase(run);
  const to = await keysOf(run);
  refuseRestore(moveProblems(old.settings, run.settings));
  await progress.phase("copying the backups", async () => {
    await copyBackups(from, to, run);
    // Completes a backup that the old cluster has written meanwhile.
    await copyBackups(from, to, run);
  });
  const namesOf = ({ stack, settings }: RestoreRun): Names => ({
    stack,
    cluster: settings.cluster.name,
  });
  const resources = carriedResources(state, namesOf(old), namesOf(run));
  // The import encrypts the secrets with the provider that the state names.
  const salt = saltOfStackFile(run.directory, run.stack);
  const provider = salt !== undefined && {
    secrets_providers: { type: "passphrase", state: { salt } },
  };
  await pulumi.importState({
    ...empty,
    deployment: { ...empty.deployment, ...provider, resources },
  });
}
