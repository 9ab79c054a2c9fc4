import { z } from "zod";
import { maximumElectionMilliseconds } from "./values/etcdTiming";
import { standardMtuBytes } from "./values/mtu";
import { rootKeys } from "./values/rootKeys";
import { charts } from "../../catalog";
import { defaultVersions } from "../../catalog/images";
import { backupSchedules, ownBuckets, backupSchema } from "./backup";
import { bucket } from "./bucket";
import { certificatesSchema } from "./certificates";
import { dnsSchema } from "./dns";
import type { PlannedFeature } from "../model/plans/plan";
import {
  ageRecipient,
  anyCidr,
  datastore,
  dnsLabel,
  extension,
  hostname,
  hostOrNetwork,
  httpsUrl,
  ipv4,
  ipv4Cidr,
  ipv4HostOrNetwork,
  kubernetesRelease,
  proxmoxNode,
  registryHost,
  releaseVersion,
} from "./values/formats";
import { hetznerVolumesSchema } from "./hetznerVolumes";
import { inferenceSchema } from "./inference";
import { keyNumbersSchema } from "./keyNumbers";
import { hetznerLocation, nodeSchema } from "./node";
import { policySchema } from "./policy";
import { sharedStorageSchema, sharesSchema } from "./sharedStorage";
import { defaultClusterNetworks } from "../../base/specialNetworks";
import { vaultSchema } from "./vault";
import { platformSlots } from "./platformSlots";

/*
 * Schema of the stack file with all defaults. Names contain the unit: `…MiB` and `…GiB` are binary,
 * `…Seconds` and `…Milliseconds` are durations. `checks/` checks settings against each other.
 */

const cluster = z.strictObject({
  name: dnsLabel
    .max(30)
    .describe("Name of the cluster, used for cloud resources and kubeconfig contexts."),
  talosVersion: releaseVersion
    .default(defaultVersions.talos)
    .describe(
      "Talos release of every node; `hybrid upgrade` applies a change. If it is not set, a deployed cluster keeps its release, and a new one gets the newest that runs its Kubernetes.",
    ),
  kubernetesVersion: kubernetesRelease
    .default(defaultVersions.kubernetes)
    .describe(
      "Kubernetes release of every node; `hybrid upgrade` applies a new minor version. If it is not set, a deployed cluster keeps its release.",
    ),
  core: z
    .enum(["vps", "home"])
    .optional()
    .describe(
      "Site with the majority of the control planes. It runs the operators and the API endpoint (docs/start/shapes.md). Default: `vps` if a control plane is on a VPS, else `home`.",
    ),
  apiThrough: dnsLabel
    .optional()
    .describe(
      "Name of the control plane at the core site whose API server `hybrid` uses. Default: the first one. Set another one while the first is down.",
    ),
  allowDownPeerBypass: z
    .boolean()
    .default(false)
    .describe(
      "Whether nodes send traffic unencrypted while the KubeSpan connection to a peer is down. Otherwise they drop it. Traffic to a peer that a node has not discovered is unencrypted with either value. In a cluster without a VPS, the default is `true`.",
    ),
  discoveryEndpoint: httpsUrl
    .optional()
    .describe(
      "URL of your own Talos discovery service, through which KubeSpan finds its peers. It must run outside the cluster, and needs a commercial licence. Default: `https://discovery.talos.dev/`.",
    ),
  etcd: z
    .strictObject({
      heartbeatMilliseconds: z
        .int()
        .min(50)
        .max(5_000)
        .default(250)
        .describe(
          "Heartbeat interval: 0.5 to 1.5 times the longest round trip between two control planes.",
        ),
      electionMilliseconds: z
        .int()
        .min(500)
        .max(maximumElectionMilliseconds)
        .default(2_500)
        .describe("Election timeout, at least ten heartbeats."),
      snapshots: bucket({ prefix: ownBuckets.etcd.prefix, cron: backupSchedules.etcd })
        .extend({
          recipients: z
            .array(ageRecipient)
            .min(1)
            .max(8)
            .describe(
              "age public keys that can decrypt the snapshots. Use two, and keep the private keys outside the cluster.",
            ),
        })
        .optional()
        .describe("Encrypted etcd snapshots in a bucket. Default: that of `hybrid:backup`."),
    })
    .prefault({})
    .describe(
      "Raft timing and snapshots. The defaults suit round trips of up to 150 ms between control planes.",
    ),
  gate: z
    .strictObject({
      timeoutSeconds: z
        .int()
        .min(1)
        .max(3_600)
        .default(600)
        .describe("Time after which the run fails."),
      pollSeconds: z.number().min(0.1).max(60).default(2).describe("Interval of the checks."),
      settleSeconds: z
        .number()
        .min(0)
        .max(300)
        .default(60)
        .describe(
          "How long the control planes must stay ready after a change. A node may reboot with a delay.",
        ),
    })
    .prefault({})
    .describe(
      "How long a run waits for the control planes before and after it changes one of them. `hybrid upgrade` waits as long for each drain and reboot.",
    ),
});

