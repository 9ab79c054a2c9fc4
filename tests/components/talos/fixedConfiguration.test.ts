import { stringify } from "yaml";
import { fixedSettingChange } from "../../../components/talosNode/machineConfig/fixedConfiguration";

interface Values {
  readonly podCidr?: string;
  readonly kubernetes?: string;
  readonly talos?: string;
  readonly localPathGiB?: number;
}

/** Inputs of a node's configuration, as the program writes them. */
const inputsWith = ({
  podCidr = "10.244.0.0/16",
  kubernetes = "v1.35.2",
  talos = "v1.13.9",
  localPathGiB,
}: Values = {}) => ({
  machineConfigurationInput: stringify({
    cluster: { clusterName: "hybrid", network: { podSubnets: ["10.0.0.0/8"] } },
    machine: { kubelet: { image: `ghcr.io/siderolabs/kubelet:${kubernetes}` } },
  }),
  configPatches: [
    stringify({ cluster: { network: { podSubnets: [podCidr] } } }),
    stringify({ machine: { install: { image: `factory.talos.dev/installer/abc:${talos}` } } }),
    ...(localPathGiB === undefined
      ? []
      : [
          stringify({
            kind: "UserVolumeConfig",
            name: "local-path",
            provisioning: { maxSize: `${localPathGiB}GiB` },
          }),
        ]),
  ],
});

const changeTo = (values: Values): string | undefined =>
  fixedSettingChange("node-0", inputsWith(), inputsWith(values));

it.each<[string, Values]>([
  ["no change", {}],
  ["a patch release of Kubernetes", { kubernetes: "v1.35.3" }],
])("accepts %s", (_, values) => {
  expect(changeTo(values)).toBeUndefined();
});

it.each<[string, Values, string]>([
  [
    "another pod network",
    { podCidr: "10.200.0.0/16" },
    "Fix: pulumi config set --path hybrid:network.podCidr 10.244.0.0/16",
  ],
  ["an older minor version", { kubernetes: "v1.34.9" }, "cannot go back to an older minor version"],
  [
    "the next minor version of Kubernetes",
    { kubernetes: "v1.36.3" },
    "Fix: hybrid upgrade --stack",
  ],
  ["a patch release of Talos", { talos: "v1.13.10" }, "Fix: hybrid upgrade --stack"],
  ["a skipped minor version", { kubernetes: "v1.37.0" }, "upgrade one minor version at a time"],
  ["local volumes on a node without them", { localPathGiB: 40 }, "got 40 for 0"],
])("rejects %s", (_, values, message) => {
  expect(changeTo(values)).toContain(message);
});

it("accepts new versions in an upgrade, but no other network", () => {
  const upgradeTo = (values: Values): string | undefined =>
    fixedSettingChange("node-0", inputsWith(), inputsWith(values), true);
  expect(upgradeTo({ talos: "v1.13.10", kubernetes: "v1.36.3" })).toBeUndefined();
  expect(upgradeTo({ podCidr: "10.200.0.0/16" })).toContain("cannot change");
});

it("rejects the old version on a node whose API server is already upgraded", () => {
  const withApiServer = (version: string) => {
    const patch = stringify({ cluster: { apiServer: { image: `kube-apiserver:${version}` } } });
    return { ...inputsWith(), configPatches: [...inputsWith().configPatches, patch] };
  };
  expect(
    fixedSettingChange("node-0", withApiServer("v1.36.3"), withApiServer("v1.35.2")),
  ).toContain("cannot go back");
});

function changeBy(patch: object): string | undefined {
  const old = inputsWith({ localPathGiB: 20 });
  const configPatches = [...old.configPatches, stringify(patch)];
  return fixedSettingChange("node-0", old, { ...old, configPatches }, true);
}

it("accepts a second user volume", () => {
  const provisioning = { maxSize: "500GiB" };
  expect(changeBy({ kind: "UserVolumeConfig", name: "media", provisioning })).toBeUndefined();
});

it("rejects encryption for a running node, also in an upgrade", () => {
  const encryption = { provider: "luks2", keys: [{ slot: 0, nodeID: {} }] };
  expect(changeBy({ kind: "VolumeConfig", name: "EPHEMERAL", encryption })).toContain(
    "node-0 has plain volumes (EPHEMERAL), got encryption",
  );
});
