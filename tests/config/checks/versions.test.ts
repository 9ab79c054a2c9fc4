import { versions } from "../../../config/checks/nodes/versions";
import { isExactVersion } from "../../../base/render/chartVersion";
import { isOlder, minorDistance, minorOf, versionIn } from "../../../base/versions";
import { versionObstacle } from "../../../catalog/talosVersions";
import { settings } from "../../support/settings";

it.each([
  ["3.99.0", "3.259.0", true],
  ["v3.259.0", "3.259.0", false],
  ["3.14", "3.14.0", false],
  ["3.260.1", "3.259.9", false],
  ["3.259.0", "4.0.0", true],
  ["3.259.0-alpha.1+dirty", "3.259.0", false],
  ["2026.09.1", "2026.10.0", true],
  ["", "1.0", true],
])("version %s is older than %s: %s", (version, other, expected) => {
  expect(isOlder(version, other)).toBe(expected);
});

it.each([
  ["Client:\n\tTag: v1.13.9\n", "1.13.9"],
  ["k8s client for x86_64, Ver 11.8.3-MariaDB", "11.8.3"],
  ["command not found: 127", undefined],
])("finds the version in the output %j", (text, version) => {
  expect(versionIn(text)).toBe(version);
});

it("counts minor versions, with or without v, patch and suffix", () => {
  expect(["v1.13.9", "1.13.9", "1.13", "v1.13.0-beta.1"].map(minorOf)).toEqual(
    Array(4).fill("1.13"),
  );
  expect(minorDistance("v1.9.5", "1.13")).toBe(4);
  expect(minorDistance("11.4.2", "10.11.8")).toBeLessThan(0);
});

it("takes a tag without a version for neither an upgrade nor a downgrade", () => {
  expect(versionObstacle("v1.13.9", "latest")).toBeUndefined();
  expect(versionObstacle("latest", "v1.13.9")).toBeUndefined();
});

it("tells exact chart versions from ranges", () => {
  const exact = ["1.2.3", "v1.2.3", "=1.2.3", "1.2.3-rc.1+build.5", "2026.01.5"];
  const ranges = [
    "1.2",
    "1.2.x",
    "^1.2.3",
    "~1.2.3",
    ">=1.2.3",
    "1.2.3 - 2.0.0",
    "*",
    "",
    undefined,
  ];
  expect([...exact, ...ranges].filter(isExactVersion)).toEqual(exact);
});

it("advises no jump of Kubernetes for a Talos that needs a newer one", () => {
  const cluster = { talosVersion: "v1.14.6", kubernetesVersion: "v1.32.9" };
  expect(versions(settings({ cluster }))[0]?.fix).toMatch(/talosVersion v1\.13\./);
});
