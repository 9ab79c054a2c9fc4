import { backupMark, skippedNamespaces } from "../../../config/backups/claims";
import { inventoryOf } from "../../../config/backups/inventory";
import { type Json, objectAt, textAt } from "../../../config/json";
import type { Settings } from "../../../config/schema";
import { validate } from "../../../config/validate";
import { features } from "../../../features";
import { packViolations } from "../../features/packViolations";
import { exampleInput } from "../../support/examples";
import { recordStack, type Sections } from "../../support/featureExamples";

const wiki = { name: "wiki", image: "ghcr.io/me/wiki:1.0.0", site: "home", user: 1_000 };

const without: Sections = {
  ...exampleInput("hybrid"),
  apps: [{ ...wiki, volumes: { "/data": 1 }, bucket: true }],
  tenants: [{ name: "alice", memoryGiB: 1 }],
  selfService: {},
  harbor: { hostname: "registry.example.org" },
  gitops: { url: "https://git.example.org/me/cluster.git" },
};
const sections = { ...without, backup: { bucket: "backups", endpoint: "https://s3.example.net" } };

function settingsOf(written: Sections): Settings {
  const { settings, problems } = validate(written, features);
  if (settings === undefined) throw new Error(JSON.stringify(problems));
  return settings;
}

const names = [
  "bucket of wiki",
  "buckets of tenant-alice",
  "volumes of the tenant alice",
  "databases of the tenant alice",
  "images of Harbor",
  "claims from Git",
];

it.each([
  ["restic", "with hybrid:backup", sections],
  ["nothing", "with only hybrid:appBackups", { ...without, appBackups: sections.backup }],
])("the inventory has them saved by %s %s", (by, _, written) => {
  const inventory = inventoryOf(settingsOf(written));
  const found = names.map((name) => inventory.find((entry) => entry.name === name)?.backup.by);
  expect(found).toEqual(names.map(() => by));
});

it("skips the claims of the platform, and not those of applications, tenants and Flux", () => {
  const skipped = skippedNamespaces(settingsOf(sections));
  expect(skipped).toEqual(expect.arrayContaining(["databases", "seaweedfs", "harbor"]));
  for (const name of ["wiki", "tenant-alice", "flux-system", "default"])
    expect(skipped).not.toContain(name);
});

it("creates the jobs, marks the claims, gives a tenant no key, and passes the pack", async () => {
  const { requests } = await recordStack(sections, features);
  const ofKind = (kind: string): readonly Json[] =>
    requests.filter(({ type }) => type.endsWith(`:${kind}`)).map((one) => one.properties as Json);
  const nameOf = (one: Json): string =>
    `${textAt(one, "metadata", "namespace")}/${textAt(one, "metadata", "name")}`;
  expect(ofKind("CronJob").map(nameOf)).toEqual(
    expect.arrayContaining([
      "hybrid-backup/claims-home",
      "hybrid-backup/claims-vps",
      "seaweedfs/backup-wiki",
      "seaweedfs/backup-tenant-alice",
    ]),
  );
  const data = ofKind("PersistentVolumeClaim").find((one) => nameOf(one) === "wiki/data");
  expect(textAt(data, "metadata", "annotations", backupMark)).toBe("application");
  const harbor = ofKind("Release").find((one) => textAt(one, "chart") === "harbor");
  expect(objectAt(harbor, "values", "persistence", "persistentVolumeClaim")).toMatchObject({
    registry: { annotations: { [backupMark]: "true" } },
  });
  const archived = ofKind("ScheduledBackup").map((one) => textAt(one, "spec", "cluster", "name"));
  expect(archived).toEqual([expect.stringContaining("harbor")]);
  expect(
    ofKind("Secret")
      .map(nameOf)
      .filter((name) => name.startsWith("tenant-")),
  ).toEqual([]);
  expect(await packViolations(sections, requests)).toEqual([]);
});
