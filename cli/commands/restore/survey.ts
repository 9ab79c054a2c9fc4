import { withKeptVersions } from "../../../platform/apps/deployed/keptVersions";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { withDeployedDatabases } from "../../../migrations/platform/databases";
import type { Change } from "../../../config/problems/fix";
import { type JsonObject, textAt } from "../../../base/json";
import { isOwnMachine, majorityOf, topologyOf } from "../../../config/model/nodes/topology";
import { formatValue } from "../../../config/problems/problem";
import type { ExportedState } from "../../../base/pulumi/state";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { keptOwnerId } from "../../../config/deployed/state/dnsOwner";
import { features } from "../../../platform/features";
import { readJournal } from "../../backups/loss/journal";
import { claimOfVolume, type Loss } from "../../backups/loss/loss";
import type { Recovery } from "../../backups/loss/record";
import { UsageError } from "../../base/command/exitCodes";
import { addressTowards, isAdmitted, refusalText } from "../../deploy/adminAddress/diagnosis";
import { recoverAccess, silentServers } from "../../deploy/adminAddress/recover";
import { runsTalos } from "../../deploy/nodes/liveness";
import { readStack } from "../../stack/readStack";
import { refuseDuringDestruction } from "../../stack/state/destruction";
import { without } from "../../deploy/removal/stateEdits";
import { canAsk } from "../../deploy/up/context";
import { nameOf, qualifiedName } from "../../stack/cluster/objects";
import { outputsOf, type Resource } from "../../stack/state/resources";
import { bucketContextOf } from "../../backups/recovery/context";
import {
  momentOptionsOf,
  nodesOf,
  openStack,
  refuseRestore,
  type RestoreRun,
  timeLimitOf,
} from "./context";
import { planRecovery } from "../../backups/recovery/plan";
import { unboundNote, withUnfinished } from "./data/secondLoss";
import { chooseDisks } from "./diskChoice";
import { surveyLiveCluster, surveyNewCluster } from "./diskSurvey";
import { diskHolds, holdText } from "./holds";
import { fingerprintOf, lostResourcesOf } from "./lostResources";
import { askNewAccounts } from "./newAccounts";
import { withDataDisks } from "./newDataDisks";
import { assumptionNotes, erasureNotes } from "./ownMachines";
import { deployedAppsIn, mainImagesIn, pendingEditsOf } from "./pendingEdits";
import { endedPrices, type Proposal } from "./proposal";
import { gpuNotes, refusedEdits, roomNotes, unmetRequirements } from "./requirements";
import { surveyShares, survivalNotes } from "./shares";
import type { StackEdits } from "./stackEdits";
import { askVendors } from "./vendors";
import {
  type Evidence,
  isListed,
  isMachine,
  type JudgedNode,
  lossRunbook,
  lostNodesOf,
  type Verdict,
  verdictOf,
} from "./verdict";

/** The cluster needs no restore, as far as anybody can tell. */
export interface NoLoss {
  readonly doubts: readonly string[];
}

/** Opens the firewall of the surviving servers to this machine, after a question. */
export async function withAccess(run: RestoreRun, state: ExportedState): Promise<RestoreRun> {
  return (await recoverAccess(run, await silentServers(state))) ? openStack(run) : run;
}

async function respondingNodes(run: RestoreRun): Promise<readonly string[]> {
  const context = await nodesOf(run);
  const answers = await Promise.all(context.nodes.map((node) => runsTalos(context, node)));
  return context.nodes.filter((_, index) => answers[index]).map(({ name }) => name);
}

/** A new server is configured from this machine, which may be at another place now. */
async function adminAddressChange(
  run: RestoreRun,
  lost: readonly Resource[],
): Promise<readonly Change[]> {
  const { adminCidrs } = run.settings.network;
  const servers = lost
    .filter(({ type }) => type === resourceType.server)
    .map((server) => textAt(outputsOf(server), "ipv4Address"));
  const address = await addressTowards(servers, run.interruption);
  if (address === undefined || isAdmitted(adminCidrs, address)) return [];
  if (!canAsk(run)) {
    refuseRestore([
      `${refusalText(address, adminCidrs)}. Fix: add ${address}/32 to that list, or run the command on a terminal without --yes`,
    ]);
  }
  return [{ path: `network.adminCidrs[${adminCidrs.length}]`, value: `${address}/32` }];
}

