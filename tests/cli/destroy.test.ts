import { readFileSync } from "node:fs";
import path from "node:path";
import { NoResponseError } from "../../cli/base/http/request";
import {
  claimOfDisk,
  claimOfHetznerVolume,
  claimsInState,
  claimsOfVolumes,
} from "../../cli/commands/destroy/claims";
import {
  deleteVolumes,
  type DestroySteps,
  removeProtections,
} from "../../cli/commands/destroy/execute";
import { inventoryOf, requireTokens } from "../../cli/commands/destroy/inventory";
import { type DestroyPlan, planOf, survivorsOf } from "../../cli/commands/destroy/plan";
import { destructionText } from "../../cli/commands/destroy/text";
import { type Accounts, accountsOf } from "../../cli/deploy/removal/accounts";
import {
  type Claim,
  destructionIn,
  refuseDuringDestruction,
  withDestruction,
} from "../../cli/stack/state/destruction";
import { without } from "../../cli/deploy/removal/stateEdits";
import { extended } from "../../cli/stack/context";
import {
  fatesOf,
  referenceOf,
  resourceNameOf,
  type Resource,
} from "../../cli/stack/state/resources";
import { type ExportedState, parseState } from "../../base/pulumi/state";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { root } from "../../base/root";
import { requiredPrivileges } from "../../config/model/nodes/proxmoxPrivileges";
import { settingsSchema } from "../../platform/settings/schema";
import { Faults } from "../../simulation/faults";
import { imageIdOf } from "../../simulation/hetzner/catalogue";
import { HetznerCloud } from "../../simulation/hetzner/cloud";
import { primaryIpOf } from "../../simulation/hetzner/primaryIps";
import { createServer, deleteServer, protectServer } from "../../simulation/hetzner/servers";
import { attachVolume, createVolume } from "../../simulation/hetzner/volumes";
import { Outages } from "../../simulation/outages";
import { ProxmoxCluster } from "../../simulation/proxmox/cluster";
import { ownerPrivilegesSetting } from "../../simulation/proxmox/permissions";
import { createVm } from "../../simulation/proxmox/vms";
import { allocate } from "../../simulation/proxmox/volumes";
import { changeSetting } from "../../simulation/settings";
import { closeFakes, FakeCluster, fakeProject, fakeStackFile } from "../support/fakeCluster";
import { pulumiProgram, stateText } from "../support/fakePulumi";
import { recordedReleases } from "../support/recordedState";
import { fakeContext, hetznerAt, runHybrid } from "../support/runHybrid";
import { settingsInput, settings as validSettings } from "../support/settings";
import { tokens, useWorld } from "./init/vendors";

/* `make drill NAME=destroy` runs the command on the real engine. */

afterEach(closeFakes);

const recorded = (commit: string): ExportedState =>
  parseState(readFileSync(path.join(root, "tests", "compatibility", commit, "state.json"), "utf8"));

const resource = (types: string, name: string, more: Partial<Resource> = {}): Resource => ({
  urn: `urn:pulumi:main::hybrid::${types}::${name}`,
  type: types.split("$").at(-1) ?? "",
  id: name,
  custom: true,
  ...more,
});

const names = (resources: readonly Resource[]): readonly string[] => resources.map(resourceNameOf);
const pvc = (digit: number): string => `pvc-00000000-0000-4000-8000-00000000000${digit}`;

