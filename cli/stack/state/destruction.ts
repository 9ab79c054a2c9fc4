import { z } from "zod";
import type { ExportedState, StateResource } from "../../../base/pulumi/state";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { unfinishedDestruction } from "../../../config/deployed/state/destruction";
import { withNewLine } from "./generation";
import { withResources } from "./stateEdits";

const claimSchema = z.object({
  /** `namespace/name` */
  name: z.string(),
  /** The name of its PersistentVolume, `pvc-<uid>`. The CSI drivers give it to the disk. */
  volume: z.string(),
  driver: z.string().optional(),
  handle: z.string().optional(),
  /** Of a claim of the state, which has no handle. */
  storageClass: z.string().optional(),
});

export type Claim = z.infer<typeof claimSchema>;

const machinesSchema = z.array(
  z.object({ name: z.string(), address: z.string(), mac: z.string() }),
);

const recordSchema = z.object({
  cluster: z.string(),
  claims: z.array(claimSchema),
  /** The claims of the program on existing machines. Only they lead to the directories that stay there. */
  keptClaims: z.array(z.json()).optional(),
  /** The existing machines, which are reset. */
  machines: machinesSchema.optional(),
});

/** A destruction that has started. It is the only stack output until the end, so a run on any machine finds it. */
export type Destruction = z.infer<typeof recordSchema>;

const stackOutputs = (resources: readonly StateResource[]) =>
  resources.find(({ type }) => type === resourceType.stack)?.outputs;

export const destructionIn = ({ deployment }: ExportedState): Destruction | undefined =>
  recordSchema.safeParse(stackOutputs(deployment.resources)?.["destroying"]).data;

const remainsSchema = z.object({
  keptClaims: z.array(z.json()).default([]),
  unresetMachines: machinesSchema.default([]),
});

/** What a finished destruction has left in the stack outputs. */
export const remainsIn = (resources: readonly StateResource[]): z.infer<typeof remainsSchema> =>
  remainsSchema.safeParse(stackOutputs(resources)).data ?? remainsSchema.parse({});

/**
 * Replaces the stack outputs. No backup of the resulting state expires one of the destroyed cluster.
 *
 * @param unresetMachines at the end of a destruction, those that have not answered
 */
export function withDestruction(
  state: ExportedState,
  destroying?: Destruction,
  unresetMachines: Destruction["machines"] = [],
): ExportedState {
  const keptClaims = destructionIn(state)?.keptClaims;
  const outputs = destroying
    ? { destroying }
    : { ...(keptClaims && { keptClaims }), ...(unresetMachines.length > 0 && { unresetMachines }) };
  const resources = state.deployment.resources.map((resource) =>
    resource.type === resourceType.stack ? { ...resource, outputs } : resource,
  );
  return withNewLine(withResources(state, resources));
}

export function refuseDuringDestruction(state: ExportedState, stack: string): void {
  if (destructionIn(state) !== undefined) throw unfinishedDestruction(stack);
}