/** The settings that the lost resources have implied, or that name a lost or silent node. */
export function impliedChanges(
  { directory, stack, settings }: RestoreRun,
  resources: readonly Resource[],
  verdict: Verdict,
  silent: readonly string[],
): readonly Change[] {
  if (verdict.isNewCluster) {
    const { sections } = readStack(directory, stack, features);
    const readState = (): readonly JsonObject[] => resources as unknown as readonly JsonObject[];
    const { problems } = withDeployedDatabases(sections, readState);
    return [
      ...problems.map(({ path }) => ({ path: `${path}.database`, value: false })),
      ...withKeptVersions(settings.apps, readState).kept,
      ...keptOwnerId(settings, resources),
    ];
  }
  const absent = [...lostNodesOf(verdict), ...silent];
  const names = topologyOf(settings).api.map(({ name }) => name);
  const value = names.find((name) => !absent.includes(name));
  return value && absent.includes(settings.cluster.apiThrough ?? names[0] ?? "")
    ? [{ path: "cluster.apiThrough", value }]
    : [];
}

function notesOf(
  { isNewCluster, replacedSites }: Verdict,
  lost: readonly Resource[],
): readonly string[] {
  return [
    isNewCluster
      ? "No control plane is left, so the cluster is created again, with the same identities."
      : "The cluster keeps running.",
    ...replacedSites.map(
      (site) =>
        `The former machines of the site ${site} must never start again: they have the keys of the cluster.`,
    ),
    ...lost
      .filter(({ type }) => type === resourceType.primaryIp)
      .map(
        (address) =>
          `The address ${textAt(outputsOf(address), "ipAddress")} is lost. Change the DNS records that have it.`,
      ),
  ];
}

function silenceDoubt({ name, isOwnMachine: isOwn }: JudgedNode): string {
  const otherwise = isOwn
    ? `If it will never return, add --lost ${name}`
    : `Otherwise: ${lossRunbook}#a-machine-is-broken`;
  return `${name}: ${isOwn ? "" : "exists, but "}does not respond, which is no loss. Fix: start it, and check that this machine reaches it. ${otherwise}`;
}

/** A restore goes on without silent nodes, unless etcd needs them: for its quorum, or to change its members. */
function isEtcdAtStake({ nodes }: Verdict, silent: readonly JudgedNode[]): boolean {
  const members = nodes.filter(({ role }) => role === "controlplane");
  const silentMembers = members.filter((node) => silent.includes(node)).length;
  const hasQuorum = members.length - silentMembers >= majorityOf(members);
  return silentMembers > 0 && (!hasQuorum || members.some(({ fate }) => fate === "lost"));
}

const claimsOf = ({ undecidedDisks = [] }: Pick<Recovery, "undecidedDisks">): string =>
  undecidedDisks.map(({ claim }) => qualifiedName(claim)).join();

