import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { newestTalos } from "../../catalog/talosVersions";
import { stateText } from "../support/fakePulumi";
import { runHybrid } from "../support/runHybrid";

const directory = mkdtempSync(path.join(tmpdir(), "hybrid-node-image-"));
const inputs = { cluster: { talosVersion: "v1.13.9", kubernetesVersion: "v1.36.3" } };
const deployed = stateText([{ urn: "cluster", type: resourceType.hybridCluster, inputs }]);

beforeAll(() => {
  writeFileSync(path.join(directory, "Pulumi.yaml"), "name: hybrid\nruntime: nodejs\n");
  writeFileSync(path.join(directory, "package.json"), "{}");
  writeFileSync(
    path.join(directory, "Pulumi.main.yaml"),
    "encryptionsalt: v1:a\nconfig:\n  hybrid:cluster: { name: main }\n",
  );
});
afterAll(() => {
  rmSync(directory, { recursive: true });
});

it.each([
  ["a deployed cluster", { stdout: deployed }, "v1.13.9", false],
  ["a new cluster", { stdout: stateText([]) }, newestTalos, false],
  ["an unreadable state", { code: 255, stderr: "error: access denied" }, newestTalos, true],
])(
  "'hybrid node add' prints the image for %s without talosVersion",
  async (_, exported, version, warns) => {
    const { code, stdout, stderr } = await runHybrid("node add --stack main", {
      directory,
      programs: { pulumi: () => exported },
    });
    expect([code, stdout]).toEqual([0, expect.stringContaining(`/${version}/metal-`)]);
    expect(stderr.includes("the state cannot be read")).toBe(warns);
  },
);
