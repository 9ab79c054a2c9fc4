import { privateRoots } from "../../../config/model/network/trustedRoots";
import type { Settings } from "../../../config/sections/settings";
import type { TypedDocument } from "./document";

export interface TrustedRootsConfig extends TypedDocument {
  readonly kind: "TrustedRootsConfig";
  readonly name: string;
  readonly certificates: string;
}

/** The roots of the owner's authority. Nodes need them to pull images from a registry behind the Gateway. */
export function trustedRoots({
  certificates: section,
}: Pick<Settings, "certificates">): readonly TrustedRootsConfig[] {
  const certificates = privateRoots(section);
  if (certificates === undefined) return [];
  return [
    { apiVersion: "v1alpha1", kind: "TrustedRootsConfig", name: "private-acme", certificates },
  ];
}
