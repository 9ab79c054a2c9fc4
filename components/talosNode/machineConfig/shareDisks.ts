import { diskVolumeName } from "../../../config/model/storage/machineShares";
import { type Exports, machineSharesOf } from "../../../config/model/storage/shares";
import type { NodeSettings } from "../../../config/sections/settings";
import type { TypedDocument } from "./document";

export interface ExistingVolumeConfig extends TypedDocument {
  readonly kind: "ExistingVolumeConfig";
  readonly name: string;
  readonly discovery: { readonly volumeSelector: { readonly match: string } };
  readonly mount?: { readonly readOnly: true };
}

/**
 * Mounts the disks of a node's shares. Talos never formats such a volume, and adds it without a reboot. A writable
 * mount gives the top directory to root. A share with a backup is always writable, for its restore.
 */
export const shareDisks = (exports: Exports, node: NodeSettings): readonly ExistingVolumeConfig[] =>
  machineSharesOf(exports).flatMap(({ node: name, filesystem, readOnly, backup }) =>
    name === node.name && filesystem !== undefined
      ? {
          apiVersion: "v1alpha1",
          kind: "ExistingVolumeConfig",
          name: diskVolumeName(filesystem),
          discovery: { volumeSelector: { match: `volume.uuid == "${filesystem}"` } },
          ...(readOnly && !backup && { mount: { readOnly } }),
        }
      : [],
  );
