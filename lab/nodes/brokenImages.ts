import { containersOf } from "../../components/shared/kubernetes/imagePulls";
import { type JsonObject, textAt } from "../../base/json";

/* The lab downloads no image. The registry is down for a tag that ends in `.999`, and lacks one that ends in `.404`. */

const imageWith = (tag: RegExp, podSpec: JsonObject): string | undefined =>
  containersOf(podSpec)
    .map((container) => textAt(container, "image"))
    .find((image) => tag.test(image));

/** Whether a pod with this spec waits for a registry that is down. */
export const hasBrokenImage = (podSpec: JsonObject): boolean =>
  imageWith(/\.999(@|$)/, podSpec) !== undefined;

/** The error of containerd for a pod that never starts; undefined for other pods. */
export function pullError(podSpec: JsonObject): string | undefined {
  const image = imageWith(/\.(999|404)(@|$)/, podSpec);
  if (image === undefined) return undefined;
  const cause = hasBrokenImage(podSpec) ? "503 Service Unavailable" : `${image}: not found`;
  return `failed to pull and unpack image "${image}": failed to resolve reference "${image}": ${cause}`;
}
