import * as pulumi from "@pulumi/pulumi";
import { parse } from "yaml";
import { charts } from "../../../catalog";
import { ClusterStorage } from "../../../components/hybridCluster/services/clusterStorage";
import { datastoreChangeError } from "../../../components/hybridCluster/services/fixedDatastores";
import type { hcloudCsiValues } from "../../../components/hybridCluster/services/hcloudCsiValues";
import type { proxmoxCsiValues } from "../../../components/hybridCluster/services/proxmoxCsiValues";
import { proxmoxCsiAccount } from "../../../components/hybridCluster/services/proxmoxCsiAccount";
import { privateRoot } from "../../support/privateRoot";
import { record, type Recorded, type Simulation } from "../../support/record";
import { prodNodes, settings } from "../../support/settings";
import { Earlier, named, releases } from "./recordings";

const tokenSecret = "0c2f6f1e-5d1c-4f5e-9f5a-2f6e0a5d7b11";
const hcloudToken = "h".repeat(64);
const tokenType = "proxmoxve:user/token:Token";
const secretType = "kubernetes:core/v1:Secret";

const tokenOutputs = (value: string): Simulation => ({
  outputs: ({ type, inputs }) => {
    if (type !== tokenType) return {};
    const { userId, tokenName } = inputs as { userId: string; tokenName: string };
    return { value: `${userId}!${tokenName}=${value}` };
  },
});

const build = (hetzner = hcloudToken, proxmoxToken = tokenSecret, stack = settings()) =>
  record(
    (opts) =>
      new ClusterStorage(
        "storage",
        { settings: stack, hcloudToken: pulumi.secret(hetzner), dependsOn: [new Earlier(opts)] },
        opts,
      ),
    tokenOutputs(proxmoxToken),
  );

/** Content of a Secret. Fails if it is not marked as secret. */
function unwrapped({ inputs }: Recorded): unknown {
  const content = inputs["stringData"];
  expect(pulumi.runtime.isRpcSecret(content)).toBe(true);
  return pulumi.runtime.unwrapRpcSecret(content);
}

function driverConfig(recording: readonly Recorded[]): unknown {
  const content = unwrapped(named(recording, "storage-proxmox", secretType));
  return parse((content as Record<string, string>)["config.yaml"] ?? "");
}

const valuesOf = (recording: readonly Recorded[], release: string): unknown =>
  releases(recording).get(release)?.inputs["values"];

