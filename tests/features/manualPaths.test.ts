import { readFileSync } from "node:fs";
import path from "node:path";
import { root } from "../../config/base/root";
import { storedSecretKeys } from "../../config/model/apps/storedSecrets";
import { validate } from "../../config/validate";
import { features } from "../../features";
import { exampleSections, recordStack, type Sections } from "../support/featureExamples";
import { everything } from "../support/programGraph";
import { entries, login, nodes, policy, safe, sharedStorage, smtp } from "../support/readyMade";
import { settingsInput } from "../support/settings";

/* A path of the manual in a resource must keep working, because a new path would restart the resource's pods. */

const frozen = readFileSync(path.join(root, "tests/compatibility/manual.txt"), "utf8").split("\n");

const pathOfManual = /docs\/[\w/-]+\.md(?:#[\w-]+)?/g;

async function pathsInResources(sections: Sections): Promise<readonly string[]> {
  const { settings, problems } = validate(sections, features);
  expect(problems).toEqual([]);
  const keys = [
    ...storedSecretKeys({ apps: settings?.apps ?? [] }),
    ...entries.map(([use]) => `login-app-${use}`),
    "login-vault",
  ];
  const stored = Object.fromEntries(keys.map((key) => [`apps:${key}`, `stored-as-${key}`]));
  const { requests } = await recordStack(sections, features, undefined, stored);
  return [...new Set(JSON.stringify(requests).match(pathOfManual))];
}

const readyMadeApps = entries.map(([use, entry]) => safe(use, entry, true));
const featureExamples = Object.values(features).flatMap((feature) =>
  Object.entries(exampleSections(features, feature)),
);

it.each([
  [
    "every ready-made application",
    settingsInput({ nodes, apps: readyMadeApps, policy, sharedStorage, login, smtp }),
  ],
  [
    "the core and every feature",
    { ...settingsInput({ ...everything, nodes }), ...Object.fromEntries(featureExamples) },
  ],
])("the resources of %s name only paths of tests/compatibility/manual.txt", async (_, sections) => {
  const named = await pathsInResources(sections);
  expect(named).toContain("docs/runbooks/vault.md");
  expect(named.filter((link) => !frozen.includes(link))).toEqual([]);
});
