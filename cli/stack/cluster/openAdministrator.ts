import { rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { apiEndpointNodes } from "../../../components/shared/certificates/administratorFiles";
import { allNodes } from "../../../config/model/nodes/allNodes";
import {
  administratorCredentials,
  decoded,
} from "../../../components/shared/certificates/credentials";
import { probeApiServer } from "../../../components/talosNode/gate/apiServer";
import type { StatusClients } from "../../../components/talosNode/gate/clusterStatus";
import { listEtcdMembers } from "../../../components/talosNode/gate/etcdMembers";
import { kubeconfig } from "../../../components/shared/certificates/kubeconfig";
import { accessOfText } from "../../../components/shared/kubernetes/clusterAccess";
import { talosconfig } from "../../../components/shared/certificates/talosconfig";
import type { ExportedState, StateResource } from "../../../base/pulumi/state";
import type { Settings } from "../../../config/sections/settings";
import type { Route } from "./apiServers";
import type { Cluster } from "./cluster";
import { clusterFromState, type DeployedNode } from "./fromState";
import { createTemporaryFolder } from "../../../base/temporaryFolder";

/** A deployed stack with credentials that are signed by the authorities in its state. */
export interface Administrator {
  /** The nodes that are in the stack file and in the state. */
  readonly nodes: readonly DeployedNode[];
  readonly controlPlanes: readonly DeployedNode[];
  /** The state that the credentials come from. It contains secrets. */
  readonly resources: readonly StateResource[];
  readonly cluster: Cluster;
  readonly clients: StatusClients;
  /** They are deleted when the command ends. */
  readonly credentialFiles: { readonly KUBECONFIG: string; readonly TALOSCONFIG: string };
}

interface Owner {
  readonly stack: string;
  readonly settings: Settings;
  readonly atEnd: (cleanUp: () => void) => void;
}

/** @throws Error if the state has no machine secrets or no control plane */
export async function openAdministrator(
  { stack, settings, atEnd }: Owner,
  state: ExportedState,
  clusterOf: (route: () => Route) => Cluster,
): Promise<Administrator> {
  const { nodes, authorities } = clusterFromState(stack, allNodes(settings), state);
  const controlPlanes = nodes.filter(({ role }) => role === "controlplane");
  const kubernetes = await administratorCredentials("kubernetes", authorities, new Date());
  const talos = await administratorCredentials("talos", authorities, new Date());
  const directory = createTemporaryFolder("credentials");
  atEnd(() => {
    rmSync(directory, { recursive: true, force: true });
  });
  const privateFile = (name: string, text: string): string => {
    writeFileSync(path.join(directory, name), text, { mode: 0o600 });
    return path.join(directory, name);
  };
  const clusterName = settings.cluster.name;
  // The owner's usual way in comes first. The control planes of the other site may be out of reach.
  const servers = new Set([...apiEndpointNodes(settings.cluster, nodes), ...controlPlanes]);
  const text = kubeconfig(clusterName, [...servers], kubernetes);
  const endpoints = controlPlanes.map(({ address }) => address);
  const credentialFiles = {
    KUBECONFIG: privateFile("kubeconfig", text),
    TALOSCONFIG: privateFile(
      "talosconfig",
      talosconfig({ clusterName, endpoints, nodes: [] }, talos),
    ),
  };
  return {
    nodes,
    controlPlanes,
    resources: state.deployment.resources,
    cluster: clusterOf(() => ({
      ...accessOfText(text),
      files: credentialFiles.KUBECONFIG,
      // TLS proves the authority of the state.
      identify: () => Promise.resolve({ name: `the cluster of the stack ${stack}` }),
    })),
    clients: {
      kubernetes: decoded(kubernetes),
      talos: decoded(talos),
      probeApiServer,
      listEtcdMembers,
    },
    credentialFiles,
  };
}
