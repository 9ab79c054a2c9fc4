/** Pulumi type tokens. */
export const resourceType = {
  stack: "pulumi:pulumi:Stack",
  hybridCluster: "hybrid:cluster:HybridCluster",
  /** Has the outputs of a cluster whose settings are in code. Its program decides which of them the stack has. */
  clusterOutputs: "hybrid:cluster:Outputs",
  hetznerAllowances: "hybrid:cluster:HetznerAllowances",
  app: "hybrid:app:App",
  persistentAuth: "hybrid:secrets:PersistentAuth",
  vault: "hybrid:secrets:Vault",
  talosNode: "hybrid:cluster:TalosNode",
  bootstrap: "talos:machine/bootstrap:Bootstrap",
  configurationApply: "talos:machine/configurationApply:ConfigurationApply",
  kubeconfig: "talos:cluster/kubeconfig:Kubeconfig",
  schematic: "talos:imageFactory/schematic:Schematic",
  machineSecrets: "talos:machine/secrets:Secrets",
  server: "hcloud:index/server:Server",
  firewall: "hcloud:index/firewall:Firewall",
  firewallAttachment: "hcloud:index/firewallAttachment:FirewallAttachment",
  volume: "hcloud:index/volume:Volume",
  snapshot: "hcloud:index/snapshot:Snapshot",
  primaryIp: "hcloud:index/primaryIp:PrimaryIp",
  floatingIp: "hcloud:index/floatingIp:FloatingIp",
  loadBalancer: "hcloud:index/loadBalancer:LoadBalancer",
  loadBalancerService: "hcloud:index/loadBalancerService:LoadBalancerService",
  loadBalancerTarget: "hcloud:index/loadBalancerTarget:LoadBalancerTarget",
  sshKey: "hcloud:index/sshKey:SshKey",
  kubernetesProvider: "pulumi:providers:kubernetes",
  claim: "kubernetes:core/v1:PersistentVolumeClaim",
  quota: "kubernetes:core/v1:ResourceQuota",
  release: "kubernetes:helm.sh/v3:Release",
  chart: "kubernetes:helm.sh/v4:Chart",
  chartV3: "kubernetes:helm.sh/v3:Chart",
  /** Only in previews: it shows the policy pack the arguments of its parent. */
  unregisteredObjects: "hybrid:policy:UnregisteredObjects",
  pciMapping: "proxmoxve:hardware/mapping/pci:Pci",
  homeFile: "proxmoxve:index/fileLegacy:FileLegacy",
  homeImage: "proxmoxve:download/file:File",
  homeVm: "proxmoxve:index/vmLegacy:VmLegacy",
  /** Stands for an existing machine, but only as the child of a node. */
  ownMachine: "random:index/randomId:RandomId",
  haResource: "proxmoxve:index/haresource:Haresource",
  haRule: "proxmoxve:index/harule:Harule",
  homeContainer: "proxmoxve:index/containerLegacy:ContainerLegacy",
} as const;

/** Whether a resource stands for the existing machine of a node. */
export const isOwnMachineUrn = (urn: string): boolean =>
  urn.includes(`${resourceType.talosNode}$${resourceType.ownMachine}::`);

export const isServerOrVm = (type: string): boolean =>
  type === resourceType.server || type === resourceType.homeVm;

/** Whether a resource is a server, a VM, or the existing machine of a node. */
export const isMachineResource = ({
  type,
  urn,
}: {
  readonly type: string;
  readonly urn: string;
}): boolean => isServerOrVm(type) || isOwnMachineUrn(urn);
