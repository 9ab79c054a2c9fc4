import { createHash } from "node:crypto";
import { parse } from "protobufjs";
import { type Json, numberAt, objectAt, objectsAt, textAt } from "../../../../base/json";
import { type DiskSettings, diskSelector } from "../../../../config/sections/machine";
import { messageOf } from "../../../../base/messageOf";
import { mayConnectTo } from "../../../../config/run/simulatedRun";
import { toStrings } from "../../../../base/values";
import type { ClientCredentials } from "../../../shared/certificates/clientCertificate";
import { listResources } from "../../gate/machineState";
import { callTalos, errorOfCall } from "../../gate/talosApi";

/* What the Talos API reports about an existing machine. Each function contacts only the address that it is given. */

/** A partition, or a file system on a whole disk. */
export interface Content {
  /** Such as `sda1`. It can change at each boot. */
  readonly device: string;
  /** The file system; empty if Talos does not know it. */
  readonly format: string;
  /** Of the partition, or else of its file system. */
  readonly label: string;
  /** 0 if Talos does not know it. */
  readonly bytes: number;
  /** The UUIDs of partition and file system, and the offset. */
  readonly identity: string;
  readonly offset?: number;
  /** Of the file system. */
  readonly uuid?: string;
  /** Where a running node has mounted it; else empty. */
  readonly mountPoint?: string;
}

export interface Disk {
  readonly device: string;
  readonly wwid: string;
  readonly serial: string;
  readonly model: string;
  readonly transport: string;
  readonly bytes: number;
  /** Talos selects no disk that is read-only, optical or virtual. */
  readonly isWritable: boolean;
  readonly contents: readonly Content[];
  /** When the kernel last reported it. That changes at each boot, connection and write to the whole disk. */
  readonly changedAt?: string;
}

export interface Link {
  readonly name: string;
  readonly mac: string;
  readonly driver: string;
  readonly hasCarrier: boolean;
  /** IPv4 addresses with their prefix length. */
  readonly addresses: readonly string[];
}

export interface Hardware {
  /** Whether it has a machine config of this cluster. Otherwise it is in maintenance mode. */
  readonly isNode: boolean;
  readonly talosVersion: string;
  readonly architecture: string;
  readonly hasSecureBoot: boolean;
  readonly uuid: string;
  readonly processor: string;
  readonly cores: number;
  readonly memoryMiB: number;
  readonly links: readonly Link[];
  readonly disks: readonly Disk[];
  /** The PCI ids of its graphics, such as `8086:46d1`. */
  readonly graphics?: readonly string[];
  /** From DHCP; empty if it has none. */
  readonly gateway: string;
  readonly nameservers: readonly string[];
}

const messages = parse(
  `
  syntax = "proto3";
  message Version { string tag = 1; string arch = 6; }
  message Reply { Version version = 2; }
  message VersionResponse { repeated Reply messages = 1; }
  message Device { string device = 1; bool drop_partition = 4; }
  message WipeRequest { repeated Device devices = 1; }
  `,
).root;

/** A small machine answers slowly while it boots. */
const answerSeconds = 15;

/** Talos reads only a GPT, and discovers the partitions of an MBR only by chance. The kernel's `devices` have them. */
function contentsOf(
  device: string,
  volumes: readonly Json[],
  devices: readonly Json[],
  mountPoints: ReadonlyMap<string, string>,
): readonly Content[] {
  const whole = volumes.filter(
    (volume) => textAt(volume, "id") === device && textAt(volume, "name") !== "",
  );
  const partitions = (all: readonly Json[]): readonly Json[] =>
    all.filter((block) => textAt(block, "parent") === device);
  const hasGpt = textAt(whole[0], "name") === "gpt";
  return (hasGpt ? partitions(volumes) : [...whole, ...partitions(devices)])
    .toSorted((left, right) => numberAt(left, "offset") - numberAt(right, "offset"))
    .map((block) => ({
      device: textAt(block, "id"),
      format: textAt(block, "name"),
      label: textAt(block, "partition_label") || textAt(block, "label"),
      bytes: numberAt(block, "size"),
      identity: [
        textAt(block, "partition_uuid"),
        textAt(block, "uuid"),
        numberAt(block, "offset"),
      ].join("/"),
      offset: numberAt(block, "offset"),
      uuid: textAt(block, "uuid"),
      mountPoint: mountPoints.get(`/dev/${textAt(block, "id")}`) ?? "",
    }));
}

