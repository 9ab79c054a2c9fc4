import {
  type Json,
  type JsonObject,
  objectAt,
  objectsAt,
  textAt,
  tryParseJson,
} from "../../../base/json";
import { knativeServiceName } from "../model/scaleToZero";
import { resourceType } from "../../../base/pulumi/resourceTypes";

/** By container. The main one has the name of the application. */
export type Images = ReadonlyMap<string, string>;

/** On the workloads of an application with an encrypted value: the public fields of their containers, as JSON. */
export const containersAnnotation = "hybrid.cluster/containers";

export const podPathOf = (kind: unknown): readonly string[] => [
  ...(kind === "CronJob" ? ["spec", "jobTemplate"] : []),
  "spec",
  "template",
  "spec",
];

/** The containers of a workload, also those that a state or a preview hides as a secret. */
export function containersIn(workload: Json | undefined): readonly JsonObject[] {
  const listed = tryParseJson(textAt(workload, "metadata", "annotations", containersAnnotation));
  const visible = [workload, objectAt(workload, "spec", "jobTemplate")]
    .map((owner) => objectAt(owner, "spec", "template", "spec"))
    .flatMap((pod) => [...objectsAt(pod, "containers"), ...objectsAt(pod, "initContainers")]);
  const isHidden = ({ name }: JsonObject): boolean => visible.every((own) => own["name"] !== name);
  return [...objectsAt(listed).filter(isHidden), ...visible];
}

/** The images of each application. Its workload is a Deployment, a CronJob or a Knative Service. */
export function imagesIn(
  resources: readonly { readonly urn?: unknown; readonly inputs?: unknown }[],
): ReadonlyMap<string, Images> {
  const workloads = resources
    .filter(({ urn }) => String(urn).includes(`${resourceType.app}$kubernetes:`))
    .flatMap(({ inputs }) => {
      const object = inputs as Json | undefined;
      const app = textAt(object, "metadata", "namespace");
      if (![app, knativeServiceName(app)].includes(textAt(object, "metadata", "name"))) return [];
      const containers = containersIn(object)
        .map((container) => [textAt(container, "name"), textAt(container, "image")] as const)
        // The engine's marks of unknown and secret values have no colon.
        .filter(([, image]) => image.includes(":"));
      return containers.length === 0 ? [] : [[app, new Map(containers)] as const];
    });
  return new Map(workloads);
}
