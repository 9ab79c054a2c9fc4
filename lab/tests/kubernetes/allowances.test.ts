import path from "node:path";
import { nodeConfiguration as renderedPatches } from "../../../cli/deploy/render/nodeConfiguration";
import { type JsonObject, objectAt, textAt } from "../../../base/json";
import { run } from "../../../base/processes";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { generatorContract } from "../../../config/model/nodes/talosLibrary";
import {
  allowanceLabel,
  allowanceManager,
  allowanceQuotaName,
  classLimits,
} from "../../../config/model/storage/allowanceQuota";
import { features } from "../../../platform/features";
import { toolDirectory } from "../../../simulation/installation";
import { nodeConfiguration } from "../../../simulation/talos/configuration";
import {
  generateConfiguration,
  generateSecrets,
  validationErrors,
} from "../../../simulation/talos/talosctl";
import { recordStack } from "../../../tests/support/featureExamples";
import { settingsWith } from "../../../tests/support/plannedFeatures";
import type { Request } from "../../../tests/support/recordProgram";
import { settingsInput } from "../../../tests/support/settings";
import { until } from "../supervisor/testLab";
import { describeWithKubectl, LiveCluster } from "./liveCluster";

/* The program's allowances on a real API server, which has the admission configuration of the machine config. */

const hetzner = "hcloud-volumes";
const driver = "csi.hetzner.cloud";
const sections = {
  apps: [
    { name: "wiki", image: "ghcr.io/me/app:1.0", site: "vps", user: 1000, volumes: { "/data": 2 } },
  ],
  tenants: [
    { name: "alice", memoryGiB: 0.25, site: "vps", storageGiB: 10 },
    { name: "bob", memoryGiB: 0.25, site: "home", storageGiB: 10 },
  ],
  hetznerVolumes: {
    team: { count: 2, totalGiB: 30 },
    "team/hcloud-brief": { count: 1, totalGiB: 10 },
    pruned: { count: 1, totalGiB: 10 },
  },
};

const cluster = new LiveCluster();
let resources: readonly Request[] = [];

const asFlux = "--as=system:serviceaccount:flux-system:kustomize-controller";
const asCommand = `--field-manager=${allowanceManager}`;

/** @returns the refusal; empty if the request succeeds */
async function kubectl(command: string, object?: object): Promise<string> {
  const args = ["--kubeconfig", cluster.kubeconfigFile, ...command.split(" ")];
  const { code, stderr } = await run(
    path.join(toolDirectory, "kubectl"),
    object ? [...args, "--filename=-"] : args,
    { input: JSON.stringify(object ?? {}) },
  );
  return code === 0 ? "" : stderr;
}

const apply = (object: object, ...options: readonly string[]): Promise<string> =>
  kubectl(["apply --server-side --force-conflicts --validate=false", ...options].join(" "), object);

const attempt = (object: object, ...options: readonly string[]): Promise<string> =>
  apply(object, "--dry-run=server", ...options);

/** @param id `<namespace>/<name>` */
function claim(id: string, sizeGiB: number, storageClassName = hetzner, metadata = {}): object {
  const [namespace, name] = id.split("/");
  const resourcesOfClaim = { requests: { storage: `${sizeGiB}Gi` } };
  return {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { namespace, name, ...metadata },
    spec: { accessModes: ["ReadWriteOnce"], storageClassName, resources: resourcesOfClaim },
  };
}

const storageClass = (name: string, provisioner = driver, reclaimPolicy = "Retain"): object => ({
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name },
  provisioner,
  reclaimPolicy,
  allowVolumeExpansion: true,
});

const quota = (namespace: string, name: string, hard: object): object => ({
  apiVersion: "v1",
  kind: "ResourceQuota",
  metadata: { namespace, name },
  spec: { hard },
});

const namespace = (name: string, labels = {}): object => ({
  apiVersion: "v1",
  kind: "Namespace",
  metadata: { name, labels },
});

