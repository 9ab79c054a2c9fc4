import { dnsBackupSpec } from "../../../components/galeraDns/backupJob";
import { backupWarnings } from "../../../config/deployed/changes/backupChanges";
import type { Json, JsonObject } from "../../../base/json";
import type { Settings } from "../../../config/sections/settings";
import { validate } from "../../../platform/settings/validate";
import { features } from "../../../platform/features";
import { everything } from "../../support/programGraph";
import { settingsInput } from "../../support/settings";

/* Edits against a state that this release has written. `consequences.test.ts` has that of 0.3.0. */

const backup = { bucket: "backups", endpoint: "https://s3.example.net", prefix: "one" };

function settingsWith(sections: object): Settings {
  const dns = { ...everything.dns, backup: undefined };
  const { settings, problems } = validate(settingsInput({ dns, ...sections }), features);
  if (settings === undefined) throw new Error(JSON.stringify(problems));
  return settings;
}

function stateOfDns(): JsonObject {
  const bucket = settingsWith({ backup }).dns.backup;
  if (bucket === undefined) throw new Error("no bucket");
  const spec = dnsBackupSpec({ bucket, image: "mariadb", site: "vps" }) as unknown as Json;
  const urn = "urn:pulumi:a::b::hybrid:dns:GaleraDns$kubernetes:batch/v1:CronJob::dns-backup-job";
  return { [urn]: { outputs: { spec } } };
}

it.each<readonly [object, readonly string[]]>([
  [{ backup }, []],
  [{}, ["hybrid:dns.backup: is no longer set"]],
  [{ backup: { ...backup, retentionDays: 3 } }, ["retentionDays: changes from 30 to 3"]],
  [{ backup: { ...backup, prefix: "two" } }, ["Those in backups/one/dns stay"]],
])("the encrypted backups of DNS, with %j, warn of %j", (sections, texts) => {
  expect(backupWarnings(settingsWith(sections), stateOfDns())).toEqual(
    texts.map((text): unknown => expect.stringContaining(text)),
  );
});

it("hybrid:appBackups in place of hybrid:backup names the backups that end", () => {
  const metadata = { name: "claims-home", namespace: "hybrid-backup" };
  const state = { urn: { outputs: { kind: "CronJob", metadata } } };
  expect(backupWarnings(settingsWith({ backup }), state)).toEqual([]);
  expect(backupWarnings(settingsWith({ appBackups: backup }), state)).toEqual([
    expect.stringMatching(/^hybrid:backup: is no longer set, .* buckets, tenants/),
  ]);
});
