import { defaultVersions } from "../../catalog/images";
import { settingsSchema } from "../../platform/settings/schema";
import { allSecretKeys } from "../../config/names/coreSecrets";
import { node, nodes, web, type Rejection } from "./fixture";
import { prodNodes } from "../support/settings";

/** Invalid, missing and unknown values. */
export const rejectedShapes: readonly Rejection[] = [
  ["a missing section", { certificates: undefined }, ["certificates: is missing, expected a map"]],
  ["a section that is not a map", { cluster: "hybrid" }, ['cluster: expected a map, got "hybrid"']],
  [
    "an unknown section",
    { galera: { members: 3 } },
    [
      `galera: unknown key; known keys: ${[...Object.keys(settingsSchema.shape), ...allSecretKeys].join(", ")}`,
    ],
  ],
  [
    "a Talos patch for an unknown node, and an invalid patch",
    { talosPatches: { workers: [{ machine: {} }], all: [{ sysctls: { "vm.swappiness": "0" } }] } },
    [
      'talosPatches.workers: expected one of all, controlplane, worker, talos-vps-cp-0, talos-vps-cp-1, talos-pve-cp-0, talos-pve-worker-0, talos-pve-gpu-0, got "workers"; did you mean "worker"?',
      'talosPatches.all[0]: expected a document with apiVersion and kind, or only the keys machine and cluster, got the keys ["sysctls"]',
    ],
  ],
  [
    "Helm values for an unknown chart",
    { helmValues: { certmanager: { replicaCount: 3 } } },
    ['helmValues.certmanager: unknown key; did you mean "cert-manager"?'],
  ],
  [
    "a misspelt key",
    { network: { podCIDR: "10.244.0.0/16" } },
    ['network.podCIDR: unknown key; did you mean "podCidr"?'],
  ],
  [
    "etcd snapshots without recipients",
    {
      cluster: {
        etcd: { snapshots: { bucket: "b-1", endpoint: "https://s3.example.org", recipients: [] } },
      },
    },
    ["cluster.etcd.snapshots.recipients: expected at least 1 entry, got []"],
  ],
  [
    "etcd snapshots with an SSH key, an invalid schedule and no retention",
    {
      cluster: {
        etcd: {
          snapshots: {
            bucket: "b-1",
            endpoint: "https://s3.example.org",
            cron: "hourly",
            retentionDays: 0,
            recipients: ["ssh-ed25519 AAAA"],
          },
        },
      },
    },
    [
      "cluster.etcd.snapshots.cron: expected five cron fields such as '17 3 * * *', got \"hourly\"",
      "cluster.etcd.snapshots.retentionDays: expected at least 1, got 0",
      "cluster.etcd.snapshots.recipients[0]: expected an age public key such as 'age1…', 62 characters, got \"ssh-ed25519 AAAA\"",
    ],
  ],
  [
    "a server type on a home node",
    node("homeWorker0", { serverType: "cpx31" }),
    [
      "nodes[3].serverType: unknown key; known keys: name, role, workloads, localPathGiB, diskEncryption, quorumMember, site, address, host, vmId, machine, cores, memoryMiB, systemDiskGiB, extensions, gpu",
    ],
  ],
  [
    "a GPU on a VPS",
    node("vpsCp0", { gpu: { pciPath: "0000:01:00" } }),
    [
      "nodes[0].gpu: unknown key; known keys: name, role, workloads, localPathGiB, diskEncryption, quorumMember, site, serverType, location, backups, orderedOn, primaryIpv4",
    ],
  ],
  [
    "an impossible order date",
    node("vpsCp0", { orderedOn: "2026-02-30" }),
    ["nodes[0].orderedOn: expected a date such as '2026-01-03', got \"2026-02-30\""],
  ],
  [
    "an upper-case cluster name",
    { cluster: { name: "Hybrid" } },
    [
      "cluster.name: expected 1 to 63 lower-case letters, digits and '-', a letter first, got \"Hybrid\"",
    ],
  ],
  [
    "a cluster name of 31 characters",
    { cluster: { name: "a".repeat(31) } },
    ['cluster.name: expected at most 30 characters, got "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"'],
  ],
  [
    "a cluster name with two errors as one problem",
    { cluster: { name: "A".repeat(31) } },
    [
      `cluster.name: expected 1 to 63 lower-case letters, digits and '-', a letter first, got "${"A".repeat(31)}"`,
    ],
  ],
  [
    "releases with leading zeros",
    { cluster: { kubernetesVersion: "v1.36.03" }, dns: { versions: { mariaDb: "11.08.8" } } },
    [
      `cluster.kubernetesVersion: expected a release such as '${defaultVersions.kubernetes}', got "v1.36.03"`,
      `dns.versions.mariaDb: expected a release such as '${defaultVersions.mariaDb}', got "11.08.8"`,
    ],
  ],
  [
    "a pre-release",
    { cluster: { kubernetesVersion: "v1.36.0-rc.1" } },
    [
      `cluster.kubernetesVersion: expected a release such as '${defaultVersions.kubernetes}', got "v1.36.0-rc.1"`,
    ],
  ],
  [
    "a heartbeat interval below 50 ms",
    { cluster: { etcd: { heartbeatMilliseconds: 10 } } },
    ["cluster.etcd.heartbeatMilliseconds: expected at least 50, got 10"],
  ],
  [
    "an election timeout of 50 seconds",
    { cluster: { etcd: { electionMilliseconds: 50_001 } } },
    ["cluster.etcd.electionMilliseconds: expected at most 50000, got 50001"],
  ],
  [
    "a fraction of a millisecond",
    { cluster: { etcd: { heartbeatMilliseconds: 99.5 } } },
    ["cluster.etcd.heartbeatMilliseconds: expected a whole number, got 99.5"],
  ],
  [
    "a gate timeout of one day",
    { cluster: { gate: { timeoutSeconds: 86_400 } } },
    ["cluster.gate.timeoutSeconds: expected at most 3600, got 86400"],
  ],
  [
    "a pod network without prefix length",
    { network: { podCidr: "10.244.0.0" } },
    ['network.podCidr: expected an IPv4 network in CIDR notation, got "10.244.0.0"'],
  ],
  [
    "an IPv6 pod network",
    { network: { podCidr: "fd12::/56" } },
    ['network.podCidr: expected an IPv4 network in CIDR notation, got "fd12::/56"'],
  ],
  [
    "an empty list of admin networks",
    { network: { adminCidrs: [] } },
    [
      "network.adminCidrs: expected at least 1 entry, got none; nobody could reach the APIs of a VPS",
    ],
  ],
  [
    "missing admin networks",
    { network: { adminCidrs: undefined } },
    [
      "network.adminCidrs: expected at least 1 entry, got none; nobody could reach the APIs of a VPS",
    ],
  ],
  [
    "an unknown protocol",
    { network: { publishedPorts: [...web, { protocol: "sctp", port: 5000, description: "x" }] } },
    ['network.publishedPorts[2].protocol: expected one of tcp, udp, got "sctp"'],
  ],
  [
    "a port above 65535",
    { network: { publishedPorts: [...web, { protocol: "tcp", port: 65536, description: "x" }] } },
    ["network.publishedPorts[2].port: expected at most 65535, got 65536"],
  ],
  [
    "a port without description",
    { network: { publishedPorts: [...web, { protocol: "tcp", port: 8080 }] } },
    ["network.publishedPorts[2].description: is missing, expected a string"],
  ],
  [
    "a reserved network with an invalid name",
    { network: { reservedCidrs: { "My VPN": "10.8.0.0/24" } } },
    [
      'network.reservedCidrs["My VPN"]: expected 1 to 63 lower-case letters, digits and \'-\', a letter first as key, got "My VPN"',
    ],
  ],
  [
    "an unknown location",
    { sites: { vps: { location: "hill" } } },
    ['sites.vps.location: expected one of ash, hil, fsn1, nbg1, hel1, sin, got "hill"'],
  ],
  [
    "an unknown image source",
    { sites: { vps: { image: { source: "url" } } } },
    ['sites.vps.image.source: expected one of snapshot, iso, got "url"'],
  ],
  [
    "a snapshot id that is not a number",
    { sites: { vps: { image: { source: "snapshot", id: "latest" } } } },
    ['sites.vps.image.id: expected a number, got "latest"'],
  ],
  [
    "an ISO given as URL",
    { sites: { vps: { image: { source: "iso", name: "https://example.org/talos.iso" } } } },
    [
      'sites.vps.image.name: expected the name of a public Talos ISO, not a path or URL, got "https://example.org/talos.iso"',
    ],
  ],
  [
    "an extension without owner",
    { sites: { vps: { extensions: ["qemu-guest-agent"] } } },
    [
      "sites.vps.extensions[0]: expected an extension such as 'siderolabs/qemu-guest-agent', got \"qemu-guest-agent\"",
    ],
  ],
  [
    "a host name as gateway",
    { sites: { home: { gateway: "router.lan" } } },
    ['sites.home.gateway: expected an IPv4 address, got "router.lan"'],
  ],
  [
    "an empty list of DNS resolvers",
    { sites: { home: { nameservers: [] } } },
    ["sites.home.nameservers: expected at least 1 entry, got []"],
  ],
  [
    "a Proxmox endpoint with HTTP",
    { sites: { home: { proxmox: { endpoint: "http://10.2.0.2:8006/" } } } },
    ['sites.home.proxmox.endpoint: expected an https:// URL, got "http://10.2.0.2:8006/"'],
  ],
  [
    "a datastore with a space",
    { sites: { home: { proxmox: { diskDatastore: "local zfs" } } } },
    [
      "sites.home.proxmox.diskDatastore: expected a Proxmox storage id such as 'local-zfs', got \"local zfs\"",
    ],
  ],
  [
    "a VLAN id above 4094",
    { sites: { home: { proxmox: { vlanId: 4_095 } } } },
    ["sites.home.proxmox.vlanId: expected at most 4094, got 4095"],
  ],
  [
    "a bridge name of 16 characters",
    { sites: { home: { proxmox: { bridge: "vmbr012345678901" } } } },
    [
      "sites.home.proxmox.bridge: expected an interface name such as 'vmbr0', got \"vmbr012345678901\"",
    ],
  ],
  ["an empty list of nodes", { nodes: [] }, ["nodes: expected at least 1 entry, got []"]],
  [
    "a node that is not a map",
    { nodes: [...nodes(), "talos-vps-cp-2"] },
    ['nodes[5]: expected a map, got "talos-vps-cp-2"'],
  ],
  [
    "a node with an unknown site",
    { nodes: [...nodes(), { ...prodNodes.homeWorker0, site: "office", name: "w", cores: 1 }] },
    [
      'nodes[5].site: expected one of vps, home, got "office"',
      "nodes[5].cores: expected at least 2, got 1",
    ],
  ],
  [
    "a misspelt site and other problems of the node",
    node("homeCp0", { site: "hom", vmId: 5, cors: 4 }, { homeWorker0: { address: "10.2.1.1" } }),
    [
      'nodes[2].site: expected one of vps, home, got "hom"',
      "nodes[2].vmId: expected at least 100, got 5",
      'nodes[2].cors: unknown key; did you mean "cores"?',
      'nodes[3].address: expected an unused address, got "10.2.1.1", which hybrid:nodes[2].address uses',
    ],
  ],
  [
    "an invalid node and problems of other sections",
    {
      ...node("homeWorker0", { cores: 1 }),
      dns: { databaseGiB: 50, galera: { gcacheMiB: 1, suspectSeconds: 1 } },
      inference: {
        volumeGiB: 10,
        models: [{ name: "a:1", weightsMiB: 20_000, cacheKiBPerToken: 0 }],
      },
    },
    [
      "nodes[3].cores: expected at least 2, got 1",
      "dns.galera.gcacheMiB: expected at least 16, got 1",
      "dns.galera.suspectSeconds: expected at least three times keepaliveSeconds (1), so that one lost packet has no effect, got 1",
      "dns.databaseGiB: expected at most the size of the local-path volumes, got 50: talos-vps-cp-0 has 40, talos-vps-cp-1 has 40, talos-pve-worker-0 has 40",
      "inference.volumeGiB: expected at least 22 for the weights of all models, got 10",
    ],
  ],
  [
    "misspelt keys at every level",
    {
      netwrk: {},
      sites: { home: { proxmox: { nod: "atlas" } } },
      dns: { zones: [{ name: "example.org", record: [], records: [{ nam: "@" }] }] },
      vault: { storage: { backnd: "raft" } },
      helmValues: { ciliun: {} },
    },
    [
      'sites.home.proxmox.nod: unknown key; did you mean "node"?',
      'helmValues.ciliun: unknown key; did you mean "cilium"?',
      "dns.zones[0].records[0].name: is missing, expected a string",
      "dns.zones[0].records[0].type: is missing, expected one of A, AAAA, CAA, CNAME, MX, NS, SRV, TXT",
      "dns.zones[0].records[0].values: is missing, expected a list",
      'dns.zones[0].records[0].nam: unknown key; did you mean "name"?',
      'dns.zones[0].record: unknown key; did you mean "records"?',
      "vault.storage.backend: is missing, expected one of raft, postgresql",
      'vault.storage.backnd: unknown key; did you mean "backend"?',
      'netwrk: unknown key; did you mean "network"?',
    ],
  ],
  [
    "an unknown role",
    node("homeWorker0", { role: "master" }),
    ['nodes[3].role: expected one of controlplane, worker, got "master"'],
  ],
  [
    "a node name with underscores",
    node("homeWorker0", { name: "talos_pve_worker" }),
    [
      "nodes[3].name: expected 1 to 63 lower-case letters, digits and '-', a letter first, got \"talos_pve_worker\"",
    ],
  ],
  [
    "a node name of 64 characters",
    node("homeWorker0", { name: "w".repeat(64) }),
    [
      "nodes[3].name: expected 1 to 63 lower-case letters, digits and '-', a letter first, got \"wwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwww\"",
    ],
  ],
  [
    "an unknown server type",
    node("vpsCp1", { serverType: "cx99" }),
    [
      'nodes[1].serverType: expected one of cpx11, cpx21, cpx31, cpx41, cpx51, ccx13, ccx23, ccx33, cpx22, cpx32, cpx42, cpx52, cpx62, cx23, cx33, cx43, cx53, got "cx99"',
    ],
  ],
  [
    "an Arm server type",
    node("vpsCp1", { serverType: "cax21" }),
    ['nodes[1].serverType: expected an x86 type, got "cax21"; ARM servers are not supported'],
  ],
  [
    "a primary IP without address",
    node("vpsCp1", { primaryIpv4: { address: undefined } }),
    ["nodes[1].primaryIpv4.address: is missing, expected an IPv4 address"],
  ],
  [
    "a VM id below 100",
    node("homeWorker0", { vmId: 99 }),
    ["nodes[3].vmId: expected at least 100, got 99"],
  ],
  [
    "a VM with one core",
    node("homeWorker0", { cores: 1 }),
    ["nodes[3].cores: expected at least 2, got 1"],
  ],
  [
    "a VM with 1 GiB of memory",
    node("homeWorker0", { memoryMiB: 1_024 }),
    ["nodes[3].memoryMiB: expected at least 2048, got 1024"],
  ],
  [
    "a negative volume size",
    node("homeWorker0", { localPathGiB: -1 }),
    ["nodes[3].localPathGiB: expected at least 0, got -1"],
  ],
  [
    "a proprietary driver branch",
    node("homeGpu0", { gpu: { driverBranch: "proprietary" } }),
    ['nodes[4].gpu.driverBranch: expected one of production, lts, got "proprietary"'],
  ],
  [
    "an e-mail address without a domain",
    { certificates: { email: "ops" } },
    ['certificates.email: expected an e-mail address, got "ops"'],
  ],
  [
    "an unknown certificate environment",
    { certificates: { environment: "prod" } },
    ['certificates.environment: expected one of staging, production, got "prod"'],
  ],
  [
    "a mirror with HTTP",
    { registryMirrors: { "docker.io": ["http://mirror.example.org"] } },
    ['registryMirrors["docker.io"][0]: expected an https:// URL, got "http://mirror.example.org"'],
  ],
  [
    "a registry as URL",
    { registryMirrors: { "https://docker.io": ["https://mirror.example.org"] } },
    [
      'registryMirrors["https://docker.io"]: expected a registry host such as \'docker.io\' as key, got "https://docker.io"',
    ],
  ],
  [
    "an empty list of mirrors",
    { registryMirrors: { "docker.io": [] } },
    ['registryMirrors["docker.io"]: expected at least 1 entry, got []'],
  ],
  [
    "too little memory for Galera",
    { dns: { databaseMemoryMiB: 64 } },
    ["dns.databaseMemoryMiB: expected at least 512, got 64"],
  ],
  [
    "too little memory for Vault",
    { vault: { memoryMiB: 64 } },
    ["vault.memoryMiB: expected at least 128, got 64"],
  ],
  [
    "too little memory for the model server",
    { inference: { memoryMiB: 512 } },
    ["inference.memoryMiB: expected at least 1024, got 512"],
  ],
];