describe("ClusterStorage", () => {
  it("installs three pinned and protected drivers after their dependencies", async () => {
    const recording = await build();
    const installed = [...releases(recording).values()].map(({ inputs, opts, dependsOn }) => [
      inputs["name"],
      inputs["namespace"],
      inputs["version"],
      opts.protect,
      dependsOn.includes("earlier"),
    ]);
    expect(installed).toEqual([
      ["proxmox-csi-plugin", "csi-proxmox", charts.proxmoxCsi.version, true, true],
      ["hcloud-csi", "kube-system", charts.hcloudCsi.version, true, true],
      ["local-path-provisioner", "local-path-storage", charts.localPath.version, true, true],
    ]);
  });

  it("is the parent of all its resources", async () => {
    const children = (await build()).filter(({ name }) => name.startsWith("storage-"));
    expect(children.length).toBeGreaterThan(0);
    expect(children.map(({ parent }) => parent)).toEqual(children.map(() => "storage"));
  });

  it("has no secrets in its inputs", async () => {
    const component = (await build()).find(({ type }) => type === "hybrid:cluster:ClusterStorage");
    expect(component?.inputs).toEqual({
      location: "hil",
      volumeDatastore: "local-zfs",
      localPathNodes: ["talos-vps-cp-0", "talos-vps-cp-1", "talos-pve-worker-0"],
    });
  });

  it("has both tokens only in Secrets", async () => {
    const inputsInClear = (await build())
      .filter(({ type }) => type !== secretType)
      .map(({ inputs }) => JSON.stringify(inputs));
    expect(inputsInClear.join()).not.toContain(hcloudToken);
    expect(inputsInClear.join()).not.toContain(tokenSecret);
  });

  it("creates the Secret with Hetzner's token before the driver", async () => {
    const recording = await build();
    const secret = named(recording, "storage-hcloud", secretType);
    expect(secret.inputs["metadata"]).toEqual({ name: "hcloud", namespace: "kube-system" });
    expect(unwrapped(secret)).toEqual({ token: hcloudToken });
    expect(releases(recording).get("hcloud-csi")?.dependsOn).toContain("storage-hcloud");
  });

  it("restarts the drivers if their credentials change", async () => {
    const [first, again, changed] = [
      await build(),
      await build(),
      await build("n".repeat(64), "5b0b7b1a-0000-4000-8000-2f6e0a5d7b11"),
    ];
    for (const release of ["hcloud-csi", "proxmox-csi-plugin"]) {
      expect(valuesOf(again, release)).toEqual(valuesOf(first, release));
      expect(valuesOf(changed, release)).not.toEqual(valuesOf(first, release));
    }
    expect(valuesOf(changed, "local-path-provisioner")).toEqual(
      valuesOf(first, "local-path-provisioner"),
    );
  });

  it("does not mark chart values as secret, so that policies can read them", async () => {
    for (const { inputs } of releases(await build()).values()) {
      expect(pulumi.runtime.isRpcSecret(inputs["values"])).toBe(false);
    }
  });

  it.each([
    ["storage-proxmox", "csi-proxmox", "proxmox-csi-plugin"],
    ["storage-local-path", "local-path-storage", "local-path-provisioner"],
  ])("allows privileged pods in the namespace of %s", async (name, namespace, release) => {
    const recording = await build();
    expect(named(recording, name, "kubernetes:core/v1:Namespace").inputs["metadata"]).toEqual({
      name: namespace,
      labels: { "pod-security.kubernetes.io/enforce": "privileged" },
    });
    expect(releases(recording).get(release)?.dependsOn).toContain(name);
  });

  it("allows local volumes only on nodes with the user volume", async () => {
    expect(valuesOf(await build(), "local-path-provisioner")).toMatchObject({
      nodePathMap: [
        { node: "DEFAULT_PATH_FOR_NON_LISTED_NODES", paths: [] },
        { node: "talos-vps-cp-0" },
        { node: "talos-vps-cp-1" },
        { node: "talos-pve-worker-0" },
      ],
    });
  });

  it("creates Proxmox volumes in the datastore of the stack file", async () => {
    expect(valuesOf(await build(), "proxmox-csi-plugin")).toMatchObject({
      storageClass: [{ name: "proxmox", storage: "local-zfs" }],
    });
  });
});

/** Names of the default StorageClasses. */
function defaultClasses(recording: readonly Recorded[]): readonly string[] {
  const hcloud = valuesOf(recording, "hcloud-csi") as ReturnType<typeof hcloudCsiValues>;
  const proxmox = valuesOf(recording, "proxmox-csi-plugin") as ReturnType<typeof proxmoxCsiValues>;
  const localPath = valuesOf(recording, "local-path-provisioner") as {
    readonly storageClass: { readonly name: string; readonly defaultClass: boolean };
  };
  return [
    ...hcloud.storageClasses.filter((one) => one.defaultStorageClass),
    ...proxmox.storageClass.filter(({ annotations }) =>
      Object.values(annotations).includes("true"),
    ),
    ...[localPath.storageClass].filter((one) => one.defaultClass),
  ].map(({ name }) => name);
}