describe.each(recordedReleases)("the state of %s", (commit) => {
  const state = recorded(commit);
  const { resources } = state.deployment;
  const { kept, inCluster, deleted } = fatesOf(resources);
  const ofType = (some: readonly Resource[], type: RegExp): readonly string[] =>
    some.filter((one) => type.test(one.type)).map(({ urn }) => urn);

  it("keeps the identities, leaves Kubernetes to the nodes, and deletes the rest", () => {
    const [identities, vendors] = [/^random:|^talos:machine\/secrets/, /^(hcloud|proxmoxve):/];
    expect(ofType(kept, identities)).toEqual(ofType(resources, identities));
    expect(ofType(deleted, vendors)).toEqual(ofType(resources, vendors));
    expect(ofType([...kept, ...deleted], /^kubernetes:|:(Bootstrap|ConfigurationApply)$/)).toEqual(
      [],
    );
    expect(claimsInState(inCluster)[0]?.volume).toMatch(/^pvc-[\da-f-]{36}$/);
  });

  it("has no link to a removed resource afterwards", () => {
    const text = JSON.stringify(without(state, inCluster, kept).deployment.resources);
    const urns = new Set([...kept, ...deleted].flatMap((one) => [one.urn, referenceOf(one)]));
    expect(text.match(/(?<=")urn:pulumi:[^"]+/g)?.filter((urn) => !urns.has(urn))).toEqual([]);
  });

  it("has the providers with which the vendors are asked", async () => {
    const { vps, home } = accountsOf(fakeContext({ settings: validSettings() }), resources);
    const providerOf = (type: string) => resources.find((one) => one.type === type)?.provider;
    expect([vps?.provider, home?.provider]).toEqual(
      [resourceType.server, resourceType.homeVm].map(providerOf),
    );
    expect((await home?.client.login())?.endpoint).toMatch(/^https:/);
  });
});

describe("the owner's resources", () => {
  const machineSecrets = { certs: { k8s: { cert: "T3VyQ0E=" } } };
  const secrets = resource(
    `${resourceType.persistentAuth}$${resourceType.machineSecrets}`,
    "auth",
    { outputs: { machineSecrets } },
  );
  const server = resource(`${resourceType.talosNode}$${resourceType.server}`, "vps-0", {
    protect: true,
  });

  it("stay if they are protected, with what they need, but keep no server", () => {
    const key = resource("aws:kms/key:Key", "key");
    const bucket = resource("aws:s3/bucket:Bucket", "backups", {
      protect: true,
      dependencies: [key.urn, server.urn],
    });
    const resources = [server, key, bucket, resource("aws:sqs/queue:Queue", "queue")];
    const { kept, deleted } = fatesOf(resources);
    expect([names(kept), names(deleted)]).toEqual([
      ["key", "backups"],
      ["vps-0", "queue"],
    ]);
    expect(without({ deployment: { resources } }, [], kept).deployment.resources[2]).toMatchObject({
      dependencies: [key.urn],
    });
  });

  it.each([
    "hybrid:index:Backups$aws:s3/bucket:Bucket",
    `hybrid:index:Mail$${resourceType.server}`,
    `${resourceType.app}$${resourceType.server}`,
    `${resourceType.hybridCluster}$aws:s3/bucket:Bucket`,
  ])("stay if they are protected, also as %s", (types) => {
    expect(names(fatesOf([server, resource(types, "own", { protect: true })]).kept)).toEqual([
      "own",
    ]);
  });

  it("are really deleted in another cluster", () => {
    const inClusterOf = (name: string, authority: string): readonly Resource[] => {
      const inputs = { kubeconfig: `certificate-authority-data: ${authority}` };
      const provider = resource(resourceType.kubernetesProvider, name, { inputs });
      return [
        provider,
        resource("kubernetes:core/v1:Secret", `in-${name}`, { provider: referenceOf(provider) }),
      ];
    };
    const { inCluster, deleted } = fatesOf([
      secrets,
      ...inClusterOf("ours", "T3VyQ0E="),
      ...inClusterOf("other", "T3RoZXI="),
    ]);
    expect([names(inCluster), names(deleted)]).toEqual([
      ["ours", "in-ours"],
      ["other", "in-other"],
    ]);
  });
});

it("keeps the resources of a skipped site", () => {
  const { kept, deleted } = fatesOf(recorded("f328bef9").deployment.resources, "home");
  const vendorsOf = (some: readonly Resource[]) =>
    new Set(some.flatMap(({ type }) => /^(hcloud|proxmoxve)/.exec(type)?.[0] ?? []));
  expect([vendorsOf(kept), vendorsOf(deleted)]).toEqual([
    new Set(["proxmoxve"]),
    new Set(["hcloud"]),
  ]);
});

