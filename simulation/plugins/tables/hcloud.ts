import { splitWords } from "../../../base/splitWords";
import { type ProviderTable, properties } from "./table";

export const hcloudTable: ProviderTable = {
  provider: "hcloud",
  version: "1.41.0",
  resources: {
    "hcloud:index/firewall:Firewall": {
      library: "sdk",
      missing: "fails",
      imported: splitWords("name labels rules"),
      properties: properties({
        "integer computed": "applyTos[].server",
        "object[] computed set": "applyTos",
        "object[] set": "rules",
        "string autonamed": "name",
        "string computed": "applyTos[].labelSelector",
        "string required": "rules[].direction rules[].protocol",
        string: "rules[].description rules[].port",
        "string[] set": "rules[].destinationIps rules[].sourceIps",
        "string{} computed": "labels",
      }),
    },
    "hcloud:index/network:Network": {
      library: "sdk",
      imported: splitWords("name labels ipRange deleteProtection exposeRoutesToVswitch"),
      properties: properties({
        boolean: "deleteProtection exposeRoutesToVswitch",
        "string autonamed": "name",
        "string required replaces": "ipRange",
        "string{}": "labels",
      }),
    },
    "hcloud:index/placementGroup:PlacementGroup": {
      library: "sdk",
      missing: "fails",
      imported: splitWords("name labels type"),
      properties: properties({
        "string autonamed": "name",
        "string required": "type",
        "string{}": "labels",
      }),
    },
    "hcloud:index/primaryIp:PrimaryIp": {
      library: "framework",
      imported: splitWords("name labels type location assigneeType autoDelete deleteProtection"),
      properties: properties({
        boolean: "autoDelete~false deleteProtection~false",
        "integer computed": "assigneeId",
        "string autonamed": "name",
        "string computed replaces": "location",
        "string computed": "assigneeType datacenter",
        "string required replaces": "type",
        "string{}": "labels~{}",
      }),
    },
    "hcloud:index/server:Server": {
      library: "sdk",
      missing: "fails",
      imported: splitWords(`
        name serverType location image labels firewallIds placementGroupId backups
        deleteProtection rebuildProtection
      `),
      properties: properties({
        boolean: `
            allowDeprecatedImages backups deleteProtection ignoreRemoteFirewallIds keepDisk
            publicNets[].ipv4Enabled=true publicNets[].ipv6Enabled=true rebuildProtection
            shutdownBeforeDeletion
          `,
        "integer computed": "networks[].networkId publicNets[].ipv4 publicNets[].ipv6",
        integer: "placementGroupId",
        "integer[] computed set": "firewallIds",
        "object[] set": "networks publicNets",
        "string autonamed": "name",
        "string computed replaces": "image location",
        "string computed": "datacenter networks[].ip networks[].macAddress networks[].subnetId",
        "string replaces": "userData",
        "string required": "serverType",
        string: "iso rescue",
        "string[] replaces": "sshKeys",
        "string[] set": "networks[].aliasIps=[]",
        "string{}": "labels",
      }),
    },
    "hcloud:index/volume:Volume": {
      library: "sdk",
      imported: splitWords("name labels size location deleteProtection"),
      properties: properties({
        boolean: "automount deleteProtection",
        "integer computed": "serverId",
        "integer required": "size",
        "string autonamed": "name",
        "string computed replaces": "location",
        string: "format",
        "string{}": "labels",
      }),
    },
  },
};
