import { isDeepStrictEqual } from "node:util";
import { parseAllDocuments } from "yaml";
import { z } from "zod";
import { type Json, objectAt, textAt } from "../../base/json";
import { type Volume, volumesOf } from "../../config/model/storage/partitions";
import type { Role } from "../../config/sections/settings";
import { schematicIdOf } from "../../config/model/nodes/schematicId";
import { tagOf } from "../../base/versions";
import type { KubeSpanSettings } from "../network/kubeSpan";
import type { NodeTaint } from "../simulatedNode";
import type { ControlPlaneSecrets, KeyPair } from "./secrets";

/** The settings of a machine configuration that affect the simulation, without secrets. */
export interface NodeConfiguration {
  readonly role: Role;
  /** Default: Talos generates one. */
  readonly hostname?: string | undefined;
  readonly clusterId: string;
  readonly clusterName: string;
  /** URL of the cluster endpoint. */
  readonly endpoint: string;
  /** Certificate authority of the Talos API, base64-encoded PEM. */
  readonly osAuthority: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly NodeTaint[];
  /** Subnets from which the node's address is chosen; empty: all. */
  readonly addressSubnets: readonly string[];
  readonly providerId?: string | undefined;
  readonly kubeletVersion: string;
  readonly maxPods?: number | undefined;
  readonly installerVersion: string;
  readonly installerSchematic: string;
  /** Images by name. */
  readonly staticPods: Readonly<Record<string, string>>;
  readonly kernelModules: readonly string[];
  readonly volumes: readonly Volume[];
  /** The user volumes on other disks, each with its disk selector. */
  readonly dataVolumes?: readonly (Volume & { readonly match: string })[];
  /** The file systems that it mounts below `/var/mnt`, each with its selector. */
  readonly existingVolumes?: readonly { readonly name: string; readonly match: string }[];
  readonly install?: z.infer<typeof installSchema>;
  readonly kubeSpan: KubeSpanSettings;
  readonly podCidr: string;
  readonly serviceCidr: string;
  readonly serviceAccountIssuer?: string | undefined;
  /** The entries of the admission configuration of its API server. */
  readonly admissionPlugins?: readonly object[] | undefined;
}

const list = z.array(z.string()).default([]);
const withImage = z.object({ image: z.string().default("") });
const optionalText = z.string().optional();
const installSchema = withImage.extend({
  disk: optionalText,
  diskSelector: z.object({ wwid: optionalText, serial: optionalText }).optional(),
});
const keyPair = z.object({ crt: z.string(), key: z.string() });
const taint = z.object({
  key: z.string(),
  value: z.string().default(""),
  effect: z.enum(["NoSchedule", "PreferNoSchedule", "NoExecute"]),
});

/** The fields of the v1alpha1 document that affect the simulation. `talosctl` validates the document. */
const documentSchema = z.object({
  machine: z.object({
    type: z.enum(["controlplane", "worker"]),
    ca: z.object({ crt: z.string() }),
    install: installSchema.prefault({}),
    nodeLabels: z.record(z.string(), z.string()).default({}),
    kernel: z.object({ modules: z.array(z.object({ name: z.string() })).default([]) }).prefault({}),
    kubelet: z.object({
      image: z.string(),
      nodeIP: z.object({ validSubnets: list }).prefault({}),
      extraArgs: z.object({ "provider-id": z.string().optional() }).prefault({}),
      extraConfig: z
        .object({ registerWithTaints: z.array(taint).default([]), maxPods: z.number().optional() })
        .prefault({}),
    }),
  }),
  cluster: z.object({
    id: z.string(),
    clusterName: z.string().default(""),
    controlPlane: z.object({ endpoint: z.string() }),
    network: z.object({ podSubnets: list, serviceSubnets: list }).prefault({}),
    allowSchedulingOnControlPlanes: z.boolean().default(false),
    controllerManager: withImage.prefault({}),
    scheduler: withImage.prefault({}),
    apiServer: withImage
      .extend({
        extraArgs: z.object({ "service-account-issuer": z.string().optional() }).prefault({}),
        admissionControl: z.array(z.looseObject({ name: z.string() })).default([]),
      })
      .prefault({}),
  }),
});
const hostnameSchema = z.object({ hostname: z.string().optional() }).default({});
const kubeSpanSchema = z
  .object({
    enabled: z.boolean().default(false),
    allowDownPeerBypass: z.boolean().default(false),
    filters: z.object({ endpoints: list }).prefault({}),
  })
  .prefault({});

export const documentsOf = (text: string): readonly Json[] =>
  parseAllDocuments(text)
    .map((document) => document.toJS() as Json)
    .filter((document) => document !== null);

/** The document of a kind without names; default: the v1alpha1 document, which has no kind. */
const ofKind = (documents: readonly Json[], kind = ""): Json | undefined =>
  documents.find((document) => textAt(document, "kind") === kind);

const documentOf = (text: string): Json | undefined => ofKind(documentsOf(text));

const controlPlaneRole = "node-role.kubernetes.io/control-plane";

