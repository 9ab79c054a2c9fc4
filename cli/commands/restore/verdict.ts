import { textAt } from "../../../config/json";
import { resourceType } from "../../../config/resourceTypes";
import type { Site } from "../../../config/schema";
import {
  inputsOf,
  isAt,
  isOfProgram,
  resourceNameOf,
  outputsOf,
  type Resource,
} from "../../stack/state/resources";
import type { Views } from "./vendors";

/* What is lost. Silence is no loss: only a vendor or the owner can state one. */

export interface JudgedNode {
  readonly name: string;
  readonly site: Site;
  readonly role: string;
  readonly fate: "exists" | "lost" | "unknown";
}

export interface Verdict {
  readonly nodes: readonly JudgedNode[];
  /** The sites whose Hetzner project or Proxmox cluster is a new one. */
  readonly replacedSites: readonly Site[];
  /** No control plane is left. */
  readonly isNewCluster: boolean;
  /** Why the fate of some nodes is unknown, each with its fix. */
  readonly doubts: readonly string[];
  /** Why no restore is safe, each with its fix. */
  readonly refusals: readonly string[];
}

export interface Evidence {
  /** Of the decrypted state. */
  readonly resources: readonly Resource[];
  readonly views: Views;
  /** `--lost` */
  readonly named: readonly string[];
  /** The nodes whose Talos API responds with the authority of this cluster. */
  readonly responding: readonly string[];
}

export const lossRunbook = "docs/runbooks/disaster.md";

export const isMachine = (resource: Resource): boolean =>
  isOfProgram(resource) &&
  (resource.type === resourceType.server || resource.type === resourceType.homeVm);

/** Whether the vendor lists a resource. The ID of a VM is not unique in the world, so its name counts too. */
export function isListed({ vps, home }: Views, resource: Resource): boolean {
  if (resource.type !== resourceType.homeVm) {
    return vps?.objects[resource.type]?.some(({ id }) => `${id}` === resource.id) ?? false;
  }
  const guest = home?.guests.find(({ vmid }) => `${vmid}` === resource.id);
  // An offline host does not report the names of its guests.
  return (
    guest?.type === "qemu" && (guest.name ?? resourceNameOf(resource)) === resourceNameOf(resource)
  );
}

/** With the token of another project, every machine would seem to be gone. */
const isFormerAccount = ({ views, resources }: Evidence, site: Site): boolean =>
  views[site]?.isSameAccount === true ||
  resources.some(
    (resource) => isAt(site, resource) && isOfProgram(resource) && isListed(views, resource),
  );

function judgedNodes(evidence: Evidence): readonly JudgedNode[] {
  const { resources, views, named } = evidence;
  return resources
    .filter(({ type }) => type === resourceType.talosNode)
    .map((node) => {
      const stated = (key: string): string =>
        textAt(inputsOf(node), key) || textAt(outputsOf(node), key);
      const site = stated("site") as Site;
      const exists = resources.some(
        (child) => child.parent === node.urn && isMachine(child) && isListed(views, child),
      );
      const isConfirmed = named.includes(site) || isFormerAccount(evidence, site);
      return {
        name: resourceNameOf(node),
        site,
        role: stated("role"),
        fate: exists ? "exists" : isConfirmed ? "lost" : "unknown",
      };
    });
}

const namesOf = (nodes: readonly JudgedNode[]): string => nodes.map(({ name }) => name).join(", ");

function refusalsOf(
  { named, responding }: Evidence,
  nodes: readonly JudgedNode[],
): readonly string[] {
  const existing = nodes.filter(({ site, fate }) => fate === "exists" && named.includes(site));
  const running = nodes.filter(({ name, fate }) => fate === "lost" && responding.includes(name));
  const members = nodes.filter(({ role }) => role === "controlplane");
  const left = members.filter(({ fate }) => fate !== "lost");
  return [
    existing.length > 0 &&
      `--lost: the vendor still has ${namesOf(existing)}, and this command deletes no machine. Fix: remove the option. For a broken machine: ${lossRunbook}#a-machine-is-broken`,
    running.length > 0 &&
      `${namesOf(running)}: Talos still responds. Fix: correct the token and the endpoint of the site, and remove --lost. If the state is outdated: docs/runbooks/lost-state.md`,
    left.length > 0 &&
      left.length * 2 <= members.length &&
      `etcd: has no quorum, but ${namesOf(left)} may have newer data than any backup. Fix: docs/runbooks/etcd.md#no-quorum. To give that data up: ${lossRunbook}#a-machine-is-broken`,
  ].filter((text) => text !== false);
}

export function verdictOf(evidence: Evidence): Verdict {
  const { views, named } = evidence;
  const nodes = judgedNodes(evidence);
  const sites = [...new Set(nodes.map(({ site }) => site))];
  const doubts = sites
    .filter((site) => nodes.some((node) => node.site === site && node.fate === "unknown"))
    .map((site) => {
      const cause =
        views.silence[site] ?? "the stack file leads to no account that has a part of this cluster";
      return `${site}: unknown, which is no loss: ${cause}. Fix: run the command again when that is solved. If the site will never return, add --lost ${site}`;
    });
  return {
    nodes,
    replacedSites: sites.filter((site) => named.includes(site) && !isFormerAccount(evidence, site)),
    isNewCluster: nodes.every(({ role, fate }) => role !== "controlplane" || fate === "lost"),
    doubts,
    refusals: refusalsOf(evidence, nodes),
  };
}

export const lostNodesOf = ({ nodes }: Pick<Verdict, "nodes">): readonly string[] =>
  nodes.filter(({ fate }) => fate === "lost").map(({ name }) => name);
