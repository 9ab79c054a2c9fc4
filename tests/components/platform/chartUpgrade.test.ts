import { skippedVersionError } from "../../../components/shared/helm/chartUpgrade";

it.each([
  ["1.20.2", "1.20.5", false],
  ["v1.9.3", "v1.10.0", false],
  ["v1.9.3", "v1.11.0", true],
  ["1.3.0", "2.0.1", false],
  ["1.3.0", "2.1.0", true],
  ["1.21.0", "1.20.5", false],
])("from %s to %s skips a minor version: %s", (installed, version, skips) => {
  expect(skippedVersionError({ name: "cilium", version }, installed) !== undefined).toBe(skips);
});
