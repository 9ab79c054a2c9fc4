import { defaultVersions } from "../../../catalog/images";
import { requireTalosctl } from "../../../cli/deploy/nodes/talosctlVersion";
import { extended } from "../../../cli/stack/context";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { closeFakeNodes, FakeNodes } from "./fakeNodes";

let fake: FakeNodes;

beforeAll(async () => {
  fake = await FakeNodes.start({ cluster: { talosVersion: "v1.13.9" } });
});

afterAll(closeFakeNodes);

it.each(["v1.13.9", defaultVersions.talos, "v1.13.100", "v1.20.0"])(
  "accepts talosctl %s",
  async (version) => {
    fake.talosctlVersion = version;
    await expect(requireTalosctl(await fake.open())).resolves.toBeUndefined();
  },
);

it.each(["upgrade --yes", "replace-node worker --yes"])(
  "%s refuses an older talosctl before any other step",
  async (line) => {
    fake.talosctlVersion = "v1.13.8";
    const { stderr } = await fake.hybrid(line);
    expect(stderr).toContain("talosctl: expected v1.13.9 or newer, got v1.13.8. Fix: ");
    expect([fake.actions, fake.cluster.changes]).toEqual([[], []]);
  },
);

it("demands the talosctl of the deployed minor version", async () => {
  const inputs = { cluster: { talosVersion: "v1.14.2", kubernetesVersion: "v1.36.8" } };
  const resources = [{ urn: "cluster", type: resourceType.hybridCluster, inputs }];
  const context = extended(await fake.open(), { resources });
  fake.talosctlVersion = "v1.13.14";
  await expect(requireTalosctl(context)).rejects.toThrow(
    "expected v1.14.6 or newer, got v1.13.14. Fix: rm -f .tools/bin/talosctl && ",
  );
  fake.talosctlVersion = "v1.14.6";
  await expect(requireTalosctl(context)).resolves.toBeUndefined();
});
