import { type ProxmoxCluster, root } from "../../proxmox/cluster";
import { proxmoxError } from "../../proxmox/home";
import type { Vm, VmConfig } from "../../proxmox/objects";
import { checkPrivileges } from "../../proxmox/permissions";
import { type DiskRequest, nextMacAddress } from "../../proxmox/vms";
import { disksOf } from "../../proxmox/volumes";
import { partsOf, propertyString, type Texts } from "./call";

/* The options of a VM, such as `net0`, as qemu-server 9 checks, stores and returns them. */

/** The options that each `VM.Config.*` privilege allows. */
const privileges: Readonly<Record<string, RegExp>> = {
  CPU: /^(cores|cpu|cpulimit|cpuunits|numa\d*|sockets|vcpus)$/,
  Memory: /^(memory|balloon|shares)$/,
  HWType:
    /^(acpi|hotplug|machine|scsihw|tablet|vga|watchdog|(audio|hostpci|rng|serial|smbios|usb)\d+)$/,
  Options:
    /^(agent|bios|description|keyboard|name|onboot|ostype|protection|startup|tags|template)$/,
  Disk: /^(boot|(efidisk|scsi|tpmstate|virtiofs)\d+)$/,
  CDROM: /^ide\d$/,
  Network: /^net\d+$/,
  Cloudinit:
    /^(ci(custom|password|type|user|upgrade)|nameserver|searchdomain|sshkeys|ipconfig\d+)$/,
};

/** @throws VendorError if the caller may not set or delete one of these options */
export function checkOptions(cluster: ProxmoxCluster, vmId: number, options: Texts): void {
  if (cluster.caller.account === root.account) return;
  for (const [key, value] of Object.entries(options)) {
    const [privilege] = Object.entries(privileges).find(([, keys]) => keys.test(key)) ?? [];
    if (privilege === undefined) throw proxmoxError(500, `only root can set '${key}' config`);
    checkPrivileges(cluster, `/vms/${vmId}`, `VM.Config.${privilege}`);
    const { file, host } = partsOf(value);
    if (file === "cdrom") checkPrivileges(cluster, "/", "Sys.Console");
    if (key.startsWith("hostpci") && host !== undefined)
      throw proxmoxError(500, `only root can set '${key}' config for non-mapped devices`);
  }
}

const drive = /^(scsi|ide|efidisk)\d+$/;
/** An imported disk has the size of its image, whatever the request states. */
const imageGiB = 4;
/** Of the EFI disk and of the drive of cloud-init. */
const smallGiB = 4 / 1024;

/** The volumes that these options order, such as by `local-zfs:8`. */
export const orderedDisks = (options: Texts): readonly DiskRequest[] =>
  Object.keys(options)
    .filter((slot) => drive.test(slot))
    .toSorted()
    .flatMap((slot): DiskRequest[] => {
      const { file = "", "import-from": importFrom } = partsOf(options[slot] ?? "");
      const [, datastoreId, size] = /^(.+):(\d+|cloudinit)$/.exec(file) ?? [];
      if (datastoreId === undefined) return [];
      if (size === "cloudinit") return [{ slot, datastoreId, sizeGiB: smallGiB, name: size }];
      if (importFrom === undefined)
        return [{ slot, datastoreId, sizeGiB: slot === "efidisk0" ? smallGiB : Number(size) }];
      if (size !== "0") throw proxmoxError(400, `${slot}: 'import-from' requires special syntax`);
      return [{ slot, datastoreId, sizeGiB: imageGiB, importFrom }];
    });

/** A card without a MAC address gets a new one, also in an update. */
function storedValue(cluster: ProxmoxCluster, key: string, value: string): string {
  if (!/^net\d/.test(key)) return value;
  const { file: bare, model = bare, macaddr, ...rest } = partsOf(value);
  return model === undefined
    ? value
    : propertyString({ [model]: macaddr ?? nextMacAddress(cluster), ...rest });
}

/** The configuration of a VM with these options. */
export function configOf(cluster: ProxmoxCluster, given: Texts): Omit<VmConfig, "stored"> {
  const options = Object.entries(given).map(
    ([key, value]) => [key, storedValue(cluster, key, value)] as const,
  );
  const devices = (kind: RegExp): readonly Texts[] =>
    options.filter(([key]) => kind.test(key)).map(([, value]) => partsOf(value));
  const { name = "", cores = "1", memory = "512", tags, protection } = given;
  return {
    name,
    cores: Number(cores),
    memoryMiB: Number(memory),
    tags: tags?.split(";") ?? [],
    addresses: devices(/^ipconfig/).flatMap(({ ip }) => ip?.split("/", 1) ?? []),
    nics: devices(/^net\d/).flatMap(({ bridge, tag }) =>
      bridge === undefined ? [] : [{ bridge, vlanId: tag === undefined ? null : Number(tag) }],
    ),
    mappings: devices(/^hostpci/).flatMap(({ mapping }) => mapping ?? []),
    isProtected: protection === "1",
    options: Object.fromEntries(options),
  };
}

const numeric =
  /^(acpi|balloon|ciupgrade|cores|cpuunits|numa|onboot|protection|sockets|tablet|template|vcpus)$/;

/** A VM of the modelled plugin has only its size, its addresses and its disks. */
export function shownOptions(cluster: ProxmoxCluster, { vmId, config }: Vm): object {
  const { addresses, options = {} } = config;
  const shown = new Map<string, number | string>(
    addresses.map((address, index) => [`ipconfig${index}`, `ip=${address}/24`]),
  );
  if (config.options === undefined)
    shown.set("cores", config.cores).set("memory", `${config.memoryMiB}`);
  for (const [key, value] of Object.entries(options)) {
    if (drive.test(key)) shown.set(key, propertyString(partsOf(value)));
    else shown.set(key, numeric.test(key) ? Number(value) : value);
  }
  for (const [index, { id, sizeGiB, attachedTo }] of disksOf(cluster, vmId).entries()) {
    const slot = attachedTo && drive.test(attachedTo.slot) ? attachedTo.slot : `scsi${index}`;
    const {
      file: _file,
      format: _format,
      "import-from": _source,
      ...rest
    } = partsOf(options[slot] ?? "");
    const size = sizeGiB < 1 ? `${sizeGiB * 1024}M` : `${sizeGiB}G`;
    shown.set(
      slot,
      propertyString({
        file: id,
        ...rest,
        ...(id.endsWith("cloudinit") ? { media: "cdrom" } : { size }),
      }),
    );
  }
  return Object.fromEntries(shown);
}
