/*
 * The rule of each key of the stack file for its change on a running cluster. The program takes its refusals
 * from this table, and the configuration reference prints it. A key that is no map needs a row.
 * The platform has the rows of its sections, and a feature has its own in `changes`.
 */

/** A change that the program rejects before it changes a resource. */
export interface Refusal {
  /** The changes that are refused; default: all. */
  readonly when?: string;
  readonly reason: string;
  /** How to reach the goal. Messages replace `<stack>` and `<node>`. */
  readonly steps: string;
  /** The command that accepts the change, if the steps are to run it with the new value. */
  readonly appliedBy?: "replace-node";
}

export interface ChangeRule {
  readonly kind: "in place" | "node by node" | "upgrade" | "refused";
  /** What an operator must know or do. */
  readonly note?: string;
  readonly refusal?: Refusal;
}

export const inPlace = { kind: "in place" } as const;
const nodeByNode = { kind: "node by node" } as const;
const recordsStay = { ...inPlace, note: "The records in a former zone stay." } as const;
const upgrade = { kind: "upgrade" } as const;

const refused = (reason: string, steps: string) =>
  ({ kind: "refused", refusal: { reason, steps } }) as const;

const replaceNode = {
  steps: "run `hybrid replace-node <node> --stack <stack>` with the new value",
  appliedBy: "replace-node",
} as const;

/** A change that only the replacement of its node applies. @param furtherSteps continues the sentence of its steps */
const needsReplacement = (reason: string, furtherSteps = "") =>
  ({
    kind: "refused",
    refusal: { ...replaceNode, reason, steps: replaceNode.steps + furtherSteps },
  }) as const;

const otherNode =
  "prepare the removal of the node (docs/runbooks/nodes.md#remove-a-node, steps 1 to 4), then give the node the new value and another name; a VM also needs another `vmId` and `address`";
const otherCluster =
  "create another cluster, and move the data there (docs/runbooks/leave.md#export)";
const largerLocalVolume =
  "keep the value; the volume can fill `localPathGiB` of its node, which `hybrid replace-node` changes";

const otherNetwork = refused(
  "Proxmox would move all running VMs at once, with their old addresses",
  "move one VM at a time in Proxmox, then run `pulumi refresh --stack <stack>`; if the addresses change too, replace each VM (docs/runbooks/nodes.md#another-bridge-or-vlan)",
);
const otherHost = {
  ...nodeByNode,
  note: "With `ha`, Proxmox migrates the running VMs.",
  refusal: {
    ...needsReplacement(
      "a VM and its local volumes stay on their host",
      ", or migrate a VM without a GPU in Proxmox and run `pulumi refresh --stack <stack>`; for one VM after the other. Then move the local volumes (docs/runbooks/nodes.md#another-proxmox-host)",
    ).refusal,
    when: "a VM that HA does not manage",
  },
};
const otherHardware = needsReplacement(
  "Talos selects the link and partitions the disks only once",
  " (docs/start/machines.md#other-hardware)",
);
const otherDataDisk = needsReplacement(
  "Talos neither moves nor resizes the partition with the volumes",
  " (docs/start/machines.md#other-hardware). If their `dataDisk` is dead, run `hybrid restore --stack <stack>` instead (docs/runbooks/disaster.md#a-dead-disk)",
);
const otherLocation = refused("a server and its address cannot move", otherNode);
const otherPrimaryIp = refused(
  "the server would be powered off, and etcd and the other nodes know its old address",
  otherNode,
);
const otherVolumeDatastore = refused(
  "a StorageClass keeps its datastore",
  "add the new datastore to `moreVolumeDatastores` under another name, which creates another class",
);
const otherVaultStorage = refused("Vault would start without its data", otherCluster);

const newEndpoint = "the run connects to the Kubernetes API before new control planes have joined";

