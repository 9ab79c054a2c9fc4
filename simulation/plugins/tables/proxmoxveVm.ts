import { splitWords } from "../../../base/splitWords";
import { type ResourceBehavior, properties } from "./table";

export const vmBehavior: ResourceBehavior = {
  library: "sdk",
  missing: "fails",
  recomputed: {
    outputs: ["ipv4Addresses", "ipv6Addresses", "networkInterfaceNames"],
    by: ["networkDevices", "started"],
  },
  imported: splitWords(`
    acpi agent audioDevice bios bootOrders cdrom cpu description disks efiDisk
    hookScriptFileId hostpcis hotplug initialization keyboardLayout machine memory name
    networkDevices nodeName numas onBoot operatingSystem poolId protection scsiHardware
    serialDevices smbios started startup tabletDevice tags tpmState usbs vga virtiofs vmId
    watchdog
  `),
  properties: properties(
    {
      "boolean computed": "initialization.upgrade",
      "boolean replaces": "clone.full=true",
      boolean: `
        acpi=true agent.enabled agent.trim agent.waitForIp.disabled agent.waitForIp.ipv4
        agent.waitForIp.ipv6 amdSev.allowSmt=true amdSev.kernelHashes amdSev.noDebug
        amdSev.noKeySharing audioDevice.enabled=true cdrom.enabled cpu.numa
        deleteUnreferencedDisksOnDestroy=true disks[].backup=true disks[].iothread
        disks[].replicate=true disks[].ssd efiDisk.preEnrolledKeys hostpcis[].pcie
        hostpcis[].rombar hostpcis[].xvga memory.keepHugepages migrate
        networkDevices[].disconnected networkDevices[].enabled~true networkDevices[].firewall
        onBoot=true protection purgeOnDestroy=true reboot rebootAfterUpdate=true started=true
        stopOnDestroy tabletDevice=true template usbs[].usb3 virtiofs[].directIo
        virtiofs[].exposeAcl virtiofs[].exposeXattr watchdog.enabled
      `,
      "integer computed replaces __meta": "vmId",
      "integer computed": "cpu.units rngs[].maxBytes rngs[].period",
      "integer replaces": "clone.retries=1",
      "integer required replaces": "clone.vmId",
      "integer required": "numas[].memory",
      integer: `
        cpu.cores=1 cpu.hotplugged cpu.sockets=1 disks[].queues disks[].size=8
        disks[].speed.iopsRead disks[].speed.iopsReadBurstable disks[].speed.iopsWrite
        disks[].speed.iopsWriteBurstable disks[].speed.read disks[].speed.readBurstable
        disks[].speed.write disks[].speed.writeBurstable memory.dedicated=512 memory.floating
        memory.shared networkDevices[].mtu networkDevices[].queues networkDevices[].vlanId
        startup.downDelay=-1 startup.order=-1 startup.upDelay=-1 timeoutClone=1800
        timeoutCreate=1800 timeoutMigrate=1800 timeoutMoveDisk~1800 timeoutReboot=1800
        timeoutShutdownVm=1800 timeoutStartVm=1800 timeoutStopVm=300 vga.memory=16
      `,
      number: "cpu.limit networkDevices[].rateLimit",
      "object computed": "vga",
      "object replaces": "amdSev=null clone=null",
      object: `
        agent agent.waitForIp audioDevice=null cdrom cpu disks[].speed efiDisk=null
        initialization=null initialization.dns=null initialization.ipConfigs[].ipv4=null
        initialization.ipConfigs[].ipv6=null initialization.userAccount=null memory
        operatingSystem smbios startup tpmState=null watchdog
      `,
      "object[] computed": "numas=[]",
      // The schema has `networkDevices` as computed, but the bridge turns an absent list into an empty one.
      "object[]": `
        disks hostpcis=[] initialization.ipConfigs=[] rngs=[] serialDevices usbs=[]
        virtiofs=[] networkDevices
      `,
      "string autonamed computed": "name",
      "string computed replaces": `
        initialization.metaDataFileId initialization.networkDataFileId initialization.type
        initialization.userDataFileId initialization.vendorDataFileId
      `,
      "string computed": `
        disks[].fileFormat efiDisk.fileFormat hotplug initialization.fileFormat
        initialization.interface networkDevices[].macAddress poolId smbios.uuid
      `,
      "string ignored": "disks[].pathInDatastore",
      "string replaces __meta": "efiDisk.type=2m tpmState.version=v2.0",
      "string replaces": "clone.datastoreId clone.nodeName disks[].fileId",
      "string required replaces __meta": "nodeName",
      "string required": `
        disks[].interface hostpcis[].device numas[].cpus numas[].device rngs[].source
        virtiofs[].mapping
      `,
      string: `
        agent.timeout=15m agent.type=virtio amdSev.type=std audioDevice.device=intel-hda
        audioDevice.driver=spice bios=seabios cdrom.fileId cdrom.interface=ide3 cpu.affinity
        cpu.architecture cpu.type=qemu64 description disks[].aio=io_uring disks[].cache=none
        disks[].datastoreId=local-lvm disks[].discard=ignore disks[].importFrom disks[].serial
        efiDisk.datastoreId=local-lvm hookScriptFileId hostpcis[].id hostpcis[].mapping
        hostpcis[].mdev hostpcis[].romFile initialization.datastoreId=local-lvm
        initialization.dns.domain initialization.ipConfigs[].ipv4.address
        initialization.ipConfigs[].ipv4.gateway initialization.ipConfigs[].ipv6.address
        initialization.ipConfigs[].ipv6.gateway initialization.userAccount.password
        initialization.userAccount.username keyboardLayout=en-us kvmArguments machine
        memory.hugepages networkDevices[].bridge=vmbr0 networkDevices[].model=virtio
        networkDevices[].trunks numas[].hostnodes numas[].policy=preferred
        operatingSystem.type=other scsiHardware=virtio-scsi-pci serialDevices[].device=socket
        smbios.family smbios.manufacturer smbios.product smbios.serial smbios.sku
        smbios.version tpmState.datastoreId=local-lvm usbs[].host usbs[].mapping vga.clipboard
        vga.type=std virtiofs[].cache=auto watchdog.action=none watchdog.model=i6300esb
      `,
      "string[] computed set": "tags",
      "string[] computed": "bootOrders macAddresses",
      "string[]": "cpu.flags=[] initialization.dns.servers initialization.userAccount.keys",
    },
    {
      agent: { enabled: false, timeout: "15m", trim: false, type: "virtio" },
      cdrom: { fileId: "", interface: "ide3" },
      cpu: {
        affinity: "",
        architecture: "",
        cores: 1,
        flags: [],
        hotplugged: 0,
        limit: 0,
        numa: false,
        sockets: 1,
        type: "qemu64",
        units: 0,
      },
      disks: [
        {
          aio: "io_uring",
          backup: true,
          cache: "none",
          datastoreId: "local-lvm",
          discard: "ignore",
          fileId: "",
          importFrom: "",
          interface: "scsi0",
          iothread: false,
          pathInDatastore: null,
          queues: 0,
          replicate: true,
          serial: "",
          size: 8,
          ssd: false,
        },
      ],
      "disks[].speed": {
        iopsRead: 0,
        iopsReadBurstable: 0,
        iopsWrite: 0,
        iopsWriteBurstable: 0,
        read: 0,
        readBurstable: 0,
        write: 0,
        writeBurstable: 0,
      },
      memory: { dedicated: 512, floating: 0, hugepages: "", keepHugepages: false, shared: 0 },
      operatingSystem: { type: "other" },
      serialDevices: [{ device: "socket" }],
      watchdog: { action: "none", enabled: false, model: "i6300esb" },
    },
  ),
};
