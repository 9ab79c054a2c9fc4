import { readFileSync } from "node:fs";
import path from "node:path";
import { apiEndpointNodes } from "../../../components/shared/certificates/administratorFiles";
import { allNodes } from "../../../config/model/nodes/allNodes";
import type { ClientCredentials } from "../../../components/shared/certificates/clientCertificate";
import { isReady } from "../../../components/shared/kubernetes/readiness";
import { versionIn } from "../../../base/versions";
import { needsGpuConsent } from "../../../config/model/nodes/labels";
import type { NodeSettings } from "../../../config/sections/settings";
import { filesFor } from "../../stack/cluster/credentialFiles";
import { findNamed, nodeAddressOf } from "../../stack/cluster/objects";
import { readTalosconfig } from "../../stack/cluster/talosconfig";
import { bootFaultFix, waitingChangesOf } from "../../stack/cluster/waitingChanges";
import type { StackContext } from "../../stack/context";
import { type StatusContext, up } from "./context";
import { type Note, type Problem, type Report, worstOf } from "./report";

/* Changes that wait for a reboot. Kubernetes does not show them, so the status asks the Talos API. */

export interface TalosAccess extends Pick<StackContext, "readBootState"> {
  /** Undefined without a readable talosconfig. */
  readonly credentials: ClientCredentials | undefined;
}

/** Through the owner's talosconfig, without the state or the passphrase. */
export function talosAccessOf(
  context: Pick<StackContext, "directory" | "stack" | "readBootState">,
): TalosAccess {
  const { directory, readBootState } = context;
  try {
    const text = readFileSync(path.resolve(directory, filesFor(context, "talosconfig")), "utf8");
    return { readBootState, credentials: readTalosconfig(text).client };
  } catch {
    return { readBootState, credentials: undefined };
  }
}

type Named = Pick<NodeSettings, "name">;

interface Reboots {
  /** By the name of the node. */
  readonly problems: ReadonlyMap<string, readonly Problem[]>;
  readonly notes: readonly Note[];
}

function notChecked(name: string, cause: string, next: string): Note {
  const text = `changes that wait for a reboot are not checked: ${cause}`;
  return { name, kind: "reboot", text, next };
}

function problemsOf(
  context: StatusContext,
  node: NodeSettings,
  changes: readonly string[],
  faults: readonly string[],
): readonly Problem[] {
  if (faults.length > 0) {
    const cause = `its next boot will fail at ${faults.join(", ")}`;
    return [{ kind: "reboot", state: "degraded", cause, next: bootFaultFix(up(context)) }];
  }
  if (changes.length === 0) return [];
  const cause = `it needs a reboot for ${changes.join(", ")}`;
  const next = `hybrid upgrade --stack ${context.stack}${needsGpuConsent(node) ? " --gpu" : ""}`;
  return [{ kind: "reboot", state: "pending", cause, next }];
}

/** Asks the ready nodes. Any other node has its problem already. */
export async function askReboots(context: StatusContext, access?: TalosAccess): Promise<Reboots> {
  const { settings, cluster, stack } = context;
  const problems = new Map<string, readonly Problem[]>();
  if (access === undefined) return { problems, notes: [] };
  const { credentials } = access;
  if (credentials === undefined) {
    const next = `hybrid credentials --stack ${stack}`;
    return { problems, notes: [notChecked("nodes", "there is no readable talosconfig", next)] };
  }
  const objectOf = ({ name }: Named) => findNamed(cluster.lists.nodes, name);
  const nodes = allNodes(settings).map((node) => ({
    ...node,
    address: nodeAddressOf(objectOf(node)),
  }));
  const isAsked = (node: Named): boolean => isReady(objectOf(node));
  // This machine may reach only the site of the Kubernetes API.
  const endpoint = apiEndpointNodes(settings.cluster, nodes).find(isAsked)?.address;
  const notes = await Promise.all(
    nodes.filter(isAsked).map(async (node) => {
      const talosVersion = versionIn(objectOf(node)?.status?.nodeInfo?.osImage ?? "") ?? "";
      const request = { node, talosVersion, endpoint };
      const { ofConfig, ofVm, faults, unknown } = await waitingChangesOf(
        access,
        credentials,
        request,
      );
      problems.set(node.name, problemsOf(context, node, [...ofConfig, ...ofVm], faults));
      const next = `hybrid doctor --stack ${stack}`;
      return unknown === undefined ? [] : [notChecked(node.name, unknown, next)];
    }),
  );
  return { problems, notes: notes.flat() };
}

export const withReboots = (report: Report, { problems, notes }: Reboots): Report => ({
  ...report,
  nodes: report.nodes.map((node) => {
    const all = [...node.problems, ...(problems.get(node.name) ?? [])];
    return { ...node, problems: all, state: worstOf(all.map(({ state }) => state)) };
  }),
  notes: [...report.notes, ...notes],
});
