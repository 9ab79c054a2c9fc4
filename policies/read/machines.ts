import type { ResourceValidationArgs } from "@pulumi/policy";
import { type MachineDocument, machineDocuments, ofKind, settingAt } from "./machineDocuments";
import { resourceType } from "../../base/pulumi/resourceTypes";

/** The machine config of a node, as far as the patches set it. */
export interface Machine {
  readonly name: string;
  /** Its name in messages and exemptions. */
  readonly subject: string;
  readonly urn: string;
  /**
   * Value at a path of a document; the v1alpha1 document has no kind.
   *
   * @throws when it is absent and a patch is unknown
   */
  readonly setting: (kind: string | undefined, ...path: readonly string[]) => unknown;
  /**
   * The same in the known patches only.
   *
   * @throws when all patches are unknown, as after a transformation that computes the list
   */
  readonly knownSetting: (kind: string | undefined, ...path: readonly string[]) => unknown;
  readonly ofKind: (kind: string | undefined) => readonly MachineDocument[];
  /** Throws when a patch is unknown. */
  readonly requireAll: () => void;
}

/** The machine of a resource; undefined for any other resource. */
export function machineOf(resource: ResourceValidationArgs): Machine | undefined {
  if (resource.type !== resourceType.configurationApply) return undefined;
  const { name, urn } = resource;
  const { documents, requireAll } = machineDocuments(resource);
  return {
    name,
    urn,
    requireAll,
    subject: `node '${name}'`,
    setting: (kind, ...path) => {
      const value = settingAt(ofKind(documents, kind), ...path);
      if (value === undefined) requireAll();
      return value ?? undefined;
    },
    knownSetting: (kind, ...path) => {
      if (documents.length === 0) requireAll();
      return settingAt(ofKind(documents, kind), ...path) ?? undefined;
    },
    ofKind: (kind) => ofKind(documents, kind),
  };
}
