import { readPlan } from "../../../../cli/deploy/guard/readPlan";
import { violations } from "../../../../cli/deploy/guard/violations";
import { type Adoption, adoptOrphans } from "../../../../cli/deploy/recovery/orphans";
import type { PulumiCli } from "../../../../base/pulumi/cli";
import type { StateResource } from "../../../../base/pulumi/state";
import { resourceType } from "../../../../base/pulumi/resourceTypes";
import { Faults } from "../../../../simulation/faults";
import { powerEvents } from "../../../../simulation/powerLog";
import { ProxmoxCluster } from "../../../../simulation/proxmox/cluster";
import { setUpProxmox } from "../../../../simulation/proxmox/hostsOfStack";
import { EngineProject } from "../../../support/engine";
import { homeNode, settings, vpsNode } from "../../../support/settings";
import { simulatedHetzner } from "../../../../lab/recover/simulatedHetzner";

/* States that lack a server, or a part of it, on the real engine. The tests continue one stack. */

const vps = vpsNode({ name: "vps", primaryIpv4: undefined, backups: true });
let stack = { ...settings({}), nodes: [vps] as readonly object[] };
let iso: string | undefined;
let project: EngineProject;

const pulumi = (): PulumiCli =>
  project.cli("test", { FIXTURE_SETTINGS: JSON.stringify(stack), FIXTURE_ISO: iso });

async function up(...args: readonly string[]): Promise<string> {
  const { code, output } = await pulumi().run(["up", "--yes", "--skip-preview", ...args]);
  return code === 0 ? "succeeded" : output;
}
const recover = (): Promise<Adoption> => adoptOrphans(pulumi(), simulatedHetzner(project.world));

async function refusals(): Promise<readonly string[]> {
  const { stdout } = await pulumi().run(["preview", "--json", "--show-sames"]);
  return violations(readPlan(stdout), new Date().toISOString()).map(({ rule }) => rule);
}

async function editState(edit: (one: StateResource) => readonly StateResource[]): Promise<void> {
  const state = await pulumi().state();
  const deployment = { ...state.deployment, resources: state.deployment.resources.flatMap(edit) };
  await pulumi().importState({ ...state, deployment });
}

function fail(vendor: "hetzner" | "proxmox", operation: string): void {
  const kind = vendor === "hetzner" ? "serverError" : "taskFailed";
  new Faults(project.world).inject({ vendor, operation, kind, times: 1 });
}

beforeAll(async () => {
  project = EngineProject.ofFixture("machines");
  setUpProxmox(project.world, settings({}));
  await project.pulumi(["stack", "init", "test"]);
});
afterAll(() => {
  project.dispose();
});

it("imports a primary IP whose protection has failed", async () => {
  fail("hetzner", "change_primary_ip_protection");
  expect(await up("--continue-on-error")).toContain("server_error");
  expect((await recover()).adopted).toHaveLength(1);
  expect(await up("--target", "**:PrimaryIp::*")).toBe("succeeded");
  expect(project.cloud.all("primary_ip")).toMatchObject([{ protection: { delete: true } }]);
});

it("completes a server whose creation has failed halfway", async () => {
  fail("hetzner", "enable_server_backup");
  expect(await up()).toContain("server_error");
  expect(await up()).toContain("its creation has failed halfway");
  await recover();
  expect(await up()).toBe("succeeded");
  expect(project.cloud.all("server")).toMatchObject([
    { hasBackups: true, protection: { delete: true } },
  ]);
});

it("imports a server and its address, and the next run changes neither", async () => {
  await editState((one) => (/:(Server|PrimaryIp)$/.test(one.type) ? [] : [one]));
  expect((await recover()).problems).toEqual([]);
  expect(await up("--expect-no-changes")).toBe("succeeded");
});

it("refuses to update a server that an earlier release has imported, until it is recovered", async () => {
  await editState((one) => [
    one.type === resourceType.server
      ? { ...one, outputs: { ...one.outputs, publicNets: [], keepDisk: null } }
      : one,
  ]);
  expect(await refusals()).toEqual(["address"]);
  expect(await up()).toContain("Fix: hybrid recover --stack test");
  expect((await recover()).problems).toEqual([]);
  expect(await up("--expect-no-changes")).toBe("succeeded");
  expect(powerEvents(project.world).map(({ power }) => power)).toEqual(["on"]);
});

it("replaces a new server without its ISO and a new VM that did not start, without an override", async () => {
  iso = "talos.iso";
  stack = {
    ...stack,
    nodes: [{ ...vps, name: "second" }, vps, homeNode({ role: "controlplane" })],
  };
  fail("hetzner", "attach_server_iso");
  fail("proxmox", "start_vm");
  expect(await up("--continue-on-error")).toContain("server_error");
  await recover();
  expect(await refusals()).toEqual([]);
  expect(await up()).toBe("succeeded");
  expect(project.cloud.all("server")).toMatchObject([{ iso: null }, { iso }]);
  expect(new ProxmoxCluster(project.world).all("vm")).toMatchObject([
    { generation: 2, status: "running" },
  ]);
});
