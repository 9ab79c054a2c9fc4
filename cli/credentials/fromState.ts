import { z } from "zod";
import { type AdministratorFiles, administratorFiles } from "../../components/administratorFiles";
import type { ClientAuthorities } from "../../components/certificates/credentials";
import { resourceType } from "../../config/resourceTypes";
import type { NodeSettings, Settings } from "../../config/schema";
import { UnavailableError } from "../doctor/checkContext";
import { pulumiJson } from "../doctor/pulumi";
import { runProgram } from "../doctor/runProgram";
import { signatureKey } from "../shared/engineValues";

/** The state of a stack with its secrets. */
export async function exportState(stack: string): Promise<unknown> {
  try {
    const args = ["stack", "export", "--stack", stack, "--show-secrets"];
    return await pulumiJson({ run: runProgram, stack }, ...args);
  } catch (error) {
    if (!(error instanceof UnavailableError)) throw error;
    throw new Error(`${error.message}. Fix: ${error.fix}`, { cause: error });
  }
}

/** Replaces the secret objects of a state that was exported with `--show-secrets` by their values. */
export function unwrapSecrets(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(unwrapSecrets);
  if (typeof value !== "object" || value === null) return value;
  if (signatureKey in value && "plaintext" in value) {
    return unwrapSecrets(JSON.parse(String(value.plaintext)));
  }
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, unwrapSecrets(part)]));
}

const stateSchema = z.object({
  deployment: z.object({
    resources: z
      .array(
        z.object({
          type: z.string(),
          urn: z.string().default(""),
          outputs: z.unknown().optional(),
        }),
      )
      .default([]),
  }),
});
const authoritySchema = z.object({ cert: z.string(), key: z.string() });
const machineSecretsSchema = z.object({
  machineSecrets: z.object({ certs: z.object({ k8s: authoritySchema, os: authoritySchema }) }),
});
const configurationSchema = z.object({ node: z.string() });
const nodeSchema = z.object({ hostname: z.string(), address: z.string() });

const notDeployed = (stack: string, missing: string): Error =>
  new Error(
    `${stack}: the state has ${missing}. Fix: hybrid up --stack ${stack}. ` +
      "If the stack was deployed before: docs/runbooks/lost-state.md",
  );

/**
 * The certificate authorities in an exported state, and the nodes that have an address there.
 *
 * @throws Error if the state has no machine secrets or no control plane
 */
export function clusterFromState(
  stack: string,
  nodes: readonly NodeSettings[],
  state: unknown,
): {
  readonly nodes: readonly (NodeSettings & { readonly address: string })[];
  readonly authorities: ClientAuthorities;
} {
  const { resources } = stateSchema.parse(state).deployment;
  const outputsOf = (type: string): readonly unknown[] =>
    resources
      .filter((resource) => resource.type === type)
      .map(({ outputs }) => unwrapSecrets(outputs));
  const [secrets] = outputsOf("talos:machine/secrets:Secrets").flatMap(
    (outputs) => machineSecretsSchema.safeParse(outputs).data ?? [],
  );
  if (secrets === undefined) {
    throw notDeployed(stack, "no machine secrets");
  }
  const addresses = new Map(
    outputsOf("hybrid:cluster:TalosNode")
      .flatMap((outputs) => nodeSchema.safeParse(outputs).data ?? [])
      .map(({ hostname, address }) => [hostname, address]),
  );
  // A run with `--target` gives every component the address of the stack file, also before its node has it.
  for (const { type, urn, outputs } of resources) {
    if (type !== resourceType.configurationApply) continue;
    const configured = configurationSchema.safeParse(outputs).data?.node;
    if (configured !== undefined) addresses.set(urn.slice(urn.lastIndexOf("::") + 2), configured);
  }
  const deployed = nodes.flatMap((node) => {
    const address = addresses.get(node.name);
    return address === undefined ? [] : [{ ...node, address }];
  });
  if (!deployed.some(({ role }) => role === "controlplane")) {
    throw notDeployed(stack, "no control plane with an address");
  }
  return { nodes: deployed, authorities: secrets.machineSecrets.certs };
}

/**
 * Creates kubeconfig and talosconfig from an exported state. They contain the nodes that have an address in
 * the state, so they also work after an incomplete first deployment.
 *
 * @throws Error if the state has no machine secrets or no control plane
 */
export function filesFromState(
  stack: string,
  { cluster, nodes }: Pick<Settings, "cluster" | "nodes">,
  state: unknown,
  now: Date,
): Promise<AdministratorFiles> {
  const deployed = clusterFromState(stack, nodes, state);
  return administratorFiles(cluster, deployed.nodes, deployed.authorities, now);
}
