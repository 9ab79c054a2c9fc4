import type {
  PersistentVolume,
  PersistentVolumeClaim,
} from "../../../base/kubernetes/kinds/builtIn";
import { allNodes } from "../../../config/model/nodes/allNodes";
import type { App } from "../../../platform/apps/model/app";
import { appsIn } from "../../../platform/apps/model/resolved";
import { sharedDirectoriesOf } from "../../../platform/apps/model/sharedDirectories";
import { inventoryOf } from "../../../platform/backups/model/inventory";
import { isUntainted } from "../../../config/model/nodes/topology";
import { csiDrivers, siteOfClass } from "../../../config/model/storage/volumeClasses";
import type { Settings, Site } from "../../../config/sections/settings";
import { claimOfVolume, clusterOf } from "../../backups/loss/loss";
import type { Hold, Recovery, UndecidedDisk } from "../../backups/loss/record";
import { bucketsOf, storesOf } from "../../backups/recovery/stores";
import { hostsOf } from "../../deploy/nodes/volumes";
import {
  claimNamesOf,
  nameOf,
  namespaceOf,
  qualifiedName,
  storageClassOf,
  uidOf,
} from "../../stack/cluster/objects";
import { diskOfHandle } from "../../stack/vendors/attachedDisks";
import { driverOfVolume, handleOfVolume, volumeNameOfDisk } from "../../stack/vendors/diskIdentity";
import { choicesFor, silenceOf, type SilentNode } from "./silentNodes";

/* What a restore leaves for a later run: the users of a silent node, and those of a disk that is not chosen yet. */

interface Stack {
  readonly stack: string;
  readonly settings: Settings;
}

const sorted = (names: readonly string[]): readonly string[] => [...new Set(names)].toSorted();

/** The store or the namespace of a claim, and then the namespaces that cannot run without that. */
export function usersOf(claim: PersistentVolumeClaim, settings: Settings): readonly string[] {
  const store = storesOf(settings).find(({ owns }) => owns(claim));
  if (store) return store.needsOnlyMajority ? [] : [store.name, ...store.users];
  const { claim: ofBuckets = {} } = bucketsOf(settings) ?? {};
  if (qualifiedName(claim) !== qualifiedName({ metadata: ofBuckets })) return [namespaceOf(claim)];
  const withBuckets = inventoryOf(settings).filter(({ kind }) => kind === "bucket");
  return [namespaceOf(claim), ...withBuckets.flatMap(({ namespace }) => namespace ?? [])];
}

export const diskHolds = (
  { stack, settings }: Stack,
  undecided: readonly UndecidedDisk[] = [],
): readonly Hold[] =>
  undecided.map(({ claim, cause }) => ({
    cause,
    fix: `choose in a terminal, without --yes: hybrid restore --stack ${stack}`,
    names: sorted(usersOf(claim, settings)),
    claims: [qualifiedName(claim)],
  }));

/** The facts that show which applications need a silent node. A cluster that does not exist yet has no claims and no volumes. */
export interface NodeFacts {
  readonly recovery: Recovery;
  /** What the restore has not finished. */
  readonly pending: Pick<Recovery, "waiting" | "stores">;
  readonly silent: readonly SilentNode[];
  readonly claims: readonly PersistentVolumeClaim[];
  readonly volumes: readonly PersistentVolume[];
}

/** The only node on which an application can run; undefined if it has none. */
const pinnedNodeOf = ({ node, volumesOn, sharesOn }: App): string | undefined =>
  node ?? volumesOn ?? sharesOn;

/** What one silent node may still use, and what has no other node. */
class NodeUse {
  readonly #volumes: readonly PersistentVolume[];

  public constructor(
    private readonly silent: SilentNode,
    private readonly settings: Settings,
    private readonly facts: NodeFacts,
  ) {
    this.#volumes = [...facts.recovery.volumes, ...facts.volumes];
  }

