import { homeCp1, moreVps, node, nodes, without, type Rejection } from "./fixture";
import { homeNode, prodNodes, vpsNode } from "../support/settings";

const homeWorker1 = homeNode({
  name: "talos-pve-worker-1",
  address: "10.2.2.3",
  vmId: 2_203,
  quorumMember: true,
});

/** Versions, timeouts and nodes that contradict each other. */
export const rejectedNodes: readonly Rejection[] = [
  [
    "a server type that is sold only in the US in Europe",
    {
      sites: { vps: { location: "fsn1" } },
      ...node("vpsCp0", { orderedOn: undefined }, { vpsCp1: { orderedOn: "2025-12-31" } }),
    },
    [
      'nodes[0].serverType: expected a type that is sold in fsn1, got "cpx31", which is not sold there',
    ],
  ],
  [
    "server types that are not sold in the US",
    node("vpsCp0", { serverType: "cpx32" }, { vpsCp1: { serverType: "cx33" } }),
    [
      'nodes[0].serverType: expected a type that is sold in hil, got "cpx32", which is not sold there',
      'nodes[1].serverType: expected a type that is sold in hil, got "cx33", which is not sold there',
    ],
  ],
  [
    "misspelt Talos extensions",
    {
      sites: {
        vps: { extensions: ["siderolabs/qemu-guest-agnt"] },
        home: { extensions: ["siderolabs/qemu-guest-agent", "siderolabs/iscsi-tool"] },
      },
    },
    [
      'sites.vps.extensions[0]: expected an official Talos extension, got "siderolabs/qemu-guest-agnt"; did you mean "siderolabs/qemu-guest-agent"?',
      'sites.home.extensions[1]: expected an official Talos extension, got "siderolabs/iscsi-tool"; did you mean "siderolabs/iscsi-tools"?',
    ],
  ],
  [
    "a Talos release after the supported ones",
    { cluster: { talosVersion: "v1.15.0" } },
    [
      `cluster.talosVersion: expected a release of Talos 1.13, 1.14, got "v1.15.0"; the program's machine configs are not validated for newer releases`,
    ],
  ],
  [
    "a Kubernetes release that is too old for Talos 1.14",
    { cluster: { talosVersion: "v1.14.6", kubernetesVersion: "v1.32.9" } },
    [
      'cluster.kubernetesVersion: expected a release of Kubernetes 1.33, 1.34, 1.35, 1.36, got "v1.32.9"; Talos 1.14 supports no other, so upgrade Kubernetes first',
    ],
  ],
  [
    "an old Talos release",
    { cluster: { talosVersion: "v1.9.5" } },
    [
      'cluster.talosVersion: expected a release of Talos 1.13, 1.14, got "v1.9.5"; older releases lack configuration documents that the program needs',
    ],
  ],
  [
    "a Kubernetes release that Talos does not support",
    { cluster: { kubernetesVersion: "v1.37.0" } },
    [
      'cluster.kubernetesVersion: expected a release of Kubernetes 1.33, 1.34, 1.35, 1.36, got "v1.37.0"; Talos 1.14 supports no other',
    ],
  ],
  [
    "an election timeout below ten heartbeats",
    { cluster: { etcd: { electionMilliseconds: 2_000 } } },
    ["cluster.etcd.electionMilliseconds: expected at least 2500 (ten heartbeats of 250), got 2000"],
  ],
  [
    "the longest heartbeat interval without the longest election timeout",
    { cluster: { etcd: { heartbeatMilliseconds: 5_000, electionMilliseconds: 40_000 } } },
    [
      "cluster.etcd.electionMilliseconds: expected at least 50000 (ten heartbeats of 5000), got 40000",
    ],
  ],
  [
    "a poll interval longer than the gate's timeout",
    { cluster: { gate: { timeoutSeconds: 30, pollSeconds: 60 } } },
    ["cluster.gate.pollSeconds: expected less than timeoutSeconds (30), got 60"],
  ],
  [
    "an API endpoint node at home",
    { cluster: { apiThrough: "talos-pve-cp-0" } },
    [
      'cluster.apiThrough: expected a control plane on a VPS (talos-vps-cp-0, talos-vps-cp-1), got "talos-pve-cp-0"',
    ],
  ],
  [
    "two control planes",
    { nodes: without("homeCp0") },
    [
      "nodes: expected an odd number of control planes, got 2; etcd tolerates no more failures than with 1",
    ],
  ],
  [
    "a majority of control planes at home",
    node("vpsCp1", { role: "worker" }, { homeWorker0: { role: "controlplane" } }, { homeCp1 }),
    [
      "nodes: expected an odd number of control planes, got 4; etcd tolerates no more failures than with 3",
      "nodes: expected at least 3 of 4 control planes on VPS, got 1 (talos-vps-cp-0); etcd must keep its quorum while the home site is down",
      "nodes: expected a local-path volume on at least 1 home worker without a GPU, got 0 of 0; Galera and Vault store their data there",
    ],
  ],
  [
    "no control plane",
    { nodes: nodes().map((one) => ({ ...one, role: "worker" })) },
    ["nodes: expected 1 or 3 control planes, got 0"],
  ],
  [
    "five control planes of which two are on VPS",
    {
      nodes: [
        ...nodes(),
        homeCp1,
        { ...homeCp1, name: "talos-pve-cp-2", address: "10.2.1.3", vmId: 2_103 },
      ],
    },
    [
      "nodes: expected at least 3 of 5 control planes on VPS, got 2 (talos-vps-cp-0, talos-vps-cp-1); etcd must keep its quorum while the home site is down",
    ],
  ],
  [
    "nine control planes",
    { nodes: [...nodes(), ...moreVps(6)] },
    ["nodes: expected at most 7 control planes, got 9"],
  ],
  [
    "eleven VPS",
    { nodes: [...nodes(), ...moreVps(9, "worker")] },
    ["nodes: expected at most 10 VPS, got 11; a Hetzner placement group has a limit of 10 servers"],
  ],
  [
    "a duplicate node name",
    node("homeWorker0", { name: "talos-vps-cp-0" }),
    [
      'nodes[3].name: expected a unique name, got "talos-vps-cp-0", which hybrid:nodes[0].name uses',
    ],
  ],
  [
    "a duplicate VM id",
    node("homeWorker0", { vmId: 2_101 }),
    ["nodes[3].vmId: expected a unique VM id, got 2101, which hybrid:nodes[2].vmId uses"],
  ],
  [
    "a duplicate primary IP",
    node("vpsCp1", { primaryIpv4: { id: 1_000_001 } }),
    [
      "nodes[1].primaryIpv4.id: expected a unique primary IP, got 1000001, which hybrid:nodes[0].primaryIpv4.id uses",
    ],
  ],
  [
    "a duplicate address of home nodes",
    node("homeWorker0", { address: "10.2.1.1" }),
    [
      'nodes[3].address: expected an unused address, got "10.2.1.1", which hybrid:nodes[2].address uses',
    ],
  ],
  [
    "a duplicate public address",
    node("vpsCp1", { primaryIpv4: { address: "5.78.43.147" } }),
    [
      'nodes[1].primaryIpv4.address: expected an unused address, got "5.78.43.147", which hybrid:nodes[0].primaryIpv4.address uses',
    ],
  ],
  [
    "a node with the address of the gateway",
    node("homeWorker0", { address: "10.2.0.1" }),
    [
      'nodes[3].address: expected an unused address, got "10.2.0.1", which hybrid:sites.home.gateway uses',
    ],
  ],
  [
    "a node with the address of the Proxmox host",
    node("homeWorker0", { address: "10.2.0.2" }),
    [
      'nodes[3].address: expected an unused address, got "10.2.0.2", which hybrid:sites.home.proxmox.endpoint uses',
    ],
  ],
  [
    "a node as DNS resolver",
    { sites: { home: { nameservers: ["10.2.2.1"] } } },
    [
      'nodes[3].address: expected an unused address, got "10.2.2.1", which hybrid:sites.home.nameservers[0] uses',
    ],
  ],
  [
    "a home node outside the home LAN",
    node("homeWorker0", { address: "10.3.2.1" }),
    ['nodes[3].address: expected an address in the home LAN 10.2.0.0/16, got "10.3.2.1"'],
  ],
  [
    "a home node on the network address",
    node("homeWorker0", { address: "10.2.0.0" }),
    [
      'nodes[3].address: expected a host address, got "10.2.0.0", the network address of 10.2.0.0/16',
    ],
  ],
  [
    "a VPS with a private address",
    node("vpsCp0", { primaryIpv4: { address: "192.168.7.1" } }),
    [
      'nodes[0].primaryIpv4.address: expected a public address, got "192.168.7.1", which is in 192.168.0.0/16 (private); home nodes could not reach this VPS',
    ],
  ],
  [
    "a VPS with a carrier-grade NAT address",
    node("vpsCp0", { primaryIpv4: { address: "100.64.0.9" } }),
    [
      'nodes[0].primaryIpv4.address: expected a public address, got "100.64.0.9", which is in 100.64.0.0/10 (carrier-grade NAT); home nodes could not reach this VPS',
    ],
  ],
  [
    "two VMs with functions of the same GPU",
    node(
      "homeGpu0",
      {},
      {},
      {
        homeGpu1: {
          ...prodNodes.homeGpu0,
          name: "talos-pve-gpu-1",
          address: "10.2.2.3",
          vmId: 2_203,
          gpu: { ...prodNodes.homeGpu0.gpu, pciPath: "0000:01:00.1", iommuGroup: 15 },
        },
      },
    ),
    [
      "nodes[5].gpu.pciPath: expected an unused device, got device 0000:01:00, which hybrid:nodes[4].gpu.pciPath uses",
    ],
  ],
  [
    "two VMs with devices of the same IOMMU group",
    node(
      "homeGpu0",
      {},
      {},
      {
        homeGpu1: {
          ...prodNodes.homeGpu0,
          name: "talos-pve-gpu-1",
          address: "10.2.2.3",
          vmId: 2_203,
          gpu: { ...prodNodes.homeGpu0.gpu, pciPath: "0000:02:00" },
        },
      },
    ),
    [
      "nodes[5].gpu.iommuGroup: expected an unused device, got IOMMU group 14, which hybrid:nodes[4].gpu.iommuGroup uses",
    ],
  ],
  [
    "a GPU of another vendor",
    node("homeGpu0", { gpu: { deviceId: "1002:744c" } }),
    [
      'nodes[4].gpu.deviceId: expected an NVIDIA device (10de:…), got "1002:744c"; only the NVIDIA driver is installed',
    ],
  ],
  [
    "a GPU on a control plane",
    {
      nodes: [
        ...nodes(),
        { ...homeCp1, gpu: { ...prodNodes.homeGpu0.gpu, pciPath: "0000:02:00", iommuGroup: 15 } },
        ...moreVps(1),
      ],
    },
    [
      'nodes[5].role: expected "worker" for a node with a GPU, got "controlplane"; a GPU driver that hangs the node would stop an etcd member',
    ],
  ],
  [
    "a local-path volume on the GPU node",
    node("homeGpu0", { localPathGiB: 40 }),
    [
      "nodes[4].localPathGiB: expected 0 for a node with a GPU, got 40; Galera and Vault do not run there",
    ],
  ],
  [
    "a GPU node with too little memory for the model server",
    node("homeGpu0", { memoryMiB: 18_431 }),
    ["nodes[4].memoryMiB: expected at least 18432 (model server 16384, system 2048), got 18431"],
  ],
  [
    "a home worker with too little memory for Galera and Vault",
    node("homeWorker0", { memoryMiB: 3_199 }),
    ["nodes[3].memoryMiB: expected at least 3200 (Galera 768, Vault 384, system 2048), got 3199"],
  ],
  [
    "a local-path volume that fills the disk of a VPS",
    node("vpsCp0", { localPathGiB: 141 }),
    [
      "nodes[0].localPathGiB: expected at most 132 (disk of 152 GiB minus 20 for the system), got 141",
    ],
  ],
  [
    "a local-path volume that fills the disk of a VM",
    node("homeWorker0", { localPathGiB: 109 }),
    [
      "nodes[3].localPathGiB: expected at most 108 (disk of 128 GiB minus 20 for the system), got 109",
    ],
  ],
  [
    "only one VPS with a local-path volume",
    node("vpsCp1", { localPathGiB: 0 }),
    [
      "nodes: expected a local-path volume on at least 2 VPS, got 1 of 2; Galera and Vault store their data there",
    ],
  ],
  [
    "no home worker with a local-path volume",
    node("homeWorker0", { localPathGiB: 0 }),
    [
      "nodes: expected a local-path volume on at least 1 home worker without a GPU, got 0 of 1; Galera and Vault store their data there",
    ],
  ],
  [
    "no home worker",
    { nodes: without("homeWorker0") },
    [
      "nodes: expected a local-path volume on at least 1 home worker without a GPU, got 0 of 0; Galera and Vault store their data there",
    ],
  ],
  [
    "three VPS with a local-path volume without quorumMember",
    node("vpsCp1", {}, {}, { vpsCp2: vpsNode({ name: "talos-vps-cp-2", role: "worker" }) }),
    [
      "nodes: expected quorumMember on 2 of 3 VPS with a local-path volume, got it on 0 (talos-vps-cp-0, talos-vps-cp-1, talos-vps-cp-2); it selects the nodes of Galera and Vault",
    ],
  ],
  [
    "two home workers with quorumMember",
    node("homeWorker0", { quorumMember: true }, {}, { homeWorker1 }),
    [
      "nodes: expected quorumMember on 1 of 2 home workers without a GPU with a local-path volume, got it on 2 (talos-pve-worker-0, talos-pve-worker-1); it selects the nodes of Galera and Vault",
    ],
  ],
  [
    "quorumMember on a home control plane and on the GPU node",
    node("homeCp0", { quorumMember: true }, { homeGpu0: { quorumMember: true } }),
    ["nodes[2].quorumMember", "nodes[4].quorumMember"].map(
      (path) =>
        `${path}: expected only on a node that runs workloads, with localPathGiB and without a GPU, got true`,
    ),
  ],
  [
    "a GPU driver in the extensions",
    {
      sites: {
        home: {
          extensions: ["siderolabs/qemu-guest-agent", "siderolabs/nonfree-kmod-nvidia-production"],
        },
      },
    },
    [
      'sites.home.extensions[1]: expected no GPU driver, got "siderolabs/nonfree-kmod-nvidia-production"; a node with a GPU gets the driver of its driverBranch',
    ],
  ],
  [
    "home extensions without the QEMU guest agent",
    { sites: { home: { extensions: ["siderolabs/iscsi-tools"] } } },
    [
      'sites.home.extensions: expected "siderolabs/qemu-guest-agent" in the list, got ["siderolabs/iscsi-tools"]; Proxmox needs it to shut down a VM',
    ],
  ],
];
