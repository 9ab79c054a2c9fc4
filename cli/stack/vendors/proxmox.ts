import { z } from "zod";
import { proxmoxHosts } from "../../../config/planning/proxmoxHosts";
import type { CheckContext } from "../checkContext";
import { UnavailableError } from "../../base/unavailableError";
import {
  curlCommand,
  type HttpResponse,
  jsonBody,
  sendRequest,
  UntrustedCertificateError,
} from "../../base/http/request";

/** Proxmox VE uses a self-signed certificate until another one is installed. */
const certificateFix = (stack: string): string =>
  `pulumi config set --stack ${stack} --path hybrid:sites.home.proxmox.insecure true; ` +
  "or install a publicly trusted certificate in Proxmox VE, and use its host name in " +
  "hybrid:sites.home.proxmox.endpoint";

/** What a request needs of a `CheckContext`. */
export interface ProxmoxAccess {
  readonly stack: string;
  readonly settings: {
    readonly sites: {
      readonly home: {
        readonly proxmox: { readonly endpoint: string; readonly insecure: boolean };
      };
    };
  };
  readonly signal?: AbortSignal;
}

async function get(
  { settings, stack, signal }: ProxmoxAccess,
  path: string,
  token: string,
): Promise<[URL, HttpResponse]> {
  const { endpoint, insecure } = settings.sites.home.proxmox;
  const url = new URL(`api2/json/${path}`, endpoint);
  try {
    return [
      url,
      await sendRequest(url, { authorization: `PVEAPIToken=${token}`, insecure, signal }),
    ];
  } catch (error) {
    if (!(error instanceof UntrustedCertificateError)) throw error;
    throw new UntrustedCertificateError(error.problem, certificateFix(stack));
  }
}

const permissionsSchema = z.object({
  data: z.record(z.string(), z.record(z.string(), z.number())),
});

/**
 * Privileges of a token at the path `/`, which apply to all objects.
 *
 * @returns undefined if the token does not exist
 * @throws UnavailableError
 */
export async function tokenPrivileges(
  context: ProxmoxAccess,
  token: string,
): Promise<readonly string[] | undefined> {
  const [url, response] = await get(context, "access/permissions?path=/", token);
  const { status, phrase } = response;
  if (status === 401) return undefined;
  const parsed = status === 200 ? permissionsSchema.safeParse(jsonBody(url, response)) : undefined;
  if (parsed?.success !== true) {
    throw new UnavailableError(`Proxmox VE returned HTTP ${status} ${phrase}`, curlCommand(url));
  }
  return Object.keys(parsed.data.data["/"] ?? {});
}

/** @param [subject, command] what the request lists, and how to list it by hand. @throws UnavailableError */
async function list<T>(
  context: ProxmoxAccess,
  token: string,
  path: string,
  schema: z.ZodType<T>,
  [subject, command]: readonly [string, string?],
): Promise<T> {
  const [url, response] = await get(context, path, token);
  const { status, phrase } = response;
  const body = z.object({ data: schema });
  const parsed = status === 200 ? body.safeParse(jsonBody(url, response)) : undefined;
  if (parsed?.success === true) return parsed.data.data;
  throw new UnavailableError(
    `Proxmox VE does not list ${subject}: HTTP ${status} ${phrase}`,
    command ?? `pvesh get /${path}`,
  );
}

/** The API returns 0 or 1, or omits the key. */
const flag = z.coerce.boolean().default(false);

const memberSchema = z.object({ type: z.string(), name: z.string(), online: flag });

export type Host = z.infer<typeof memberSchema>;

/** The hosts of the Proxmox cluster; one without a cluster. @throws UnavailableError */
export const clusterHosts = async (
  context: ProxmoxAccess,
  token: string,
): Promise<readonly Host[]> =>
  (await list(context, token, "cluster/status", z.array(memberSchema), ["its hosts"])).filter(
    ({ type }) => type === "node",
  );

export async function hasQdevice(context: ProxmoxAccess, token: string): Promise<boolean> {
  const schema = z.record(z.string(), z.unknown());
  const status = await list(context, token, "cluster/config/qdevice", schema, ["its QDevice"]);
  return status["State"] === "Connected";
}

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

/** The network configuration of a host. */
export const hostInterfaces = (
  context: ProxmoxAccess,
  token: string,
  host: string,
): Promise<readonly HostInterface[]> =>
  list(context, token, `nodes/${host}/network`, z.array(interfaceSchema), [
    `the addresses of ${host}`,
  ]);

