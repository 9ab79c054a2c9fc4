import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { nodeDocuments } from "../../../components/talos/machineDocuments";
import { isHeldVersionPatch } from "../../../components/talos/versions";
import type { Json } from "../../../config/base/json";
import { upgradeVariable, wholeUpgradeVariable } from "../../../config/base/pulumi/repairRun";
import { resourceType } from "../../../config/base/pulumi/resourceTypes";
import { factsVariable, parseFacts } from "../../../config/base/pulumi/runFacts";
import { withTemporaryFolder } from "../../../config/base/temporaryFolder";
import { patchesOf } from "../../../config/deployed/state/nodes";
import { type ClusterVersions, deployedVersions } from "../../../config/deployed/state/versions";
import { clusterMtu } from "../../../config/model/network/mtuChain";
import type { NodeSettings, Settings } from "../../../config/sections/settings";
import { readPlan } from "../../deploy/guard/readPlan";
import type { NodeContext } from "../../deploy/nodes/context";
import { configurationUrn } from "../../deploy/nodes/health";
import { pulumiOf } from "../../deploy/nodes/programs";
import type { UpgradeStep, UpgradeTarget } from "../../deploy/nodes/upgradeSteps";
import { policyPack } from "../../stack/state/runEngine";

/* An upgrade goes on after a finding. It then deploys no other edit, so it is no way around the checks or the pack. */

/** Options of a Pulumi run for the nodes, in which every part has the version of the stack file. */
export const onlyNodes = { variables: { [upgradeVariable]: "{}" } } as const;

/** The same for a run that also deploys all other edits. */
export const wholeStack = {
  variables: { ...onlyNodes.variables, [wholeUpgradeVariable]: "true" },
} as const;

/** Previews the whole stack with the policy pack. @returns the findings at which `hybrid up` would stop */
export function previewFindings(
  context: NodeContext,
  isShown: boolean,
): Promise<readonly string[]> {
  return withTemporaryFolder("upgrade", async (folder) => {
    const file = path.join(folder, "facts.json");
    const variables = { ...wholeStack.variables, [factsVariable]: file };
    const args = ["preview", "--suppress-outputs", "--suppress-progress", ...policyPack];
    await pulumiOf(context, { variables, isShown }).runOrFail(args);
    const facts = parseFacts(existsSync(file) ? readFileSync(file, "utf8") : "");
    return [...new Set(facts.flatMap(({ finding }) => finding ?? []))];
  });
}

export const findingsText = ({ stack }: NodeContext, findings: readonly string[]): string =>
  [
    "These findings stop a deployment, so the upgrade deploys no other edit of the stack file or the code:",
    ...findings.map((finding) => `  ${finding}`),
    `For their fixes, and to deploy the other edits afterwards: hybrid up --stack ${stack}`,
  ].join("\n");

/** Options of a Pulumi run that changes only what has the versions and the extensions of the nodes. */
export function versionTargets(context: NodeContext): readonly string[] {
  const { hybridCluster, schematic, homeImage } = resourceType;
  return [
    ...context.resources.filter(({ type }) => type === hybridCluster).map(({ urn }) => urn),
    ...[schematic, homeImage].map((type) => `**${hybridCluster}$${type}::**`),
    ...context.nodes.map(({ name }) => configurationUrn(context, name)),
  ].flatMap((target) => ["--target", target]);
}

/** Each patch as a text. The installer and the held versions belong to the upgrade. */
const textsOf = (patches: readonly unknown[]): ReadonlySet<string> =>
  new Set(
    patches
      .filter((patch) => !isHeldVersionPatch(patch))
      .map((patch) =>
        JSON.stringify(patch, (key, value: unknown) => {
          if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
          const entries = Object.entries(value).filter(
            ([name]) => key !== "install" || name !== "image",
          );
          return Object.fromEntries(
            entries.toSorted(([left], [right]) => left.localeCompare(right)),
          );
        }),
      ),
  );

const difference = (left: ReadonlySet<string>, right: ReadonlySet<string>): readonly string[] =>
  [...left, ...right].filter((text) => left.has(text) !== right.has(text));

/** Whether the patches of a node differ in more than what follows from the versions. */
export function hasOtherEdit(
  settings: Settings,
  node: NodeSettings,
  patches: { readonly before: readonly Json[]; readonly after: readonly Json[] },
  versions: { readonly before: Partial<ClusterVersions>; readonly after: Partial<ClusterVersions> },
): boolean {
  const documentsAt = (own: Partial<ClusterVersions>): ReadonlySet<string> => {
    const cluster = { ...settings.cluster, ...versions.before, ...own };
    return textsOf(nodeDocuments({ ...settings, cluster }, node, clusterMtu(settings.sites)));
  };
  const ofVersions = difference(documentsAt({}), documentsAt(versions.after));
  return difference(textsOf(patches.before), textsOf(patches.after)).some(
    (text) => !ofVersions.includes(text),
  );
}

/** A machine config is applied as a whole, so an upgrade cannot leave out another edit of it. */
export async function machineEditRefusals(
  context: NodeContext,
  target: UpgradeTarget,
): Promise<readonly string[]> {
  const { settings, resources, stack, command } = context;
  const args = ["preview", "--json", "--show-sames"];
  const variables = { ...onlyNodes.variables, PULUMI_ENABLE_STREAMING_JSON_PREVIEW: "false" };
  const plan = readPlan(await pulumiOf(context, { variables }).runOrFail(args));
  const versions = { before: deployedVersions(resources) ?? {}, after: target };
  const edited = settings.nodes.filter((node) => {
    const { before, after } =
      plan.resources.find(
        ({ type, name }) => type === resourceType.configurationApply && name === node.name,
      ) ?? {};
    if (before === undefined || after === undefined) return false;
    const patches = {
      before: patchesOf(before.inputs as Json),
      after: patchesOf(after.inputs as Json),
    };
    return hasOtherEdit(settings, node, patches, versions);
  });
  if (edited.length === 0) return [];
  return [
    `the machine config of ${edited.map(({ name }) => name).join(", ")} has a change besides the versions, which an upgrade does not deploy while a finding stands. ` +
      `Fix: undo that edit of Pulumi.${stack}.yaml until '${command}' has ended, or fix or allow the findings`,
  ];
}

/** The node would reboot again and again with the extension that this very upgrade installs. */
export function extensionRefusals(
  { findings }: NodeContext,
  steps: readonly UpgradeStep[],
): readonly string[] {
  if (steps.every(({ schematic }) => schematic === undefined)) return [];
  return findings
    .filter(({ problem }) => problem.finding?.name === "extension-services-are-configured")
    .map(({ text }) => text);
}
