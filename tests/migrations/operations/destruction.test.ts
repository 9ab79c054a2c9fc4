import { locateDisks } from "../../../cli/commands/destroy/locateDisks";
import { destructionIn } from "../../../cli/stack/state/destruction";
import { parseState } from "../../../base/pulumi/state";
import { stackWith } from "../../cli/backups/cluster";

const settings = stackWith({});
const volume = "pvc-0a1b2c3d-0000-4000-8000-000000000001";

/** As 0.4.0 to 0.7.0 record a claim of the state. */
const destroying = { cluster: "main", claims: [{ name: "wiki/data", volume }] };
const resources = [{ urn: "urn", type: "pulumi:pulumi:Stack", outputs: { destroying } }];

function located(...datastores: readonly string[]) {
  const state = parseState(JSON.stringify({ version: 3, deployment: { resources } }));
  const disks = datastores.map((datastore) => ({
    volid: `${datastore}:vm-9999-${volume}`,
    host: "pve",
    isShared: true,
    size: 1,
    datastore,
    usedBy: [],
  }));
  return locateDisks(destructionIn(state)?.claims ?? [], { settings, disks, isOurs: () => false });
}

it("finds the disk of a claim without a class on a datastore of the cluster, and takes no copy elsewhere", () => {
  const { volumeDatastore } = settings.sites.home.proxmox;
  expect(located("copies", volumeDatastore).claims).toMatchObject([
    { handle: expect.stringContaining(`/${volumeDatastore}/`) as string },
  ]);
  expect(located("copies")).toEqual({ claims: [], undecided: ["wiki/data"] });
});
