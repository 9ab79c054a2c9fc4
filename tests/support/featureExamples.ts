import { generateKeyPairSync } from "node:crypto";
import type * as pulumi from "@pulumi/pulumi";
import { parse } from "yaml";
import type { Feature, Features } from "../../platform/plans/feature";
import { relationsOf } from "../../platform/plans/relations";
import { allSecretKeys } from "../../config/names/coreSecrets";
import { secret } from "../../simulation/plugins/values";
import { generatedNames, providerMocks } from "./generatedSecrets";
import type { Simulation } from "./record";
import { type RecordedRun, recordProgram } from "./recordProgram";

/** Sections of a stack file, by their key without `hybrid:`. */
export type Sections = Readonly<Record<string, unknown>>;

/** The example of a feature, and those of the features that it needs. */
export function exampleSections(features: Features, feature: Feature): Sections {
  const withNeeds = (one: Feature): readonly Feature[] => [
    one,
    ...relationsOf(one).needs.flatMap(withNeeds),
  ];
  const enabled = Object.entries(features).filter(([, one]) => withNeeds(feature).includes(one));
  return Object.fromEntries(enabled.map(([key, { example }]) => [key, parse(example) ?? {}]));
}

/** The sections as the engine passes them to the program and to the pack. */
export const engineConfig = (sections: Sections): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(sections).map(([key, value]) => [`hybrid:${key}`, JSON.stringify(value)]),
  );

/** As many bytes as requested: a feature can derive a key from them. */
function randomBytes({ type, inputs }: pulumi.runtime.MockResourceArgs): object {
  if (!type.endsWith(":RandomBytes")) return {};
  const bytes = Buffer.alloc((inputs as { length: number }).length, "bytes");
  return { base64: secret(bytes.toString("base64")), hex: secret(bytes.toString("hex")) };
}

/** Gives each primary IP its own address, as Hetzner does. */
function primaryIps(): (args: pulumi.runtime.MockResourceArgs) => object {
  let count = 0;
  return ({ type }) =>
    type.endsWith(":PrimaryIp") ? { ipAddress: `203.0.113.${50 + count++}` } : {};
}

const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
const generatedTexts: Readonly<Record<string, string>> = {
  // The pack searches the sources for the value of each Secret.
  password: "generated-password",
  // The program derives its public key.
  "key of k8sServiceaccount": btoa(privateKey.export({ type: "sec1", format: "pem" })),
};

/** Mocks of all providers, for one run of the whole program. */
export async function stackMocks(): Promise<Simulation> {
  const textOf = (name: string): string => generatedTexts[name] ?? name;
  const generated = generatedNames.map(
    (name) => [name, { text: textOf(name), core: name }] as const,
  );
  const { call, outputs } = await providerMocks(Object.fromEntries(generated));
  const primaryIp = primaryIps();
  return {
    ...(call && { call }),
    outputs: (args) => ({ ...outputs?.(args), ...randomBytes(args), ...primaryIp(args) }),
  };
}

/** Runs the whole program with a list of features against mocks. Each secret but those in `stored` has a dummy value. */
export async function recordStack(
  sections: Sections,
  features: Features,
  coreKeys: readonly string[] = allSecretKeys,
  stored: Readonly<Record<string, string>> = {},
  mocks: Promise<Simulation> = stackMocks(),
): Promise<RecordedRun> {
  const specs = [
    // A token of Cloudflare has no spaces.
    ...coreKeys.map((key) => ({
      key,
      dummy: key === "dnsToken" ? "secret-of-dnsToken" : undefined,
    })),
    ...Object.entries(features).flatMap(([key, { secrets = [] }]) =>
      key in sections ? secrets : [],
    ),
  ];
  const secrets = {
    ...Object.fromEntries(
      specs.map(({ key, dummy }) => [`hybrid:${key}`, dummy ?? `secret of ${key}`]),
    ),
    ...stored,
  };
  const config = { ...engineConfig(sections), ...secrets };
  return recordProgram(config, Object.keys(secrets), await mocks, features);
}
