import { readFileSync } from "node:fs";
import { fixedInputChanges } from "../../../cli/deploy/guard/fixedInputs";
import type { ResourceState } from "../../../cli/deploy/guard/plan";
import { systemDiskError } from "../../../components/talosNode/machines/systemDisk";
import {
  fixedSettingProblems,
  fixedSettingsOf,
  fixedSettingWarnings,
} from "../../../config/deployed/changes/fixedSettings";
import type { Settings } from "../../../config/sections/settings";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { recordedFile } from "../../support/recordedState";
import { homeNode, merged, vpsNode } from "../../support/settings";

const recorded = (name: string): string => readFileSync(recordedFile("576cf37", name), "utf8");
const { resources } = (
  JSON.parse(recorded("state.json")) as {
    deployment: { resources: (ResourceState & { urn: string })[] };
  }
).deployment;
const running = parseSettings(recorded("Pulumi.prod.yaml"));
const deployed = { fixedSettings: fixedSettingsOf(running), urns: resources.map(({ urn }) => urn) };

const changed = (path: string, value: unknown): Settings =>
  merged(
    running,
    path.split(".").reduceRight((inner, key) => ({ [key]: inner }), value),
  ) as Settings;
const rejected = (settings: Settings, stack = deployed): readonly string[] =>
  fixedSettingProblems(settings, stack).map(({ path }) => path);

describe("a running cluster", () => {
  it.each([
    ["cluster.name", "other"],
    ["network.podCidr", "10.200.0.0/16"],
    ["network.serviceCidr", "10.112.0.0/12"],
    ["sites.home.proxmox.volumeDatastore", "nvme"],
    ["vault.flavor", "vault"],
    ["vault.storage.backend", "postgresql"],
    ["vault.storage.sizeGiB", 5],
    ["dns.databaseGiB", 8],
    ["dns.externalDns.ownerId", "other"],
    ["dns.versions.mariaDb", "11.4.9"],
    ["inference.volumeGiB", 50],
  ])("rejects %s: %s until its resource is destroyed", (path, value) => {
    expect(rejected(changed(path, value))).toEqual([path]);
    expect(rejected(changed(path, value), { ...deployed, urns: [] })).toEqual([]);
  });

  it.each([
    ["dns.versions.mariaDb", "11.8.1"],
    ["dns.versions.mariaDb", "11.10.1"],
    ["inference.volumeGiB", 200],
    ["inference", { hostname: undefined, volumeGiB: 10 }],
    ["nodes", [vpsNode({ name: "third", location: "ash" }), ...running.nodes]],
  ])("accepts a possible change of %s", (path, value) => {
    expect(rejected(changed(path, value))).toEqual([]);
  });

  it("rejects another location for its servers", () => {
    expect(rejected(changed("sites.vps.location", "ash"))).toEqual([
      "nodes[0].location",
      "nodes[1].location",
    ]);
  });

  it("accepts another server type beside an old order date, which then has no effect", () => {
    const orderedOn = "2026-01-03";
    const before = changed("nodes", [vpsNode({ serverType: "cpx21", orderedOn })]);
    const stack = { ...deployed, fixedSettings: fixedSettingsOf(before) };
    expect(rejected(changed("nodes", [vpsNode({ orderedOn })]), stack)).toEqual([]);
  });

  it("names the runbook for another seal", () => {
    expect(fixedSettingWarnings(running, deployed)).toEqual([]);
    expect(fixedSettingWarnings(changed("vault.unseal.by", "shamir"), deployed)).toEqual([
      expect.stringContaining("vault.md#change-the-seal"),
    ]);
  });

  it("rejects another size or datastore for the system disk of a VM", () => {
    const disks = [
      { interface: "scsi1", size: 5 },
      { interface: "scsi0", size: 128, datastoreId: "tank" },
    ];
    expect(systemDiskError(homeNode(), "tank", disks)).toBeUndefined();
    expect(systemDiskError(homeNode({ systemDiskGiB: 200 }), "tank", disks)).toContain(
      "of 128, got 200",
    );
    expect(systemDiskError(homeNode(), "nvme", disks)).toContain("diskDatastore tank");
  });
});

describe("the plan guard, on a state without the output", () => {
  const refusals = (old: string, wanted: string): readonly string[] =>
    resources.flatMap((before) => {
      const after = JSON.parse(JSON.stringify(before).replaceAll(old, wanted)) as ResourceState;
      return fixedInputChanges({
        ...before,
        name: "",
        action: "update",
        isImported: false,
        changed: [],
        before,
        after,
      });
    });

  it.each([
    ["vault.flavor", '"openbao"', '"vault"'],
    ["vault.storage.backend", '"backend":"raft"', '"backend":"postgresql"'],
    ["vault.storage.sizeGiB", '"10Gi"', '"9Gi"'],
    ["dns.databaseGiB", '"5Gi"', '"6Gi"'],
    ["dns.externalDns.ownerId", '"txtOwnerId":"', '"txtOwnerId":"new-'],
    ["dns.versions.mariaDb", "mariadb:11.8", "mariadb:11.4"],
    ["requests.storage", '"100Gi"', '"50Gi"'],
  ])("refuses a change of %s", (what, old, wanted) => {
    expect(refusals(old, wanted)).toEqual([expect.stringContaining(`${what} from`)]);
  });

  it("accepts a larger claim", () => {
    expect(refusals('"100Gi"', '"1Ti"')).toEqual([]);
  });
});
