import { resourceType } from "../../../base/pulumi/resourceTypes";
import { newestTalos, previousTalos } from "../../../catalog/talosVersions";
import { withDeployedVersions } from "../../../config/deployed/state/versions";
import { validate } from "../../../platform/settings/validate";
import { settingsInput } from "../../support/settings";

const deployed = { talosVersion: "v1.13.9", kubernetesVersion: "v1.36.3" };
const state = [{ type: resourceType.hybridCluster, inputs: { cluster: deployed } }];

it.each([
  [undefined, newestTalos],
  ["v1.33.0", newestTalos],
  ["v1.32.9", previousTalos],
  ["1.31.14", previousTalos],
])("gives a new cluster with Kubernetes %s the Talos %s", (kubernetesVersion, talosVersion) => {
  const cluster = kubernetesVersion === undefined ? {} : { kubernetesVersion };
  expect(validate(settingsInput({ cluster })).settings?.cluster.talosVersion).toBe(talosVersion);
});

// In a deployed cluster, null hides the version of the state.
it.each(["v1.32.9", "v1.36.8"])(
  "refuses null as the Talos for Kubernetes %s",
  (kubernetesVersion) => {
    const { problems } = validate(
      settingsInput({ cluster: { talosVersion: null, kubernetesVersion } }),
    );
    expect(problems.map(({ path }) => path)).toEqual(["cluster.talosVersion"]);
  },
);

it.each([
  ["a deployed cluster", {}, state, deployed, 0],
  [
    "a named version",
    { talosVersion: newestTalos },
    state,
    { ...deployed, talosVersion: newestTalos },
    0,
  ],
  ["a new cluster", {}, [], {}, 0],
  ["an unreadable state", {}, undefined, { talosVersion: previousTalos }, 1],
  [
    "a named version without a state",
    { talosVersion: newestTalos },
    undefined,
    { talosVersion: newestTalos },
    0,
  ],
])("completes the versions for %s", (_, cluster, resources, expected, warnings) => {
  const warn = jest.fn();
  expect(withDeployedVersions(cluster, "main", () => resources, warn)).toEqual(expected);
  expect(warn).toHaveBeenCalledTimes(warnings);
});