/** Gives a claim a volume, so that it can grow. */
async function bind(id: string, className: string): Promise<void> {
  const [claimNamespace = "", name = ""] = id.split("/");
  const spec = {
    capacity: { storage: "10Gi" },
    accessModes: ["ReadWriteOnce"],
    storageClassName: className,
    claimRef: { namespace: claimNamespace, name },
    csi: { driver, volumeHandle: id },
  };
  const metadata = { name: `${claimNamespace}-${name}` };
  expect(await apply({ apiVersion: "v1", kind: "PersistentVolume", metadata, spec })).toBe("");
  const reference = { apiVersion: "v1", kind: "PersistentVolumeClaim", namespace: claimNamespace };
  // Without a change of the claim, the controller looks again only after 15 s.
  await cluster.client.patch({ ...reference, name }, { metadata: { labels: { offered: "true" } } });
  await until(`${id} to bind`, async () => {
    const live = await cluster.client.get({ ...reference, name });
    return textAt(live, "status", "phase") === "Bound" ? true : undefined;
  });
}

/** Creates these resources of the program one after the other, without a pause. */
async function deploy(isWanted: (resource: Request) => boolean): Promise<void> {
  const provider = cluster.provider(undefined, { enablePatchForce: "true" });
  for (const { type, name, properties } of resources.filter(isWanted))
    await provider.create({ type, name }, properties);
}

const isAllowance = ({ options }: Request): boolean =>
  options?.parent.startsWith(resourceType.hetznerAllowances) === true;

const isOfTenants = ({ type, name }: Request): boolean =>
  /:(Namespace|ResourceQuota)$/.test(type)
    ? name.includes("-tenants-")
    : name.endsWith("hybrid-tenant-claims");

/** As Talos's own library merges and validates it. */
async function admissionPlugins(): Promise<readonly object[]> {
  const settings = settingsWith(features, sections);
  const [node] = settings.nodes.filter(({ role }) => role === "controlplane");
  if (node === undefined) throw new Error("the stack has no control plane");
  const text = await generateConfiguration({
    clusterName: settings.cluster.name,
    endpoint: "https://localhost:6443",
    secrets: await generateSecrets(generatorContract),
    role: node.role,
    talosVersion: generatorContract,
    kubernetesVersion: settings.cluster.kubernetesVersion,
    hasDocs: false,
    hasExamples: false,
    patches: renderedPatches(settings, node).split(/^---\n/m),
  });
  expect(await validationErrors(text)).toBe("");
  return nodeConfiguration(text).admissionPlugins ?? [];
}

