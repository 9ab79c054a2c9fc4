import { repositoryKey } from "../../../platform/backups/components/key";
import { backupKeyProblems } from "../../../platform/backups/components/keyRotation";
import { type Json, objectsAt, textAt } from "../../../base/json";
import { deriveKey } from "../../../base/secrets/derive";
import { isSeed } from "../../../config/deployed/state/seed";
import type { Settings } from "../../../config/sections/settings";
import { recordedText } from "../../support/recordedState";

const seed = Buffer.alloc(32, "seed").toString("base64");
const key = deriveKey(seed, ...repositoryKey, 2).toString("hex");

/** The state of 0.4.0 after it has deployed the key with the number 2. The recorded secrets are encrypted. */
const resources = Object.fromEntries(
  objectsAt(
    JSON.parse(recordedText("2984b9e6", "state.json")) as Json,
    "deployment",
    "resources",
  ).map((resource) => {
    const urn = textAt(resource, "urn");
    if (isSeed(urn)) return [urn, { outputs: { base64: seed } }];
    if (!/:backup:Server\$kubernetes:core\/v1:Secret::.*-backup$/.test(urn)) return [urn, resource];
    const metadata = { namespace: "hybrid-backup", name: "backup" };
    return [urn, { ...resource, outputs: { metadata, data: { key: btoa(key) } } }];
  }),
);

it.each([
  [1, [true]],
  [2, []],
  [3, [false]],
])("the number %d in the same folder has problems that only warn: %j", (number, expected) => {
  const settings = {
    appBackups: {
      bucket: "hybrid-backups",
      prefix: "hybrid/volumes",
      endpoint: "https://127.21.0.250/",
    },
    keyNumbers: { "backup/repositories": number },
  } as unknown as Settings;
  const problems = backupKeyProblems(settings, resources);
  expect(problems.map(({ isWarning }) => isWarning === true)).toEqual(expected);
});
