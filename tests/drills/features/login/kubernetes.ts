import { writeFileSync } from "node:fs";
import { loginFile, loginKubeconfig } from "../../../../cli/stack/cluster/loginKubeconfig";
import { accessOfText } from "../../../../components/shared/kubernetes/clusterAccess";
import { nodeDocuments } from "../../../../components/talosNode/machineConfig/machineDocuments";
import {
  type Json,
  type JsonObject,
  mergeJson,
  objectAt,
  objectsAt,
  textAt,
} from "../../../../base/json";
import { clusterMtu } from "../../../../config/model/network/mtuChain";
import type { Settings } from "../../../../config/sections/settings";
import { startAlone } from "../../grounds/controlPlane/alone";
import type { ControlPlane } from "../../../../lab/controlPlane/controlPlane";
import type { Flags } from "../../../../lab/controlPlane/programs";
import { Service } from "../../grounds/daemons/service";
import { at } from "../../grounds/daemons/vault/configuration";

/** The flags in the machine config of a control plane. A file with the node's roots stands for their volume. */
function apiServerFlags(settings: Settings, node: Settings["nodes"][number]): Flags {
  const documents = nodeDocuments(settings, node, clusterMtu(settings.sites)) as JsonObject[];
  const apiServer = documents
    .map((one): Json => objectAt(one, "cluster", "apiServer"))
    .reduce((merged, one) => mergeJson(merged, one));
  const roots = documents.filter(({ kind }) => kind === "TrustedRootsConfig");
  writeFileSync(at("node-roots.crt"), roots.map((one) => textAt(one, "certificates")).join(""));
  const mounted = objectsAt(apiServer, "extraVolumes").map((one) => textAt(one, "mountPath"));
  return Object.fromEntries(
    Object.entries(objectAt(apiServer, "extraArgs") as Record<string, string>).map(
      ([name, value]) => [name, mounted.includes(value) ? at("node-roots.crt") : value],
    ),
  );
}

/** Starts a control plane with the rendered flags and roles, and writes the kubeconfig of `hybrid credentials`. */
export async function startKubernetes(
  settings: Settings,
  objects: readonly JsonObject[],
): Promise<ControlPlane> {
  const [node] = settings.nodes;
  if (node === undefined) throw new RangeError("the stack has no nodes");
  const controlPlane = await startAlone(at("kubernetes"), apiServerFlags(settings, node));
  const { client, kubeconfig, ports } = controlPlane;
  await Service.open("127.0.0.1", 6443, "127.0.0.1", ports.api);
  for (const { name } of settings.apps) {
    await client.request("POST", "/api/v1/namespaces", { metadata: { name } });
  }
  for (const object of objects.filter((one) => textAt(one, "kind").endsWith("RoleBinding"))) {
    const namespace = textAt(object, "metadata", "namespace");
    const target = namespace ? `namespaces/${namespace}/rolebindings` : "clusterrolebindings";
    await client.request("POST", `/apis/rbac.authorization.k8s.io/v1/${target}`, object);
  }

  const { ca = "" } = accessOfText(kubeconfig).credentials;
  const authority = { cert: Buffer.from(ca).toString("base64"), key: "" };
  const resources = [
    {
      urn: "secrets",
      type: "talos:machine/secrets:Secrets",
      outputs: { machineSecrets: { certs: { k8s: authority, os: authority } } },
    },
    {
      urn: "node",
      type: "hybrid:cluster:TalosNode",
      outputs: { hostname: node.name, address: "127.0.0.1" },
    },
  ];
  const state = { deployment: { resources } };
  writeFileSync(at(loginFile), loginKubeconfig("drill", settings, state) ?? "");
  return controlPlane;
}
