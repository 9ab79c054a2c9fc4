import { statusThrough } from "../../../cli/health/status/clusterStatus";
import { exitCodeOfReport, subjectsOf } from "../../../cli/health/status/report";
import { allowanceLabel } from "../../../config/model/storage/allowanceQuota";
import type { Settings } from "../../../config/sections/settings";
import { prodNodes, settings } from "../../support/settings";
import { ago, conditions, StatusCluster } from "../../support/statusCluster";

/* tests/drills/tests/clusters/allowances.test.ts gets the events of a StatefulSet and of an ephemeral volume from Kubernetes. */

const stack: Settings = { ...settings(), hetznerVolumes: { team: { count: 1, totalGiB: 10 } } };
const forbidden = 'persistentvolumeclaims "data" is forbidden:';
const exceeded = (storageClass = "hcloud-volumes"): string =>
  `${forbidden} exceeded quota: hybrid.hetzner-volumes, requested: ${storageClass}.storageclass.storage.k8s.io/persistentvolumeclaims=1`;
const withoutQuota = `${forbidden} insufficient quota to consume: hcloud-volumes.storageclass.storage.k8s.io/requests.storage`;

async function reportOf(change: (api: StatusCluster) => void) {
  const api = new StatusCluster(stack);
  api.set("namespaces", "team");
  change(api);
  const { report } = await statusThrough(api, { stack: "main", settings: stack });
  const problems = subjectsOf(report).flatMap((subject) => subject.problems);
  const notes = report.notes.filter(({ kind }) => kind === "allowance");
  return { report, notes, advice: problems.map(({ next }) => next) };
}

it.each([
  [
    `PersistentVolumeClaim/team/data dry-run failed: ${exceeded()}`,
    "of hybrid:hetznerVolumes.team,",
  ],
  [`PersistentVolumeClaim/team/data: ${exceeded("xfs")}`, "of hybrid:hetznerVolumes.team/xfs,"],
  [`Helm install failed: ${exceeded()}`, "of the claim's namespace in hybrid:hetznerVolumes,"],
  [withoutQuota, "--refresh, which creates the missing quota of hybrid:hetznerVolumes"],
  [`${forbidden} exceeded quota: mine`, "describe kustomization"],
])("advises for the condition '%s' of Flux", async (message, expected) => {
  const { advice } = await reportOf((api) => {
    api.set("kustomizations", "flux-system/apps", conditions("Ready", "False", { message }));
  });
  expect(advice).toEqual([expect.stringContaining(expected)]);
});

describe("the event of an unknown operator", () => {
  const warn = (api: StatusCluster): void => {
    const involvedObject = { kind: "Kafka", name: "queue" };
    api.set("warnings", "team/queue", {
      involvedObject,
      message: exceeded(),
      lastTimestamp: ago(60),
    });
  };

  it.each([
    ["is missing", undefined, 1],
    ["was not changed since", ago(3_600), 1],
    ["was created since", ago(10), 0],
  ])("with a claim that %s", async (_, creationTimestamp, count) => {
    const { report, notes } = await reportOf((api) => {
      warn(api);
      if (creationTimestamp) api.set("claims", "team/data", { metadata: { creationTimestamp } });
    });
    const texts = notes.map(({ name, text, next }) => `${name}: ${text}. ${next}`);
    expect(texts).toEqual(
      Array.from({ length: count }, (): unknown =>
        expect.stringMatching(/^team: Kafka queue: .* hybrid:hetznerVolumes\.team,/),
      ),
    );
    expect(exitCodeOfReport(report)).toBe(0);
  });
});

it.each([
  ["hcloud-volumes", "set hybrid:hetznerVolumes.team to { count: 2, totalGiB: 20 }"],
  ["proxmox", "describe clusters.postgresql.cnpg.io db"],
])("advises for a database of the class %s that lacks a claim", async (storageClass, expected) => {
  const { advice } = await reportOf((api) => {
    api.run("team/db", "postgres:17", prodNodes.homeGpu0.name, "Cluster");
    api.set("databases", "team/db", {
      spec: { instances: 2, storage: { storageClass, size: "10Gi" } },
    });
    api.set("claims", "team/db-1", {
      metadata: { labels: { "cnpg.io/cluster": "db" } },
      spec: { storageClassName: storageClass, resources: { requests: { storage: "10Gi" } } },
    });
  });
  expect(advice).toContainEqual(expect.stringContaining(expected));
});

it("names the allowances that a restore has left raised", async () => {
  expect((await reportOf(() => undefined)).notes).toEqual([]);
  const { notes } = await reportOf((api) => {
    api.set("namespaces", "team", { metadata: { labels: { [allowanceLabel]: "true" } } });
  });
  expect(notes.map(({ text, next }) => `${text}. ${next}`)).toEqual([
    expect.stringMatching(/a restore has lifted .* hybrid up/),
  ]);
});
