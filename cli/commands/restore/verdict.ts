import type { Hardware } from "../../../components/talosNode/machines/own/hardware";
import { textAt } from "../../../base/json";
import {
  isMachineResource,
  isOwnMachineUrn,
  resourceType,
} from "../../../base/pulumi/resourceTypes";
import type { Site } from "../../../config/sections/settings";
import {
  inputsOf,
  isAt,
  isOfProgram,
  resourceNameOf,
  outputsOf,
  type Resource,
} from "../../stack/state/resources";
import { hasMac } from "../../stack/vendors/machines";
import type { Views } from "./vendors";

/* What is lost. Silence is no loss: only a vendor, a machine itself or the owner can state one. */

export interface JudgedNode {
  readonly name: string;
  readonly site: Site;
  readonly role: string;
  readonly fate: "exists" | "lost" | "unknown";
  readonly isOwnMachine?: true;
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
  isOfProgram(resource) && isMachineResource(resource);

/** What answers with the MAC address of an existing machine. */
function hardwareOf({ machines = [] }: Views, resource: Resource): Hardware | undefined {
  const answer = machines.find(({ node }) => node.name === resourceNameOf(resource))?.answer;
  return answer && hasMac(answer, textAt(outputsOf(resource), "keepers", "mac"))
    ? answer
    : undefined;
}

/** Whether the vendor lists a resource. The ID of a VM is not unique in the world, so its name counts too. */
export function isListed(views: Views, resource: Resource): boolean {
  const { vps, home } = views;
  if (isOwnMachineUrn(resource.urn)) return hardwareOf(views, resource)?.isNode === true;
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

const isNamed = (
  named: readonly string[],
  { site, name }: Pick<JudgedNode, "site" | "name">,
): boolean => named.includes(site) || named.includes(name);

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
      const own = resources.find(({ parent, urn }) => parent === node.urn && isOwnMachineUrn(urn));
      const isOwn =
        own !== undefined ||
        views.machines?.some((view) => view.node.name === resourceNameOf(node));
      // A machine in maintenance mode states its own loss.
      const isStated = isOwn
        ? own === undefined || hardwareOf(views, own) !== undefined
        : isFormerAccount(evidence, site);
      const isConfirmed = isNamed(named, { site, name: resourceNameOf(node) }) || isStated;
      const ifUnlisted = isConfirmed ? "lost" : "unknown";
      return {
        ...(isOwn && { isOwnMachine: true }),
        name: resourceNameOf(node),
        site,
        role: stated("role"),
        fate: exists ? "exists" : ifUnlisted,
      };
    });
}

const namesOf = (nodes: readonly JudgedNode[]): string => nodes.map(({ name }) => name).join(", ");

function refusalsOf(
  { named, responding }: Evidence,
  nodes: readonly JudgedNode[],
): readonly string[] {
  const existing = nodes.filter((node) => node.fate === "exists" && isNamed(named, node));
  const running = nodes.filter(({ name, fate }) => fate === "lost" && responding.includes(name));
  const members = nodes.filter(({ role }) => role === "controlplane");
  const left = members.filter(({ fate }) => fate !== "lost");
  return [
    existing.length > 0 &&
      `--lost: ${namesOf(existing)} still ${existing.length > 1 ? "exist" : "exists"}, and this command deletes no machine. Fix: remove the option. For a broken machine: ${lossRunbook}#a-machine-is-broken`,
    running.length > 0 &&
      `${namesOf(running)}: Talos still responds. Fix: correct the token and the endpoint of the site, and remove --lost. If the state is outdated: docs/runbooks/disaster.md#the-state-is-lost-or-corrupted`,
    left.length > 0 &&
      left.length * 2 <= members.length &&
      `etcd: has no quorum, but ${namesOf(left)} may have newer data than any backup. Fix: docs/runbooks/etcd.md#no-quorum. To give that data up: ${lossRunbook}#a-machine-is-broken`,
  ].filter((text) => text !== false);
}

export function verdictOf(evidence: Evidence): Verdict {
  const { views, named } = evidence;
  const judged = judgedNodes(evidence);
  const isNewCluster = judged.every(({ role, fate }) => role !== "controlplane" || fate === "lost");
  // A silent worker holds back only its own applications.
  const nodes = judged.map((node): JudgedNode =>
    node.role === "worker" &&
    node.isOwnMachine &&
    node.fate === "unknown" &&
    !views.machines?.some((view) => view.node.name === node.name && "links" in view.answer)
      ? { ...node, fate: "exists" }
      : node,
  );
  const silent = nodes
    .filter(({ isOwnMachine, fate }) => isOwnMachine && fate === "unknown")
    .map(({ name }) => {
      const answer = views.machines?.find(({ node }) => node.name === name)?.answer;
      const cause = answer && "cause" in answer ? answer.cause : "another machine has its address";
      return `${name}: unknown, which is no loss: ${cause}. Fix: start it, and run the command again. If it will never return, add --lost ${name}`;
    });
  const sites = [...new Set(nodes.map(({ site }) => site))];
  const doubts = sites
    .filter((site) =>
      nodes.some((node) => node.site === site && node.fate === "unknown" && !node.isOwnMachine),
    )
    .map((site) => {
      const cause =
        views.silence[site] ?? "the stack file leads to no account that has a part of this cluster";
      return `${site}: unknown, which is no loss: ${cause}. Fix: run the command again when that is solved. If the site will never return, add --lost ${site}`;
    });
  return {
    nodes,
    replacedSites: sites.filter((site) => named.includes(site) && !isFormerAccount(evidence, site)),
    isNewCluster,
    doubts: [...doubts, ...silent],
    refusals: refusalsOf(evidence, nodes),
  };
}

export const lostNodesOf = ({ nodes }: Pick<Verdict, "nodes">): readonly string[] =>
  nodes.filter(({ fate }) => fate === "lost").map(({ name }) => name);