async function read(address: string, credentials?: ClientCredentials): Promise<Hardware> {
  const method = "/machine.MachineService/Version";
  const connection = {};
  const response = await callTalos(
    address,
    credentials,
    method,
    new Uint8Array(),
    answerSeconds,
    connection,
  );
  if ("detail" in response) throw new Error(response.detail);
  const reply = messages
    .lookupType("VersionResponse")
    .decode(response.messages[0] ?? Buffer.alloc(0));
  const [first] = objectsAt(reply.toJSON(), "messages");
  const list = (namespace: string, type: string) =>
    listResources(address, credentials, namespace, type, 4 * answerSeconds, connection);
  const [
    disks,
    volumes,
    devices,
    links,
    addresses,
    routes,
    [resolver],
    [security],
    [system],
    [processor],
    [cpus],
    [memory],
    pciDevices,
    statuses,
    mounts,
  ] = await Promise.all([
    list("runtime", "Disks.block"),
    list("runtime", "DiscoveredVolumes.block"),
    list("runtime", "BlockDevices.block"),
    list("network", "LinkStatuses.net"),
    list("network", "AddressStatuses.net"),
    list("network", "RouteStatuses.net"),
    list("network", "ResolverStatuses.net"),
    list("runtime", "SecurityStates"),
    list("hardware", "SystemInformations.hardware"),
    list("hardware", "Processors.hardware"),
    list("perf", "CPUStats.perf"),
    list("perf", "MemoryStats.perf"),
    list("hardware", "PCIDevices.hardware"),
    list("runtime", "VolumeStatuses.block"),
    list("runtime", "MountStatuses.block"),
  ]);
  const withId = (all: readonly Json[], resource: Json): Json | undefined =>
    all.find((candidate) => textAt(candidate, "id") === textAt(resource, "id"));
  // The source of an encrypted volume's mount is not its partition.
  const mountPoints = new Map(
    mounts.map((mount) => [textAt(withId(statuses, mount), "location"), textAt(mount, "target")]),
  );
  const isIpv4 = (entry: Json): boolean => textAt(entry, "family") === "inet4";
  const route = routes.find(
    (candidate) =>
      isIpv4(candidate) && textAt(candidate, "dst") === "" && textAt(candidate, "gateway") !== "",
  );
  const physical = disks.filter(
    (disk) =>
      textAt(disk, "transport") !== "" && disk["cdrom"] !== true && numberAt(disk, "size") > 0,
  );
  // A disk that Talos has not probed would seem empty. On a running node, it is dead, and counts as missing.
  const unread = physical.find((disk) => !withId(volumes, disk));
  if (unread !== undefined && credentials === undefined)
    throw new Error(`Talos has not read the disk ${textAt(unread, "id")} yet`);
  return {
    isNode: credentials !== undefined,
    talosVersion: textAt(first, "version", "tag"),
    architecture: textAt(first, "version", "arch"),
    hasSecureBoot: security?.["secureBoot"] === true,
    uuid: textAt(system, "uuid").toLowerCase(),
    processor: textAt(processor, "productName") || textAt(processor, "manufacturer"),
    cores: objectsAt(cpus, "cpu").length,
    memoryMiB: Math.floor(numberAt(memory, "total") / 1_024),
    links: links
      .filter((link) => textAt(link, "type") === "ether" && textAt(link, "kind") === "")
      .map((link) => ({
        name: textAt(link, "id"),
        mac: textAt(link, "permanentAddr"),
        driver: textAt(link, "driver"),
        hasCarrier: link["linkState"] === true,
        addresses: addresses
          .filter((own) => isIpv4(own) && own["linkName"] === link["id"])
          .map((own) => textAt(own, "address")),
      })),
    disks: physical
      .filter((disk) => withId(volumes, disk))
      .map((disk) => ({
        device: textAt(disk, "id"),
        wwid: textAt(disk, "wwid"),
        serial: textAt(disk, "serial"),
        model: textAt(disk, "model"),
        transport: textAt(disk, "transport"),
        bytes: numberAt(disk, "size"),
        isWritable: disk["readonly"] !== true,
        contents: contentsOf(textAt(disk, "id"), volumes, devices, mountPoints),
        changedAt: JSON.stringify(objectAt(withId(devices, disk), "updated")),
      })),
    graphics: pciDevices
      .filter((device) => device["class_id"] === "0x03")
      .map((device) =>
        `${textAt(device, "vendor_id")}:${textAt(device, "product_id")}`.replaceAll("0x", ""),
      ),
    gateway: textAt(route, "gateway"),
    nameservers: toStrings(resolver?.["dnsServers"]).filter((server) => !server.includes(":")),
  };
}

