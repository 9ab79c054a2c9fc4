import { creationRefusals } from "../../../cli/commands/replace-node/newMachine";
import type { ReplacementPlan } from "../../../cli/commands/replace-node/plan";
import type { Plan } from "../../../cli/deploy/guard/plan";
import { refuseSoldOutChanges } from "../../../cli/deploy/nodes/newMachines";
import type { Proxmox } from "../../../cli/stack/vendors/proxmox";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { soldOutSetting } from "../../../simulation/http/hetzner";
import { changeSetting } from "../../../simulation/settings";
import { type CommandResult, type FakeProgram, hetznerAt } from "../../support/runHybrid";
import { settings, vpsNode } from "../../support/settings";
import { tokens, useWorld } from "../init/vendors";
import {
  closeFakeNodes,
  controlPlane,
  FakeNodes,
  pulumiWith,
  worker,
} from "../maintenance/fakeNodes";

const world = useWorld();
const server = vpsNode({ name: "server", role: "worker" });
const { vps, home } = settings().sites;
const refusal = `hybrid:nodes[2].serverType: is sold out in ${vps.location}, got "${server.serverType}"`;
let fake: FakeNodes;

beforeEach(async () => {
  fake = await FakeNodes.start({}, [controlPlane, worker, server]);
  changeSetting(world().store, soldOutSetting, [`${server.serverType} in ${vps.location}`]);
});
afterEach(closeFakeNodes);

function hybrid(line: string): Promise<CommandResult> {
  const config = JSON.stringify({ "hybrid:hcloudToken": { value: tokens.hetzner, secret: true } });
  const pulumi: FakeProgram = (args, options) =>
    args[0] === "config" ? { stdout: config } : pulumiWith(fake.resources)(args, options);
  const given = {
    programs: { ...fake.programs, pulumi },
    env: { HCLOUD_ENDPOINT: world().hetzner },
  };
  return fake.hybrid(line, given);
}

it("upgrade refuses a pending change to a server type that is sold out", async () => {
  const type = resourceType.server;
  fake.resources.push({ urn: `node$${type}::server`, type, inputs: { serverType: "cpx11" } });
  const machine = fake.machine("worker");
  machine.running = { ...machine.running, version: "v1.13.7" };
  fake.report("worker");
  expect((await hybrid("upgrade --yes")).stderr).toContain(refusal);
  expect(fake.actions).toEqual([]);
});

it("replace-node changes nothing while the server type is sold out", async () => {
  const { code, stderr } = await hybrid("replace-node server --yes");
  expect(stderr).toContain(refusal);
  expect([code, fake.actions, fake.cluster.changes]).toEqual([1, [], []]);
  changeSetting(world().store, soldOutSetting, []);
  expect((await hybrid("replace-node server")).stderr).toContain("Not confirmed");
});

it("unknown offers keep a working server, and do not block the repair of a lost one", async () => {
  const context = await fake.open({ hetzner: hetznerAt(world().hetzner, tokens.unknown) });
  const refusals = (responds: boolean) =>
    creationRefusals(context, { node: server, responds } as ReplacementPlan);
  expect(await refusals(true)).toEqual([expect.stringContaining("does not list the server types")]);
  expect(await refusals(false)).toEqual([]);
});

it("a deployment neither replaces nor rescales a server to a type that is sold out", async () => {
  const context = await fake.open({ hetzner: hetznerAt(world().hetzner, tokens.hetzner) });
  const check = (action: string, serverType: string): Promise<void> => {
    const states = { before: { inputs: { serverType } }, after: { inputs: server } };
    const resources = [{ type: resourceType.server, name: server.name, action, ...states }];
    return refuseSoldOutChanges(context, { resources } as unknown as Plan);
  };
  await expect(check("update", "cpx11")).rejects.toThrow(refusal);
  await expect(check("replace", server.serverType)).rejects.toThrow(refusal);
  await expect(check("update", server.serverType)).resolves.toBeUndefined();
});

it("replace-node keeps a VM that Proxmox could not create again", async () => {
  const { node: name, bridge, diskDatastore, imageDatastore } = home.proxmox;
  const refusals = async (changes: object, newAddress = worker.address): Promise<string> => {
    const answers = Object.entries({
      hosts: [
        { name, online: true },
        { name: "other", online: false },
      ],
      datastores: [diskDatastore, imageDatastore].map((storage) => ({
        storage,
        active: true,
        content: ["images", "import"],
      })),
      resources: [],
      interfaces: [{ iface: bridge, cidr: "172.31.7.2/24" }],
      ...changes,
    }).map(([key, answer]) => [key, () => Promise.resolve(answer)]);
    const context = await fake.open({ proxmox: Object.fromEntries(answers) as Proxmox });
    return (
      await creationRefusals(context, { node: worker, newAddress } as ReplacementPlan)
    ).join();
  };
  expect(await refusals({})).toBe("");
  expect(await refusals({ hosts: [{ name, online: false }] })).toContain("is offline");
  expect(await refusals({ datastores: [] })).toContain(`${diskDatastore} does not exist`);
  expect(await refusals({ resources: [{ vmid: worker.vmId, name: "nas" }] })).toContain(
    "'nas' has this ID",
  );
  expect(await refusals({}, "10.2.0.99")).toContain("is in 172.31.7.0/24");
});
