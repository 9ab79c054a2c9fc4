import { parse } from "yaml";
import { defaultVersions } from "../../../catalog/images";
import { mtuChain } from "../../../config/model/network/mtuChain";
import { serializeDocument } from "../../../components/talosNode/machineConfig/document";
import { machinePatch } from "../../../components/talosNode/machineConfig/machine";
import {
  addressDocument,
  machineDocuments,
} from "../../../components/talosNode/machineConfig/machineDocuments";
import type { NodeSettings, Settings } from "../../../config/sections/settings";
import { homeNode, prodNodes, settings } from "../../support/settings";

const agentSchematic = "ce4c980550dd2ab1b17bbf2b08801c7eb59418eafe8f279833297925d67c7515";
const gpuSchematic = "GPU_SCHEMATIC";
const issuer = "https://localhost:7445";

const documentsOf = (node: NodeSettings, stack: Settings = settings()): unknown[] =>
  machineDocuments(stack, node, mtuChain([1_500])).map(
    (document) => parse(serializeDocument(document)) as unknown,
  );

const kubeSpan = {
  apiVersion: "v1alpha1",
  kind: "KubeSpanConfig",
  enabled: true,
  advertiseKubernetesNetworks: false,
  allowDownPeerBypass: false,
  mtu: 1_420,
  filters: {
    endpoints: ["0.0.0.0/0", "::/0", "!10.244.0.0/16", "!10.96.0.0/12", "!169.254.0.0/16"],
  },
};
const lanInterface = (address: string) => [
  {
    apiVersion: "v1alpha1",
    kind: "LinkConfig",
    name: "eth0",
    up: true,
    mtu: 1_500,
    addresses: [{ address: `${address}/16` }],
    routes: [{ gateway: "10.2.0.1" }],
  },
  { apiVersion: "v1alpha1", kind: "ResolverConfig", nameservers: [{ address: "10.2.0.1" }] },
];
const localPath = [
  {
    apiVersion: "v1alpha1",
    kind: "VolumeConfig",
    name: "EPHEMERAL",
    provisioning: { grow: true, maxSize: expect.stringMatching(/^\d+MiB$/) as string },
  },
  {
    apiVersion: "v1alpha1",
    kind: "UserVolumeConfig",
    name: "local-path",
    volumeType: "partition",
    provisioning: { diskSelector: { match: "system_disk" }, minSize: "39GiB", maxSize: "40GiB" },
  },
];
const oom: unknown = expect.objectContaining({ kind: "OOMConfig" });
const hostname = (name: string) => ({
  apiVersion: "v1alpha1",
  kind: "HostnameConfig",
  auto: "off",
  hostname: name,
});
const everyNode = {
  network: {
    cni: { name: "none" },
    podSubnets: ["10.244.0.0/16"],
    serviceSubnets: ["10.96.0.0/12"],
  },
  discovery: { enabled: true, registries: { kubernetes: { disabled: true } } },
};
const controlPlane = (allowsWorkloads: boolean) => ({
  ...everyNode,
  proxy: { disabled: true },
  allowSchedulingOnControlPlanes: allowsWorkloads,
  apiServer: {
    extraArgs: {
      "service-account-issuer": issuer,
      "api-audiences": issuer,
      "enable-aggregator-routing": "true",
    },
    admissionControl: [
      {
        name: "ResourceQuota",
        configuration: {
          apiVersion: "apiserver.config.k8s.io/v1",
          kind: "ResourceQuotaConfiguration",
          limitedResources: [
            {
              resource: "persistentvolumeclaims",
              matchContains: ["hcloud-volumes.storageclass.storage.k8s.io/requests.storage"],
            },
          ],
        },
      },
    ],
  },
  etcd: { extraArgs: { "heartbeat-interval": "250", "election-timeout": "2500" } },
});
const kubePrism = { enabled: true, port: 7445 };
const talosApiAccess = {
  enabled: true,
  allowedRoles: ["os:etcd:backup"],
  allowedKubernetesNamespaces: ["etcd-backup"],
};
const homeLabels = {
  "hybrid.cluster/site": "home",
  "topology.kubernetes.io/region": "home",
  "topology.kubernetes.io/zone": "atlas",
  "node.kubernetes.io/instance-type": "proxmox-vm",
};