const network = z.strictObject({
  podCidr: ipv4Cidr
    .default(defaultClusterNetworks.podCidr)
    .describe("Pod network; each node gets a /24 of it."),
  serviceCidr: ipv4Cidr
    .default(defaultClusterNetworks.serviceCidr)
    .describe("Service network, from /24 to /12."),
  adminCidrs: z
    .array(hostOrNetwork)
    .default([])
    .describe(
      "Networks that can reach the Kubernetes API (6443) and the Talos API (50000) of a VPS: the public address of your connection, at least one in IPv4. Required with a VPS.",
    ),
  kubernetesCidrs: z
    .array(hostOrNetwork)
    .default([])
    .describe(
      "Further networks that can reach the Kubernetes API (6443) of a VPS, but not the Talos API. `0.0.0.0/0` opens it to the internet.",
    ),
  publishedPorts: z
    .array(
      z.strictObject({
        protocol: z.enum(["tcp", "udp"]).describe("Transport protocol."),
        port: z.int().min(1).max(65535).describe("Port number."),
        description: z
          .string()
          .min(1)
          .max(255)
          .describe("Purpose of the port, stored as description of the firewall rule."),
      }),
    )
    .default([
      { protocol: "tcp", port: 80, description: "HTTP" },
      { protocol: "tcp", port: 443, description: "HTTPS" },
    ])
    .describe(
      "Ports of the VPS that are open to the internet, in addition to KubeSpan's 51820/udp.",
    ),
  reservedCidrs: z
    .record(dnsLabel, anyCidr)
    .default({})
    .describe("Networks that the cluster must not use, by a name of your choice, such as a VPN."),
});

const vpsSite = z.strictObject({
  location: hetznerLocation
    .default("hil")
    .describe("Hetzner location of each VPS that has no `location`."),
  underlayMtuBytes: z
    .int()
    .default(standardMtuBytes)
    .describe("MTU of the public interface: 1500, or 1450 on a private network."),
  image: z
    .discriminatedUnion("source", [
      z.strictObject({
        source: z
          .literal("snapshot")
          .describe(
            "A snapshot of the Talos disk image. Without `id`, the program looks it up by its labels.",
          ),
        id: z
          .int()
          .positive()
          .optional()
          .describe(
            "Id of the snapshot. Default: the newest one whose labels have this Talos version and schematic.",
          ),
      }),
      z.strictObject({
        source: z
          .literal("iso")
          .describe("A public Talos ISO, which must be detached after the installation."),
        name: z
          .string()
          .regex(
            /^(?=.*talos)[a-z0-9][a-z0-9._-]*$/i,
            "the name of a public Talos ISO, not a path or URL",
          )
          .describe("Name of a public Talos ISO."),
        attached: z
          .boolean()
          .default(true)
          .describe(
            "Whether new servers boot from the ISO. Set it to false once the nodes have joined: a server with an attached ISO halts after a power cycle.",
          ),
      }),
    ])
    .default({ source: "snapshot" })
    .describe("Boot image of new servers. Running servers never change."),
  extensions: z
    .array(extension)
    .default(["siderolabs/qemu-guest-agent"])
    .describe("Talos system extensions of the VPS image."),
});

