import { manifestOf } from "../../../cli/backups/loss/manifest";
import { createClaim } from "../../../cli/backups/recovery/claims";
import { fitted } from "../../../cli/backups/recovery/offeredDisks";
import { unfitClaims } from "../../../cli/commands/restore/unfitClaims";
import { extended } from "../../../cli/stack/context";
import { featureType, fixedFeatureProblems } from "../../../config/deployed/state/features";
import type { JsonObject } from "../../../base/json";
import { closeFakes } from "../../support/fakeCluster";
import { BackupCluster } from "../backups/cluster";
import { claim, settingsWith, wiki } from "../restoreData/fixtures";

afterEach(closeFakes);

const settings = settingsWith([{ ...wiki, volumes: { "/data": 20, "/cache": 1 } }]);

function disk(id: string, storage: string, storageClassName = "proxmox"): JsonObject {
  const [namespace = "", name = ""] = id.split("/");
  return { spec: { claimRef: { namespace, name }, capacity: { storage }, storageClassName } };
}

it.each([
  [/^hybrid:apps\[0\].volumes.\/data: .* got 20. Fix: set it to 10,/, disk("wiki/data", "10244Mi")],
  [/class hcloud-volumes, got proxmox/, disk("wiki/data", "20Gi", "hcloud-volumes")],
  [/^hybrid:buckets.sizeGiB: .* set it to 50,/, disk("seaweedfs/seaweedfs", "50Gi")],
])("refuses a claim with %s", (text, volume) => {
  expect(unfitClaims(settings, [volume])).toEqual([expect.stringMatching(text)]);
});

it("accepts an equal disk, a larger one, and one without a claim", () => {
  const volumes = [
    disk("wiki/data", "20480Mi"),
    disk("wiki/cache", "10Gi"),
    disk("old/data", "1Gi"),
  ];
  expect(unfitClaims(settings, volumes)).toEqual([]);
});

it("creates a lost claim with the raised size of the stack file", async () => {
  const cluster = await BackupCluster.start({});
  const former = {
    ...claim("wiki/data"),
    spec: { storageClassName: "proxmox", resources: { requests: { storage: "1Gi" } } },
  };
  const lost = {
    ...manifestOf(former, "persistentvolumeclaims"),
    volume: "",
    node: "",
    isReplica: false,
  };
  await createClaim(
    extended(cluster.context(), { identity: undefined, archiveKey: undefined, settings }),
    lost,
    false,
  );
  expect(cluster.api.objects.get(lost.path)).toHaveProperty(
    "spec.resources.requests.storage",
    "20Gi",
  );
});

it("lets the size of a feature fall only once its cluster is lost", () => {
  const own = `urn:pulumi:main::hybrid::${featureType("buckets")}`;
  const problems = (...more: string[]) =>
    fixedFeatureProblems(settings, {
      fixedSettings: { "buckets.sizeGiB": 500 },
      urns: [`${own}::buckets`, ...more],
    });
  expect(problems()).toEqual([]);
  expect(problems(`${own}$kubernetes:core/v1:PersistentVolumeClaim::data`)).toHaveLength(1);
});

it.each([
  ["20Gi", "10Gi"],
  ["5Gi", "5Gi"],
])("creates a saved claim of %s with %s on a disk of 10Gi", (saved, storage) => {
  const former = { ...claim("shop/files"), spec: { resources: { requests: { storage: saved } } } };
  const { object } = fitted(manifestOf(former, "persistentvolumeclaims"), [
    disk("shop/files", "10Gi"),
  ]);
  expect(object).toMatchObject({ spec: { resources: { requests: { storage } } } });
});
