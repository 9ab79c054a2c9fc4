import * as pulumi from "@pulumi/pulumi";
import { stringify } from "yaml";
import { parseSettings } from "../../platform/stackFile/stackSettings";
import { Search } from "../support/secretsSearch";
import type { Value } from "../../simulation/plugins/values";
import { renderedFiles } from "../../cli/deploy/render/renderedFiles";
import {
  type Generated,
  generatedNames,
  providerMocks,
  signingKeys,
} from "../support/generatedSecrets";
import {
  allSecretKeys,
  stackSections,
  stacksWithSecrets,
  requiredSecretKeys,
  type Planted,
  plantedFor,
  searchedFor,
} from "../support/plantedSecrets";
import fc from "../support/properties";
import { type RecordedRun, type Request, recordProgram } from "../support/recordProgram";

/*
 * Searches all resources, outputs and messages of the program for the secrets of the stack file and of the
 * providers. They may only occur in values that are marked as secret.
 */

const runOf = async (
  sections: Readonly<Record<string, unknown>>,
  given: Readonly<Record<string, Planted>>,
  generated: Generated,
): Promise<RecordedRun> => {
  const texts = Object.entries(given).map(([key, { text }]) => [`hybrid:${key}`, text] as const);
  const settings = Object.entries(sections).map(([key, value]) => [key, JSON.stringify(value)]);
  return recordProgram(
    Object.fromEntries([...settings, ...texts]) as Record<string, string>,
    texts.map(([key]) => key),
    await providerMocks(generated),
  );
};

/** The properties with all secret values removed. */
const withoutSecrets = (properties: Value): string =>
  JSON.stringify(properties, (_, value: unknown) =>
    pulumi.runtime.isRpcSecret(value) ? "[secret]" : value,
  );

/** Properties that contain a secret in clear. */
const leaks = (requests: readonly Request[], search: Search): readonly string[] =>
  requests.flatMap(({ type, name, kind, properties }) =>
    Object.entries(properties).flatMap(([key, value]) =>
      search
        .namesIn(Buffer.from(withoutSecrets({ [key]: value })))
        .map((found) => `${found} in ${kind} of ${type} '${name}': ${key}`),
    ),
  );

/** Each run takes two seconds and searches for all secrets. */
const numRuns = 2;
/** Generated secrets that only some stacks use. */
const optionalSecrets = ["unseal key", "key of k8sAggregator"];
const alwaysUsed = generatedNames.filter((name) => !optionalSecrets.includes(name));

describe("the secrets of the program", () => {
  it("are all required by at least one test stack", () => {
    const required = Object.values(stacksWithSecrets).flatMap(requiredSecretKeys);
    expect(new Set(required)).toEqual(new Set(allSecretKeys));
  });

  describe.each(Object.entries(stacksWithSecrets))("with %s", (_, overrides) => {
    const keys = requiredSecretKeys(overrides);
    const sections = stackSections(overrides);

    it("are not in clear in inputs, outputs or messages", async () => {
      await fc.assert(
        fc.property(plantedFor(keys), plantedFor(generatedNames), async (given, generated) => {
          const { requests, printed } = await runOf(sections, given, generated);
          const signing = await signingKeys();
          const search = new Search(searchedFor({ ...given, ...generated, ...signing }));
          expect(leaks(requests, search)).toEqual([]);
          expect(search.namesIn(Buffer.from(printed))).toEqual([]);
          // The search works: it finds each secret in the values that are marked as secret.
          const allProperties = Buffer.from(
            JSON.stringify(requests.map(({ properties }) => properties)),
          );
          const usedSecrets = [...keys, ...alwaysUsed, ...Object.keys(signing)];
          expect(search.namesIn(allProperties)).toEqual(expect.arrayContaining(usedSecrets));
        }),
        // Shrinking a secret gives no further information.
        { numRuns, endOnFailure: true },
      );
    });

    it("are in no rendered file", async () => {
      await fc.assert(
        fc.property(plantedFor(keys), (given) => {
          const secrets = Object.entries(given).map(([key, { text }]) => [
            `hybrid:${key}`,
            { secure: text },
          ]);
          const config = { ...sections, ...(Object.fromEntries(secrets) as object) };
          const files = renderedFiles(parseSettings(stringify({ config })));
          const search = new Search(searchedFor(given));
          expect(search.namesIn(Buffer.from(JSON.stringify(files)))).toEqual([]);
        }),
        { numRuns },
      );
    });
  });

  it("are not in inputs or outputs of components, except the administrator's files", async () => {
    const [overrides = {}] = Object.values(stacksWithSecrets);
    const [given = {}] = await fc.sample(plantedFor(requiredSecretKeys(overrides)), { numRuns: 1 });
    const [generated = {}] = await fc.sample(plantedFor(generatedNames), { numRuns: 1 });
    const { requests } = await runOf(stackSections(overrides), given, generated);
    const marked = requests
      .filter(({ custom }) => !custom)
      .flatMap(({ type, kind, properties }) =>
        Object.entries(properties)
          .filter(([, value]) => JSON.stringify(value) !== withoutSecrets(value))
          .map(([key]) => `${kind} of ${type}: ${key}`),
      );
    expect(marked).toEqual([
      "outputs of pulumi:pulumi:Stack: backupIdentity",
      "outputs of pulumi:pulumi:Stack: kubeconfig",
      "outputs of pulumi:pulumi:Stack: talosconfig",
    ]);
  });
});
