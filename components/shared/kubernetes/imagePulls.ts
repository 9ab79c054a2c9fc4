import type { Container, ContainerStatus, Pod } from "../../../base/kubernetes/kinds/builtIn";

/** The status of each container of a pod, in the order of their start. */
export const containerStatuses = (pod: Pod | undefined): readonly ContainerStatus[] => [
  ...(pod?.status?.initContainerStatuses ?? []),
  ...(pod?.status?.containerStatuses ?? []),
];

export const containersOf = (podSpec: Pod["spec"]): readonly Container[] => [
  ...(podSpec?.initContainers ?? []),
  ...(podSpec?.containers ?? []),
];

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
  public observe(pods: readonly Pod[]): readonly string[] {
    return pods.flatMap((pod) =>
      containersOf(pod.spec).flatMap((container) => {
        const status = containerStatuses(pod).find(({ name }) => name === container.name);
        const key = `${pod.metadata?.uid ?? ""}/${container.name ?? ""}`;
        return this.#isWrong(key, status) ? [container.image ?? ""] : [];
      }),
    );
  }

  #isWrong(key: string, status: ContainerStatus | undefined): boolean {
    const { reason = "", message = "" } = status?.state?.waiting ?? {};
    const seen = this.#containers.get(key) ?? { reason, failures: 0, isWrong: false };
    if (reason === "ErrImagePull" && seen.reason !== reason) {
      const needed = attemptsNeeded(message);
      seen.failures = needed === Infinity ? 0 : seen.failures + 1;
      seen.isWrong = seen.failures >= needed;
    }
    this.#containers.set(key, { ...seen, reason });
    return reason === "InvalidImageName" || (seen.isWrong && reason.includes("ImagePull"));
  }
}