describeWithKubectl("the allowances of volumes at Hetzner", () => {
  beforeAll(async () => {
    const { requests } = await recordStack(settingsInput(sections), features);
    resources = requests.filter(({ kind, custom }) => kind === "inputs" && custom);
    await cluster.start(await admissionPlugins());

    // A cluster of an earlier deployment, with claims that nothing covers.
    const before = [
      storageClass(hetzner),
      storageClass("proxmox", "csi.proxmox.sinextra.dev"),
      storageClass("older"),
      namespace("old"),
      quota("old", "own", classLimits(hetzner, 9, 900)),
      claim("old/other", 10, "older"),
    ];
    for (const object of before) expect(await apply(object)).toBe("");
    await until("the quota", async () => (await apply(claim("old/data", 10))) === "" || undefined);
    const user = asFlux.replace("--as", "--user");
    await kubectl(`create clusterrolebinding flux --clusterrole=cluster-admin ${user}`);

    await deploy(isAllowance);
    await deploy(isOfTenants);
    await until("the policies", async () => {
      const refusal = await attempt(claim("tenant-bob/probe", 1, "local-path"));
      return refusal.includes("expected proxmox") || undefined;
    });
  });
  afterAll(() => cluster.stop());

  it("keeps Talos's Pod Security admission", async () => {
    const container = { name: "main", image: "a:1", securityContext: { privileged: true } };
    const metadata = { name: "privileged", namespace: "team" };
    const pod = { apiVersion: "v1", kind: "Pod", metadata, spec: { containers: [container] } };
    expect(await attempt(pod)).toContain('violates PodSecurity "baseline');
  });

  it("has policies without a type error", async () => {
    const policies = await cluster.client.list(
      "admissionregistration.k8s.io/v1",
      "ValidatingAdmissionPolicy",
    );
    const own = policies.filter(({ metadata }) => metadata.name.startsWith("hybrid-hetzner-"));
    const checks = own.map((policy): JsonObject => objectAt(policy, "status", "typeChecking"));
    expect(checks).toEqual([{}, {}, {}, {}]);
  });

  it("accepts an application's own claim, and no further or larger one", async () => {
    await deploy(
      ({ type, name }) => /:(Namespace|Per\w+Claim)$/.test(type) && name.includes("-wiki"),
    );
    await bind("wiki/data", hetzner);
    const exceeded = `exceeded quota: ${allowanceQuotaName}`;
    expect(await attempt(claim("wiki/more", 1))).toContain(exceeded);
    expect(await attempt(claim("wiki/data", 3))).toContain(exceeded);
  });

  it("accepts claims up to a stated number and size, in a namespace that Flux takes over", async () => {
    expect(await apply(namespace("team", { owner: "flux" }), asFlux)).toBe("");
    expect(await apply(claim("team/a", 10), asFlux)).toBe("");
    expect(await attempt(claim("team/b", 21), asFlux)).toContain("exceeded quota");
    expect(await apply(claim("team/b", 5), asFlux)).toBe("");
    expect(await attempt(claim("team/c", 1), asFlux)).toContain("exceeded quota");
    await bind("team/a", hetzner);
    expect(await attempt(claim("team/a", 25), asFlux)).toBe("");
    expect(await attempt(claim("team/a", 26), asFlux)).toContain("exceeded quota");
  });

  it("names the key in a namespace without an allowance, however the claim names its class", async () => {
    const fix = 'add the entry "default" with count and totalGiB to hybrid:hetznerVolumes';
    const annotations = { "volume.beta.kubernetes.io/storage-class": hetzner };
    expect(await attempt(claim("default/a", 1))).toContain(fix);
    expect(await attempt(claim("default/a", 1, "proxmox", { annotations }))).toContain(fix);
  });

  it("never refuses a claim at home", async () => {
    for (const name of ["default", "team", "wiki", "old"])
      expect(await attempt(claim(`${name}/home`, 5_000, "proxmox"), asFlux)).toBe("");
  });

  it("keeps an older claim usable, but does not let it grow, also within an older quota", async () => {
    for (const [id, className] of [
      ["old/data", hetzner],
      ["old/other", "older"],
    ] as const) {
      await bind(id, className);
      expect(await apply(claim(id, 10, className, { labels: { a: "b" } }))).toBe("");
      expect(await attempt(claim(id, 11, className))).toContain("hybrid:hetznerVolumes");
    }
  });

  it("accepts only the declared classes of the driver, each with its own allowance", async () => {
    expect(await attempt(storageClass("fast"), asFlux)).toContain('"<namespace>/fast"');
    expect(await attempt(storageClass("fast", "example.org/other"), asFlux)).toBe("");
    expect(await apply(storageClass("hcloud-brief", driver, "Delete"))).toBe("");
    expect(await attempt(claim("team/c", 10, "hcloud-brief"))).toBe("");
    expect(await attempt(claim("team/c", 11, "hcloud-brief"))).toContain("exceeded quota");
    expect(await attempt(claim("wiki/c", 1, "hcloud-brief"))).toContain('"wiki/hcloud-brief"');
    expect(await attempt(claim("team/c", 1, "older"))).toContain('"team/older"');
  });

  it("refuses an ephemeral volume of a class that retains", async () => {
    const ownerReferences = [{ apiVersion: "v1", kind: "Pod", name: "job", uid: "1" }];
    const ofPod = (id: string, className: string) => claim(id, 1, className, { ownerReferences });
    expect(await attempt(ofPod("pruned/job", hetzner))).toContain("retains its volumes");
    expect(await attempt(ofPod("team/job", "hcloud-brief"))).toBe("");
    expect(await attempt(ofPod("team/job", "proxmox"))).toBe("");
  });

  it.each([
    ["Flux", asFlux],
    ["Flux with our field manager", `${asFlux} ${asCommand}`],
    ["a chart of Helm", "--field-manager=helm"],
    ["the owner's code", "--field-manager=hybrid"],
  ])("lets %s neither grant nor raise an allowance", async (_sender, options) => {
    const hard = classLimits(hetzner, 9, 900);
    expect(await attempt(quota("default", "own", hard), options)).toContain("only hybrid:hetzner");
    for (const name of ["default", "team"])
      expect(await attempt(quota(name, allowanceQuotaName, hard), options)).toContain("follows");
    const labelled = namespace("old", { [allowanceLabel]: "true" });
    expect(await attempt(labelled, options)).toContain("reserved for a restore");
    const harmless = { ...classLimits(hetzner, 0, 0), "requests.storage": "1Ti" };
    expect(await attempt(quota("default", "own", harmless), options)).toBe("");
  });

  it("lets only an administrator delete the quota", async () => {
    const deletion = `delete quota ${allowanceQuotaName} --namespace=team --dry-run=server`;
    expect(await kubectl(`${deletion} ${asFlux}`)).toContain("follows hybrid:hetznerVolumes");
    expect(await kubectl(deletion)).toBe("");
  });

  it("lets Flux delete a namespace, which then gets no volume until the quota is back", async () => {
    expect(await apply(claim("pruned/data", 10), asFlux)).toBe("");
    expect(await kubectl(`delete namespace pruned ${asFlux}`)).toBe("");
    expect(await apply(namespace("pruned"), asFlux)).toBe("");
    expect(await attempt(claim("pruned/data", 1), asFlux)).toContain("insufficient quota");
    await deploy((resource) => isAllowance(resource) && resource.name.endsWith("-pruned"));
    expect(await attempt(claim("pruned/data", 10), asFlux)).toBe("");
  });

  it("limits tenants at both sites, and lets the test of a backup pass their full quotas", async () => {
    const scratch = storageClass("hybrid-scratch-tenant", driver, "Delete");
    expect(await attempt(scratch, asFlux)).toContain("has no allowance");
    expect(await apply(scratch, asCommand)).toBe("");
    for (const [name, className] of [
      ["tenant-alice", hetzner],
      ["tenant-bob", "proxmox"],
    ]) {
      expect(await apply(claim(`${name}/data`, 10, className))).toBe("");
      expect(await attempt(claim(`${name}/more`, 1, className))).toContain("exceeded quota");
      expect(await attempt(claim(`${name}/test`, 10, "hybrid-scratch-tenant"), asCommand)).toBe("");
    }
    for (const reserved of ["hybrid-scratch-tenant", "hybrid-verify-later"])
      expect(await attempt(claim("team/test", 1, reserved), asFlux)).toContain("is reserved");
  });

  it("lets a restore make room for the claims of others", async () => {
    expect(await apply(namespace("back", { [allowanceLabel]: "true" }), asCommand)).toBe("");
    expect(await attempt(claim("back/data", 10), asFlux)).toContain("insufficient quota");
    expect(await attempt(claim("back/other", 10, "older"), asFlux)).toBe("");
    const room = quota("back", allowanceQuotaName, classLimits(hetzner, 1, 10));
    expect(await apply(room, asCommand)).toBe("");
    await until(
      "the room",
      async () => (await attempt(claim("back/data", 10))) === "" || undefined,
    );
  });
});
