import { X509Certificate } from "node:crypto";
import { z } from "zod";
import type { PciFunction } from "../../../config/model/nodes/iommuGroup";
import { proxmoxHosts } from "../../../config/model/nodes/proxmoxHosts";
import { datastoresByClass } from "../../../config/model/storage/volumeClasses";
import type { Settings } from "../../../config/sections/settings";
import {
  curlCommand,
  type HttpResponse,
  jsonBody,
  sendRequest,
  UntrustedCertificateError,
} from "../../base/http/request";
import { UnavailableError } from "../../base/unavailableError";
import { requireSecret, type SecretSource } from "../secrets";
import type { ProxmoxPlace } from "./diskIdentity";

/** It names no fingerprint: that of whoever has answered proves nothing. */
const certificateFix = (stack: string): string =>
  `run 'hybrid up --stack ${stack}' or your repair on a terminal, and confirm the certificate. ` +
  "Or add --proxmox-fingerprint with what 'pvenode cert info' prints on the host";

const permissionsSchema = z.object({
  data: z.record(z.string(), z.record(z.string(), z.number())),
});

/** The API returns 0 or 1, or omits the key. */
const flag = z.coerce.boolean().default(false);

const memberSchema = z.object({ type: z.string(), name: z.string(), online: flag });

export type Host = z.infer<typeof memberSchema>;

const interfaceSchema = z.object({
  iface: z.string().default(""),
  type: z.string().default(""),
  address: z.string().optional(),
  address6: z.string().optional(),
  /** The IPv4 address with its prefix length. */
  cidr: z.string().optional(),
  gateway: z.string().optional(),
  bridge_vlan_aware: flag,
});

export type HostInterface = z.infer<typeof interfaceSchema>;

const pciFunctionSchema = z
  .object({
    id: z.string(),
    class: z.string(),
    iommugroup: z.number(),
    device_name: z.string().optional(),
  })
  .transform(({ iommugroup, device_name, ...same }): PciFunction => ({
    ...same,
    iommuGroup: iommugroup,
    deviceName: device_name,
  }));

const textsSchema = z.record(z.string(), z.unknown());

/** The values of an object whose keys match. */
const textsAt = (object: Readonly<Record<string, unknown>>, keys: RegExp): readonly string[] =>
  Object.keys(object)
    .filter((key) => keys.test(key))
    .toSorted()
    .map((key) => String(object[key]));

const resourceSchema = z.object({
  /** `node` for a host; `qemu` or `lxc` for a guest. */
  type: z.string(),
  node: z.string().default(""),
  status: z.string().default(""),
  vmid: z.number().optional(),
  /** Of a guest whose host reports it. */
  name: z.string().optional(),
  maxcpu: z.number().optional(),
  /** In bytes. */
  maxmem: z.number().optional(),
});

export type ClusterResource = z.infer<typeof resourceSchema>;

/** `memory` is a property string, whose default key is `current`. */
const sizeSchema = z
  .object({
    cores: z.coerce.number().default(1),
    sockets: z.coerce.number().default(1),
    memory: z.coerce.string().default("512"),
  })
  .transform(({ cores, sockets, memory }) => ({
    cores: cores * sockets,
    memoryMiB: Number(/\d+/.exec(memory)?.[0]),
  }));

type VmSize = z.infer<typeof sizeSchema>;

const datastoreSchema = z.object({
  storage: z.string(),
  type: z.string().default(""),
  content: z.string().transform((types) => types.split(",").filter(Boolean)),
  active: flag,
  /** False if it is disabled, or restricted to other hosts. */
  enabled: z.coerce.boolean().default(true),
  shared: flag,
  /** Free bytes. */
  avail: z.number().default(0),
  used: z.number().default(0),
});

export type Datastore = z.infer<typeof datastoreSchema>;

const diskSchema = z.object({ volid: z.string(), size: z.number().default(0) });

export type ProxmoxDisk = z.infer<typeof diskSchema> & { readonly host?: string };
export type PlacedDisk = ProxmoxDisk & ProxmoxPlace;

/** Whether the CSI driver has created a disk: `local-zfs:vm-9999-pvc-…`, or as a file `local:9999/vm-9999-pvc-….raw`. */
export const isCsiDisk = (volid: string): boolean => /[:/]vm-\d+-pvc-/.test(volid);

export interface ProxmoxTrust {
  readonly insecure: boolean;
  /** In PEM. It is trusted beside the public roots. */
  readonly ca?: string | undefined;
}

export interface ProxmoxLogin extends ProxmoxTrust {
  readonly endpoint: string;
  readonly token: string;
}

/** The only client of the API of Proxmox VE. Its methods throw UnavailableError. */
export class Proxmox {
  public constructor(
    private readonly context: SecretSource & {
      readonly settings: Settings;
      readonly interruption: AbortSignal;
    },
    private readonly givenLogin?: ProxmoxLogin,
  ) {}