describe("the default StorageClass", () => {
  const { vpsCp0, vpsCp1, homeCp0, homeGpu0 } = prodNodes;
  const onlyVps = settings({ nodes: [vpsCp0, vpsCp1, homeCp0, homeGpu0] });

  it.each([
    ["proxmox with a home worker", settings(), "proxmox", "proxmox-csi-plugin"],
    ["hcloud-volumes without one", onlyVps, "hcloud-volumes", "hcloud-csi"],
  ])("is %s, and its driver is updated first", async (_, stack, name, release) => {
    const recording = await build(hcloudToken, tokenSecret, stack);
    expect(defaultClasses(recording)).toEqual([name]);
    const found = releases(recording);
    const first = found.get(release)?.name ?? "";
    for (const other of [...found.keys()].filter((one) => one !== release)) {
      expect(found.get(other)?.dependsOn).toContain(first);
    }
  });
});

describe("moreVolumeDatastores", () => {
  it("adds a StorageClass and a permission for each datastore", async () => {
    const stack = settings();
    const { proxmox } = stack.sites.home;
    const home = {
      ...stack.sites.home,
      proxmox: { ...proxmox, moreVolumeDatastores: { fast: "nvme" } },
    };
    const recording = await build(hcloudToken, tokenSecret, {
      ...stack,
      sites: { ...stack.sites, home },
    });
    expect(valuesOf(recording, "proxmox-csi-plugin")).toMatchObject({
      storageClass: [
        { name: "proxmox", storage: "local-zfs" },
        { name: "proxmox-fast", storage: "nvme" },
      ],
    });
    const grant = named(recording, "storage-proxmox-datastore-fast", "proxmoxve:index/acl:Acl");
    expect(grant.inputs["path"]).toBe("/storage/nvme");
    expect(releases(recording).get("proxmox-csi-plugin")?.dependsOn).toContain(grant.name);
  });

  const release = (classes: Readonly<Record<string, string>>) => ({
    values: {
      storageClass: Object.entries(classes).map(([name, storage]) => ({ name, storage })),
    },
  });

  it("rejects a different datastore for an existing StorageClass", () => {
    const before = release({ proxmox: "local-zfs", "proxmox-fast": "nvme" });
    expect(
      datastoreChangeError(before, release({ proxmox: "Tank_2", "proxmox-fast": "nvme" })),
    ).toBe(
      "hybrid:sites.home.proxmox.volumeDatastore: the StorageClass 'proxmox' exists and keeps the datastore " +
        '"local-zfs", got "Tank_2". Fix: pulumi config set --path hybrid:sites.home.proxmox.volumeDatastore ' +
        "local-zfs, and for a further StorageClass pulumi config set --path " +
        "hybrid:sites.home.proxmox.moreVolumeDatastores.tank-2 Tank_2",
    );
    expect(
      datastoreChangeError(before, release({ proxmox: "local-zfs", "proxmox-fast": "ssd" })),
    ).toContain(
      "hybrid:sites.home.proxmox.moreVolumeDatastores.fast: the StorageClass 'proxmox-fast' exists",
    );
  });

  it("allows to add and remove StorageClasses", () => {
    const [one, two] = [release({ proxmox: "a" }), release({ proxmox: "a", "proxmox-fast": "b" })];
    const changes = [
      [one, two],
      [two, one],
      [undefined, one],
      [one, one],
    ];
    expect(changes.map(([before, after]) => datastoreChangeError(before, after))).toEqual(
      changes.map(() => undefined),
    );
  });
});

