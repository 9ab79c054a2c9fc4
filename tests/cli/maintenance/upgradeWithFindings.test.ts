import { hasOtherEdit } from "../../../cli/commands/upgrade/findings";
import { nodeDocuments } from "../../../components/talosNode/machineConfig/machineDocuments";
import { heldVersionPatches } from "../../../components/talosNode/machineConfig/versions";
import type { Json } from "../../../base/json";
import { newestTalos, previousTalos } from "../../../catalog/talosVersions";
import { clusterMtu } from "../../../config/model/network/mtuChain";
import type { NodeSettings, Settings } from "../../../config/sections/settings";
import { settings } from "../../support/settings";
import { editedPatches } from "../../../components/talosNode/gate/patchEdit";

const versions = {
  before: { talosVersion: previousTalos, kubernetesVersion: "v1.35.0" },
  after: { talosVersion: newestTalos, kubernetesVersion: "v1.36.0" },
};
const sysctl = (value: string) => ({
  worker: [{ machine: { sysctls: { "vm.swappiness": value } } }],
});

const patchesOf = (own: Settings, node: NodeSettings): readonly Json[] =>
  JSON.parse(JSON.stringify(nodeDocuments(own, node, clusterMtu(own.sites)))) as Json[];

/** The roles of the nodes whose machine config has another edit. The state is that of a stopped upgrade. */
function editedRoles(deployed: object, wanted: object): readonly string[] {
  const old = settings({ ...deployed, cluster: versions.before });
  const next = settings({ ...wanted, cluster: versions.after });
  const edited = next.nodes.filter((node) => {
    const held = heldVersionPatches(node.role, { apiServer: "v1.35.0", kubelet: "v1.35.0" });
    const before = [...patchesOf(old, node), ...(held as readonly Json[])];
    return hasOtherEdit(next, node, editedPatches(before, patchesOf(next, node)), versions);
  });
  return [...new Set(edited.map(({ role }) => role))];
}

it.each([
  ["only the versions", {}, {}, []],
  [
    "the versions beside a deployed patch",
    { talosPatches: sysctl("1") },
    { talosPatches: sysctl("1") },
    [],
  ],
  ["an extension", {}, { sites: { vps: { extensions: ["siderolabs/iscsi-tools"] } } }, []],
  ["a new patch", {}, { talosPatches: sysctl("1") }, ["worker"]],
  ["a changed patch", { talosPatches: sysctl("1") }, { talosPatches: sysctl("2") }, ["worker"]],
  ["a removed patch", { talosPatches: sysctl("1") }, {}, ["worker"]],
])(
  "with %s, an upgrade finds the machine configs with another edit",
  (_, deployed, wanted, roles) => {
    expect(editedRoles(deployed, wanted)).toEqual(roles);
  },
);
