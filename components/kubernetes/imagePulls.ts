import { type Json, type JsonObject, objectsAt, textAt } from "../../config/base/json";
import type { Container, ContainerStatus } from "../../config/base/kubernetes/kinds/builtIn";

/** The status of each container of a pod, in the order of their start. */
export const containerStatuses = (pod: Json | undefined): readonly ContainerStatus[] =>
  ["initContainerStatuses", "containerStatuses"].flatMap((key) => objectsAt(pod, "status", key));

export const containersOf = (podSpec: Json | undefined): readonly Container[] =>
  ["initContainers", "containers"].flatMap((key) => objectsAt(podSpec, key));

/** How many failed downloads with this message of containerd show that an image is wrong. */
function attemptsNeeded(message: string): number {
  if (/failed to resolve .*: not found$|no match for platform/.test(message)) return 1;
  // The response for a repository that does not exist, but also during some outages.
  if (/pull access denied|401 Unauthorized|403 Forbidden/.test(message)) return 3;
  return Infinity;
}

/**
 * Finds images that their registry does not have. Only a download that fails between two observations counts: the
 * image or its credentials may have been added since an earlier one.
 */
export class ImagePulls {
  readonly #containers = new Map<string, { reason: string; failures: number; isWrong: boolean }>();

  /** Call it every few seconds. @returns the wrong images of the pods */
  public observe(pods: readonly Json[]): readonly string[] {
    return pods.flatMap((pod) =>
      containersOf((pod as JsonObject)["spec"]).flatMap((container) => {
        const status = containerStatuses(pod).find(({ name }) => name === container.name);
        const key = `${textAt(pod, "metadata", "uid")}/${textAt(container, "name")}`;
        return this.#isWrong(key, status) ? [textAt(container, "image")] : [];
      }),
    );
  }

  #isWrong(key: string, status: Json | undefined): boolean {
    const reason = textAt(status, "state", "waiting", "reason");
    const seen = this.#containers.get(key) ?? { reason, failures: 0, isWrong: false };
    if (reason === "ErrImagePull" && seen.reason !== reason) {
      const needed = attemptsNeeded(textAt(status, "state", "waiting", "message"));
      seen.failures = needed === Infinity ? 0 : seen.failures + 1;
      seen.isWrong = seen.failures >= needed;
    }
    this.#containers.set(key, { ...seen, reason });
    return reason === "InvalidImageName" || (seen.isWrong && reason.includes("ImagePull"));
  }
}
