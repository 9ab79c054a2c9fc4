import { requiredPrivileges } from "../../../config/model/nodes/proxmoxPrivileges";
import { homeNode } from "../../support/settings";
import { checkContext, outcomes, runCheck, secrets } from "./checkContext";
import { VendorStub } from "./vendorStub";

const local = { storage: "local", content: "iso,import", active: 1, shared: 0 };
const ceph = { storage: "ceph", content: "images", active: 1, shared: 1 };
const status = (...names: readonly string[]): readonly object[] => [
  { type: "cluster", name: "home", quorate: 1 },
  ...names.map((name) => ({ type: "node", name, online: 1 })),
];
const hosts = ["atlas", "borealis", "castor"];
const healthy = {
  "cluster/status": status(...hosts),
  "cluster/config/qdevice": {},
  ...Object.fromEntries(
    hosts.flatMap((host, index): [string, unknown][] => [
      [`nodes/${host}/storage`, [local, ceph]],
      [
        `nodes/${host}/network`,
        [{ iface: "eno1" }, { iface: "vmbr0", address: `127.0.1.${index}` }],
      ],
    ]),
  ),
};

let changes: Readonly<Record<string, unknown>> = {};
let stub: VendorStub;
beforeAll(async () => {
  stub = await VendorStub.open(() => ({
    hetznerTokens: {},
    hetznerVolumes: [],
    proxmoxTokens: { [secrets.proxmoxApiToken]: requiredPrivileges },
    proxmoxDisks: [],
    proxmoxData: { ...healthy, ...changes },
    objects: {},
    bucketKeyId: "",
    skewSeconds: 0,
  }));
});
afterAll(() => {
  stub.close();
});

/** Runs a check for VMs on two of the three hosts. */
function check(name: string, ha: boolean, data: typeof changes): ReturnType<typeof runCheck> {
  changes = data;
  const settings = {
    sites: { home: { proxmox: { ha, diskDatastore: "ceph", volumeDatastore: "ceph" } } },
    nodes: [homeNode(), homeNode({ name: "second", host: "borealis" })],
  };
  return runCheck(checkContext({ origin: stub.origin, settings }), name);
}

const two = { "cluster/status": status("atlas", "borealis") };
const unshared = { "nodes/atlas/storage": [local, { ...ceph, shared: 0 }] };
const ownEndpoint = { "nodes/borealis/network": [{ address: "127.0.0.1" }] };
const disksOn = (host: string): string[] => [`${host} diskDatastore`, `${host} volumeDatastore`];

it("checks every host, the quorum and the endpoint with HA, and else the hosts of the VMs", async () => {
  const subjects = [...hosts, "quorum", "endpoint"].map((subject) => `ok ${subject}`);
  expect(outcomes(await check("hosts", true, {}))).toEqual(subjects);
  const withoutHa = await check("hosts", false, { ...two, ...unshared, ...ownEndpoint });
  expect(outcomes(withoutHa)).toEqual(["ok atlas", "ok borealis"]);
});

it.each<[string, typeof changes, readonly string[]]>([
  [
    "a host that does not exist",
    { "cluster/status": status("atlas", "castor") },
    ["borealis", "quorum"],
  ],
  [
    "a host that is offline",
    {
      "cluster/status": [
        ...status("atlas", "castor"),
        { type: "node", name: "borealis", online: 0 },
      ],
    },
    ["borealis"],
  ],
  ["a spare host without the datastore", { "nodes/castor/storage": [] }, disksOn("castor")],
  [
    "an inactive datastore",
    { "nodes/atlas/storage": [local, { ...ceph, active: 0 }] },
    disksOn("atlas"),
  ],
  ["a local datastore", unshared, disksOn("atlas")],
  [
    "a datastore without imports",
    { "nodes/borealis/storage": [{ ...local, content: "iso" }, ceph] },
    ["borealis imageDatastore"],
  ],
  ["two hosts", two, ["quorum"]],
  ["two hosts and a QDevice", { ...two, "cluster/config/qdevice": { State: "Connected" } }, []],
  ["the address of one host as the endpoint", ownEndpoint, ["endpoint"]],
])("judges HA with %s", async (_, data, subjects) => {
  const found = outcomes(await check("hosts", true, data)).filter((one) => !one.startsWith("ok"));
  expect(found).toEqual(subjects.map((subject) => `problem ${subject}`));
});

it("requires Sys.Console only with HA", async () => {
  expect(await check("proxmox", false, {})).toMatchObject([{ outcome: "ok" }]);
  expect(await check("proxmox", true, {})).toMatchObject([{ seen: "lacks Sys.Console at /" }]);
});
