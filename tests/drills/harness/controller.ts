import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { parseAllDocuments } from "yaml";
import { accessOfText } from "../../../components/shared/kubernetes/clusterAccess";
import { Connection } from "../../../components/shared/kubernetes/connection";
import { type Json, isObject, textAt } from "../../../base/json";
import { root } from "../../../base/root";
import { programOf } from "../grounds/daemons/prerequisites";
import type { ApiClient } from "../../../lab/kubernetes/apiClient";
import type { ApiObject } from "../../../lab/kubernetes/apiObject";
import { type Stoppable, startConfined } from "./confinedProcess";
import type { Cluster } from "../grounds/cluster/cluster";

/** A real controller of `tools/go/controllers`, in place of its pod. */
export interface RealController {
  readonly program: string;
  readonly namespace: string;
  readonly serviceAccount: string;
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** The path of a program that is not in `.tools/bin`. */
  readonly file?: string;
  /** Other files of its image: source by target. */
  readonly mounts?: Readonly<Record<string, string>>;
}

/** Replaces the CRDs of a chart's model by those of the controller's own module. */
export async function applyDefinitions(client: ApiClient, program: string): Promise<void> {
  const text = readFileSync(path.join(root, ".tools", "definitions", `${program}.yaml`), "utf8");
  const documents = parseAllDocuments(text).map((document) => document.toJSON() as Json);
  for (const definition of documents.filter(isObject)) {
    await client.apply(definition as ApiObject, { manager: "helm", takesOver: true });
  }
}

export async function tokenOf(
  kubeconfig: string,
  controller: Pick<RealController, "namespace" | "serviceAccount">,
): Promise<string> {
  const { namespace, serviceAccount } = controller;
  const connection = Connection.fromKubeconfig(kubeconfig);
  try {
    const request = await connection.ask({
      method: "POST",
      path: `/api/v1/namespaces/${namespace}/serviceaccounts/${serviceAccount}/token`,
      body: { spec: { expirationSeconds: 86_400 } },
    });
    return textAt(request, "status", "token");
  } finally {
    connection.close();
  }
}

/**
 * Starts a controller with the files and variables that a kubelet gives to a pod. It has only the rights of its
 * ServiceAccount, and logs to `log/<program>.log`.
 *
 * @param directory that of the lab
 */
export async function startController(
  cluster: Pick<Cluster, "adminKubeconfig">,
  directory: string,
  controller: RealController,
): Promise<Stoppable> {
  const { program, namespace, args, env, file = programOf(program), mounts } = controller;
  const kubeconfig = cluster.adminKubeconfig();
  const { server, credentials } = accessOfText(kubeconfig);
  const token = await tokenOf(kubeconfig, controller);
  const account = path.join(directory, program, "serviceaccount");
  const temporary = path.join(directory, program, "tmp");
  for (const one of [account, temporary]) mkdirSync(one, { recursive: true });
  const files = { token, namespace, "ca.crt": credentials.ca ?? "" };
  for (const [name, content] of Object.entries(files)) {
    writeFileSync(path.join(account, name), content, { mode: 0o600 });
  }
  const { hostname, port } = new URL(server);
  return startConfined([file, ...args], {
    mounts: { "/var/run/secrets/kubernetes.io/serviceaccount": account, ...mounts },
    env: {
      KUBERNETES_SERVICE_HOST: hostname,
      KUBERNETES_SERVICE_PORT: port,
      HOME: temporary,
      TMPDIR: temporary,
      ...env,
    },
    logFile: path.join(directory, "log", `${program}.log`),
  });
}
