import { size } from "../../catalog/chart";
import { containers } from "../../catalog/containers";
import { resourcesOf } from "../../catalog/values";
import type { Settings } from "../../config/sections/settings";
import type { VaultSecretKey } from "../../config/names/coreSecrets";
import { noEvictionTolerations, onNodes } from "../shared/workloads/placement";
import { topologyOf } from "../../config/model/nodes/topology";
import { tlsSecret } from "./certificates";
import { type Flavor, flavors } from "./flavors";
import { apiPort } from "./names";
import { replicationContainer } from "./replication";
import { sealOf } from "./seal";
import { pluginInstallers } from "./sealPlugins";
import { directories, vaultConfiguration } from "./serverConfiguration";

/** Secret with the keys and passwords that a Vault server needs at its start. */
export const startSecret = "vault-start";

interface SecretVariable {
  readonly envName: string;
  readonly secretName: string;
  readonly secretKey: string;
}

export type VaultSettings = Pick<Settings, "vault" | "nodes"> & Partial<Pick<Settings, "cluster">>;

/** Labels of the Vault server pods only. */
export const serverLabels = ({ chart, name }: Flavor): Readonly<Record<string, string>> => ({
  "app.kubernetes.io/name": name,
  "app.kubernetes.io/instance": chart.release,
  component: "server",
});

/**
 * `GOMEMLIMIT` as a share of the memory limit, so that garbage collection prevents an out-of-memory kill.
 */
const goMemoryShare = 0.85;

function secretVariables(settings: Settings["vault"]): readonly SecretVariable[] {
  const { flavor: name, storage } = settings;
  const { variablePrefix } = flavors[name];
  const seal = sealOf(settings, directories.seal);
  const variables: Partial<Record<VaultSecretKey, string>> = {
    ...seal.variables,
    ...(storage.backend === "postgresql" && {
      vaultPostgresUrl: `${variablePrefix}_PG_CONNECTION_URL`,
    }),
  };
  return Object.entries(variables).map(([secretKey, envName]) => ({
    envName,
    secretName: startSecret,
    secretKey,
  }));
}

/**
 * Values of the Vault chart and of the OpenBao chart: one server on each quorum node.
 */
export function vaultValues(settings: VaultSettings) {
  const { vault } = settings;
  const { quorum, core } = topologyOf(settings);
  const { storage, memoryMiB } = vault;
  const flavor: Flavor = flavors[vault.flavor];
  const { registry, repository, tag } = flavor.image;
  const config = vaultConfiguration(vault);
  const isOpenBao = flavor.name === "openbao";
  const replicates = storage.backend === "raft" && quorum.length > 1;
  const sidecar = replicates ? containers.vaultReplication : size(0, 0, 0);
  const installers = pluginInstallers(vault);
  return {
    global: { tlsDisable: false },
    // External Secrets delivers the secrets. The injector's webhook would intercept the creation of every
    // pod.
    injector: { enabled: false },
    server: {
      image: isOpenBao ? { registry, repository, tag } : { repository, tag },
      // With ordered startup, a failed server blocks those after it. The Vault chart has no such setting.
      ...(isOpenBao && { podManagementPolicy: "Parallel" }),
      affinity: {
        nodeAffinity: onNodes(
          quorum.map(({ name }) => name),
          core,
        ),
        // A custom affinity replaces the anti-affinity of the chart.
        podAntiAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: [
            {
              topologyKey: "kubernetes.io/hostname",
              labelSelector: { matchLabels: serverLabels(flavor) },
            },
          ],
        },
      },
      tolerations: noEvictionTolerations,
      priorityClassName: "system-cluster-critical",
      resources: resourcesOf(
        size(100 - sidecar.requestMillicores, memoryMiB - sidecar.requestMiB, memoryMiB),
      ),
      ...(installers.length > 0 && { extraInitContainers: installers }),
      ...(replicates && {
        extraContainers: [replicationContainer(flavor)],
        annotations: { "kubectl.kubernetes.io/default-container": flavor.name },
      }),
      // A checksum in the pod template, so that the rollout applies each change of the configuration file.
      ...(isOpenBao ? { configAnnotation: true } : { includeConfigAnnotation: true }),
      updateStrategyType: "OnDelete",
      dataStorage:
        storage.backend === "raft"
          ? { enabled: true, size: `${String(storage.sizeGiB)}Gi`, storageClass: "local-path" }
          : { enabled: false },
      volumes: [
        { name: "tls", secret: { secretName: tlsSecret(flavor), defaultMode: 0o440 } },
        { name: "start", secret: { secretName: startSecret, defaultMode: 0o440 } },
      ],
      volumeMounts: [
        { name: "tls", mountPath: directories.tls, readOnly: true },
        { name: "start", mountPath: directories.seal, readOnly: true },
      ],
      extraEnvironmentVars: {
        GOMEMLIMIT: `${String(Math.floor(memoryMiB * goMemoryShare))}MiB`,
        [`${flavor.variablePrefix}_CACERT`]: `${directories.tls}/ca.crt`,
      },
      extraSecretEnvironmentVars: secretVariables(vault),
      authDelegator: { enabled: true },
      ha: {
        enabled: true,
        replicas: quorum.length,
        // The variable with the pod name. The chart defines the one with the host name after this value.
        apiAddr: `https://$(${flavor.variablePrefix}_K8S_POD_NAME).${flavor.chart.release}-internal:${String(apiPort)}`,
        disruptionBudget: { enabled: quorum.length > 1, maxUnavailable: 1 },
        ...(storage.backend === "raft"
          ? { raft: { enabled: true, setNodeId: true, config } }
          : { raft: { enabled: false }, config }),
      },
    },
  };
}