it("refuses a deployment while a destruction has not ended", () => {
  const started = withDestruction(recorded("f4e3235"), { cluster: "hybrid", claims: [] });
  expect(() => {
    refuseDuringDestruction(started, "main");
  }).toThrow("Fix: hybrid destroy --stack main");
  expect(destructionIn(withDestruction(started))).toBeUndefined();
});

describe("a claim", () => {
  const volume = (name: string, driver: string, volumeHandle: string, isClaimed = true) => ({
    metadata: { name },
    spec: {
      csi: { driver, volumeHandle },
      ...(isClaimed && { claimRef: { namespace: "a", name } }),
    },
  });
  const [hetzner, proxmox] = ["csi.hetzner.cloud", "csi.proxmox.sinextra.dev"];
  const claims = claimsOfVolumes([
    volume("data", hetzner, "7"),
    volume("unclaimed", hetzner, "8", false),
    volume("nfs", "nfs.csi.k8s.io", "9"),
    volume("file", proxmox, `home//local/9999/vm-9999-${pvc(1)}.raw`),
    volume("borrowed", proxmox, "home/atlas/local-zfs/vm-100-disk-0"),
    volume(pvc(2), "", ""),
  ]);

  it.each([
    [7, "renamed", "a/data"],
    [1, pvc(2), `a/${pvc(2)}`],
    [1, "data", undefined],
    [8, "unclaimed", undefined],
    [9, pvc(3), undefined],
  ])("names the volume %d (%s) at Hetzner: %s", (id, name, claim) => {
    expect(claimOfHetznerVolume(claims, { id, name })?.name).toBe(claim);
  });

  it.each([
    [`local:9999/vm-9999-${pvc(1)}.raw`, "a/file"],
    [`backup:9999/vm-9999-${pvc(1)}.raw`, undefined],
    [`local-zfs:vm-9999-${pvc(3)}`, undefined],
    ["local-zfs:vm-100-disk-0", undefined],
  ])("names the disk %s: %s", (volid, claim) => {
    expect(claimOfDisk(claims, { volid, host: "atlas", isShared: false })?.name).toBe(claim);
  });
});

