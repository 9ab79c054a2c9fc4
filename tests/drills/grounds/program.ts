import { hybridStack } from "../../../api";
import { createProgram } from "../../../program";
import { storedSecretKeys } from "../../../platform/apps/model/storedSecrets";
import { featureType } from "../../../config/deployed/state/features";
import type { Features } from "../../../platform/plans/feature";
import { type JsonObject, textAt } from "../../../base/json";
import { deriveKey, deriveText } from "../../../base/secrets/derive";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { Settings } from "../../../config/sections/settings";
import { backupSecretKeys } from "../../../config/names/coreSecrets";
import { fullKey } from "../../../config/file/configKeys";
import { validate } from "../../../platform/settings/validate";
import { features } from "../../../platform/features";
import { hasKubernetesContent } from "../../../lab/kubernetes/apiObject";
import { stackFileYaml } from "../../../simulation/engine/dummyStack";
import type { Sections } from "../../support/featureExamples";
import { type Rendered, renderStack, type RenderOptions } from "../../support/renderStack";
import { bcryptHash, drillSeed, password } from "./secrets";

/* The real program under mocks, for drills without an engine. Each drill selects the parts that it can run. */

const componentTypes = {
  apps: resourceType.app,
  backups: "hybrid:backup:Server",
  cluster: resourceType.hybridCluster,
  shareBackups: "hybrid:backup:Exports",
  dns: "hybrid:dns:GaleraDns",
  inference: "hybrid:inference:GpuInference",
  vault: "hybrid:secrets:Vault",
  vaultLogin: "hybrid:secrets:VaultLogin",
};

/** A component of the core, one feature, or all enabled features. */
export type Part = keyof typeof componentTypes | `feature:${string}` | "features";

export interface ProgramOptions extends Pick<RenderOptions, "addresses" | "secrets"> {
  /** Every key and generated password follows from it. */
  readonly seed?: string;
  /** The result of a random password, by the name of its resource. */
  readonly passwords?: Readonly<Record<string, string>>;
  /** In place of those of `platform/features/index.ts`. */
  readonly features?: Features;
}

/** The result of a run. The methods keep the order of the parts, and that of a deployment in each part. */
export interface Program {
  readonly settings: Settings;
  readonly resourcesOf: (...parts: readonly Part[]) => readonly Rendered[];
  /** Kubernetes objects, with secrets in clear. */
  readonly objectsOf: (...parts: readonly Part[]) => readonly JsonObject[];
  /** The inputs of the Helm releases of these names that the program installs. */
  readonly releasesOf: (...names: readonly string[]) => readonly JsonObject[];
}

/** @throws Error with the problems of the sections */
export function settingsOf(sections: Sections, list: Features = features): Settings {
  const { settings, problems } = validate(sections, list);
  if (settings === undefined) throw new Error(JSON.stringify(problems));
  return settings;
}

/** Results of the provider `random`. They differ by resource, and are the same in the next run. */
function randomOutputs(
  { cluster }: Settings,
  { seed = drillSeed, passwords = {} }: ProgramOptions,
): RenderOptions["outputs"] {
  return ({ type, name, inputs }) => {
    if (type.endsWith(":RandomBytes")) {
      const isSeed = name === `${cluster.name}-auth-seed`;
      return { base64: isSeed ? seed : deriveKey(seed, "drill", name).toString("base64") };
    }
    if (!type.endsWith(":RandomPassword")) return {};
    if (name.startsWith(`${cluster.name}-auth-`) || name === `${cluster.name}-registry`)
      return { result: password, bcryptHash };
    const { length } = inputs as { readonly length: number };
    return { result: passwords[name] ?? deriveText(seed, "drill", name, 1, length) };
  };
}

/** Runs the program for the sections of a stack file. Runs must not overlap: Pulumi's mocks are global. */
export async function renderProgram(
  sections: Sections,
  options: ProgramOptions = {},
): Promise<Program> {
  const { features: list } = options;
  const settings = settingsOf(sections, list);
  const config = Object.entries(sections).map(([key, value]) => [fullKey(key), value] as const);
  const secrets = [
    ...backupSecretKeys.map(fullKey),
    ...storedSecretKeys(settings).map((key) => `apps:${key}`),
  ].map((key) => [key, password] as const);
  const rendered = await renderStack(
    stackFileYaml({ config: Object.fromEntries(config) }),
    list === undefined ? hybridStack : () => createProgram(list),
    {
      ...options,
      secrets: { ...Object.fromEntries(secrets), ...options.secrets },
      outputs: randomOutputs(settings, options),
    },
  );
  const typesOf = (part: Part): readonly string[] => {
    if (part === "features") return (settings.features ?? []).map(({ key }) => featureType(key));
    return [(componentTypes as Record<string, string>)[part] ?? `hybrid:${part}`];
  };
  const resourcesOf: Program["resourcesOf"] = (...parts) =>
    parts
      .flatMap(typesOf)
      .flatMap((type) => rendered.filter(({ parents }) => parents[0]?.startsWith(`${type}::`)))
      .filter(({ type }) => hasKubernetesContent(type));
  return {
    settings,
    resourcesOf,
    objectsOf: (...parts) =>
      resourcesOf(...parts).flatMap(({ inputs }) => ("kind" in inputs ? [inputs] : [])),
    releasesOf: (...names) =>
      rendered
        .filter(({ type }) => type === resourceType.release)
        .flatMap(({ inputs }) => (names.some((name) => name === inputs["name"]) ? [inputs] : [])),
  };
}

/** These namespaces, and the objects in them. */
export const objectsIn = (names: readonly string[], objects: readonly JsonObject[]): JsonObject[] =>
  objects.filter((one) =>
    names.includes(textAt(one, "metadata", one["kind"] === "Namespace" ? "name" : "namespace")),
  );

/** The objects of the applications, and of the backup server if the stack has one. */
export const renderApps = async (sections: Sections): Promise<readonly JsonObject[]> =>
  (await renderProgram(sections)).objectsOf("backups", "apps");