const newServersOnly = { ...inPlace, note: "Applies to new servers." };
const detachesIso = { ...nodeByNode, note: "The removal of an ISO resets its server." };
const atVmStart = {
  ...inPlace,
  note: "Applies when you drain the node, and restart its VM in Proxmox.",
};
const atVmRestart = { ...inPlace, note: "Applies when `hybrid upgrade` restarts the VM." };
const atEtcdStart = {
  ...nodeByNode,
  note: "Applies when `hybrid upgrade` reboots the control planes.",
};
const atVaultStart = {
  ...inPlace,
  note: "Applies when you restart the pods (docs/runbooks/vault.md#upgrade-vault).",
};
const restartsVault = {
  ...nodeByNode,
  note: "With `unseal.by: shamir`, restart the pods yourself.",
};
const otherSeal = {
  ...inPlace,
  note: "Without `formerUnseal`, the run can restart a pod. Restarted pods stay sealed until you migrate the seal (docs/runbooks/vault.md#change-the-seal).",
};
const otherEntries = {
  ...inPlace,
  note: "The secrets stay in the old place. Those in the new one replace the Secrets, and missing keys for the models are generated again (docs/runbooks/vault.md#move-to-an-external-openbao).",
} as const;
const oldBackupsStay = { ...inPlace, note: "Existing backups stay in the old place." };
const restartsModels = { ...inPlace, note: "Restarts the model server." };

/** The keys of `bucket.ts` below a path. */
export const bucketRules = (path: string): Readonly<Record<string, ChangeRule>> => ({
  [`${path}.bucket`]: oldBackupsStay,
  [`${path}.endpoint`]: oldBackupsStay,
  [`${path}.region`]: inPlace,
  [`${path}.caFile`]: inPlace,
  [`${path}.ca`]: inPlace,
  [`${path}.prefix`]: oldBackupsStay,
  [`${path}.cron`]: inPlace,
  [`${path}.retentionDays`]: { ...inPlace, note: "The next backup deletes older ones." },
});

/** The keys of a seal below a path: those that select its key, and those of the access to it. */
const seal = (
  path: string,
  rule: ChangeRule,
  access: ChangeRule = rule,
): Readonly<Record<string, ChangeRule>> => ({
  [`${path}.address`]: access,
  [`${path}.keyName`]: rule,
  [`${path}.mountPath`]: rule,
  [`${path}.region`]: rule,
  [`${path}.kmsKeyId`]: rule,
  [`${path}.project`]: rule,
  [`${path}.keyRing`]: rule,
  [`${path}.cryptoKey`]: rule,
  [`${path}.tenantId`]: access,
  [`${path}.clientId`]: access,
  [`${path}.vaultName`]: rule,
});