const proxmox = z.strictObject({
  endpoint: httpsUrl.describe("URL of the Proxmox API, such as `https://10.2.0.2:8006/`."),
  node: proxmoxNode.describe(
    "Name of the Proxmox node that runs each VM without a `host`. Also the topology zone of these VMs.",
  ),
  ha: z
    .boolean()
    .default(false)
    .describe(
      "Whether Proxmox HA restarts the VMs of a failed host on another one. It needs shared datastores. VMs with a GPU stay on their host.",
    ),
  caFile: rootKeys.caFile.describe(
    "File beside the stack file with the root of its certificate in PEM, such as a copy of `/etc/pve/pve-root-ca.pem`. Default: `ca`.",
  ),
  ca: rootKeys.ca.describe(
    "The root of its certificate in PEM, in place of `caFile`. `hybrid init` and `hybrid up` write it. Default: only the public roots.",
  ),
  insecure: z
    .boolean()
    .default(false)
    .describe("Accept any certificate. Whoever answers at `endpoint` then gets the token."),
  bridge: z
    .string()
    .regex(/^[A-Za-z][A-Za-z0-9_.-]{0,14}$/, "an interface name such as 'vmbr0'")
    .default("vmbr0")
    .describe("Network bridge of the VMs."),
  vlanId: z
    .int()
    .min(1)
    .max(4_094)
    .optional()
    .describe("VLAN of the VMs on that bridge. Default: untagged."),
  imageDatastore: datastore
    .default("local")
    .describe("Datastore for the Talos image. It must allow the content type `import`."),
  diskDatastore: datastore.default("local-zfs").describe("Datastore for the disks of the VMs."),
  volumeDatastore: datastore
    .default("local-zfs")
    .describe("Datastore of the StorageClass `proxmox`."),
  moreVolumeDatastores: z
    .record(dnsLabel, datastore)
    .default({})
    .describe("Datastores of more StorageClasses: `fast: nvme` creates the class `proxmox-fast`."),
});

const homeSite = z.strictObject({
  lanCidr: ipv4Cidr.describe("The home network. Every home node has its address in it."),
  clientCidrs: z
    .array(ipv4HostOrNetwork)
    .min(1)
    .optional()
    .describe(
      "Private networks whose clients reach applications with `access: home`, such as other VLANs or a VPN. Default: `lanCidr`.",
    ),
  gateway: ipv4.describe("Address of the home router."),
  nameservers: z
    .array(ipv4)
    .min(1)
    .describe("DNS resolvers of the home nodes. They cannot be nodes of the cluster."),
  underlayMtuBytes: z
    .int()
    .default(standardMtuBytes)
    .describe("MTU of the home uplink: 1500, or 1492 with PPPoE."),
  // The type has the key in every stack: see `absentKeys.ts`.
  proxmox: proxmox
    .optional()
    .describe(
      "The Proxmox API, hosts and datastores. Required with a VM.",
    ) as unknown as z.ZodDefault<typeof proxmox>,
  extensions: z
    .array(extension)
    .default(["siderolabs/qemu-guest-agent"])
    .describe(
      "Talos system extensions of the home nodes. A GPU node also has the driver, and a node with `machine` has no QEMU agent.",
    ),
});

const gateway = z.strictObject({
  hostnames: z
    .array(hostname)
    .default([])
    .describe(
      "Host names for which the shared Gateway terminates TLS, each with its own listener and certificate.",
    ),
  address: ipv4
    .optional()
    .describe(
      "Free address in the home network, which one node at a time announces for the Gateway. Only in a cluster without a VPS. Default: the Gateway listens on the addresses of the nodes.",
    ),
  proxy: z
    .strictObject({
      address: ipv4
        .optional()
        .describe(
          "Address at which the cluster reaches the proxy, on port 443. Pods that call the cluster's host names need it.",
        ),
      hops: z
        .int()
        .min(1)
        .max(8)
        .default(1)
        .describe("Number of proxies whose addresses in `X-Forwarded-For` the Gateway trusts."),
      tls: z
        .boolean()
        .default(true)
        .describe(
          "Whether the proxy connects with TLS. `false`: the Gateway serves plain HTTP, and orders no certificates.",
        ),
    })
    .optional()
    .describe("Your own reverse proxy in front of the Gateway. Default: none."),
});

const registryMirrors = z.record(registryHost, z.array(httpsUrl).min(1));

/** A map without a schema. */
const anyMap = z.record(z.string(), z.unknown());

const talosPatches = z.record(dnsLabel, z.array(anyMap).min(1));

