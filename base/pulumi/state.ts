import { z } from "zod";
import { signatureKey } from "./engineValues";
import { resourceType } from "./resourceTypes";
import { PulumiError } from "./error";
import { valueAt } from "../values";

/** A resource in the state. */
export interface StateResource {
  readonly urn: string;
  readonly type: string;
  readonly id?: string;
  readonly custom?: boolean;
  readonly parent?: string;
  /** URN and ID. */
  readonly provider?: string;
  readonly protect?: boolean;
  readonly retainOnDelete?: boolean;
  /** Errors of a creation or update that has failed halfway. The next deployment updates such a resource. */
  readonly initErrors?: readonly string[];
  readonly inputs?: Readonly<Record<string, unknown>>;
  readonly outputs?: Readonly<Record<string, unknown>>;
  readonly created?: string;
  readonly modified?: string;
}

/** The output of `pulumi stack export`. It keeps the fields that this type omits: an import needs them. */
export interface ExportedState {
  readonly deployment: {
    readonly resources: readonly StateResource[];
    readonly pending_operations?:
      readonly { readonly type: string; readonly resource: { readonly urn: string } }[] | undefined;
  };
}

const deploymentSchema = z.looseObject({
  resources: z.array(z.looseObject({ urn: z.string(), type: z.string() })).default([]),
  pending_operations: z
    .array(z.looseObject({ type: z.string(), resource: z.looseObject({ urn: z.string() }) }))
    .optional(),
});

const stateSchema = z.looseObject({
  version: z.number(),
  // null if `pulumi stack init` was killed.
  deployment: deploymentSchema.nullable().transform((found) => found ?? { resources: [] }),
});

/** @throws PulumiError without the text, which can contain secrets */
export function parseState(text: string): ExportedState {
  try {
    return stateSchema.parse(JSON.parse(text));
  } catch {
    throw new PulumiError(["stack", "export"], "its output is not a valid state");
  }
}

/** The pending operations of an interrupted run, such as `creating urn:pulumi:…`. */
export const pendingOperations = ({ deployment }: ExportedState): readonly string[] =>
  (deployment.pending_operations ?? []).map(({ type, resource }) => `${type} ${resource.urn}`);

export const isEmpty = (state: ExportedState): boolean =>
  state.deployment.resources.length + pendingOperations(state).length === 0;

/** Replaces the secret objects in a part of a decrypted state by their values. */
export function unwrapSecrets(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(unwrapSecrets);
  if (typeof value !== "object" || value === null) return value;
  if (signatureKey in value && "plaintext" in value) {
    return unwrapSecrets(JSON.parse(String(value.plaintext)));
  }
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, unwrapSecrets(part)]));
}

/** Whether the state hides the patches of a machine config. It hides all of them if one is a secret. */
export const hasSecretPatches = (configuration: unknown): boolean =>
  valueAt(configuration, "inputs", "configPatches", signatureKey) !== undefined;

/** The outputs in a decrypted state, as `pulumi stack output --show-secrets` prints them. */
export const outputsIn = ({ deployment }: ExportedState): Readonly<Record<string, unknown>> =>
  unwrapSecrets(clusterOutputsIn(deployment.resources)) as Readonly<Record<string, unknown>>;

/** The outputs of the stack, and above them those of a cluster whose settings are in code. */
export const clusterOutputsIn = (resources: readonly StateResource[]): object => ({
  ...resources.find(({ type, parent }) => type === resourceType.stack && !parent)?.outputs,
  ...resources.find(({ type }) => type === resourceType.clusterOutputs)?.outputs,
});

/** Each secret keeps only its signature. The result has no `version`, so Pulumi refuses to import it. */
export const withoutSecrets = ({ deployment }: ExportedState): ExportedState =>
  JSON.parse(
    JSON.stringify({ deployment }, function (this: object, key, value: unknown) {
      return signatureKey in this && ["plaintext", "ciphertext"].includes(key) ? undefined : value;
    }),
  ) as ExportedState;