  public get waiting(): Pick<Hold, "names" | "claims"> {
    const { settings, silent } = this;
    const claims = this.#claims().filter((claim) => !this.#isSpareReplica(claim));
    const users = [
      ...claims.flatMap((claim) => usersOf(claim, settings)),
      ...silent.pods.map(namespaceOf),
      ...appsIn(settings)
        .filter((app) => this.#isOnlyNodeOf(app) || this.#mayWriteFor(app))
        .map(({ name }) => name),
    ];
    // In the cluster that the node belongs to, Kubernetes decides about all that has its data.
    const names = users.filter((name) => !silent.hasJoined || this.#isUnfinished(name));
    const held = claims.filter((claim) => names.includes(this.#ownerOf(claim)));
    return { names: sorted(names), claims: sorted(held.map(qualifiedName)) };
  }

  /** Those whose disks it has, and the lost ones that it had or must get. */
  #claims(): readonly PersistentVolumeClaim[] {
    const { node, disks, pods } = this.silent;
    const { recovery, claims } = this.facts;
    // The owner may have chosen a copy of the disk with which the node still runs the application.
    // So the host is not compared here: a copy on another host must wait too.
    const namesakes = (disks ?? []).flatMap((volid) => volumeNameOfDisk({ volid }) ?? []);
    const mayBeAttached = (volume: PersistentVolume): boolean =>
      disks === undefined
        ? driverOfVolume(volume) === csiDrivers[node.site]
        : disks.includes(diskOfHandle(handleOfVolume(volume)));
    const isOnNode = (volume: PersistentVolume): boolean =>
      hostsOf(volume).includes(node.name) ||
      namesakes.includes(nameOf(volume)) ||
      mayBeAttached(volume);
    const lost = recovery.claims.filter(
      (claim) =>
        claim.node === node.name || this.#isOnlyNodeAt(siteOfClass(storageClassOf(claim.object))),
    );
    const ids = [
      ...this.#volumes.filter(isOnNode).map(claimOfVolume),
      ...pods.flatMap((pod) => claimNamesOf(pod).map((name) => `${namespaceOf(pod)}/${name}`)),
    ];
    // Only its labels tell the database of a claim.
    const known = [...claims, ...recovery.adopted.map(({ object }) => object)];
    const claimOf = (id: string): PersistentVolumeClaim => {
      const [namespace = "", name = ""] = id.split("/");
      return (
        known.find((claim) => qualifiedName(claim) === id) ?? { metadata: { namespace, name } }
      );
    };
    return [...lost.map(({ object }) => object), ...ids.filter((id) => id !== "/").map(claimOf)];
  }

  #ownerOf(claim: PersistentVolumeClaim): string {
    return usersOf(claim, this.settings)[0] ?? "";
  }

  /** Of a database that runs, and has other instances. */
  #isSpareReplica(claim: PersistentVolumeClaim): boolean {
    const instances = this.facts.claims.filter(
      (peer) => namespaceOf(peer) === namespaceOf(claim) && clusterOf(peer) === clusterOf(claim),
    );
    const isReplicated = clusterOf(claim) !== "" && instances.length > 1;
    return this.silent.hasJoined && isReplicated && !this.#isUnfinished(this.#ownerOf(claim));
  }

  #isUnfinished(name: string): boolean {
    const { pending, recovery, claims } = this.facts;
    const unreplaced = recovery.claims.filter(({ uid }) => claims.map(uidOf).includes(uid));
    return (
      [...pending.waiting, ...pending.stores].some((part) => part.name === name) ||
      unreplaced.some(({ object }) => this.#ownerOf(object) === name)
    );
  }

  #isOnlyNodeAt(site: Site | undefined): boolean {
    const silent = this.facts.silent.map(({ node }) => node.name);
    const nodes = allNodes(this.settings).filter((node) => node.site === site && isUntainted(node));
    const names = nodes.map(({ name }) => name);
    return names.includes(this.silent.node.name) && names.every((name) => silent.includes(name));
  }

  #isOnlyNodeOf(app: App): boolean {
    const pinnedTo = pinnedNodeOf(app);
    return pinnedTo === undefined
      ? this.#isOnlyNodeAt(app.site)
      : pinnedTo === this.silent.node.name;
  }

  /** Nothing records where the former cluster ran an application, but the place of its disks. */
  #mayWriteFor(app: App): boolean {
    const { settings, silent } = this;
    const runsFormerPods = !silent.isOff && !silent.hasJoined;
    const isPinned = pinnedNodeOf(app) !== undefined;
    const fits = !isPinned && app.site === silent.node.site && isUntainted(silent.node);
    const hasDisk = this.facts.recovery.volumes.some(
      (volume) => volume.spec?.claimRef?.namespace === app.name,
    );
    const hasDatabase = storesOf(settings).some(({ users }) => users.includes(app.name));
    const hasShare = sharedDirectoriesOf(app, settings).some(({ storage }) => !storage?.readOnly);
    return runsFormerPods && fits && !hasDisk && (hasDatabase || hasShare);
  }
}

export const nodeHolds = ({ stack, settings }: Stack, facts: NodeFacts): readonly Hold[] =>
  facts.silent.map((silent) => ({
    node: silent.node.name,
    isUnjoined: !silent.hasJoined,
    cause: silenceOf(silent),
    fix: choicesFor(silent, stack),
    ...new NodeUse(silent, settings, facts).waiting,
  }));

/** For the plan and for the result. */
export function holdText({ cause, names, fix }: Hold): string {
  const waiting = `  These wait for a later run: ${names.join(", ")}`;
  return [cause, ...(names.length > 0 ? [waiting] : []), `  Fix: ${fix}`].join("\n");
}
