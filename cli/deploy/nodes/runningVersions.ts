import { nodeInstaller } from "../../../components/talosNode/machineConfig/installer";
import type { Node, Pod } from "../../../base/kubernetes/kinds/builtIn";
import { schematicAnnotation, schematicIdOf } from "../../../config/model/nodes/schematicId";
import type { KubernetesPart } from "../../../config/deployed/state/upgradeRun";
import { tagOf } from "../../../base/versions";
import type { DeployedNode } from "../../stack/cluster/fromState";
import { annotationOf, findNamed, qualifiedName } from "../../stack/cluster/objects";
import type { NodeContext } from "./context";

export type NodePart = "talos" | KubernetesPart;

/** The schematic that a node has booted, empty if it reports none, and the one of the stack file. */
export interface SchematicChange {
  readonly from: string;
  readonly to: string;
}

/** The versions that a node reports. A part has none while it restarts, or if the node does not run it. */
export interface RunningNode {
  readonly node: DeployedNode;
  readonly versions: Readonly<Record<NodePart, readonly string[]>>;
  /** Set if the node runs another schematic than its installer has. */
  readonly schematic?: SchematicChange | undefined;
}

export const reportedSchematic = (node: Node | undefined): string =>
  annotationOf(node, schematicAnnotation);

/** An installer that is not from an Image Factory has no schematic to compare. */
function schematicChange(
  { settings }: NodeContext,
  node: DeployedNode,
  nodes: readonly Node[],
): SchematicChange | undefined {
  const from = reportedSchematic(findNamed(nodes, node.name));
  const to = schematicIdOf(nodeInstaller(settings, node));
  return to === "" || to === from ? undefined : { from, to };
}

/** Reads the versions from the Node, and from the mirror pods of a control plane. */
function versionsOf(
  name: string,
  nodes: readonly Node[],
  pods: readonly Pod[],
): RunningNode["versions"] {
  const node = findNamed(nodes, name);
  const { osImage = "", kubeletVersion = "" } = node?.status?.nodeInfo ?? {};
  const staticPod = (program: string): string => {
    const pod = pods.find(
      (candidate) => qualifiedName(candidate) === `kube-system/${program}-${name}`,
    );
    return tagOf(pod?.spec?.containers?.[0]?.image ?? "");
  };
  const known = (...versions: readonly string[]): readonly string[] =>
    versions.includes("") ? [] : versions;
  return {
    talos: known(/\((v\d.*)\)/.exec(osImage)?.[1] ?? ""),
    apiServer: known(staticPod("kube-apiserver")),
    controllers: known(staticPod("kube-controller-manager"), staticPod("kube-scheduler")),
    kubelet: known(kubeletVersion),
  };
}

export async function runningVersions(context: NodeContext): Promise<readonly RunningNode[]> {
  const nodes = await context.cluster.list("/api/v1/nodes");
  const pods = await context.cluster.list("/api/v1/namespaces/kube-system/pods");
  return context.nodes.map((node) => ({
    node,
    versions: versionsOf(node.name, nodes, pods),
    schematic: schematicChange(context, node, nodes),
  }));
}
