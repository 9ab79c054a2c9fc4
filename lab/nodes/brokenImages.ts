import { type JsonObject, objectsAt, textAt } from "../../config/json";

/** The lab downloads no image. It simulates a failed download for a tag that ends in `.999`. */
const isBrokenImage = (image: string): boolean => /\.999(@|$)/.test(image);

/** Whether a pod with this spec never starts. */
export const hasBrokenImage = (podSpec: JsonObject): boolean =>
  ["initContainers", "containers"]
    .flatMap((key) => objectsAt(podSpec, key))
    .some((container) => isBrokenImage(textAt(container, "image")));