async function propose(
  run: RestoreRun,
  evidence: Evidence,
  edits: StackEdits,
): Promise<Proposal | NoLoss> {
  const { resources, views, responding } = evidence;
  const verdict = verdictOf(evidence);
  const { isNewCluster, nodes } = verdict;
  const lostNodes = lostNodesOf(verdict);
  const existing = nodes.filter(({ fate }) => fate === "exists").map(({ name }) => name);
  const silent = nodes.filter(({ name }) => existing.includes(name) && !responding.includes(name));
  const ofSilent = silent.map(silenceDoubt);
  const hasLoss = lostNodes.length > 0 || isNewCluster;
  const mustWait = verdict.doubts.length > 0 || isEtcdAtStake(verdict, silent);
  // Without a control plane, the certificate of a worker's Talos API expires within a day.
  const doubts = mustWait ? [...verdict.doubts, ...(isNewCluster ? [] : ofSilent)] : [];
  refuseRestore([...verdict.refusals, ...(hasLoss ? doubts : [])]);
  if (mustWait) return { doubts };

  const silentNames = silent.map(({ name }) => name);
  const survey = await run.progress.phase("looking for disks", () =>
    isNewCluster
      ? surveyNewCluster(run, evidence)
      : surveyLiveCluster(run, evidence, verdict, silentNames),
  );
  const { unfinished, follows, doubts: ofDisks, harmless = [], storage } = survey;
  // The state of an unfinished restore can lack applications, and have shares that are half filled.
  const earlier = unfinished?.recovery ?? readJournal(run)?.recovery;
  const isSettled = earlier === undefined;
  const {
    shares,
    doubts: ofShares,
    refusals,
  } = surveyShares(
    run.settings,
    isSettled || !isNewCluster ? resources : [],
    views.machines,
    survey.pods,
  );
  const newDataDisks = (views.machines ?? []).flatMap((view) =>
    view.hasNewDisk ? view.node.name : [],
  );
  const blocking = [...ofDisks, ...refusals];
  const confirm = blocking.length === 0 ? momentOptionsOf(run).confirm : undefined;
  const disks = await chooseDisks(survey, storage, confirm);
  const { lostClaims, volumes, undecided: undecidedDisks } = disks;
  const data = { storage, lostClaims, volumes, shares };
  const hasLostData =
    lostClaims.length + volumes.length + newDataDisks.length > 0 ||
    Object.values(shares).includes("lost");
  if (!hasLoss && !unfinished && (blocking.length > 0 || !hasLostData)) {
    const ofChoices = diskHolds(run, undecidedDisks).map(holdText);
    return { doubts: [...ofSilent, ...blocking, ...ofChoices, ...harmless, ...ofShares] };
  }
  const lost = lostResourcesOf(resources, verdict, views);
  const created = allNodes(run.settings)
    .map(({ name }) => name)
    .filter((name) => !existing.includes(name));
  refuseRestore([
    ...blocking,
    ...(await run.progress.phase("checking the requirements", () =>
      unmetRequirements(run, created, views),
    )),
    ...refusedEdits(
      run,
      withDataDisks(
        run,
        resources.filter((resource) => !lost.includes(resource)),
        newDataDisks,
      ),
    ),
  ]);
  const changes = [
    ...edits.changes,
    ...endedPrices(run.settings, created),
    ...impliedChanges(run, resources, verdict, silentNames),
    ...disks.changes,
    ...(await adminAddressChange(run, lost)),
  ];
  const loss: Loss = {
    ...data,
    isNewCluster,
    movedClaims: volumes
      .filter((volume) => survey.liveVolumes.includes(nameOf(volume)))
      .map(claimOfVolume),
    undecidedClaims: undecidedDisks.map(({ claim }) => qualifiedName(claim)),
    // The choice of a disk continues the plan that has left it open.
    at: timeLimitOf(run) ?? (earlier?.undecidedDisks?.length ? earlier.at : undefined),
  };
  const found = await run.progress.phase("looking for backups", () =>
    planRecovery(bucketContextOf(run, resources), loss, {
      resources,
      skipped: run.options.skip,
      deployedApps: isSettled ? deployedAppsIn(resources) : undefined,
    }),
  );
  const planned = { ...found, undecidedDisks };
  const hasNews = hasLostData || claimsOf(planned) !== claimsOf(unfinished?.recovery ?? {});
  const continued =
    unfinished &&
    (hasNews ? withUnfinished(planned, unfinished) : { ...unfinished.recovery, undecidedDisks });
  const recovery = {
    ...(continued ?? planned),
    firstId: earlier?.firstId ?? earlier?.id,
    images: { ...earlier?.images, ...mainImagesIn(resources) },
    databaseNotes: earlier?.databaseNotes ?? [],
    newDataDisks: isNewCluster
      ? []
      : [...new Set([...(earlier?.newDataDisks ?? []), ...newDataDisks])],
  };
  return {
    journal: { recovery, follows, isNewCluster, lostNodes, lostResources: lost.map(fingerprintOf) },
    edits: { ...edits, changes },
    created,
    notes: [
      ...notesOf(verdict, lost),
      ...harmless,
      ...(await roomNotes(run, data)),
      ...(await gpuNotes(run, created)),
      ...(isNewCluster ? [] : ofShares),
      ...survivalNotes(data),
      ...newDataDisks.map(
        (name) =>
          `${name} formats its new dataDisk. Never connect the former one again: Talos would use it.`,
      ),
      ...erasureNotes(views.machines, created),
      ...(isNewCluster ? assumptionNotes(views.machines, storage.claims, lostClaims) : []),
      ...(isNewCluster && !isSettled ? [unboundNote] : []),
    ],
    resources,
    pending: pendingEditsOf(run.settings, resources, recovery),
  };
}

/** A vendor knows the fate of each server and VM. */
function refuseUnknownLoss({ options, settings }: RestoreRun): void {
  const names = [
    "home",
    "vps",
    ...allNodes(settings)
      .filter(isOwnMachine)
      .map(({ name }) => name),
  ];
  const wrong = options.lost.find((name) => !names.includes(name));
  if (wrong !== undefined)
    throw new UsageError(
      `--lost: expected one of ${names.join(", ")}, got ${formatValue(wrong)}`,
      "name a site, or a node with 'machine'",
    );
}

/** Finds out what is lost, and plans its return. @throws Error if a restore is not safe, or would fail */
export async function surveyLoss(opened: RestoreRun): Promise<Proposal | NoLoss> {
  const { stack, pulumi, progress, options } = opened;
  const state = await pulumi.decryptedState();
  refuseDuringDestruction(state, stack);
  const { resources } = state.deployment;
  refuseUnknownLoss(opened);
  const former = await progress.phase("asking the vendors", () => askVendors(opened, resources));
  const unlisted = resources.filter(
    (resource) => isMachine(resource) && !isListed(former, resource),
  );
  const admitted = await withAccess(opened, without(state, unlisted));
  const responding = resources.some(isMachine)
    ? await progress.phase("asking the nodes", () => respondingNodes(admitted))
    : [];
  const evidence = { resources, views: former, named: options.lost, responding };
  refuseRestore(verdictOf(evidence).refusals);
  const { run, edits } = await askNewAccounts(admitted, former);
  const views = Object.keys(edits.secrets).length > 0 ? await askVendors(run, resources) : former;
  return propose(run, { ...evidence, views }, edits);
}