describe("machineDocuments", () => {
  it("configure a VPS control plane with workloads and local volumes", () => {
    expect(documentsOf(prodNodes.vpsCp0)).toEqual([
      {
        machine: {
          install: {
            disk: "/dev/sda",
            image: `factory.talos.dev/hcloud-installer/${agentSchematic}:${defaultVersions.talos}`,
            grubUseUKICmdline: true,
          },
          nodeLabels: {
            "hybrid.cluster/site": "vps",
            "topology.kubernetes.io/region": "hil",
            "topology.kubernetes.io/zone": "hil",
            "node.kubernetes.io/instance-type": "vps",
            "instance.hetzner.cloud/provided-by": "cloud",
          },
          features: { kubePrism, kubernetesTalosAPIAccess: talosApiAccess },
        },
      },
      { cluster: controlPlane(true) },
      hostname("talos-vps-cp-0"),
      kubeSpan,
      ...localPath,
      oom,
    ]);
  });

  it("configure a home control plane without workloads", () => {
    expect(documentsOf(prodNodes.homeCp0)).toEqual([
      {
        machine: {
          install: {
            disk: "/dev/sda",
            image: `factory.talos.dev/nocloud-installer/${agentSchematic}:${defaultVersions.talos}`,
            grubUseUKICmdline: true,
          },
          nodeLabels: homeLabels,
          kubelet: { extraArgs: { "provider-id": "proxmox://home/2101" } },
          features: { kubePrism, kubernetesTalosAPIAccess: talosApiAccess },
        },
      },
      { cluster: controlPlane(false) },
      hostname("talos-pve-cp-0"),
      kubeSpan,
      ...lanInterface("10.2.1.1"),
      oom,
    ]);
  });

  it("configure a GPU worker with labels, a taint, kernel modules and its own image", () => {
    const [machine, ...rest] = documentsOf(prodNodes.homeGpu0) as [
      { machine: { install: { image: string } } },
      ...unknown[],
    ];
    const image = machine.machine.install.image;
    expect(image).toMatch(/^factory\.talos\.dev\/nocloud-installer\/[0-9a-f]{64}:/);
    expect(image).toEqual(expect.stringMatching(`:${defaultVersions.talos}$`));
    expect(image).not.toContain(agentSchematic);
    expect(JSON.parse(JSON.stringify(machine).replace(/[0-9a-f]{64}/, gpuSchematic))).toEqual({
      machine: {
        install: {
          disk: "/dev/sda",
          image: `factory.talos.dev/nocloud-installer/${gpuSchematic}:${defaultVersions.talos}`,
          grubUseUKICmdline: true,
        },
        nodeLabels: {
          ...homeLabels,
          "feature.node.kubernetes.io/pci-10de.present": "true",
          "nvidia.com/gpu": "true",
        },
        kubelet: {
          extraArgs: { "provider-id": "proxmox://home/2202" },
          extraConfig: {
            registerWithTaints: [{ key: "nvidia.com/gpu", value: "true", effect: "NoSchedule" }],
          },
        },
        kernel: {
          modules: [
            { name: "nvidia" },
            { name: "nvidia_uvm" },
            { name: "nvidia_drm" },
            { name: "nvidia_modeset" },
          ],
        },
        features: { kubePrism },
      },
    });
    expect(rest).toEqual([
      { cluster: everyNode },
      hostname("talos-pve-gpu-0"),
      kubeSpan,
      ...lanInterface("10.2.2.2"),
    ]);
  });

  it("set the KubeSpan MTU from the smallest underlay MTU", () => {
    const documents = machineDocuments(settings(), prodNodes.vpsCp0, mtuChain([1_500, 1_492]));
    expect(documents).toContainEqual(
      expect.objectContaining({ kind: "KubeSpanConfig", mtu: 1_412 }),
    );
  });

  it("set the MTU of the home interface", () => {
    const stack = settings({ sites: { home: { underlayMtuBytes: 1_492 } } });
    expect(documentsOf(prodNodes.homeWorker0, stack)).toContainEqual(
      expect.objectContaining({ kind: "LinkConfig", mtu: 1_492 }),
    );
  });

  it("limit EPHEMERAL if it is smaller than the local volume", () => {
    const small = homeNode({ systemDiskGiB: 64, localPathGiB: 40 });
    expect(documentsOf(small)).toEqual(expect.arrayContaining(localPath));
  });

  it.each([true, false])("set allowDownPeerBypass to %s", (bypass) => {
    const stack = settings({ cluster: { allowDownPeerBypass: bypass } });
    expect(documentsOf(prodNodes.vpsCp0, stack)).toContainEqual({
      ...kubeSpan,
      allowDownPeerBypass: bypass,
    });
  });

  it("have the upstream registry as last endpoint of each mirror", () => {
    const stack = settings({
      registryMirrors: {
        "docker.io": ["https://registry.example.org/v2/docker"],
        "ghcr.io": ["https://registry.example.org/v2/ghcr", "https://other.example.org"],
      },
    });
    const endpoints = (
      documentsOf(prodNodes.vpsCp0, stack) as { kind?: string; endpoints?: unknown }[]
    )
      .filter(({ kind }) => kind === "RegistryMirrorConfig")
      .map((mirror) => mirror.endpoints);
    expect(endpoints).toEqual([
      [
        { url: "https://registry.example.org/v2/docker", overridePath: true },
        { url: "https://registry-1.docker.io" },
      ],
      [
        { url: "https://registry.example.org/v2/ghcr", overridePath: true },
        { url: "https://other.example.org" },
        { url: "https://ghcr.io" },
      ],
    ]);
  });

  it.each([
    ["https://mirror.example.org", false],
    ["https://mirror.example.org/", false],
    ["https://mirror.example.org/v2", false],
    ["https://mirror.example.org/v2/", false],
    ["https://mirror.example.org/artifactory/api/docker/hub", false],
    ["https://mirror.example.org/v2/docker", true],
    ["https://mirror.example.org/v2/mirrors/docker/", true],
    ["https://mirror.example.org/registry/v2/docker", true],
  ])("set overridePath for %s: %s", (url, overridesPath) => {
    const documents = documentsOf(
      prodNodes.vpsCp0,
      settings({ registryMirrors: { "docker.io": [url] } }),
    );
    const [mirror] = documents.filter(
      (document) => (document as { kind?: string }).kind === "RegistryMirrorConfig",
    ) as { endpoints: unknown[] }[];
    expect(mirror?.endpoints[0]).toEqual(overridesPath ? { url, overridePath: true } : { url });
  });

  it.each(Object.values(prodNodes))(
    "contain no virtual IP, DHCP or Tailscale settings, on $name",
    (node) => {
      const text = JSON.stringify(documentsOf(node));
      expect(text).not.toMatch(/"vip"|tcp_mtu_probing|dhcp|skipFallback|tailscale/i);
    },
  );

  it("quote the string 'off'", () => {
    const text = machineDocuments(settings(), prodNodes.vpsCp0, mtuChain([1_500]))
      .map(serializeDocument)
      .join("---\n");
    expect(text).toContain('auto: "off"');
  });
});

