import { z } from "zod";
import { signatureKey } from "../shared/engineValues";
import { BackupError } from "./backupError";

const deploymentSchema = z.looseObject({
  resources: z.array(z.looseObject({ urn: z.string() })).default([]),
  pending_operations: z
    .array(z.looseObject({ type: z.string(), resource: z.looseObject({ urn: z.string() }) }))
    .default([]),
});

const stateSchema = z.looseObject({
  version: z.number(),
  // null if `pulumi stack init` was killed.
  deployment: deploymentSchema.nullable().transform((found) => found ?? deploymentSchema.parse({})),
});

export type ExportedState = z.infer<typeof stateSchema>;

/** Parses the output of `pulumi stack export`. @throws BackupError */
export function readState(text: string): ExportedState {
  try {
    return stateSchema.parse(JSON.parse(text));
  } catch {
    throw new BackupError("the output of 'pulumi stack export' is not a valid state");
  }
}

export const isEmpty = ({ deployment }: ExportedState): boolean =>
  deployment.resources.length + deployment.pending_operations.length === 0;

/** The pending operations of an interrupted run, such as `creating urn:pulumi:…`. */
export const pendingOperations = ({ deployment }: ExportedState): readonly string[] =>
  deployment.pending_operations.map(({ type, resource }) => `${type} ${resource.urn}`);

const withoutCiphertexts = (value: unknown): unknown => {
  if (Array.isArray(value)) return value.map(withoutCiphertexts);
  if (typeof value !== "object" || value === null) return value;
  const isSecret = signatureKey in value;
  return Object.fromEntries(
    Object.entries(value).map(([key, part]) => [
      key,
      isSecret && key === "ciphertext" ? "encrypted" : withoutCiphertexts(part),
    ]),
  );
};

/**
 * The parts of a state that are equal before and after an import. The import encrypts the secrets again and
 * drops pending operations. A changed secret still shows in the modification time of its resource.
 */
export const comparableState = ({ deployment }: ExportedState): unknown =>
  withoutCiphertexts({ ...deployment, manifest: undefined, pending_operations: undefined });