/** The addresses in the network configuration of a host. */
export const hostAddresses = async (
  context: ProxmoxAccess,
  token: string,
  host: string,
): Promise<readonly string[]> =>
  (await hostInterfaces(context, token, host)).flatMap(({ address, address6 }) =>
    [address ?? [], address6 ?? []].flat(),
  );

const textsSchema = z.record(z.string(), z.unknown());

/** The values of an object whose keys match. */
const textsAt = (object: Readonly<Record<string, unknown>>, keys: RegExp): readonly string[] =>
  Object.keys(object)
    .filter((key) => keys.test(key))
    .toSorted()
    .map((key) => String(object[key]));

export const hostResolvers = async (
  context: ProxmoxAccess,
  token: string,
  host: string,
): Promise<readonly string[]> =>
  textsAt(
    await list(context, token, `nodes/${host}/dns`, textsSchema, [`the resolvers of ${host}`]),
    /^dns\d$/,
  );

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

/** The hosts and guests with their sizes, among other objects. */
export const clusterResources = (
  context: ProxmoxAccess,
  token: string,
): Promise<readonly ClusterResource[]> =>
  list(context, token, "cluster/resources", z.array(resourceSchema), ["its guests"]);

const guestSettings = (
  context: ProxmoxAccess,
  token: string,
  { type, node, vmid = 0 }: ClusterResource,
): Promise<z.infer<typeof textsSchema>> =>
  list(context, token, `nodes/${node}/${type}/${vmid}/config`, textsSchema, [
    `the settings of guest ${vmid}`,
  ]);

/** The IDs of the volumes in the settings of a guest, also of those that it has detached. */
export const guestVolumes = async (
  context: ProxmoxAccess,
  token: string,
  guest: ClusterResource,
): Promise<readonly string[]> =>
  textsAt(await guestSettings(context, token, guest), /^(scsi|virtio|sata|ide|mp|unused)\d+$/).map(
    (text) => text.replace(/,.*/, ""),
  );

/** The static IPv4 addresses of a container, or those that cloud-init gives a VM. */
export async function guestAddresses(
  context: ProxmoxAccess,
  token: string,
  guest: ClusterResource,
): Promise<readonly string[]> {
  return textsAt(await guestSettings(context, token, guest), /^(ipconfig|net)\d+$/).flatMap(
    (text) => /(?:^|,)ip=([\d.]+)\//.exec(text)?.[1] ?? [],
  );
}

const datastoreSchema = z.object({
  storage: z.string(),
  type: z.string().default(""),
  content: z.string().transform((types) => types.split(",").filter(Boolean)),
  active: flag,
  shared: flag,
  /** Free bytes. */
  avail: z.number().default(0),
});

export type Datastore = z.infer<typeof datastoreSchema>;

export const datastoresOn = (
  context: ProxmoxAccess,
  token: string,
  host: string,
): Promise<readonly Datastore[]> =>
  list(context, token, `nodes/${host}/storage`, z.array(datastoreSchema), [
    `the datastores of ${host}`,
  ]);

const diskSchema = z.object({ volid: z.string(), size: z.number().default(0) });

/** `host` is set in a stack with several hosts. */
export type ProxmoxDisk = z.infer<typeof diskSchema> & { readonly host?: string };

export const disksOn = (
  context: ProxmoxAccess,
  token: string,
  host: string,
  datastore: string,
): Promise<readonly ProxmoxDisk[]> =>
  list(
    context,
    token,
    `nodes/${host}/storage/${datastore}/content?content=images`,
    z.array(diskSchema),
    [`the disks of ${datastore}`, `pvesm list ${datastore}`],
  );

/** All disks of the datastores that hold Kubernetes volumes, each once. @throws UnavailableError */
export async function proxmoxDisks(
  context: CheckContext,
  token: string,
): Promise<readonly ProxmoxDisk[]> {
  const { volumeDatastore, moreVolumeDatastores } = context.settings.sites.home.proxmox;
  const hosts = proxmoxHosts(context.settings);
  const disks = new Map<string, ProxmoxDisk>();
  for (const host of hosts) {
    for (const datastore of new Set([volumeDatastore, ...Object.values(moreVolumeDatastores)])) {
      for (const disk of await disksOn(context, token, host, datastore)) {
        disks.set(disk.volid, { ...disk, ...(hosts.length > 1 && { host }) });
      }
    }
  }
  return [...disks.values()];
}
