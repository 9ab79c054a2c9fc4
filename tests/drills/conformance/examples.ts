import type { Properties, Value } from "../../../simulation/plugins/values";

/** Two different values of each type, for properties that take any. */
export const anyValues: Readonly<Record<string, readonly [Value, Value]>> = {
  boolean: [true, false],
  integer: [1, 2],
  number: [1, 2],
  string: ["a", "b"],
  "integer[]": [
    [1, 2],
    [1, 3],
  ],
  "string[]": [
    ["a", "b"],
    ["a", "c"],
  ],
  "string{}": [{ a: "b" }, { a: "c" }],
};

/** Valid inputs of each resource type, close to what the program sends; each edit starts from them. */
export const examples: Readonly<Record<string, Properties>> = {
  "hcloud:index/firewall:Firewall": {
    name: "fw",
    labels: { a: "b" },
    rules: [{ direction: "in", protocol: "tcp", port: "443", sourceIps: ["0.0.0.0/0", "::/0"] }],
  },
  "hcloud:index/firewallAttachment:FirewallAttachment": { firewallId: 1, serverIds: [1, 2] },
  "hcloud:index/network:Network": { name: "net", ipRange: "10.0.0.0/16" },
  "hcloud:index/networkRoute:NetworkRoute": {
    networkId: 1,
    destination: "10.9.0.0/16",
    gateway: "10.0.1.9",
  },
  "hcloud:index/networkSubnet:NetworkSubnet": {
    networkId: 1,
    type: "cloud",
    networkZone: "us-west",
    ipRange: "10.0.1.0/24",
  },
  "hcloud:index/placementGroup:PlacementGroup": { name: "spread", type: "spread" },
  "hcloud:index/primaryIp:PrimaryIp": { name: "one", type: "ipv4", location: "hil" },
  "hcloud:index/rdns:Rdns": { serverId: 1, ipAddress: "192.0.2.1", dnsPtr: "one.example.org" },
  "hcloud:index/server:Server": {
    name: "one",
    serverType: "cpx31",
    location: "hil",
    image: "debian-13",
    firewallIds: [1],
    networks: [{ networkId: 1 }],
    placementGroupId: 1,
    publicNets: [{ ipv4Enabled: true, ipv4: 3, ipv6Enabled: false }],
    backups: true,
    keepDisk: true,
    labels: { a: "b" },
  },
  "hcloud:index/serverNetwork:ServerNetwork": { serverId: 1, networkId: 1, ip: "10.0.1.5" },
  "hcloud:index/snapshot:Snapshot": { serverId: 1, description: "before" },
  "hcloud:index/sshKey:SshKey": { name: "key", publicKey: "ssh-ed25519 AAAA me" },
  "hcloud:index/volume:Volume": { name: "vol", size: 10, location: "hil" },
  "hcloud:index/volumeAttachment:VolumeAttachment": { volumeId: 1, serverId: 1 },
  "proxmoxve:download/file:File": {
    nodeName: "atlas",
    datastoreId: "local",
    contentType: "import",
    url: "https://example.org/talos.qcow2",
    fileName: "talos.qcow2",
    overwrite: false,
  },
  "proxmoxve:hardware/mapping/pci:Pci": {
    name: "gpu",
    maps: [{ id: "10de:2b85", node: "atlas", path: "0000:01:00" }],
  },
  "proxmoxve:index/acl:Acl": { path: "/", roleId: "csi", userId: "csi@pve" },
  "proxmoxve:index/haresource:Haresource": { resourceId: "vm:2101" },
  "proxmoxve:index/harule:Harule": {
    rule: "talos-2101",
    type: "node-affinity",
    resources: ["vm:2101"],
    nodes: { atlas: 1 },
  },
  "proxmoxve:index/roleLegacy:RoleLegacy": { roleId: "csi", privileges: ["VM.Audit"] },
  "proxmoxve:index/userLegacy:UserLegacy": { userId: "csi@pve" },
  "proxmoxve:index/vmLegacy:VmLegacy": {
    name: "home-1",
    vmId: 2101,
    nodeName: "atlas",
    description: "Talos controlplane of prod",
    tags: ["controlplane", "prod", "talos"],
    operatingSystem: { type: "l26" },
    bios: "ovmf",
    machine: "q35",
    efiDisk: { datastoreId: "local-lvm", type: "4m", preEnrolledKeys: false },
    cpu: { cores: 4, type: "host" },
    memory: { dedicated: 8192, floating: 0 },
    scsiHardware: "virtio-scsi-pci",
    disks: [{ interface: "scsi0", datastoreId: "local-lvm", size: 60, discard: "on", ssd: true }],
    networkDevices: [{ bridge: "vmbr0", model: "virtio", firewall: false }],
    initialization: {
      datastoreId: "local-lvm",
      type: "nocloud",
      ipConfigs: [{ ipv4: { address: "192.0.2.21/24", gateway: "192.0.2.1" } }],
      dns: { servers: ["192.0.2.1"] },
    },
    agent: { enabled: true, waitForIp: { disabled: true } },
    stopOnDestroy: true,
    rebootAfterUpdate: false,
    deleteUnreferencedDisksOnDestroy: false,
  },
  "proxmoxve:user/token:Token": { userId: "csi@pve", tokenName: "csi" },
  "talos:cluster/kubeconfig:Kubeconfig": {
    node: "192.0.2.5",
    clientConfiguration: { caCertificate: "a", clientCertificate: "b", clientKey: "c" },
  },
  "talos:imageFactory/schematic:Schematic": { schematic: "customization: {}" },
  "talos:machine/bootstrap:Bootstrap": {
    node: "192.0.2.5",
    clientConfiguration: { caCertificate: "a", clientCertificate: "b", clientKey: "c" },
  },
  "talos:machine/configurationApply:ConfigurationApply": {
    node: "192.0.2.5",
    clientConfiguration: { caCertificate: "a", clientCertificate: "b", clientKey: "c" },
    machineConfigurationInput: "version: v1alpha1\nmachine: {}",
  },
  "talos:machine/secrets:Secrets": { talosVersion: "v1.13.9" },
};

