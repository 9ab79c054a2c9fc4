import { type JsonObject, textAt } from "../../../../base/json";
import type { ApiClient } from "../../../../lab/kubernetes/apiClient";
import { type ApiObject, referenceTo } from "../../../../lab/kubernetes/apiObject";
import type { DrillContext } from "../../harness/drill";
import type { Couriers, Refusal } from "./couriers";
import type { Claim } from "./ledger";

export interface Bench {
  readonly context: DrillContext;
  readonly client: ApiClient;
  readonly couriers: Couriers;
}

/** A way in which a claim reaches the API server. */
export interface Way {
  readonly name: string;
  readonly send: (claim: Claim, bench: Bench) => Promise<Refusal>;
  /** The claim names no class, so it gets the default one. */
  readonly usesDefaultClass?: true;
  /** Nothing else manages the claim, so the drill can enlarge and delete it. */
  readonly isUnmanaged?: true;
}

const nodeName = "vps-0";

/** The scheduler sets it for a pod's claim. The driver then creates the volume. */
const onNode = { "volume.kubernetes.io/selected-node": nodeName };

const specOf = ({ mib }: Claim, storageClassName?: string): JsonObject => ({
  accessModes: ["ReadWriteOnce"],
  resources: { requests: { storage: `${mib}Mi` } },
  ...(storageClassName !== undefined && { storageClassName }),
});

export const claimObject = (
  claim: Claim,
  annotations: JsonObject = {},
  spec = specOf(claim, claim.storageClass),
): ApiObject => ({
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: {
    name: claim.name,
    namespace: claim.namespace,
    annotations: { ...onNode, ...annotations },
  },
  spec,
});

const containers = [{ name: "main", image: "traefik/whoami:v1.11.0" }];

/** A controller creates the claim, so a refusal is only an event. The object leaves again, and its claim stays. */
async function throughController(object: ApiObject, claim: Claim, bench: Bench): Promise<Refusal> {
  const { context, client, couriers } = bench;
  context.check(`the ${object.kind} is accepted`, await couriers.kubectl(object), undefined);
  let refusal: Refusal;
  await context.eventually("its controller has tried the claim", true, async () => {
    if (await client.get(referenceTo(claimObject(claim)))) return true;
    const events = await client.list("v1", "Event", { namespace: claim.namespace });
    refusal = events
      .filter((event) => textAt(event, "involvedObject", "name") === object.metadata.name)
      .map((event) => textAt(event, "message"))
      .find((message) => message.includes(`persistentvolumeclaims "${claim.name}" is forbidden`));
    return refusal !== undefined;
  });
  await client.delete(referenceTo(object));
  return refusal;
}

/** Each name has the form of the claim of a StatefulSet's first pod. */
export const claimName = (serial: number): string => `data-n${serial}-0`;

function statefulSetOf(claim: Claim): ApiObject {
  const [template = "", name = ""] = claim.name.split("-");
  const labels = { name };
  return {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: { name, namespace: claim.namespace },
    spec: {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers } },
      volumeClaimTemplates: [
        {
          metadata: { name: template, annotations: onNode },
          spec: specOf(claim, claim.storageClass),
        },
      ],
    },
  };
}

export function sendEphemeral(claim: Claim, bench: Bench): Promise<Refusal> {
  const volumeClaimTemplate = { spec: specOf(claim, claim.storageClass) };
  const pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: claim.name, namespace: claim.namespace },
    spec: { containers, volumes: [{ name: "scratch", ephemeral: { volumeClaimTemplate } }] },
  };
  return throughController(pod, { ...claim, name: `${claim.name}-scratch` }, bench);
}

const classAnnotation = "volume.beta.kubernetes.io/storage-class";

export const byKubectl: Way = {
  name: "kubectl",
  isUnmanaged: true,
  send: (claim, { couriers }) => couriers.kubectl(claimObject(claim)),
};

export const ways: readonly Way[] = [
  byKubectl,
  {
    name: "kubectl, without a class",
    usesDefaultClass: true,
    send: (claim, { couriers }) => couriers.kubectl(claimObject(claim, {}, specOf(claim))),
  },
  {
    name: "kubectl, with the class also in its annotation",
    send: (claim, { couriers }) =>
      couriers.kubectl(claimObject(claim, { [classAnnotation]: claim.storageClass })),
  },
  {
    name: "a StatefulSet",
    send: (claim, bench) => throughController(statefulSetOf(claim), claim, bench),
  },
  { name: "Helm", send: (claim, { couriers }) => couriers.helm(claimObject(claim)) },
  {
    name: "a hook of Helm",
    send: (claim, { couriers }) =>
      couriers.helm(claimObject(claim, { "helm.sh/hook": "pre-install" })),
  },
  { name: "Flux", send: (claim, { couriers }) => couriers.flux(claimObject(claim)) },
];
