import * as pulumi from "@pulumi/pulumi";
import {
  type ClusterSettings,
  GpuInference,
  HybridCluster,
  type MockedResource,
  setMocks,
  TalosNode,
  Vault,
  type WorkerArgs,
} from "../../api";
import { allSecretKeys } from "../../config/names/coreSecrets";
import { guardRun } from "../../config/problems/refusal";
import { settingsInput } from "../support/settings";

jest.mock("../../config/problems/refusal", () => {
  const actual = jest.requireActual<{ guardRun: typeof guardRun }>("../../config/problems/refusal");
  return { ...actual, guardRun: jest.fn(actual.guardRun) };
});

const secrets = Object.fromEntries(allSecretKeys.map((key) => [key, key]));
const whole = settingsInput() as ClusterSettings;
const nodeNamed = (name: string) =>
  whole.nodes.find((node) => node.name === name) as WorkerArgs["node"];
const [gpu, member] = [nodeNamed("talos-pve-gpu-0"), nodeNamed("talos-pve-worker-0")];

const clusterWithout = (node: object): HybridCluster =>
  new HybridCluster("hybrid", {
    settings: { ...whole, nodes: whole.nodes.filter((other) => other !== node) },
    secrets,
  });

function addInference(cluster: HybridCluster): void {
  new GpuInference("inference", { cluster, vault: new Vault("vault", { cluster }) });
}

async function resourcesOf(program: () => void): Promise<readonly MockedResource[]> {
  const run = await setMocks();
  program();
  return run.resources();
}

const idsOf = (resources: readonly MockedResource[]): readonly string[] =>
  resources.map(({ type, name }) => `${type} ${name}`).toSorted();

beforeEach(() => jest.spyOn(pulumi.log, "warn").mockResolvedValue());

it("gives GpuInference the GPU of a TalosNode, in either order", async () => {
  const listed = await resourcesOf(() => {
    addInference(clusterWithout({}));
  });
  const nodeFirst = await resourcesOf(() => {
    const cluster = clusterWithout(gpu);
    new TalosNode(gpu.name, { cluster, node: gpu });
    addInference(cluster);
  });
  const nodeLast = await resourcesOf(() => {
    const cluster = clusterWithout(gpu);
    addInference(cluster);
    new TalosNode(gpu.name, { cluster, node: gpu });
  });
  expect(idsOf(nodeFirst)).toEqual(idsOf(listed));
  expect(idsOf(nodeLast)).toEqual(idsOf(listed));
});

it("changes no other resource by adding a TalosNode", async () => {
  const extra = { ...member, name: "extra", address: "10.2.2.9", vmId: 2209, localPathGiB: 0 };
  // The mocks number their resources, and each run has its own keys.
  const stable = /Release|StorageClass|Firewall|Gateway|ConfigMap|ClusterStorage|HybridCluster/;
  const inputsOf = (resources: readonly MockedResource[]) =>
    Object.fromEntries(
      resources
        .filter(({ type }) => stable.test(type))
        .map(({ type, name, inputs }) => [`${type} ${name}`, inputs]),
    );
  const before = await resourcesOf(() => void clusterWithout({}));
  const after = await resourcesOf(() => {
    new TalosNode("extra", { cluster: clusterWithout({}), node: extra });
  });
  expect(idsOf(after).filter((id) => !id.endsWith(" extra"))).toEqual(idsOf(before));
  expect(inputsOf(after)).toEqual(inputsOf(before));
});

it("refuses the member of a quorum as a TalosNode with that reason", async () => {
  await setMocks();
  expect(() => clusterWithout(member)).toThrow(
    /only a node in settings\.nodes can be a member of a quorum\n +fix: in the settings, move the node of a TalosNode into settings\.nodes/,
  );
});

it("makes the resources wait for the check that no node has a GPU", async () => {
  const errors: string[] = [];
  // Under mocks, each waiting resource would report the error once more.
  jest.mocked(guardRun).mockImplementation((check) => {
    check.catch((error: unknown) => errors.push(String(error)));
    return check.catch(() => undefined as never);
  });
  await resourcesOf(() => void clusterWithout(gpu));
  expect(errors).toEqual([
    expect.stringMatching(/expected a node with a GPU .*\n +fix: add a home worker with 'gpu', or/),
  ]);
});
