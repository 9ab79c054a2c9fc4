import { splitWords } from "../../../base/splitWords";
import { type ProviderTable, properties } from "./table";
import { vmBehavior } from "./proxmoxveVm";

export const proxmoxveTable: ProviderTable = {
  provider: "proxmoxve",
  version: "8.3.0",
  resources: {
    "proxmoxve:index/vmLegacy:VmLegacy": vmBehavior,
    "proxmoxve:download/file:File": {
      library: "framework",
      imported: splitWords("contentType datastoreId fileName nodeName"),
      properties: properties({
        boolean: "overwrite~true overwriteUnmanaged~false verify~true",
        integer: "uploadTimeout~600",
        "string computed replaces": "fileName",
        "string replaces": "checksum checksumAlgorithm decompressionAlgorithm",
        "string required replaces": "contentType datastoreId nodeName url",
      }),
    },
    "proxmoxve:hardware/mapping/pci:Pci": {
      library: "framework",
      imported: splitWords("name comment maps mediatedDevices"),
      properties: properties({
        boolean: "mediatedDevices~false",
        integer: "maps[].iommuGroup",
        "object[] required": "maps",
        "string autonamed": "name",
        "string required": "maps[].id maps[].node maps[].path",
        string: "comment maps[].comment maps[].subsystemId",
      }),
    },
    // The two HA types are from the source of the provider, not from a running plugin.
    "proxmoxve:index/haresource:Haresource": {
      library: "framework",
      imported: splitWords("comment failback group maxRelocate maxRestart resourceId state type"),
      properties: properties({
        boolean: "failback",
        integer: "maxRelocate maxRestart",
        "string computed": "type",
        "string required": "resourceId",
        string: "comment group state~started",
      }),
    },
    "proxmoxve:index/harule:Harule": {
      library: "framework",
      imported: splitWords("affinity comment disable nodes resources rule strict type"),
      properties: properties({
        boolean: "disable~false strict~false",
        "integer{}": "nodes",
        "string required replaces": "rule type",
        string: "affinity comment",
        "string[] required set": "resources",
      }),
    },
    "proxmoxve:index/roleLegacy:RoleLegacy": {
      library: "sdk",
      imported: splitWords("roleId privileges"),
      properties: properties({
        "string required replaces": "roleId",
        "string[] required set": "privileges",
      }),
    },
    "proxmoxve:index/userLegacy:UserLegacy": {
      library: "sdk",
      imported: splitWords(`
        userId comment enabled email expirationDate firstName groups keys lastName
      `),
      properties: properties({
        boolean: "acls[].propagate enabled=true",
        "object[]": "acls",
        "string required replaces": "userId",
        "string required": "acls[].path acls[].roleId",
        string: `
            comment email expirationDate=1970-01-01T00:00:00Z firstName keys lastName password
          `,
        "string[] set": "groups=[]",
      }),
    },
    "proxmoxve:user/token:Token": {
      library: "framework",
      missing: "fails",
      imported: splitWords("userId tokenName comment privilegesSeparation"),
      properties: properties({
        boolean: "privilegesSeparation~true",
        "string required replaces": "tokenName userId",
        string: "comment expirationDate",
      }),
    },
    "proxmoxve:index/acl:Acl": {
      library: "framework",
      imported: splitWords("groupId path propagate roleId tokenId userId"),
      properties: properties({
        boolean: "propagate~true",
        "string replaces": "groupId tokenId userId",
        "string required replaces": "path roleId",
      }),
    },
  },
};
