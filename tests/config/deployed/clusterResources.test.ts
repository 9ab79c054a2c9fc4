import { clusterResources } from "../../../config/deployed/state/clusterResources";
import { deployedStackOf } from "../../../config/deployed/changes/deployedSettings";
import { resourceType } from "../../../base/pulumi/resourceTypes";

const { hybridCluster, talosNode, configurationApply, server, release } = resourceType;
const vault = "hybrid:secrets:Vault";

const resource = (types: readonly string[], name: string, outputs = {}) =>
  [`urn:pulumi:s::p::${types.join("$")}::${name}`, { type: types.at(-1) ?? "", outputs }] as const;

const cluster = (component: string, name: string, node: string) => [
  resource([hybridCluster], component),
  resource([hybridCluster, talosNode], node),
  resource([hybridCluster, talosNode, server], node),
  resource([hybridCluster, talosNode, configurationApply], node, {
    machineConfigurationInput: `cluster:\n    clusterName: ${name}\n`,
  }),
  resource([vault], `${component}-vault`),
  resource([vault, release], `${component}-vault-members`),
];

const [first, second] = [cluster("a", "one", "vps"), cluster("a-b", "two", "vps-0")];

it("gives each cluster of a state its own resources, although the names start alike", () => {
  const state = Object.fromEntries([...first, ...second]);
  expect(clusterResources(state, "one", ["a", "a-vault"], 2)).toEqual(Object.fromEntries(first));
  expect(clusterResources(state, "two", ["a-b", "a-b-vault"], 1)).toEqual(
    Object.fromEntries(second),
  );
});

it("tells a second cluster from a renamed one", () => {
  const state = Object.fromEntries(first);
  expect(clusterResources(state, "two", ["b"], 2)).toEqual({});
  expect(clusterResources(state, "two", ["b"], 1)).toEqual(state);
});

it("reads the name of a cluster from its nodes, not from its component", () => {
  expect(deployedStackOf(Object.fromEntries(first)).fixedSettings["cluster.name"]).toBe("one");
});