describe("addressDocument", () => {
  it("sets the address of kubelet and etcd on a control plane", () => {
    expect(addressDocument(prodNodes.vpsCp0, "203.0.113.10")).toEqual({
      machine: { kubelet: { nodeIP: { validSubnets: ["203.0.113.10/32"] } } },
      cluster: { etcd: { advertisedSubnets: ["203.0.113.10/32"] } },
    });
  });

  it("sets the address of the kubelet only on a worker", () => {
    expect(addressDocument(prodNodes.homeWorker0, "10.2.2.1")).toEqual({
      machine: { kubelet: { nodeIP: { validSubnets: ["10.2.2.1/32"] } } },
    });
  });
});

describe("extensions that need a machine config", () => {
  const extensions = ["siderolabs/qemu-guest-agent", "siderolabs/zfs", "siderolabs/gvisor"];
  const stack = settings({ sites: { home: { extensions } } });
  const machines = stack.nodes.map((node) => machinePatch(stack, node).machine);

  it("loads the module of ZFS at its site only, also beside those of a GPU", () => {
    expect(machines.map(({ kernel }) => kernel?.modules.map(({ name }) => name))).toEqual([
      undefined,
      undefined,
      ["zfs"],
      ["zfs"],
      ["nvidia", "nvidia_uvm", "nvidia_drm", "nvidia_modeset", "zfs"],
    ]);
  });

  it("allows user namespaces only at the site of gVisor", () => {
    expect(machines.map(({ sysctls }) => sysctls)).toEqual(
      stack.nodes.map(({ site }) =>
        site === "home" ? { "user.max_user_namespaces": "11255" } : undefined,
      ),
    );
  });
});