/** @param text a configuration that `talosctl validate` accepts */
export function nodeConfiguration(text: string): NodeConfiguration {
  const documents = documentsOf(text);
  const { machine, cluster } = documentSchema.parse(ofKind(documents));
  const isControlPlane = machine.type === "controlplane";
  const kubeSpan = kubeSpanSchema.parse(ofKind(documents, "KubeSpanConfig"));
  const { extraArgs, extraConfig, image, nodeIP } = machine.kubelet;
  const isReserved = isControlPlane && !cluster.allowSchedulingOnControlPlanes;
  return {
    role: machine.type,
    hostname: hostnameSchema.parse(ofKind(documents, "HostnameConfig")).hostname,
    clusterId: cluster.id,
    clusterName: cluster.clusterName,
    endpoint: cluster.controlPlane.endpoint,
    osAuthority: machine.ca.crt,
    labels: { ...(isControlPlane && { [controlPlaneRole]: "" }), ...machine.nodeLabels },
    taints: [
      ...(isReserved ? [{ key: controlPlaneRole, effect: "NoSchedule" as const }] : []),
      ...extraConfig.registerWithTaints,
    ],
    addressSubnets: nodeIP.validSubnets,
    providerId: extraArgs["provider-id"],
    kubeletVersion: tagOf(image),
    maxPods: extraConfig.maxPods,
    installerVersion: tagOf(machine.install.image),
    installerSchematic: schematicIdOf(machine.install.image),
    staticPods: isControlPlane
      ? {
          "kube-apiserver": cluster.apiServer.image,
          "kube-controller-manager": cluster.controllerManager.image,
          "kube-scheduler": cluster.scheduler.image,
        }
      : {},
    kernelModules: machine.kernel.modules.map(({ name }) => name),
    ...volumesOf(documents),
    existingVolumes: documents
      .filter((document) => textAt(document, "kind") === "ExistingVolumeConfig")
      .map((document) => ({
        name: textAt(document, "name"),
        match: textAt(document, "discovery", "volumeSelector", "match"),
      })),
    install: machine.install,
    kubeSpan: {
      isEnabled: kubeSpan.enabled,
      allowsDownPeerBypass: kubeSpan.allowDownPeerBypass,
      endpointFilters: kubeSpan.filters.endpoints,
    },
    podCidr: cluster.network.podSubnets[0] ?? "10.244.0.0/16",
    serviceCidr: cluster.network.serviceSubnets[0] ?? "10.96.0.0/12",
    serviceAccountIssuer: cluster.apiServer.extraArgs["service-account-issuer"],
    ...(isControlPlane && { admissionPlugins: cluster.apiServer.admissionControl }),
  };
}

const secretsSchema = z.object({
  machine: z.object({ ca: keyPair }),
  cluster: z.object({
    ca: keyPair,
    aggregatorCA: keyPair,
    serviceAccount: z.object({ key: z.string() }),
    etcd: z.object({ ca: keyPair }),
    secretboxEncryptionSecret: z.string(),
  }),
});

const pairOf = ({ crt, key }: z.infer<typeof keyPair>): KeyPair => ({ cert: crt, key });

/** The cluster's keys, which only control planes have. */
export interface ClusterKeys {
  readonly kubernetes: ControlPlaneSecrets;
  /** Certificate authority of the Talos API. */
  readonly talos: KeyPair;
}

/** @param text configuration of a control plane */
export function clusterKeys(text: string): ClusterKeys {
  const { machine, cluster } = secretsSchema.parse(documentOf(text));
  return {
    talos: pairOf(machine.ca),
    kubernetes: {
      etcd: pairOf(cluster.etcd.ca),
      k8s: pairOf(cluster.ca),
      k8sAggregator: pairOf(cluster.aggregatorCA),
      serviceAccountKey: cluster.serviceAccount.key,
      secretboxEncryptionSecret: cluster.secretboxEncryptionSecret,
    },
  };
}

/** Fields of `machine` that Talos 1.13 applies without a reboot. */
const fieldsWithoutReboot = [
  "acceptedCAs",
  "ca",
  "certSANs",
  "controlPlane",
  "install",
  "kernel",
  "kubelet",
  "logging",
  "network",
  "nodeAnnotations",
  "nodeLabels",
  "nodeTaints",
  "pods",
  "registries",
  "seccompProfiles",
  "sysctls",
  "sysfs",
  "time",
];

const featuresWithoutReboot = [
  "hostDNS",
  "imageCache",
  "kubePrism",
  "kubernetesTalosAPIAccess",
  "nodeAddressSortAlgorithm",
];

const without = (fields: object, keys: readonly string[]): object =>
  Object.fromEntries(Object.entries(fields).filter(([key]) => !keys.includes(key)));

/** Whether Talos 1.13 reboots for a change of the configuration. */
export function needsReboot(current: string, next: string): boolean {
  const rebootFields = (text: string): unknown => {
    const machine = objectAt(documentOf(text), "machine");
    const features = without(objectAt(machine, "features"), featuresWithoutReboot);
    return { ...without(machine, fieldsWithoutReboot), features };
  };
  return !isDeepStrictEqual(rebootFields(current), rebootFields(next));
}
