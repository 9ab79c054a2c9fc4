import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { defaultVersions } from "../../catalog/images";
import { ensureSnapshot } from "../../cli/deploy/up/snapshot";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { stateText } from "../support/fakePulumi";
import { fakeMachine, hetznerAt } from "../support/runHybrid";
import { settings } from "../support/settings";
import { upContext } from "../support/upContext";

const directory = mkdtempSync(path.join(tmpdir(), "hybrid-snapshot-"));
let asked: string;
/** A project that has every snapshot, and nothing of the uploader. */
const hetzner = createServer(({ url = "" }, response) => {
  const version = /version=([^,]+)/.exec(decodeURIComponent(url))?.[1];
  asked = version ?? asked;
  response.end(JSON.stringify({ images: version ? [{ id: 1 }] : [], servers: [], ssh_keys: [] }));
});
beforeAll(() => once(hetzner.listen(0, "127.0.0.1"), "listening"));
afterAll(() => {
  hetzner.close().closeAllConnections();
  rmSync(directory, { recursive: true });
});

const inputs = { cluster: { talosVersion: "v1.13.9", kubernetesVersion: "v1.36.8" } };
const state = [{ urn: "cluster", type: resourceType.hybridCluster, inputs }];

it.each([
  ["a new cluster", "", [], defaultVersions.talos],
  ["a deployed cluster whose stack file names no version", "", state, "v1.13.9"],
  ["an upgrade", `, talosVersion: ${defaultVersions.talos}`, state, defaultVersions.talos],
])("looks for the snapshot that the program plans for %s", async (_, key, resources, version) => {
  const text = `config:\n  hybrid:cluster: { name: main${key} }\n`;
  writeFileSync(path.join(directory, "Pulumi.main.yaml"), text);
  const hetznerUrl = `http://127.0.0.1:${(hetzner.address() as AddressInfo).port}`;
  const machine = fakeMachine({ programs: { pulumi: () => ({ stdout: stateText(resources) }) } });
  const parts = { directory, settings: settings(), hetzner: hetznerAt(hetznerUrl, "token") };
  await ensureSnapshot(upContext(parts, machine));
  expect(asked).toBe(version);
});
