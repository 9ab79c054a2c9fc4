import { podTemplates } from "../../../platform/backups/components/claims/search";
import { serverLabelsAt } from "../../../platform/backups/components/client";
import {
  backupMark,
  databaseLabel,
  skippedNamespaces,
} from "../../../platform/backups/model/claimBackups";
import { inventoryOf } from "../../../platform/backups/model/inventory";
import { type Json, type JsonObject, objectAt, textAt } from "../../../base/json";
import type { Settings } from "../../../config/sections/settings";
import { validate } from "../../../platform/settings/validate";
import { features } from "../../../platform/features";
import { packViolations } from "../../features/packViolations";
import { CiliumPolicies } from "../../support/ciliumPolicies";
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

it("the preview names the second volume of the buckets", () => {
  const summaryOf = (written: Sections) =>
    settingsOf(written)
      .features?.find(({ key }) => key === "buckets")
      ?.plan.summary?.join();
  expect(summaryOf(sections)).toContain("a second volume of 100 GiB");
  expect(summaryOf(without)).not.toContain("second volume");
});

/** A tenant can open a shell in the pod that backs up its claim. */
function expectOnlyNeededFlows(objects: readonly JsonObject[]): void {
  const network = new CiliumPolicies(objects.filter((one) => "kind" in one));
  const { labels } = podTemplates("home").user.metadata;
  const reached = (namespace: string): readonly string[] =>
    [
      { namespace: "hybrid-backup", labels: serverLabelsAt("home"), port: 8000 },
      { namespace: "tenant-alice", labels: { [databaseLabel]: "db" }, port: 5432 },
      { namespace: "from-git", labels: { [databaseLabel]: "db" }, port: 5432 },
    ]
      .filter((server) => network.connects({ namespace, labels }, server, server.port))
      .map((server) => server.namespace);
  expect(reached("tenant-alice")).toEqual(["hybrid-backup", "tenant-alice"]);
  expect(reached("from-git")).toEqual(["hybrid-backup", "from-git"]);
}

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
  // A restore sets the parts of an application back to one time.
  const [ofVolumes, ofBucket] = ["wiki/backup", "seaweedfs/backup-wiki"].map((name) =>
    textAt(
      ofKind("CronJob").find((one) => nameOf(one) === name),
      "spec",
      "schedule",
    ),
  );
  expect(ofBucket).toBe(ofVolumes);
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
  expectOnlyNeededFlows(requests.map(({ properties }) => properties));
  expect(await packViolations(sections, requests)).toEqual([]);
});
