import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import {
  administratorCredentials,
  type EncodedCredentials,
} from "../../../components/certificates/credentials";
import type { ClientCredentials } from "../../../components/certificates/clientCertificate";
import { probeApiServer } from "../../../components/gate/apiServer";
import type { StatusClients } from "../../../components/gate/clusterStatus";
import { listEtcdMembers } from "../../../components/gate/etcdMembers";
import { kubeconfig } from "../../../components/kubeconfig";
import { talosconfig } from "../../../components/talosconfig";
import { PulumiCli } from "../../../config/pulumi/cli";
import { withFix } from "../../../config/pulumi/error";
import type { StateResource } from "../../../config/pulumi/state";
import type { NodeSettings, Settings } from "../../../config/schema";
import { loadSettings } from "../../../config/stackSettings";
import { features } from "../../../features";
import { clusterFromState } from "./fromState";
import { KubernetesApi } from "./kubernetesApi";

/** A node of the stack file with its address in the state. */
export type DeployedNode = NodeSettings & { readonly address: string };

export interface StackRequest {
  readonly name: string;
  /** The command that runs, for messages: `hybrid upgrade --stack prod`. */
  readonly command: string;
  readonly signal: AbortSignal;
  readonly log: (line: string) => void;
  /** Shows the log of the engine. */
  readonly isVerbose?: boolean;
  /** By default, the stack file is read, and its warnings are printed. */
  readonly settings?: Settings;
}

/** A deployed stack with administrator credentials. */
export interface Stack extends StackRequest {
  readonly settings: Settings;
  /** The nodes that are in the stack file and in the state. */
  readonly nodes: readonly DeployedNode[];
  readonly controlPlanes: readonly DeployedNode[];
  /** The state at the start of the command. It contains secrets. */
  readonly resources: readonly StateResource[];
  readonly api: KubernetesApi;
  readonly clients: StatusClients;
  /** KUBECONFIG and TALOSCONFIG. */
  readonly credentialFiles: Readonly<Record<string, string>>;
}

const decode = (base64: string): string => Buffer.from(base64, "base64").toString();

const decoded = (credentials: EncodedCredentials): ClientCredentials => ({
  authorityPem: decode(credentials.caCertificate),
  certificatePem: decode(credentials.clientCertificate),
  privateKeyPem: decode(credentials.clientKey),
});

/**
 * Opens the stack whose file is in the working directory. The credentials are signed with the authorities
 * in the state, and deleted after the work.
 */
export async function withStack<T>(
  request: StackRequest,
  work: (stack: Stack) => Promise<T>,
): Promise<T> {
  const settings = request.settings ?? loadSettings(".", request.name, features);
  const state = await new PulumiCli({ stack: request.name, explain: withFix }).decryptedState();
  const { nodes, authorities } = clusterFromState(request.name, settings.nodes, state);
  const controlPlanes = nodes.filter(({ role }) => role === "controlplane");
  const endpoints = controlPlanes.map(({ address }) => address);
  const kubernetes = await administratorCredentials("kubernetes", authorities, new Date());
  const talos = await administratorCredentials("talos", authorities, new Date());
  const clients = {
    kubernetes: decoded(kubernetes),
    talos: decoded(talos),
    probeApiServer,
    listEtcdMembers,
  };
  const api = new KubernetesApi(endpoints, clients.kubernetes);
  const directory = mkdtempSync(path.join(tmpdir(), "hybrid-credentials-"));
  const privateFile = (name: string, text: string): string => {
    writeFileSync(path.join(directory, name), text, { mode: 0o600 });
    return path.join(directory, name);
  };
  try {
    const clusterName = settings.cluster.name;
    const credentialFiles = {
      KUBECONFIG: privateFile("kubeconfig", kubeconfig(clusterName, controlPlanes, kubernetes)),
      TALOSCONFIG: privateFile(
        "talosconfig",
        talosconfig({ clusterName, endpoints, nodes: [] }, talos),
      ),
    };
    return await work({
      ...request,
      settings,
      nodes,
      controlPlanes,
      resources: state.deployment.resources,
      api,
      clients,
      credentialFiles,
    });
  } finally {
    api.close();
    rmSync(directory, { recursive: true, force: true });
  }
}