  /** A client for another account than that of the stack file. */
  public withLogin(login: ProxmoxLogin): Proxmox {
    return new Proxmox(this.context, login);
  }

  public async login(): Promise<ProxmoxLogin> {
    if (this.givenLogin !== undefined) return this.givenLogin;
    const { endpoint, insecure, ca } = this.context.settings.sites.home.proxmox;
    return { endpoint, insecure, ca, token: await requireSecret(this.context, "proxmoxApiToken") };
  }

  /** Ctrl-C does not end a change. */
  async #send(
    path: string,
    method: "GET" | "POST" | "PUT" | "DELETE" = "GET",
  ): Promise<[URL, HttpResponse]> {
    const { endpoint, insecure, ca, token } = await this.login();
    const url = new URL(`api2/json/${path}`, endpoint);
    const signal = method === "GET" ? this.context.interruption : undefined;
    const authorization = `PVEAPIToken=${token}`;
    try {
      return [url, await sendRequest(url, { method, authorization, insecure, ca, signal })];
    } catch (error) {
      // `hybrid init` has no stack file to correct.
      if (!(error instanceof UntrustedCertificateError) || this.context.stack === "") throw error;
      throw new UntrustedCertificateError(error.problem, certificateFix(this.context.stack));
    }
  }

  /** @param command shows the same by hand */
  async #list<T>(
    path: string,
    schema: z.ZodType<T>,
    subject: string,
    command = `pvesh get /${path}`,
  ): Promise<T> {
    const [url, response] = await this.#send(path);
    const { status, phrase } = response;
    const body = z.object({ data: schema });
    const parsed = status === 200 ? body.safeParse(jsonBody(url, response)) : undefined;
    if (parsed?.success === true) return parsed.data.data;
    throw new UnavailableError(
      `Proxmox VE does not list ${subject}: HTTP ${status} ${phrase}`,
      command,
    );
  }

  /** The privileges of the token at `/`, which apply to all objects; undefined if the token does not exist. */
  public async privileges(): Promise<readonly string[] | undefined> {
    const [url, response] = await this.#send("access/permissions?path=/");
    const { status, phrase } = response;
    if (status === 401) return undefined;
    const parsed =
      status === 200 ? permissionsSchema.safeParse(jsonBody(url, response)) : undefined;
    if (parsed?.success !== true) {
      throw new UnavailableError(`Proxmox VE returned HTTP ${status} ${phrase}`, curlCommand(url));
    }
    return Object.keys(parsed.data.data["/"] ?? {});
  }

  /** The root of the Proxmox cluster, and the certificates of the host that answers. Every token may read them. */
  public async certificates(): Promise<readonly X509Certificate[]> {
    const files = await this.#list(
      "nodes/localhost/certificates/info",
      z.array(z.object({ pem: z.string() })),
      "its certificates",
      "after a new installation, run 'hybrid restore --lost home'. For a new token alone: hybrid secret set proxmoxApiToken",
    );
    return files.map(({ pem }) => new X509Certificate(pem));
  }

  /** The hosts of the Proxmox cluster; one without a cluster. */
  public async hosts(): Promise<readonly Host[]> {
    const members = await this.#list("cluster/status", z.array(memberSchema), "its hosts");
    return members.filter(({ type }) => type === "node");
  }

  public async hasQdevice(): Promise<boolean> {
    const status = await this.#list("cluster/config/qdevice", textsSchema, "its QDevice");
    return status["State"] === "Connected";
  }

  /** The network configuration of a host. */
  public interfaces(host: string): Promise<readonly HostInterface[]> {
    return this.#list(
      `nodes/${host}/network`,
      z.array(interfaceSchema),
      `the addresses of ${host}`,
    );
  }

  /** Without memory controllers, bridges and processors. It needs Sys.Audit or Sys.Modify at `/`. */
  public pciDevices(host: string): Promise<readonly PciFunction[]> {
    return this.#list(
      `nodes/${host}/hardware/pci`,
      z.array(pciFunctionSchema),
      `the PCI devices of ${host}`,
    );
  }

  public async resolvers(host: string): Promise<readonly string[]> {
    const dns = await this.#list(`nodes/${host}/dns`, textsSchema, `the resolvers of ${host}`);
    return textsAt(dns, /^dns\d$/);
  }

  /** The hosts and guests with their sizes, among other objects. */
  public resources(): Promise<readonly ClusterResource[]> {
    return this.#list("cluster/resources", z.array(resourceSchema), "its guests");
  }

  async #guestSettings({ type, node, vmid = 0 }: ClusterResource, keys: RegExp) {
    const path = `nodes/${node}/${type}/${vmid}/config`;
    return textsAt(await this.#list(path, textsSchema, `the settings of guest ${vmid}`), keys);
  }

  /** The IDs of the volumes in the settings of a guest, also of those that it has detached. */
  public async guestVolumes(guest: ClusterResource): Promise<readonly string[]> {
    const texts = await this.#guestSettings(guest, /^(scsi|virtio|sata|ide|mp|unused)\d+$/);
    return texts.map((text) => text.replace(/,.*/, ""));
  }

  /** The volume in each SCSI slot of a VM, also if its removal is pending. */
  public async scsiDisks({ node, vmid = 0 }: ClusterResource): Promise<Record<string, string>> {
    const path = `nodes/${node}/qemu/${vmid}/config`;
    const options = await this.#list(
      `${path}?current=1`,
      textsSchema,
      `the disks of VM ${vmid}`,
      `pvesh get /${path}`,
    );
    const slots = Object.keys(options).filter((key) => /^scsi\d+$/.test(key));
    return Object.fromEntries(
      slots.map((slot) => [slot, String(options[slot]).replace(/,.*/, "")]),
    );
  }

  /** The size that a VM gets at its next start. */
  public async nextSize({ node, vmid = 0 }: ClusterResource): Promise<VmSize> {
    const path = `nodes/${node}/qemu/${vmid}/config`;
    return this.#list(path, sizeSchema, `the settings of VM ${vmid}`);
  }

  /** Starts a task that shuts a VM down, and starts it with its pending settings. */
  public async restartVm(
    { node, vmid = 0 }: ClusterResource,
    shutdownSeconds: number,
  ): Promise<void> {
    const path = `nodes/${node}/qemu/${vmid}/status/reboot?timeout=${shutdownSeconds}`;
    const [, { status, phrase }] = await this.#send(path, "POST");
    if (status !== 200)
      throw new Error(`Proxmox VE does not restart VM ${vmid}: HTTP ${status} ${phrase}`);
  }

  /** Detaches a disk, and keeps it. */
  public async unlinkDisk({ node, vmid = 0 }: ClusterResource, slot: string): Promise<void> {
    const path = `nodes/${node}/qemu/${vmid}/unlink?idlist=${slot}`;
    const [, { status, phrase }] = await this.#send(path, "PUT");
    if (status !== 200)
      throw new Error(`Proxmox VE does not detach ${slot}: HTTP ${status} ${phrase}`);
  }

  /** The static IPv4 addresses of a container, or those that cloud-init gives a VM. */
  public async guestAddresses(guest: ClusterResource): Promise<readonly string[]> {
    const texts = await this.#guestSettings(guest, /^(ipconfig|net)\d+$/);
    return texts.flatMap((text) => /(?:^|,)ip=([\d.]+)\//.exec(text)?.[1] ?? []);
  }

  public datastores(host: string): Promise<readonly Datastore[]> {
    return this.#list(
      `nodes/${host}/storage`,
      z.array(datastoreSchema),
      `the datastores of ${host}`,
    );
  }

  /** The datastores of a host whose disks other hosts see too. */
  public async sharedDatastores(host: string): Promise<readonly string[]> {
    return (await this.datastores(host))
      .filter(({ shared }) => shared)
      .map(({ storage }) => storage);
  }

  public disks(host: string, datastore: string): Promise<readonly ProxmoxDisk[]> {
    const path = `nodes/${host}/storage/${datastore}/content?content=images`;
    return this.#list(
      path,
      z.array(diskSchema),
      `the disks of ${datastore}`,
      `pvesm list ${datastore}`,
    );
  }

  /** All disks of the datastores that hold Kubernetes volumes, each once. */
  public async placedDisks(): Promise<readonly PlacedDisk[]> {
    const { settings } = this.context;
    const datastores = new Set(Object.values(datastoresByClass(settings.sites.home.proxmox)));
    const hosts = proxmoxHosts(settings);
    const disks = new Map<string, PlacedDisk>();
    for (const host of hosts) {
      const shared = hosts.length > 1 ? await this.sharedDatastores(host) : [];
      for (const datastore of datastores) {
        const isShared = shared.includes(datastore);
        for (const disk of await this.disks(host, datastore)) {
          disks.set(`${isShared ? "" : host} ${disk.volid}`, { ...disk, host, isShared });
        }
      }
    }
    return [...disks.values()];
  }

  /** Waits some seconds for the task. A later list shows its result. */
  public async deleteDisk(host: string, datastore: string, volid: string): Promise<void> {
    const path = `nodes/${host}/storage/${datastore}/content/${encodeURIComponent(volid)}?delay=15`;
    const [, { status, phrase }] = await this.#send(path, "DELETE");
    if (status !== 200)
      throw new Error(`Proxmox VE does not delete ${volid}: HTTP ${status} ${phrase}`);
  }
}
