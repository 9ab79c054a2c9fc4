import { z } from "zod";
import { type Json, type JsonObject, objectsAt } from "../../../config/json";
import type { ExportedState, StateResource } from "../../../config/pulumi/state";
import { resourceType } from "../../../config/resourceTypes";
import { withNewLine } from "../../stack/state/generation";
import { withResources } from "../../stack/state/stateEdits";

const claimSchema = z.object({
  /** `namespace/name` */
  name: z.string(),
  /** The name of its PersistentVolume, `pvc-<uid>`. The CSI drivers give it to the disk. */
  volume: z.string(),
  driver: z.string().optional(),
  handle: z.string().optional(),
});

export type Claim = z.infer<typeof claimSchema>;

const recordSchema = z.object({
  cluster: z.string(),
  claims: z.array(claimSchema),
  /** The claims of the program on existing machines. Only they lead to the directories that stay there. */
  keptClaims: z.array(z.json()).optional(),
  /** The existing machines, which are reset. */
  machines: z
    .array(z.object({ name: z.string(), address: z.string(), mac: z.string() }))
    .optional(),
});

/** A destruction that has started. It is the only stack output until the end, so a run on any machine finds it. */
export type Destruction = z.infer<typeof recordSchema>;

export const destructionIn = ({ deployment }: ExportedState): Destruction | undefined =>
  recordSchema.safeParse(
    deployment.resources.find(({ type }) => type === resourceType.stack)?.outputs?.["destroying"],
  ).data;

/** The claims that a finished destruction has left in the stack outputs. */
export const keptClaimsIn = (resources: readonly StateResource[]): readonly JsonObject[] =>
  objectsAt(
    resources.find(({ type }) => type === resourceType.stack)?.outputs as Json,
    "keptClaims",
  );

/** Replaces the stack outputs. No backup of the resulting state expires one of the destroyed cluster. */
export function withDestruction(state: ExportedState, destroying?: Destruction): ExportedState {
  const keptClaims = destroying ? undefined : destructionIn(state)?.keptClaims;
  const resources = state.deployment.resources.map((one) =>
    one.type === resourceType.stack
      ? {
          ...one,
          outputs: { ...(destroying && { destroying }), ...(keptClaims && { keptClaims }) },
        }
      : one,
  );
  return withNewLine(withResources(state, resources));
}

/** The state no longer has the content of the cluster, so a deployment would bootstrap nodes that still run. */
export function refuseDuringDestruction(state: ExportedState, stack: string): void {
  if (destructionIn(state) === undefined) return;
  throw new Error(
    `${stack}: its destruction has not ended. Nothing was deployed. Fix: hybrid destroy --stack ${stack}. ` +
      "To keep the cluster instead: docs/runbooks/leave.md#after-an-interruption",
  );
}
