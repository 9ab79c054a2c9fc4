import { readFileSync } from "node:fs";
import { defaultVersions } from "../../../catalog/images";
import { readEvents } from "../../../cli/deploy/preview/events";
import { previewReport } from "../../../cli/deploy/preview/report";
import { talosSupportLines } from "../../../cli/deploy/preview/talosSupport";
import { resourceType } from "../../../config/base/pulumi/resourceTypes";
import { root } from "../../../config/base/root";
import { validate } from "../../../config/validate";
import { newestTalos, versionObstacle } from "../../../config/base/versions";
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
  expect(plan).toMatch(/1\.13 gets no security updates[^]*never run[^]*no way back/);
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

it("is absent for a supported Talos, and from a plan without a change", () => {
  expect(planOf({ ...expired, talosVersion: newestTalos })).not.toContain("security updates");
  expect(planOf(expired, "same")).toBe("main: no changes");
});

it.each([
  ["init", undefined],
  ["up-first", { stack: "main", hasVps: false }],
])("is in the screen %s", (name, running) => {
  const screen = readFileSync(`${root}/tests/screens/${name}.txt`, "utf8");
  expect(screen).toContain(talosSupportLines(expired, running).join("\n"));
});
