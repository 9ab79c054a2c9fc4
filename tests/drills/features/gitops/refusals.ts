import { stringify } from "yaml";
import { type JsonObject, textAt } from "../../../../base/json";
import { type ApiObject, described, referenceTo } from "../../../../lab/kubernetes/apiObject";
import { kustomization } from "../../grounds/realNode/gitops/flux";
import type { Session } from "./session";

interface Refusal {
  readonly what: string;
  readonly object: ApiObject;
  /** The start of the message after the object's name. */
  readonly reason: string;
  /** The Kustomization whose directory gets the file. */
  readonly through?: "infrastructure";
  /** Flux's words for the request that fails; a dry run by default. */
  readonly request?: string;
}

const owned = "belongs to the Pulumi program hybrid";
const cilium = `changes Cilium, which ${owned}`;

const configMap = (namespace: string, name: string, data: JsonObject): ApiObject => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name, namespace },
  data,
});

const ciliumConfig = configMap("kube-system", "cilium-config", { "enable-policy": "never" });

const refusals: readonly Refusal[] = [
  { what: "a change of Cilium's configuration", object: ciliumConfig, reason: owned },
  {
    what: "the same in a child Kustomization",
    object: ciliumConfig,
    reason: owned,
    through: "infrastructure",
  },
  {
    what: "a new cluster-wide policy of Cilium",
    object: {
      apiVersion: "cilium.io/v2",
      kind: "CiliumClusterwideNetworkPolicy",
      metadata: { name: "deny" },
      spec: { endpointSelector: {}, ingress: [{}] },
    },
    reason: cilium,
  },
  {
    what: "a change of the program's variables",
    object: configMap("flux-system", "hybrid", { site: "vps" }),
    reason: owned,
  },
  {
    what: "a label on a namespace of the program",
    object: {
      apiVersion: "v1",
      kind: "Namespace",
      metadata: { name: "vault", labels: { team: "mine" } },
    },
    reason: owned,
    through: "infrastructure",
  },
  {
    // The API server rejects the new provisioner as immutable. Flux then deletes the object to create it again.
    what: "the deletion of a StorageClass of the program",
    object: {
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata: {
        name: "local-path",
        annotations: { "kustomize.toolkit.fluxcd.io/force": "enabled" },
      },
      provisioner: "example.org/other",
    },
    request: "failed to delete object",
    reason: owned,
    through: "infrastructure",
  },
];

/** Each commit fails with the owner's name, and leaves its object unchanged. */
export async function pushRefusedCommits(session: Session): Promise<void> {
  const { client, context } = session;
  for (const { what, object, reason, through, request = "dry-run failed" } of refusals) {
    const reference = referenceTo(object);
    const version = async (): Promise<string> =>
      textAt(await client.get(reference), "metadata", "resourceVersion");
    const before = await version();
    const file = `${through ?? "cluster"}/refused.yaml`;
    const revision = await session.push({ [file]: stringify(object) });
    const message = `${described(reference)}: ${reason}`;
    const applier = kustomization(through ?? "hybrid");
    await session.fails(`${what} is refused`, applier, [request, message], revision);
    context.check(`${described(reference)} is unchanged`, await version(), before);
  }
  await session.applies("apps", await session.push());
}
