import { images } from "../../../catalog/images";
import { applyOverrides } from "../../../cli/deploy/guard/overrides";
import type { Plan } from "../../../cli/deploy/guard/plan";
import { planCost } from "../../../cli/deploy/guard/prices";
import { summary } from "../../../cli/deploy/guard/summary";
import {
  downgradeWarnings,
  versionChanges,
  versionLines,
} from "../../../cli/deploy/preview/versionChanges";
import { knativePodSpec } from "../../../platform/apps/components/knativePod";
import { cronJobSpec, deploymentSpec } from "../../../platform/apps/components/pod";
import { resolveApp } from "../../../platform/apps/model/resolve";
import { imageVersion } from "../../../platform/apps/images/version";

const urn = "urn:pulumi:prod::hybrid::hybrid:app:App$kubernetes:apps/v1:Deployment::app-server";
const appOf = (own: object) => resolveApp({ name: "app", ...own }, {}).app;
const state = (spec: object, name = "app") => ({
  inputs: { metadata: { name, namespace: "app" }, spec },
});
const deployment = (own: object) => state(deploymentSpec(appOf(own), {}));
const changes = (before: object, after: object) =>
  versionChanges([{ urn, before: deployment(before), after: deployment(after) }]);
const digest = (digit: string): string => `@sha256:${digit.repeat(64)}`;

it.each([
  [
    { use: "gitea", version: "1.27.3" },
    { use: "gitea", version: "1.28.0" },
    ["app 1.27.3 → 1.28.0"],
  ],
  [{ use: "immich", version: "3.1.0" }, { use: "immich", version: "3.2.0" }, ["app 3.1.0 → 3.2.0"]],
  [{ image: "a:1.10" }, { image: "example.org/a:1.9" }, ["app 1.10 → 1.9, a downgrade"]],
  [{ image: "a:1.27.3" }, { image: "a:1.27" }, ["app 1.27.3 → 1.27"]],
  [{ image: "a:git-9999999" }, { image: "a:git-1111111" }, ["app git-9999999 → git-1111111"]],
  [{ image: "nginx:9" }, { image: "caddy:2" }, ["app nginx:9 → caddy:2"]],
  [
    { image: `a:1${digest("1")}` },
    { image: `a:1${digest("2")}` },
    [`app a:1${digest("1")} → a:1${digest("2")}`],
  ],
  [{ image: "a:1" }, { image: "a:1", memoryMiB: 512 }, []],
  [
    {
      image: "a:1",
      containers: [{ name: "db", image: "postgres:17", sidecar: true, memoryMiB: 64 }],
    },
    {
      image: "a:1",
      containers: [{ name: "db", image: "postgres:16", sidecar: true, memoryMiB: 64 }],
    },
    ["app (container db) 17 → 16, a downgrade"],
  ],
])("shows the change from %j to %j", (before, after, lines) => {
  expect(versionLines(changes(before, after))).toEqual(lines);
});

it("shows a pin that a release has moved", () => {
  const pinned = imageVersion(appOf({ use: "gitea" }).image);
  expect(changes({ use: "gitea", version: "1.0.0" }, { use: "gitea" })).toEqual([
    { app: "app", from: "1.0.0", to: pinned, isDowngrade: false },
  ]);
});

it("warns only of a downgrade", () => {
  const [old, next] = ["1.20.0", "1.27.3"].map((version) => ({ use: "gitea", version })) as [
    object,
    object,
  ];
  expect(downgradeWarnings(changes(old, next))).toEqual([]);
  expect(downgradeWarnings(changes(next, old))).toEqual([
    expect.stringMatching(/^app 1.27.3 → 1.20.0 is a downgrade.*Fix: unless 1.27.3 .* keep it/),
  ]);
});

it("follows an application to another kind of workload", () => {
  const app = appOf({ image: "a:2", port: 80 });
  const removed = { urn, before: deployment({ image: "a:1" }) };
  for (const after of [
    state({ template: { spec: knativePodSpec(app) } }, "app-server"),
    state(cronJobSpec({ ...app, schedule: "0 3 * * *" }, {})),
  ]) {
    expect(versionLines(versionChanges([{ urn, after }, removed]))).toEqual(["app 1 → 2"]);
  }
});

it("leaves out new and removed applications, backup jobs and the containers of the platform", () => {
  const job = (image: string) => state(deploymentSpec(appOf({ image }), {}), "backup");
  const after = deployment({ image: "a:1", cache: "valkey" });
  const before = JSON.parse(
    JSON.stringify(after).replace(images.valkey, "valkey:1"),
  ) as typeof after;
  for (const step of [
    { after },
    { before },
    { before, after },
    { before: job("a:1"), after: job("a:2") },
  ]) {
    expect(versionChanges([{ urn, ...step }])).toEqual([]);
  }
});

it("is in the summary of the plan guard", () => {
  const [before, after] = ["a:1", "a:2"].map((image) => deployment({ image }));
  const step = { urn, name: "app-server", type: "Deployment", action: "update", changed: [] };
  const plan = { stack: "prod", resources: [{ ...step, before, after }] } as unknown as Plan;
  const today = "2026-01-01";
  const verdict = applyOverrides([], [], today);
  expect(
    summary({
      plan,
      verdict,
      cost: planCost({ ...plan, resources: [] }, today),
      clusters: [],
      today,
    }),
  ).toContain("### Versions\n\n- `app 1 → 2`\n");
});
