import { nodeDocuments } from "../../../components/talosNode/machineConfig/machineDocuments";
import { withDeployedTimeSource } from "../../../components/talosNode/machineConfig/time";
import { type Json, valueAt } from "../../../base/json";
import { newestTalos, previousTalos } from "../../../catalog/talosVersions";
import { clusterMtu } from "../../../config/model/network/mtuChain";
import type { Site } from "../../../config/sections/settings";
import { settings } from "../../support/settings";

const timeSync = { apiVersion: "v1alpha1", kind: "TimeSyncConfig" };
const ownServer = { ...timeSync, ntp: { servers: ["10.0.0.1"] } };
const defaultServer = ["time.cloudflare.com"];

function documentsOf(
  site: Site,
  talosVersion: string,
  patches: readonly Record<string, unknown>[] = [],
): readonly object[] {
  const stack = settings({
    cluster: { talosVersion },
    talosPatches: patches.length > 0 ? { all: [...patches] } : {},
  });
  const node = stack.nodes.find((candidate) => candidate.site === site);
  if (node === undefined) throw new Error(`no node at the site ${site}`);
  return nodeDocuments(stack, node, clusterMtu(stack.sites));
}

const serversIn = (documents: readonly object[]): readonly Json[] =>
  (documents as readonly Json[]).flatMap((document) => valueAt(document, "ntp", "servers") ?? []);

it.each([
  ["home", newestTalos, defaultServer],
  ["home", "v1.14.0", defaultServer],
  ["home", previousTalos, []],
  ["vps", newestTalos, []],
] as const)(
  "gives a node at the site %s with Talos %s the time servers %j",
  (site, talos, servers) => {
    expect(serversIn(documentsOf(site, talos))).toEqual(servers);
  },
);

it.each([
  ["a server", ownServer, ["10.0.0.1"]],
  ["a PTP device", { ...timeSync, ptp: { devices: ["/dev/ptp0"] } }, []],
  ["machine.time", { machine: { time: { servers: ["10.0.0.1"] } } }, []],
  ["only a boot timeout", { ...timeSync, bootTimeout: "1m" }, defaultServer],
])("lets a patch with %s decide", (_, patch, servers) => {
  expect(serversIn(documentsOf("home", newestTalos, [patch]))).toEqual(servers);
});

describe("a deployed node", () => {
  const planned = documentsOf("home", newestTalos);
  const withNts = planned.filter((document) => serversIn([document]).length === 0);
  const after = (deployed: readonly object[]): readonly object[] =>
    withDeployedTimeSource(planned, () => deployed as readonly Json[]);

  it("keeps a machine config of Talos 1.14 without a time server", () => {
    expect(after(withNts)).toEqual(withNts);
  });

  it.each([
    ["has it", planned],
    ["has lost its machine config", []],
    ["is upgraded", documentsOf("home", previousTalos)],
    ["loses the owner's server", documentsOf("home", newestTalos, [ownServer])],
  ])("gets the default server if it %s", (_, deployed) => {
    expect(serversIn(after(deployed))).toEqual(defaultServer);
  });
});