describe("at the vendors", () => {
  const world = useWorld();
  const cloud = (): HetznerCloud => new HetznerCloud(world().store);
  const proxmox = (): ProxmoxCluster => new ProxmoxCluster(world().store);
  const accounts = (token = tokens.hetzner): Accounts => ({
    vps: { client: hetznerAt(world().hetzner, token) },
    home: {
      client: fakeContext().proxmox.withLogin({
        endpoint: world().proxmox,
        insecure: true,
        token: `hybrid@pve!pulumi=${tokens.proxmox}`,
      }),
    },
  });
  const context = (): DestroySteps =>
    extended(fakeContext(), { accounts: accounts(), logFile: "" });
  const planFor = async (
    resources: readonly Resource[],
    claims: readonly Claim[] = [],
  ): Promise<DestroyPlan> =>
    planOf({
      settings: settingsSchema.parse(settingsInput()),
      fates: fatesOf(resources),
      claims,
      accounts: accounts(),
      inventory: await inventoryOf(accounts()),
    });
  const addServer = (name: string): number => {
    const { id } = createServer(cloud(), {
      name,
      location: "fsn1",
      imageId: imageIdOf(cloud(), "ubuntu-24.04"),
      serverType: "cx23",
    });
    protectServer(cloud(), id, { delete: true, rebuild: true });
    return id;
  };
  const serverOf = (id: number, inputs: Resource["inputs"] = {}): Resource =>
    resource(`${resourceType.talosNode}$${resourceType.server}`, `vps-${id}`, {
      id: `${id}`,
      inputs,
    });
  const vmOf = (id: number, name: string, nodeName = "atlas"): Resource =>
    resource(`${resourceType.talosNode}$${resourceType.homeVm}`, name, {
      id: `${id}`,
      inputs: { name, nodeName },
    });
  const addVm = (vmId: number, name: string): unknown =>
    createVm(proxmox(), { vmId, node: "atlas", settings: { name }, disks: [] });

  it("unprotects only the cluster's servers, and lets an adopted address outlive its server", async () => {
    const [own, foreign] = [addServer("vps-0"), addServer("mail")];
    const address = primaryIpOf(cloud(), own)?.id ?? 0;
    const plan = await planFor([serverOf(own, { publicNets: [{ ipv4: address }] }), serverOf(1)]);
    await removeProtections(context(), plan);
    expect(survivorsOf(plan, await inventoryOf(accounts()))).toEqual(["vps-0"]);
    deleteServer(cloud(), own);
    expect(cloud().get("server", foreign).protection.delete).toBe(true);
    expect(cloud().find("primary_ip", address)).toBeDefined();
    expect(plan.staying.vps?.addresses.map(({ id }) => id)).toContain(address);
    expect(names(plan.gone)).toEqual(["vps-1"]);
  });

  it("forgets a VM that is gone or whose ID another one has, and follows one that has moved", async () => {
    addVm(2_100, "home-0");
    addVm(2_101, "nas");
    const moved = vmOf(2_100, "home-0", "boreas");
    const plan = await planFor([moved, vmOf(2_101, "home-1"), vmOf(2_102, "home-2")]);
    expect([names(plan.deleted), names(plan.gone)]).toEqual([["home-0"], ["home-1", "home-2"]]);
    expect([...plan.hosts]).toEqual([[moved.urn, "atlas"]]);
    new Outages(world().store).begin({ kind: "hostDown", host: "atlas" });
    await expect(planFor([moved])).rejects.toThrow(/atlas does not report it.*--skip-site home/);
  });

  it("deletes the disks of claims, but no foreign, protected or borrowed one, also after a failure", async () => {
    const [, , , borrowed, protectedOne] = [1, 2, 3, 4, 5].map(
      (digit) => createVolume(cloud(), { name: pvc(digit), sizeGb: 10, location: "fsn1" }).id,
    );
    attachVolume(cloud(), borrowed ?? 0, addServer("mail"));
    cloud().change("volume", protectedOne ?? 0, { protection: { delete: true } } as never);
    for (const name of [pvc(6), pvc(7)]) {
      allocate(proxmox(), {
        name,
        node: "atlas",
        datastoreId: "local-zfs",
        sizeGiB: 1,
        ownerVmId: 9_999,
        attachedTo: null,
      });
    }
    const claims = [1, 2, 4, 5, 6].map((digit) => ({ name: `a/${digit}`, volume: pvc(digit) }));
    const plan = await planFor([], claims);
    new Faults(world().store).inject({
      vendor: "hetzner",
      operation: "delete_volume",
      kind: "serverError",
      times: 1,
    });
    await expect(deleteVolumes(context(), plan)).rejects.toThrow(
      `${pvc(1)}: Hetzner rejects DELETE`,
    );
    await deleteVolumes(context(), plan);
    expect(
      cloud()
        .all("volume")
        .map(({ name }) => name),
    ).toEqual([3, 4, 5].map(pvc));
    expect(
      proxmox()
        .all("volume")
        .map(({ id }) => id),
    ).toEqual([`local-zfs:vm-9999-${pvc(7)}`]);
  });

  it("keeps the disk of a claim that another guest has attached", async () => {
    const claims = [2_100, 2_101].map((vmId, index) => {
      addVm(vmId, index === 0 ? "home-0" : "nas");
      const place = { node: "atlas", datastoreId: "local-zfs", sizeGiB: 1, ownerVmId: 9_999 };
      allocate(proxmox(), { ...place, name: pvc(index), attachedTo: { vmId, slot: "scsi1" } });
      return { name: `a/${index}`, volume: pvc(index) };
    });
    const plan = await planFor([vmOf(2_100, "home-0"), vmOf(2_101, "home-1")], claims);
    expect(plan.disks.map(({ claim }) => claim)).toEqual(["a/0"]);
    expect(plan.staying.home?.disks.map(({ usedBy }) => usedBy)).toEqual([["2101"]]);
  });

  it("'hybrid destroy' asks for the name, and deletes the volume of a live claim although a connection breaks", async () => {
    const fake = await FakeCluster.start();
    const [own, foreign] = [1, 2].map(
      (digit) => createVolume(cloud(), { name: pvc(digit), sizeGb: 10, location: "fsn1" }).id,
    );
    fake.set(`/api/v1/persistentvolumes/${pvc(1)}`, {
      spec: { claimRef: { namespace: "a", name: "data" } },
    });
    const provider = resource("pulumi:providers:hcloud", "hetzner", {
      inputs: { token: tokens.hetzner },
    });
    const bootstrap = resource(
      `${resourceType.hybridCluster}$talos:machine/bootstrap:Bootstrap`,
      "main",
    );
    let state = stateText([
      resource(resourceType.stack, "main"),
      provider,
      bootstrap,
      ...fake.resources,
    ]);
    const pulumi = pulumiProgram([{ name: "main" }], (_, { input = state }) => ({
      stdout: (state = input.toString()),
    }));
    // No node has this memory, which stops only a deployment.
    const apps = [{ name: "large", image: "a/b:1.0", port: 80, site: "home", memoryMiB: 200_000 }];
    const directory = fakeProject({ "Pulumi.main.yaml": fakeStackFile({ apps }) });
    const destroy = (input: string) => {
      fake.dropOnce((request) => request.path.endsWith("persistentvolumes"));
      const env = { HCLOUD_ENDPOINT: world().hetzner };
      return runHybrid("destroy --skip-site home --skip-backup", {
        directory,
        input,
        env,
        programs: { pulumi },
      });
    };
    const volumes = (): readonly number[] =>
      cloud()
        .all("volume")
        .map(({ id }) => id);
    expect((await destroy("yes\n")).stderr).toContain(
      'expected the name of the cluster, "hybrid", got "yes"',
    );
    expect(volumes()).toEqual([own, foreign]);
    const { code, output } = await destroy("hybrid\n");
    expect([code, output]).toEqual([3, expect.stringContaining("The site home is not destroyed")]);
    expect(volumes()).toEqual([foreign]);
  });

  it("outlasts a vendor that does not respond once", async () => {
    createVolume(cloud(), { name: pvc(1), sizeGb: 10, location: "fsn1" });
    const plan = await planFor([serverOf(addServer("vps-0"))], [{ name: "a/1", volume: pvc(1) }]);
    for (const step of [removeProtections, deleteVolumes]) {
      const steps = context();
      const client = steps.accounts.vps?.client;
      if (client)
        jest.spyOn(client, "send").mockRejectedValueOnce(new NoResponseError("silent", ""));
      await step(steps, plan);
    }
    expect(cloud().all("server")).toMatchObject([{ protection: { delete: false } }]);
    expect(cloud().all("volume")).toEqual([]);
  });

  it("refuses a token that cannot delete, or does not see every VM", async () => {
    await expect(requireTokens(accounts(tokens.readOnly))).rejects.toThrow(
      "hybrid:hcloudToken: the token is read-only",
    );
    await requireTokens(accounts());
    changeSetting(
      world().store,
      ownerPrivilegesSetting,
      requiredPrivileges.filter((one) => one !== "VM.Audit"),
    );
    await expect(requireTokens(accounts())).rejects.toThrow("lacks VM.Audit");
  });

  it("says what ends with a server, and what keeps costing money", async () => {
    const labels = { "hybrid.cluster/ordered-on": "2026-01-03" };
    const server = serverOf(addServer("vps-0"), { serverType: "cpx31", location: "hil", labels });
    createVolume(cloud(), { name: "other\x1b[2J", sizeGb: 100, location: "fsn1" });
    const text = destructionText(
      "main",
      await planFor([server]),
      settingsSchema.parse(settingsInput()),
      [],
    );
    expect(text).toMatch(/cpx31 in hil, held at [\d.]+ EUR a month; a new one costs/);
    expect(text).toMatch(/and costs money\n +volume +other \(100 GB\) +[\d.]+ EUR a month\n/);
    expect(text).toContain("Hetzner deletes its own backups of these servers. Held prices end");
  });
});