describe("the Proxmox user of the CSI driver", () => {
  it("can only access disks of VMs and the datastore", async () => {
    const recording = await build();
    expect(recording.find(({ type }) => type.endsWith(":RoleLegacy"))?.inputs).toEqual({
      roleId: "storage-proxmox",
      privileges: [
        "Datastore.Allocate",
        "Datastore.AllocateSpace",
        "Datastore.Audit",
        "VM.Audit",
        "VM.Config.Disk",
      ],
    });
    const grants = recording.filter(({ type }) => type === "proxmoxve:index/acl:Acl");
    expect(grants.map(({ inputs }) => inputs)).toEqual(
      ["/vms", "/storage/local-zfs"].map((path) => ({
        path,
        propagate: true,
        roleId: "storage-proxmox",
        userId: "storage-proxmox@pve",
      })),
    );
  });

  it("keeps its permission for a datastore that the stack file no longer contains", async () => {
    const grant = named(await build(), "storage-proxmox-datastore", "proxmoxve:index/acl:Acl");
    expect(grant.opts.retainOnDelete).toBe(true);
  });

  it("has no password, and a token with its own permissions", async () => {
    const recording = await build();
    const user = recording.find(({ type }) => type.endsWith(":UserLegacy"));
    expect(user?.inputs).toMatchObject({ userId: "storage-proxmox@pve", enabled: true });
    expect(user?.inputs).not.toHaveProperty("password");
    expect(user?.inputs).not.toHaveProperty("acls");
    const token = named(recording, "storage-proxmox", tokenType);
    expect(token.inputs).toMatchObject({ tokenName: "csi", privilegesSeparation: false });
    expect(token.opts.deleteBeforeReplace).toBe(true);
  });

  it("has its token in the driver's configuration file", async () => {
    expect(driverConfig(await build())).toEqual({
      clusters: [
        {
          url: "https://10.2.0.2:8006/api2/json",
          insecure: true,
          token_id: "storage-proxmox@pve!csi",
          token_secret: tokenSecret,
          region: "home",
        },
      ],
    });
  });

  it("lets the driver verify Proxmox with the root, and restarts it for another one", async () => {
    const [ca, other] = [await privateRoot(), await privateRoot()];
    const withRoot = (root: string) =>
      build(
        hcloudToken,
        tokenSecret,
        settings({ sites: { home: { proxmox: { insecure: false, ca: root } } } }),
      );
    const recording = await withRoot(ca);
    expect(driverConfig(recording)).toMatchObject({ clusters: [{ insecure: false }] });
    expect(unwrapped(named(recording, "storage-proxmox", secretType))).toMatchObject({
      "ca.pem": ca,
    });
    const values = valuesOf(recording, "proxmox-csi-plugin");
    const secret = { secretName: "proxmox-csi-config", items: [{ key: "ca.pem", path: "ca.pem" }] };
    expect(values).toMatchObject({
      extraVolumes: [{ name: "proxmox-root", secret }],
      extraVolumeMounts: [{ name: "proxmox-root", mountPath: "/etc/pki/tls/certs" }],
    });
    expect(valuesOf(await withRoot(other), "proxmox-csi-plugin")).not.toEqual(values);
  });

  it("has a configuration that is marked as secret", async () => {
    const configs: pulumi.Output<string>[] = [];
    await record((opts) => {
      configs.push(proxmoxCsiAccount("csi", settings().sites.home.proxmox, opts).config);
    }, tokenOutputs(tokenSecret));
    expect(await Promise.all(configs.map((config) => pulumi.isSecret(config)))).toEqual([true]);
  });

  it("gets its permissions before the driver starts", async () => {
    const release = releases(await build()).get("proxmox-csi-plugin");
    expect(release?.dependsOn).toEqual(
      expect.arrayContaining(["storage-proxmox-vms", "storage-proxmox-datastore"]),
    );
  });
});

it.each([
  [{}, "proxmox-csi-plugin-controller", 1],
  [{ fullnameOverride: "csi", replicaCount: 2 }, "csi-controller", 2],
  [{ nameOverride: "own" }, "proxmox-csi-plugin-own-controller", 1],
])("waits for the Proxmox CSI controller with the values %j", async (values, name, count) => {
  const stack = { ...settings(), helmValues: { "proxmox-csi-plugin": values } };
  const rollout = named(await build(hcloudToken, tokenSecret, stack), "storage-proxmox-rollout");
  const waitFor = ["replicas", "updatedReplicas", "readyReplicas"].map(
    (key) => `jsonpath={.status.${key}}=${count}`,
  );
  expect(rollout.inputs["metadata"]).toMatchObject({
    name,
    annotations: { "pulumi.com/waitFor": JSON.stringify(waitFor) },
  });
  expect(rollout.dependsOn).toEqual(["storage-proxmox"]);
});
