import { leftoverVolumes } from "../../../cli/backups/leftovers/volumes";
import type { PurgeContext } from "../../../cli/backups/leftovers/leftover";
import { resetMachines } from "../../../cli/commands/destroy/machines";
import { planMachine, resetMachine } from "../../../cli/commands/replace-node/ownMachine";
import type { NodeContext } from "../../../cli/deploy/nodes/context";
import type { StackContext } from "../../../cli/stack/context";
import { machineKeysOf } from "../../../config/deployed/state/nodes";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { sharedVolumeSpec } from "../../../config/model/storage/sharedVolume";
import {
  content,
  disk,
  hardware,
  installed,
  machineNode,
  systemDisk,
} from "../../support/hardware";
import { machineSecrets } from "../../support/machineSecrets";
import { ran } from "../../support/runHybrid";

const node = machineNode();
const { name, address } = node;
const filesystem = "11111111-2222-4333-8444-555555555555";
const disks = [
  systemDisk(...installed, content("STATE"), content("EPHEMERAL"), content("u-volumes", 350)),
  disk("naa.2", 931, { ...content("u-hybrid-disk-0123abcd", 930), uuid: filesystem }),
];

async function contextOf(calls: (readonly string[])[]): Promise<NodeContext & StackContext> {
  const parent = `urn:pulumi:main::hybrid::${resourceType.hybridCluster}$${resourceType.talosNode}`;
  const resources = Object.entries({
    [resourceType.machineSecrets]: { machineSecrets: await machineSecrets() },
    [resourceType.ownMachine]: { keepers: machineKeysOf(node.machine) },
    [resourceType.configurationApply]: { node: address },
  }).map(([type, outputs]) => ({ urn: `${parent}$${type}::${name}`, type, parent, outputs }));
  return {
    settings: { nodes: [node] },
    resources,
    state: { decrypted: () => Promise.resolve({ deployment: { resources } }) },
    readHardware: () => Promise.resolve(hardware({ isNode: true, disks })),
    prepare: () => Promise.resolve(),
    wait: { until: () => Promise.resolve() },
    run: (_: string, args: readonly string[]) => {
      calls.push(args);
      return ran({});
    },
  } as unknown as NodeContext & StackContext;
}

describe("the disk of a share", () => {
  it.each<[string, (context: NodeContext & StackContext) => Promise<unknown>]>([
    ["destroy", (context) => resetMachines(context, [{ name, address, mac: node.machine.mac }])],
    ["replace-node", (context) => resetMachine(context, name, false)],
  ])("is in no reset of %s", async (_, reset) => {
    const calls: (readonly string[])[] = [];
    await reset(await contextOf(calls));
    expect(calls.flat().filter((word) => word.includes("wipe"))).toEqual([
      "--system-labels-to-wipe=STATE",
      "--system-labels-to-wipe=EPHEMERAL",
    ]);
  });

  it("is neither erased nor refused by the next installation", async () => {
    expect(await planMachine(await contextOf([]), name)).toMatchObject({
      refusals: [],
      erased: [],
      keepsVolumes: true,
    });
  });

  it("is no volume that a purge deletes", async () => {
    const volume = (claim: string, annotations: object, spec: object = {}): object => ({
      metadata: { annotations },
      spec: { ...spec, claimRef: { namespace: "wiki", name: claim } },
    });
    const volumes = [
      volume("data", { "pv.kubernetes.io/provisioned-by": "local-path" }),
      volume("shared", {}, sharedVolumeSpec({ node: name, filesystem })),
    ];
    const cluster = {
      find: () => Promise.resolve(undefined),
      findAll: () => Promise.resolve(volumes),
    };
    const found = await leftoverVolumes.find({ name: "wiki", cluster } as unknown as PurgeContext);
    expect(found.map(({ what }) => what)).toEqual([expect.stringContaining("volume data")]);
  });
});