const absence =
  "check that it has booted the Talos image, and that its screen shows this address. It needs a cable: Talos has no Wi-Fi. " +
  "Switch Secure Boot off. If Talos is installed, remove the USB stick (docs/start/machines.md#the-machine-does-not-answer)";

/**
 * Reads a machine in maintenance mode, or else as a node of the cluster.
 *
 * @param credentials of the cluster
 * @returns why it cannot be read, with the fix
 */
export async function readHardware(
  address: string,
  credentials?: ClientCredentials,
): Promise<Hardware | { readonly cause: string; readonly fix: string; readonly hasConfig?: true }> {
  if (!mayConnectTo(`https://${address}`))
    return { cause: "its vendors are simulated", fix: "hybrid lab" };
  const causes: string[] = [];
  // The cluster's authority first: only that proves a node.
  for (const own of credentials ? [credentials, undefined] : [undefined]) {
    try {
      return await read(address, own);
    } catch (error) {
      causes.push(messageOf(error));
    }
  }
  const cause = causes.at(-1) ?? "";
  return /certificate required/i.test(cause)
    ? {
        cause: `Talos at ${address} has a machine config already, and is not in maintenance mode${credentials ? `. With the keys of this cluster: ${causes[0] ?? ""}` : ""}`,
        fix: "check the address and the stack, and try again. To take a machine out of its cluster: docs/start/machines.md#reset-a-machine",
        hasConfig: true,
      }
    : { cause: `no Talos answers at ${address} (${cause})`, fix: absence };
}

/** Erases disks or partitions. Talos refuses those that it uses. @throws Error with the cause alone */
export async function wipe(
  address: string,
  devices: readonly string[],
  credentials?: ClientCredentials,
): Promise<void> {
  const request = { devices: devices.map((device) => ({ device, dropPartition: true })) };
  const body = messages.lookupType("WipeRequest").encode(request).finish();
  const response = await callTalos(
    address,
    credentials,
    "/storage.StorageService/BlockDeviceWipe",
    body,
    300,
  );
  if ("detail" in response) throw errorOfCall(response);
}

export const gibOf = (bytes: number): number => Math.floor(bytes / 2 ** 30);

export function disksMatching(
  { disks }: Pick<Hardware, "disks">,
  wanted: Pick<DiskSettings, "wwid" | "serial">,
): readonly Disk[] {
  const [key, value] = diskSelector(wanted);
  return disks.filter((disk) => disk[key] === value);
}

export const partitionOf = ({ contents }: Disk, label: string): Content | undefined =>
  contents.find((content) => content.label === label);

/** Such as `1a2b-3c4d-5e6f`. */
export function codeOf(...parts: readonly unknown[]): string {
  const digest = createHash("sha256").update(JSON.stringify(parts)).digest("hex");
  return [0, 4, 8].map((at) => digest.slice(at, at + 4)).join("-");
}

/** The value of `mainboard`. The UUID itself is the key of encrypted disks. */
export const mainboardOf = ({ uuid }: Pick<Hardware, "uuid">): string => codeOf("mainboard", uuid);

/** Changes with the disk, its partitions and their file systems. Two disks with an MBR in one enclosure can have the same. */
export function layoutCode({ wwid, serial, bytes, contents }: Disk): string {
  const layout = contents.map((content) => [
    content.format,
    content.label,
    content.bytes,
    content.identity,
  ]);
  return codeOf(wwid, serial, bytes, layout);
}

/** Is also void after a reboot, and after the disk was unplugged or wiped. */
export const momentCode = (disk: Disk): string =>
  codeOf(layoutCode(disk), disk.device, disk.changedAt);

/** The value of `erase`. */
export const eraseCode = (disk: Disk): string =>
  disk.transport === "usb" && disk.contents.some(({ format, bytes }) => !format && !bytes)
    ? momentCode(disk)
    : layoutCode(disk);

/** Such as `ntfs 'Photos' 931 GiB`. A label is a stranger's text. */
export const contentsText = (contents: readonly Content[]): string =>
  contents
    .map(({ format, label, bytes }) =>
      [
        format || "unknown format",
        label && `'${label.replaceAll(/\p{C}/gu, "?")}'`,
        bytes > 0 &&
          (gibOf(bytes) > 0 ? `${gibOf(bytes)} GiB` : `${Math.ceil(bytes / 2 ** 20)} MiB`),
      ]
        .filter(Boolean)
        .join(" "),
    )
    .join(", ");
