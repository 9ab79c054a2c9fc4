import { type Json, objectAt, objectsAt, textAt } from "../../../base/json";
import { dnsBackupPattern } from "../../../components/galeraDns/names";
import { earlierExpiringJob } from "../../../migrations/backups/expiringJobs";
import { recordedText } from "../../support/recordedState";

function jobsIn(release: string, path: string): readonly string[] {
  const state = JSON.parse(recordedText(release, "state.json")) as Json;
  const jobs = objectsAt(state, "deployment", "resources").flatMap(
    (resource) =>
      earlierExpiringJob(path, textAt(resource, "urn"), objectAt(resource, "outputs", "spec")) ??
      [],
  );
  return [...new Set(jobs.map(({ folder, retentionDays }) => `${folder} ${retentionDays}`))];
}

it.each([
  ["576cf37", "dns.backup", ["hybrid-backups/galera 30"]],
  ["f328bef9", "dns.backup", ["hybrid-backups/galera 30"]],
  ["f4e3235", "appBackups", ["hybrid-backups/apps 30"]],
  ["f328bef9", "appBackups", ["hybrid-backups/apps 30"]],
  ["f328bef9", "postgres.backup", ["hybrid-backups/postgres 30"]],
  ["b0135dea", "postgres.backup", ["hybrid-backups/hybrid/postgres 30"]],
  ["2984b9e6", "dns.backup", []],
  ["2984b9e6", "appBackups", []],
  ["fe4f3618", "postgres.backup", []],
])("the state of %s has these earlier objects of %s: %j", (release, path, expected) => {
  expect(jobsIn(release, path)).toEqual(expected);
});

it("today's job of DNS expires the files that the operator has left, too", () => {
  expect(dnsBackupPattern).toBe("{*.sql.gz.age,physicalbackup-*}");
});
