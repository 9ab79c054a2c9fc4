import { defaultVersions } from "../../../catalog/images";
import { readEvents } from "../../../cli/deploy/preview/events";
import { previewReport } from "../../../cli/deploy/preview/report";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { validate } from "../../../platform/settings/validate";
import { newestTalos, versionObstacle } from "../../../catalog/talosVersions";
import { settings, settingsInput } from "../../support/settings";

const expired = { talosVersion: "v1.13.9", kubernetesVersion: defaultVersions.kubernetes };

/** The plan of a deployed cluster whose stack file names no version. */
function planOf(cluster: object, operation = "update"): string {
  const events = [
    ["same", resourceType.hybridCluster],
    [operation, "kubernetes:core/v1:ConfigMap"],
  ].map(([op, type]) => {
    const metadata = {
      op,
      type,
      urn: `urn:pulumi:main::hybrid::${type}::a`,
      new: { type, inputs: { cluster } },
    };
    return JSON.stringify({ resourcePreEvent: { metadata } });
  });
  return previewReport("main", readEvents(events.join("\n")), {}, [], settings());
}

it("names the end of the updates, the risks, and a version that the checks and the upgrade accept", () => {
  const plan = planOf(expired);
  expect(plan).toMatch(/1\.13 gets no security updates[^]*no way back/);
  expect(plan).toMatch(/'hybrid up --stack main'[^]*'hybrid upgrade --stack main'/);
  const [, talosVersion = ""] = /'talosVersion: (\S+)'/.exec(plan) ?? [];
  expect(validate(settingsInput({ cluster: { talosVersion } })).problems).toEqual([]);
  expect(versionObstacle(expired.talosVersion, talosVersion)).toBeUndefined();
});

it("asks for a newer Kubernetes first if the newest Talos needs it", () => {
  expect(planOf({ ...expired, kubernetesVersion: "v1.32.9" })).toContain(
    "Kubernetes to 1.33, then",
  );
});

it("names a Kubernetes that Cilium is not tested with", () => {
  const isNamed = (kubernetesVersion: string): boolean =>
    planOf({ ...expired, kubernetesVersion }).includes("is not tested with Kubernetes");
  expect(["v1.31.14", "v1.32.9", "v1.33.0"].map(isNamed)).toEqual([true, true, false]);
});

it("is absent for a supported Talos, and from a plan without a change", () => {
  expect(planOf({ ...expired, talosVersion: newestTalos })).not.toContain("security updates");
  expect(planOf(expired, "same")).toBe("main: no changes");
});

it.each([
  [
    "v1.33.9",
    [
      "Kubernetes 1.33 gets no security updates: they ended on 2026-06-28 (docs/operate/operations.md#upgrade-talos-and-kubernetes)",
    ],
  ],
  [
    "v1.34.3",
    [
      "Kubernetes 1.34 gets no security updates: they ended on 2026-10-27 (docs/operate/operations.md#upgrade-talos-and-kubernetes)",
    ],
  ],
  ["v1.35.4", []],
])("names the end of the updates of Kubernetes %s in one line", (kubernetesVersion, lines) => {
  const plan = planOf({ talosVersion: newestTalos, kubernetesVersion });
  expect(plan.split("\n").filter((line) => line.includes("security updates"))).toEqual(lines);
});

it("is absent for the defaults", () => {
  expect(planOf(settings().cluster)).not.toContain("security updates");
});
