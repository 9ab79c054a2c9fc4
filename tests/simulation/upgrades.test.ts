import { defaultVersions } from "../../catalog/images";
import { schematic } from "../../components/talosNode/machineConfig/schematic";
import { schematicAnnotation } from "../../config/model/nodes/schematicId";
import { desiredOf } from "../../simulation/desired";
import { Outages } from "../../simulation/outages";
import { type TalosFaultKind, TalosFaults } from "../../simulation/talos/faults";
import { MachineUpgrades } from "../../simulation/talos/upgrades";
import type { Target } from "../../simulation/talos/connection";
import { type Authority, newAuthority, TalosWorld } from "./talosWorld";

const image = "factory.talos.dev/hcloud-installer/abc:v1.13.99";
let authority: Authority;
let world: TalosWorld;
let upgrades: MachineUpgrades;
let target: Target;

const desired = () => desiredOf(world.store, world.vendors);
const inject = (kind: TalosFaultKind): string =>
  new TalosFaults(world.store).inject({ kind, machine: world.get("vps0").name, times: 1 });

beforeAll(async () => {
  authority = await newAuthority();
});
beforeEach(async () => {
  world = new TalosWorld(authority, "vps0", "vps1", "home");
  await world.deploy("vps0", "vps1", "home");
  upgrades = new MachineUpgrades(world.store, world.vendors, (start) => {
    start();
  });
  target = world.target("vps0");
});
afterEach(() => {
  world.dispose();
});

it("runs a new version only after its installation and a reboot", async () => {
  await world.apply("vps0", (text) => text.replaceAll(defaultVersions.talos, "v1.13.99"));
  upgrades.install(target, image);
  expect(desired().nodes[0]?.talosVersion).toBe(defaultVersions.talos);
  upgrades.reboot(target);
  expect(desired().nodes[0]?.talosVersion).toBe("v1.13.99");
});

describe("another schematic of the same version", () => {
  const old = schematic(["siderolabs/qemu-guest-agent"]).id;
  const next = schematic([]).id;
  const installer = `factory.talos.dev/hcloud-installer/${next}:${defaultVersions.talos}`;
  const reported = (): string | undefined => desired().nodes[0]?.annotations?.[schematicAnnotation];

  it("is reported only between the reboot after its installation and a rollback", async () => {
    await world.apply("vps0", (text) => text.replaceAll(old, next));
    upgrades.reboot(target);
    upgrades.install(target, installer);
    expect(reported()).toBe(old);
    upgrades.reboot(target);
    expect(reported()).toBe(next);
    upgrades.rollback(target);
    expect(reported()).toBe(old);
  });

  it("is not reported if it does not boot", () => {
    inject("noBoot");
    upgrades.upgrade(target, installer);
    new Outages(world.store).endAll();
    expect(reported()).toBe(old);
  });
});

it("checks etcd only in the call of Talos 1.12", () => {
  world.power("home", false);
  desired();
  expect(() => {
    upgrades.upgrade(target, image);
  }).toThrow("error validating etcd");
  upgrades.install(target, image);
  expect(upgrades.boot(target).installed).toBe("v1.13.99");
});

it("rejects a missing image", () => {
  inject("imageMissing");
  expect(() => {
    upgrades.upgrade(target, image);
  }).toThrow("not found");
});

it("stays down with a version that does not boot, and then starts the previous one", () => {
  inject("noBoot");
  upgrades.upgrade(target, image);
  expect(() => upgrades.boot(target)).toThrow("is down");
  new Outages(world.store).endAll();
  expect(upgrades.boot(target).version).toBe(defaultVersions.talos);
});

it("runs no etcd with old data until the rollback", () => {
  inject("oldEtcdData");
  upgrades.upgrade(target, image);
  expect(desired().apiAddresses).not.toContain(target.node);
  upgrades.rollback(target);
  expect(desired().apiAddresses).toContain(target.node);
});
