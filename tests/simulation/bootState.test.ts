import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { promisify } from "node:util";
import type { ClientCredentials } from "../../components/shared/certificates/clientCertificate";
import { type BootState, readBootState } from "../../components/talosNode/gate/bootState";
import { serializeDocument } from "../../components/talosNode/machineConfig/document";
import { changesAtBoot } from "../../config/model/nodes/bootSettings";
import { Authority as Signer } from "../../simulation/certificates";
import { desiredOf } from "../../simulation/desired";
import { toolDirectory } from "../../simulation/installation";
import { type Listener, serveMachineApi } from "../../simulation/machineApi/server";
import { bootedSystem } from "../../simulation/talos/bootedSystem";
import { clusterKeys } from "../../simulation/talos/configuration";
import { recordsOf } from "../../simulation/talos/records";
import { generateTalosconfig, patchConfiguration } from "../../simulation/talos/talosctl";
import { type Authority, newAuthority, TalosWorld } from "./talosWorld";

/* The reader of waiting changes on a simulated node with Talos 1.14, through its API. Real Talos merges the patches. */

const address = "127.96.8.1";
let authority: Authority;
let world: TalosWorld;
let listener: Listener;
let client: ClientCredentials;

const base = (): string => authority.configurations.get("vps0") ?? "";

function system() {
  const machine = world.get("vps0");
  const { machines, configurations } = recordsOf(world.store);
  const [record, texts] = [machines.get(machine.id), configurations.get(machine.id)];
  return record && texts && bootedSystem(machine, record, texts);
}

beforeAll(async () => {
  authority = await newAuthority();
  const signer = new Signer(clusterKeys(base()).talos);
  const server = await signer.sign({ subject: "CN=talos", names: [address] });
  const tls = { ca: signer.certificatePem, cert: server.certificatePem, key: server.privateKeyPem };
  client = { ...(await signer.sign({ subject: "O=os:admin" })), authorityPem: tls.ca };
  listener = await serveMachineApi(address, tls, () => [], undefined, { system });
});
afterAll(() => listener.close());
beforeEach(() => {
  world = new TalosWorld(authority, "vps0");
});
afterEach(() => {
  world.dispose();
});

async function apply(...patches: readonly object[]): Promise<void> {
  const text =
    patches.length === 0
      ? base()
      : await patchConfiguration(base(), patches.map(serializeDocument));
  await world.api.applyConfiguration(world.target("vps0"), text, "auto");
}

async function bootWith(...patches: readonly object[]): Promise<void> {
  await apply(...patches);
  world.api.bootstrap(world.target("vps0"));
}

function reboot(): void {
  for (const isOn of [false, true]) {
    world.power("vps0", isOn);
    desiredOf(world.store, world.vendors);
  }
}

const state = async () => (await readBootState(address, client)) as BootState;

const file = (filePath: string, op = "create", content = "a", permissions = 0o644) => ({
  machine: { files: [{ path: filePath, op, content, permissions }] },
});
const flag = (name: string, value = "1") => ({
  cluster: { etcd: { extraArgs: { [name]: value } } },
});
const proxy = { machine: { env: { https_proxy: "http://127.0.0.1:3128" } } };
const zfs = (...parameters: readonly string[]) => ({
  machine: { kernel: { modules: [{ name: "zfs", parameters }] } },
});

it.each([
  ["a new file", [], [file("/var/a")]],
  ["other content", [file("/var/a")], [file("/var/a", "create", "b")]],
  ["other permissions", [file("/var/a")], [file("/var/a", "create", "a", 0o600)]],
  ["an addition", [file("/var/a")], [file("/var/a"), file("/var/a", "append", "b")]],
  ["a file that is no longer covered", [file("/etc/nfsmount.conf", "overwrite")], []],
  ["a new flag", [], [flag("snapshot-count")]],
  ["another value of our flag", [], [flag("heartbeat-interval", "77")]],
  ["a removed flag", [flag("snapshot-count")], []],
  ["etcd's image", [], [{ cluster: { etcd: { image: "registry.k8s.io/etcd:v3.7.5" } } }]],
  ["a new variable", [], [proxy]],
  ["a removed proxy", [proxy], []],
  ["a module's parameter", [zfs("a=1")], [zfs("a=2")]],
])("finds %s until the reboot, as the plan names it", async (_, before, after) => {
  await bootWith(...before);
  await apply(...after);
  const planned = changesAtBoot(before, after);
  expect([(await state()).waiting, planned.length]).toEqual([planned, 1]);
  reboot();
  // An unrelated change makes the reader compare again.
  await apply(...after, { machine: { nodeLabels: { other: "label" } } });
  expect((await state()).waiting).toEqual([]);
});

it.each([
  ["a variable", [proxy]],
  ["parameters for a module of another patch", [zfs(), zfs("a=1")]],
])("finds nothing on a node that has booted with %s", async (_, patches) => {
  await bootWith(...patches);
  await apply(...patches, { machine: { nodeLabels: { other: "label" } } });
  expect((await state()).waiting).toEqual([]);
});

it("finds nothing after the changes are undone, and reads the size", async () => {
  await bootWith();
  await apply(file("/var/a"), flag("snapshot-count"), proxy);
  await apply();
  expect(await state()).toMatchObject({ waiting: [], memoryMiB: 8_192, cores: 4 });
});

it.each([file("/etc/site.conf"), file("/var/absent", "append"), flag("data-dir")])(
  "accepts %j, keeps running, and does not finish its next boot",
  async (patch) => {
    await bootWith();
    await apply(patch);
    expect(world.api.stage(world.target("vps0"))).toBe("running");
    expect((await state()).failingFiles).toHaveLength("machine" in patch ? 1 : 0);
    reboot();
    expect(world.api.stage(world.target("vps0"))).toBe("booting");
  },
);

it("has the messages that the real talosctl reads", async () => {
  await bootWith(file("/var/a", "create", "text", 0o640), flag("snapshot-count"));
  const config = path.join(world.store.directory, "talosconfig");
  writeFileSync(config, await generateTalosconfig(authority.secrets), { mode: 0o600 });
  const talosctl = async (...args: readonly string[]): Promise<string> => {
    const all = ["--talosconfig", config, "-e", address, "-n", address, ...args];
    return (await promisify(execFile)(path.join(toolDirectory, "talosctl"), all)).stdout;
  };
  expect(await talosctl("read", "/var/a")).toBe("text");
  expect(await talosctl("list", "--long", "/var/a")).toContain("-rw-r-----");
  expect(await talosctl("processes")).toMatch(/1000 .*--snapshot-count=1/);
});