export const helmValuesSchema = (chartNames: readonly string[]) =>
  z
    .partialRecord(z.enum(chartNames), anyMap)
    .default({})
    .describe(
      "Helm values by chart. They override those of `hybrid`. null removes its value, so the chart's default applies. `hybrid` validates resources, replicas and the values that enable workloads. Helm validates other values only if the chart has a schema.",
    );

/** The sections of the core. The platform fills its slots, and adds the sections of the features. */
export const coreSchema = z.strictObject({
  cluster: cluster.describe("Name, Talos and Kubernetes release, etcd, and timeouts."),
  network: network
    .prefault({})
    .describe("Pod and service networks, admin networks, and published ports."),
  sites: z
    .strictObject({
      vps: vpsSite.prefault({}).describe("The Hetzner site."),
      // The type has the key in every stack: see `absentKeys.ts`.
      home: homeSite
        .optional()
        .describe("The home site. Required with a home node.") as unknown as z.ZodDefault<
        typeof homeSite
      >,
    })
    .prefault({})
    .describe("The Hetzner location and image; the home LAN and its Proxmox hosts."),
  nodes: z.array(nodeSchema).min(1).describe("The nodes of the cluster."),
  certificates: certificatesSchema.describe("The certificate authority of the shared Gateway."),
  gateway: gateway.prefault({}).describe("Host names with TLS, and how clients reach the Gateway."),
  registryMirrors: registryMirrors
    .default({})
    .describe(
      "Mirrors by upstream registry. The upstream is always the last endpoint. `/v2` is appended to a URL without it. The URL of a Harbor project is `https://harbor.example.org/v2/<project>`.",
    ),
  talosPatches: talosPatches
    .default({})
    .describe(
      "Patches of the Talos machine config, for `all` nodes, a role (`controlplane`, `worker`) or a node by its name. Each is a document with apiVersion and kind, or a part of the v1alpha1 document. They are applied in this order, after those of `hybrid`.",
    ),
  helmValues: helmValuesSchema(Object.values(charts).map(({ name }) => name)),
  dns: dnsSchema
    .prefault({})
    .describe("Zones at a DNS provider, or in the cluster. Off without either."),
  vault: vaultSchema.prefault({}).describe("Flavor, storage, seal, logins and snapshots of Vault."),
  inference: inferenceSchema
    .prefault({})
    .describe("Language models on a GPU node. Off without `hostname`."),
  apps: platformSlots.apps,
  backup: backupSchema
    .optional()
    .describe("One bucket for the backups of everything (docs/operate/backups.md). Default: none."),
  appBackups: platformSlots.appBackups,
  sharedStorage: sharedStorageSchema
    .optional()
    .describe(
      "Share for directories with several writers, such as media: on a machine of your own, or an NFS export (docs/applications/data.md#shared-directories). Default: none.",
    ),
  shares: sharesSchema
    .optional()
    .describe(
      "Further shares by name, each with the keys of `hybrid:sharedStorage`, and with `readOnly: true` if no application may write to it (docs/applications/data.md#several-exports). Default: none.",
    ),
  smtp: platformSlots.smtp,
  hetznerVolumes: hetznerVolumesSchema,
  keyNumbers: keyNumbersSchema,
  policy: policySchema.optional().describe("What the policy pack accepts in this stack."),
});

/** All sections but those of the features. */
export type CoreSettings = z.infer<typeof coreSchema>;
export type Settings = CoreSettings & {
  /** The plans of the enabled features, each after those that it needs. Absent if none is enabled. */
  readonly features?: readonly PlannedFeature[];
  /** The workers that the program adds as TalosNodes. Only the checks and the commands have them: see `allNodes`. */
  readonly addedWorkers?: CoreSettings["nodes"];
  /** The classes of the components that a program creates, with "Platform". Only the commands have them: see `hasComponent`. */
  readonly components?: readonly string[];
};
export type AppEntrySettings = Settings["apps"][number];
export type NodeSettings = Settings["nodes"][number];
export type VpsNodeSettings = Extract<NodeSettings, { site: "vps" }>;
export type HomeNodeSettings = Extract<NodeSettings, { site: "home" }>;
export type Site = NodeSettings["site"];
export type Role = NodeSettings["role"];