const durations = (...paths: readonly string[]): Record<string, readonly [Value, Value]> =>
  Object.fromEntries(paths.map((path) => [path, ["1h", "2h"]]));

/** Values of properties that accept only some, by type and path. */
export const validValues: Readonly<
  Record<string, Readonly<Record<string, readonly [Value, Value]>>>
> = {
  "hcloud:index/firewall:Firewall": { applyTos: [[{ server: 1 }], [{ server: 2 }]] },
  "hcloud:index/rdns:Rdns": { ipAddress: ["192.0.2.1", "192.0.2.2"] },
  "hcloud:index/server:Server": {
    networks: [[{ networkId: 1 }], [{ networkId: 2 }]],
    "networks[].subnetId": ["1-10.0.1.0/24", "1-10.0.2.0/24"],
  },
  "hcloud:index/serverNetwork:ServerNetwork": {
    aliasIps: [["10.0.1.6", "10.0.1.7"], ["10.0.1.6"]],
    ip: ["10.0.1.5", "10.0.1.8"],
    subnetId: ["1-10.0.1.0/24", "1-10.0.2.0/24"],
  },
  "proxmoxve:index/vmLegacy:VmLegacy": {
    disks: [[{ interface: "scsi1" }], [{ interface: "scsi2" }]],
  },
  "talos:imageFactory/schematic:Schematic": {
    schematic: ["customization: {}", "overlay: {}"],
  },
  "talos:machine/configurationApply:ConfigurationApply": {
    ...durations("timeouts.create", "timeouts.delete", "timeouts.update"),
    applyMode: ["no_reboot", "staged"],
    configPatches: [["machine: { type: worker }"], ["cluster: { clusterName: a }"]],
    machineConfigurationInput: ["version: v1alpha1", "version: v1alpha1\ndebug: true"],
  },
  "talos:cluster/kubeconfig:Kubeconfig": durations(
    "certificateRenewalDuration",
    "timeouts.create",
    "timeouts.update",
  ),
  "talos:machine/bootstrap:Bootstrap": durations("timeouts.create"),
  // An older version would replace the secrets.
  "talos:machine/secrets:Secrets": { talosVersion: ["v1.12.0", "v1.13.9"] },
};

/** Properties that the plugin demands although its schema does not: one of several must be set. */
export const neverRemoved: Readonly<Record<string, readonly string[]>> = {
  "hcloud:index/primaryIp:PrimaryIp": ["location"],
  "hcloud:index/rdns:Rdns": ["serverId"],
  "hcloud:index/server:Server": ["networks[].networkId"],
  "hcloud:index/serverNetwork:ServerNetwork": ["networkId"],
  "talos:machine/bootstrap:Bootstrap": ["clientConfiguration"],
  "talos:machine/configurationApply:ConfigurationApply": [
    "clientConfiguration",
    "machineConfigurationInput",
  ],
};