const rules = {
  "cluster.name": refused("every resource would be replaced", otherCluster),
  "cluster.talosVersion": upgrade,
  "cluster.kubernetesVersion": {
    ...upgrade,
    note: "`hybrid up` applies a patch release node by node.",
  },
  "cluster.core": {
    ...inPlace,
    note: "`hybrid up` refuses another core site for a running cluster.",
    refusal: {
      when: "a core site without a running control plane",
      reason: newEndpoint,
      steps: "keep a running control plane on the core site, and replace the others first",
    },
  },
  "cluster.apiThrough": {
    ...inPlace,
    refusal: {
      when: "a control plane that the same run adds, also as the default",
      reason: newEndpoint,
      steps: "add the control plane in one run, and make it the endpoint in the next",
    },
  },
  "cluster.allowDownPeerBypass": nodeByNode,
  "cluster.discoveryEndpoint": {
    ...nodeByNode,
    note: "Nodes at different services do not find each other: change all nodes with talosctl first (docs/operate/network.md#discovery-service).",
  },
  "cluster.etcd.heartbeatMilliseconds": atEtcdStart,
  "cluster.etcd.electionMilliseconds": atEtcdStart,
  ...bucketRules("cluster.etcd.snapshots"),
  "cluster.etcd.snapshots.recipients": { ...inPlace, note: "Old snapshots need the old keys." },
  "cluster.gate.timeoutSeconds": inPlace,
  "cluster.gate.pollSeconds": inPlace,
  "cluster.gate.settleSeconds": inPlace,

  "network.podCidr": refused("nodes keep their pod ranges", otherCluster),
  "network.serviceCidr": refused("Services keep their addresses", otherCluster),
  "network.adminCidrs": { ...inPlace, note: "Keep the address from which you run Pulumi." },
  "network.kubernetesCidrs": inPlace,
  "network.publishedPorts[].protocol": inPlace,
  "network.publishedPorts[].port": inPlace,
  "network.publishedPorts[].description": inPlace,
  "network.reservedCidrs": inPlace,

  "sites.vps.location": otherLocation,
  "sites.vps.underlayMtuBytes": nodeByNode,
  "sites.vps.image.source": detachesIso,
  "sites.vps.image.id": newServersOnly,
  "sites.vps.image.name": newServersOnly,
  "sites.vps.image.attached": detachesIso,
  "sites.vps.extensions": upgrade,
  "sites.home.lanCidr": {
    ...nodeByNode,
    note: "For other addresses, see docs/runbooks/nodes.md#other-addresses.",
  },
  "sites.home.clientCidrs": inPlace,
  "sites.home.gateway": nodeByNode,
  "sites.home.nameservers": nodeByNode,
  "sites.home.underlayMtuBytes": nodeByNode,
  "sites.home.proxmox.endpoint": { ...inPlace, note: "It must lead to the same Proxmox cluster." },
  "sites.home.proxmox.node": otherHost,
  "sites.home.proxmox.ha": {
    ...inPlace,
    note: "Needs the privilege `Sys.Console`, also to switch it off. Migrates each VM to its host.",
  },
  "sites.home.proxmox.caFile": inPlace,
  "sites.home.proxmox.ca": inPlace,
  "sites.home.proxmox.insecure": inPlace,
  "sites.home.proxmox.bridge": otherNetwork,
  "sites.home.proxmox.vlanId": otherNetwork,
  "sites.home.proxmox.imageDatastore": { ...inPlace, note: "Downloads the images again." },
  "sites.home.proxmox.diskDatastore": needsReplacement(
    "a VM keeps its disks",
    ", for one VM after the other",
  ),
  "sites.home.proxmox.volumeDatastore": otherVolumeDatastore,
  "sites.home.proxmox.moreVolumeDatastores": {
    ...inPlace,
    refusal: { ...otherVolumeDatastore.refusal, when: "another datastore for an existing name" },
  },
  "sites.home.extensions": upgrade,

  "nodes[].site": refused("a server cannot become a VM, nor a VM a server", otherNode),
  "nodes[].name": {
    ...inPlace,
    note: "Another name is another node.",
    refusal: {
      when: "the removal of a control plane, or of a node with a local volume, a GPU or its own primary IP",
      reason: "its data, its etcd member or its address would be lost",
      steps: "follow docs/runbooks/nodes.md#remove-a-node",
    },
  },
  "nodes[].role": refused("a running node neither joins nor leaves etcd", otherNode),
  "nodes[].workloads": {
    ...nodeByNode,
    note: "`false` does not evict running pods. It also ends the node's role as a `quorumMember`.",
  },
  "nodes[].localPathGiB": needsReplacement("Talos partitions the disk only once"),
  "nodes[].diskEncryption": needsReplacement(
    "Talos encrypts a volume only when it creates it",
    ", for one node after the other (docs/operate/operations.md#encrypt-a-running-cluster)",
  ),
  "nodes[].quorumMember": {
    ...nodeByNode,
    note: "Pods of Galera and Vault stay pending until you delete their volumes on the old node (docs/runbooks/nodes.md#move-a-pod-of-vault-and-galera).",
    refusal: {
      when: "a change that keeps no majority of these nodes, such as from three to one",
      reason: "Vault would lose its quorum or its data",
      steps:
        "grow from one node to three, and then change one node in each run (docs/runbooks/nodes.md#move-a-pod-of-vault-and-galera); Vault cannot go back to one node",
    },
  },
  "nodes[].serverType": {
    ...nodeByNode,
    note: "Powers the server off, without a drain. The disk keeps its size.",
    refusal: {
      when: "a type with a smaller disk than the server has",
      reason: "Hetzner would reject the type and leave the server off",
      ...replaceNode,
    },
  },
  "nodes[].location": otherLocation,
  "nodes[].backups": { ...inPlace, note: "`false` deletes the existing backups." },
  "nodes[].orderedOn": inPlace,
  "nodes[].primaryIpv4.id": otherPrimaryIp,
  "nodes[].primaryIpv4.address": otherPrimaryIp,
  "nodes[].address": needsReplacement(
    "the running node keeps its address, and etcd and the other nodes know it",
    " (docs/runbooks/nodes.md#other-addresses). For a node with 'machine': docs/start/machines.md#another-router-or-network",
  ),
  "nodes[].host": otherHost,
  "nodes[].vmId": refused(
    "the VM would be deleted, and its Kubernetes node keeps the old id",
    otherNode,
  ),
  "nodes[].machine": refused(
    "volumes cannot move between Proxmox and the disk of a machine",
    "add another node, or move the cluster (docs/start/machines.md#move-from-proxmox)",
  ),
  "nodes[].machine.mac": otherHardware,
  "nodes[].machine.disk.wwid": otherHardware,
  "nodes[].machine.disk.serial": otherHardware,
  "nodes[].machine.disk.sizeGiB": otherHardware,
  "nodes[].machine.disk.erase": inPlace,
  "nodes[].machine.dataDisk.wwid": otherDataDisk,
  "nodes[].machine.dataDisk.serial": otherDataDisk,
  "nodes[].machine.dataDisk.sizeGiB": inPlace,
  "nodes[].machine.dataDisk.erase": inPlace,
  "nodes[].machine.volumesGiB": otherDataDisk,
  "nodes[].machine.mainboard": inPlace,
  "nodes[].machine.kexec": inPlace,
  "nodes[].machine.extensions": upgrade,
  "nodes[].extensions": upgrade,
  "nodes[].cores": atVmRestart,
  "nodes[].memoryMiB": atVmRestart,
  "nodes[].systemDiskGiB": needsReplacement("a VM keeps its system disk"),
  "nodes[].gpu": refused("a node gets its GPU and its taint only when it is created", otherNode),
  "nodes[].gpu.pciPath": atVmStart,
  "nodes[].gpu.deviceId": atVmStart,
  "nodes[].gpu.subsystemId": atVmStart,
  "nodes[].gpu.iommuGroup": atVmStart,
  "nodes[].gpu.memoryMiB": inPlace,
  "nodes[].gpu.driverBranch": upgrade,
  "nodes[].gpu.allowReboot": inPlace,
  "nodes[].gpu.allowSharedIommuGroup": inPlace,

  "certificates.email": inPlace,
  "certificates.environment": { ...inPlace, note: "Issues all certificates again." },
  "certificates.acme.directory": {
    ...inPlace,
    note: "Adding or removing `acme` issues all certificates again. Another URL applies at their renewal.",
  },
  "certificates.acme.caFile": nodeByNode,
  "certificates.acme.ca": nodeByNode,
  "gateway.hostnames": inPlace,
  "gateway.address": {
    ...inPlace,
    note: "Change your DNS records, router or proxy too. With Authentik, the API servers can restart one by one.",
  },
  "gateway.proxy.address": {
    ...inPlace,
    note: "With Authentik at home, the API servers restart one by one.",
  },
  "gateway.proxy.hops": inPlace,
  "gateway.proxy.tls": { ...inPlace, note: "Change your proxy too." },
  registryMirrors: nodeByNode,
  talosPatches: {
    ...nodeByNode,
    note: "Some fields apply only at a boot (docs/operate/operations.md#changes-that-wait-for-a-reboot). The encryption of a volume has the rule of `nodes[].diskEncryption`.",
  },
  helmValues: { ...inPlace, note: "The chart decides which pods restart." },
  hetznerVolumes: {
    ...inPlace,
    note: "A lower value stops no pod and deletes no volume. For a new or removed class, the API servers restart one by one.",
  },
  keyNumbers: {
    ...inPlace,
    note: "Pods restart with the new value. Data that needs the old one is unreadable.",
  },

  "dns.provider.name": recordsStay,
  "dns.provider.zones": recordsStay,
  "dns.provider.ownerId": {
    ...inPlace,
    note: "The records of the former ID stay, and are no longer updated.",
  },
  "dns.provider.zoneIds": inPlace,
  "dns.provider.server": inPlace,
  "dns.provider.port": inPlace,
  "dns.provider.keyName": inPlace,
  "dns.provider.algorithm": inPlace,
  "dns.target": inPlace,
  dnsToken: { ...inPlace, note: "Restarts ExternalDNS." },
  "dns.zones[].name": {
    ...inPlace,
    note: "Another name is another zone.",
    refusal: {
      when: "the removal of a zone",
      reason: "its records would no longer be served",
      steps: "move the zone away first (docs/runbooks/dns-database.md#dns-records-and-zones)",
    },
  },
  "dns.zones[].dnssec": inPlace,
  "dns.zones[].file": inPlace,
  "dns.zones[].records[].name": inPlace,
  "dns.zones[].records[].type": inPlace,
  "dns.zones[].records[].ttlSeconds": inPlace,
  "dns.zones[].records[].values": inPlace,
  "dns.nameServers[].host": { ...inPlace, note: "Change the delegation at the registrar too." },
  "dns.nameServers[].node": { ...inPlace, note: "Change the glue record at the registrar too." },
  "dns.contact": { ...inPlace, note: "Applies to new zones." },
  "dns.galera.keepaliveSeconds": nodeByNode,
  "dns.galera.suspectSeconds": nodeByNode,
  "dns.galera.inactiveSeconds": nodeByNode,
  "dns.galera.installSeconds": nodeByNode,
  "dns.galera.gcacheMiB": nodeByNode,
  "dns.galera.flowControlLimit": nodeByNode,
  "dns.versions.mariaDb": {
    ...nodeByNode,
    refusal: {
      when: "an older series",
      reason: "MariaDB cannot read the data of a newer series",
      steps: otherCluster,
    },
  },
  "dns.versions.powerDns": nodeByNode,
  "dns.externalDns.ownerId": refused(
    "ExternalDNS would no longer update its records",
    otherCluster,
  ),
  "dns.externalDns.intervalSeconds": inPlace,
  ...bucketRules("dns.backup"),
  "dns.databaseMemoryMiB": nodeByNode,
  "dns.databaseGiB": refused("a local volume cannot be resized", largerLocalVolume),
  "dns.serverMemoryMiB": nodeByNode,

  "vault.flavor": otherVaultStorage,
  "vault.memoryMiB": restartsVault,
  "vault.storage.backend": otherVaultStorage,
  "vault.storage.sizeGiB": refused("a local volume cannot be resized", largerLocalVolume),
  "vault.storage.performanceMultiplier": restartsVault,
  "vault.storage.table": otherVaultStorage,
  "vault.unseal.by": otherSeal,
  "vault.unseal.keyNumber": {
    ...nodeByNode,
    refusal: {
      when: "a lower or a skipped number",
      reason: "a pod unseals only with this key or the previous one, and snapshots need their keys",
      steps:
        "raise the number by one for each complete `hybrid up` (docs/runbooks/vault.md#rotate-the-unseal-key)",
    },
  },
  ...seal("vault.unseal", otherSeal, nodeByNode),
  "vault.formerUnseal.by": atVaultStart,
  ...seal("vault.formerUnseal", atVaultStart),
  "vault.oidc.issuer": inPlace,
  "vault.oidc.clientId": inPlace,
  "vault.oidc.groupsClaim": inPlace,
  "vault.oidc.scopes": inPlace,
  "vault.oidc.groups.admin": inPlace,
  "vault.oidc.groups.editor": inPlace,
  "vault.oidc.groups.viewer": inPlace,
  ...bucketRules("vault.snapshots"),
  "vault.csi": {
    ...inPlace,
    note: "Its removal is refused while a pod mounts secret files (docs/applications/secrets.md#remove-the-driver).",
  },
  "vault.external.url": {
    ...otherEntries,
    refusal: {
      when: "a cluster that runs its own Vault",
      reason: "the applications would lose their secrets",
      steps: "copy the secrets (docs/runbooks/vault.md#move-to-an-external-openbao)",
    },
  },
  "vault.external.mount": otherEntries,
  "vault.external.caFile": inPlace,
  "vault.external.ca": inPlace,
  "vault.refresh.apiKeySeconds": inPlace,
  "vault.refresh.otherHours": inPlace,

  "inference.hostname": {
    ...inPlace,
    refusal: {
      when: "its removal",
      reason: "the model server and the claim of its models would be deleted",
      steps: "remove their protection with `pulumi state unprotect`",
    },
  },
  "inference.gpuStack": refused(
    "the installed chart would be deleted, and the GPU is unavailable until the other one runs",
    "remove the protection of the chart with `pulumi state unprotect`",
  ),
  "inference.version": restartsModels,
  "inference.memoryMiB": restartsModels,
  "inference.models[].name": inPlace,
  "inference.models[].weightsMiB": inPlace,
  "inference.models[].cacheKiBPerToken": inPlace,
  "inference.contextTokens": restartsModels,
  "inference.parallelRequests": restartsModels,
  "inference.modelsAtOnce": restartsModels,
  "inference.keepAliveMinutes": restartsModels,
  "inference.volumeGiB": {
    ...inPlace,
    refusal: {
      when: "a smaller size",
      reason: "a volume cannot shrink",
      steps:
        "remove `inference.hostname`, update the stack, and set both again; the models are downloaded again",
    },
  },
  "inference.proxy.kind": restartsModels,
  "inference.proxy.limits.requestsPerMinute": restartsModels,
  "inference.proxy.limits.burst": restartsModels,
  "inference.proxy.limits.concurrent": restartsModels,
  "inference.proxy.limits": restartsModels,
  "inference.proxy.requestMiB": restartsModels,
  "inference.proxy.silenceSeconds": restartsModels,
  "inference.proxy.origins": restartsModels,
  "inference.proxy.requestSeconds": restartsModels,
  "inference.proxy.issuerUrl": restartsModels,
  "inference.proxy.clientId": restartsModels,
  "inference.proxy.adminGroup": restartsModels,

  ...bucketRules("backup"),
  "backup.verifyRuns": inPlace,
  "backup.uploadLimit": { ...inPlace, note: "Restarts the backup servers. Running backups go on." },
  "backup.recipients": { ...inPlace, note: "Old backups need the old keys." },
  smtpPassword: inPlace,
  "sharedStorage.node": { ...inPlace, note: "Move the disk, or copy the files first." },
  "sharedStorage.filesystem": { ...inPlace, note: "Copy the files first." },
  "sharedStorage.server": { ...inPlace, note: "Copy the files first." },
  "sharedStorage.path": { ...inPlace, note: "Copy the files first." },
  "sharedStorage.backup": inPlace,
  shares: {
    ...inPlace,
    note: "Copy the files first. On a machine, another name starts new backups, and without `filesystem` an empty directory.",
  },

  "policy.openPorts": inPlace,
  "policy.serverTypes": inPlace,
  "policy.locations": inPlace,
  "policy.budget.totalEuros": inPlace,
  "policy.budget.vpsEuros": inPlace,
  "policy.budget.homeEuros": inPlace,
  "policy.budget.storageEuros": inPlace,
  "policy.serverEuros": inPlace,
  "policy.exemptions[].rule": inPlace,
  "policy.exemptions[].resource": inPlace,
  "policy.exemptions[].reason": inPlace,
  "policy.exemptions[].expires": inPlace,
  "policy.rules": inPlace,

  hcloudToken: { ...inPlace, note: "It must belong to the same project." },
  hcloudCsiToken: { ...inPlace, note: "It must belong to the same project." },
  proxmoxApiToken: inPlace,
  sealingCertificate: {
    ...inPlace,
    note: "Restarts the controller (docs/runbooks/rotate-secrets.md#the-sealing-key).",
  },
  sealingPrivateKey: {
    ...inPlace,
    note: "It must keep the key that the cluster seals with (docs/runbooks/rotate-secrets.md#the-sealing-key).",
  },
  backupAccessKeyId: inPlace,
  backupSecretKey: inPlace,
  vaultTransitToken: atVaultStart,
  vaultAwsAccessKeyId: atVaultStart,
  vaultAwsSecretAccessKey: atVaultStart,
  vaultGcpCredentials: atVaultStart,
  vaultAzureClientSecret: atVaultStart,
  vaultPostgresUrl: atVaultStart,
  vaultOidcClientSecret: inPlace,
} satisfies Record<string, ChangeRule>;

/** Rules by the path of their key. `[]` means each entry of a list. */
export const changeRules: Readonly<Record<string, ChangeRule>> = rules;

/** The keys whose rule has a refusal. */
export type RefusedKey = {
  [Key in keyof typeof rules]: (typeof rules)[Key] extends { readonly refusal: Refusal }
    ? Key
    : never;
}[keyof typeof rules];

export const refusalOf = (key: RefusedKey): Refusal => rules[key].refusal;

/** Whether the steps of a key are a replacement of its node, which therefore accepts the change. */
export const isAppliedByReplacement = (key: RefusedKey): boolean =>
  refusalOf(key).appliedBy === "replace-node";
