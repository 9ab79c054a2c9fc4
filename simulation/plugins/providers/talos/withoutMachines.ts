import { randomBytes } from "node:crypto";
import { stringify } from "yaml";
import { kubernetesImages } from "../../../../catalog/images";
import { newAuthority } from "../../../certificates";
import type { KeyPair } from "../../../talos/secrets";
import { text } from "../../inputs";
import { type ProviderModel, type ResourceModel, withOfficialBehavior } from "../../model";
import { talosTable } from "../../tables/talos";
import { type Properties, secret } from "../../values";
import { administratorKubeconfig, kubeconfig } from "./kubeconfig";
import { schematic } from "./schematic";

/* The Talos plugin for a state that a preview only compares with. It needs neither machines nor `talosctl`. */

async function newKeyPair(): Promise<KeyPair> {
  const { certificatePem, privateKeyPem } = await newAuthority("O=simulated");
  return { cert: btoa(certificatePem), key: btoa(privateKeyPem) };
}

const token = (): string => randomBytes(32).toString("base64");

async function machineSecrets(): Promise<Properties> {
  const { cert, key } = await newKeyPair();
  const pair = { cert, key: secret(key) };
  const certs = { etcd: pair, k8s: pair, k8sAggregator: pair, os: pair };
  return {
    certs: { ...certs, k8sServiceaccount: { key: pair.key } },
    cluster: { id: token(), secret: secret(token()) },
    secrets: { bootstrapToken: secret(token()), secretboxEncryptionSecret: secret(token()) },
    trustdinfo: { token: secret(token()) },
  };
}

/** The fields of a generated machine config that depend on the arguments. The guards of the program read them. */
function generatedConfiguration(args: Properties): string {
  const image = (part: keyof typeof kubernetesImages): object => ({
    image: `${kubernetesImages[part]}:${text(args["kubernetesVersion"]) ?? ""}`,
  });
  const ofControlPlane = {
    apiServer: image("apiServer"),
    controllerManager: image("controllerManager"),
    scheduler: image("scheduler"),
  };
  return stringify({
    version: "v1alpha1",
    machine: { type: args["machineType"], kubelet: image("kubelet") },
    cluster: {
      controlPlane: { endpoint: args["clusterEndpoint"] },
      clusterName: args["clusterName"],
      network: { podSubnets: ["10.244.0.0/16"], serviceSubnets: ["10.96.0.0/12"] },
      ...(args["machineType"] === "controlplane" && ofControlPlane),
    },
  });
}

const request: ResourceModel = {
  secretOutputs: ["machineConfigurationInput"],
  create: ({ inputs }) => ({ outputs: { endpoint: inputs["node"] ?? "" } }),
};

export const talosWithoutMachines: ProviderModel = {
  name: "talos",
  resource: withOfficialBehavior(talosTable, {
    "talos:machine/secrets:Secrets": {
      create: async () => ({ outputs: { machineSecrets: await machineSecrets() } }),
    },
    "talos:machine/configurationApply:ConfigurationApply": request,
    "talos:machine/bootstrap:Bootstrap": request,
    "talos:cluster/kubeconfig:Kubeconfig": kubeconfig({
      kubeconfig: async ({ endpoint }) =>
        administratorKubeconfig({
          clusterName: "simulated",
          endpoint: `https://${endpoint}:6443`,
          authority: await newKeyPair(),
        }),
    }),
    "talos:imageFactory/schematic:Schematic": schematic,
  }),
  functions: {
    "talos:machine/getConfiguration:getConfiguration": ({ args }) => ({
      machineConfiguration: secret(generatedConfiguration(args)),
    }),
  },
};
