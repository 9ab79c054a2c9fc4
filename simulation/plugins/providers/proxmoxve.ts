import { isHostDown, taskFailedCode } from "../../proxmox/home";
import { type Caller, ProxmoxCluster, root } from "../../proxmox/cluster";
import {
  createMapping,
  deleteFile,
  deleteMapping,
  download,
  findFile,
  updateMapping,
} from "../../proxmox/hostObjects";
import type { PciMapping } from "../../proxmox/objects";
import { listPciDevices } from "../../proxmox/pciDevices";
import { hasPrivilege } from "../../proxmox/permissions";
import type { Store } from "../../store";
import { VendorError } from "../../vendorError";
import { blocks, number, text, texts } from "../inputs";
import { type ProviderModel, withOfficialBehavior } from "../model";
import { proxmoxveTable } from "../tables/proxmoxve";
import type { Properties } from "../values";
import {
  Requests,
  type RetryPolicy,
  type VendorAccess,
  type VendorResource,
  vendorResource,
} from "../vendorResource";
import { acl, role, token, user } from "./proxmoxve/access";
import { haResource, haRule } from "./proxmoxve/ha";
import { hostlessId, startingTask, vm } from "./proxmoxve/vm";

type ClusterResource = VendorResource<ProxmoxCluster>;

const tokenPattern = /^([^@\s]+@[^!\s]+![^=\s]+)=[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

function callerOf({ apiToken }: Properties): Caller {
  if (typeof apiToken !== "string") return root;
  const account = tokenPattern.exec(apiToken)?.[1];
  if (account !== undefined) return { account };
  throw new VendorError(
    "hybrid:proxmoxApiToken: the format must be 'USER@REALM!TOKENID=UUID'. " +
      "Fix: hybrid secret set proxmoxApiToken",
  );
}

/** The fix for each error message. */
const fixes: readonly (readonly [message: RegExp, fix: string])[] = [
  [
    /already exists|refusing to override/,
    "delete the other object, set another name or vmId in the stack file, or import it: " +
      "'pulumi import <type> <name> <id>'",
  ],
  [
    /Permission check failed/,
    "add the privilege to the token's role on the Proxmox host: " +
      "'pveum role modify hybrid --append 1 --privs <privilege>'",
  ],
  // The provider does not recognize these errors, so a refresh fails.
  [
    /no such (user|token)|mapping '.*' not found/,
    "see docs/runbooks/interrupted-run.md#after-pulumi-destroy",
  ],
  [/No route to host/, "start the host, or see docs/runbooks/nodes.md#a-host-is-lost"],
  [/out of space/, "free space on the datastore, or set another one in the stack file"],
  [/is locked/, "wait until the backup or other task has ended, then run 'pulumi up' again"],
  [/protection mode/, "set protection to false and run 'pulumi up' first"],
  [/already in use by VMID/, "stop the other VM first"],
  [/Cannot allocate memory/, "lower memoryMiB in the stack file, or stop another VM of the host"],
  [/does not match for/, "compare the 'gpu' settings with 'lspci -nnv' on the host"],
  [/Configuration file .* does not exist/, "the VM was migrated: run 'pulumi refresh'"],
  [/does not exist|does not support/, "check the names in 'sites.home.proxmox' of the stack file"],
];

function explain({ message, code = "" }: VendorError): string {
  const [error, defaultFix] =
    code === taskFailedCode
      ? [message, "see the task's log on the host, then run 'pulumi up' again"]
      : [`received an HTTP ${code} response - Reason: ${message}`, "run 'pulumi refresh'"];
  return `${error}. Fix: ${fixes.find(([pattern]) => pattern.test(message))?.[1] ?? defaultFix}`;
}

const retryPolicy: RetryPolicy = {
  attempts: 3,
  isTransient: ({ code, message }) => code === "596" || message.includes("got timeout"),
};

const image: ClusterResource = {
  importedId: hostlessId,
  create: (requests, { inputs }) =>
    requests.send(
      "create",
      (api) => {
        const file = {
          node: text(inputs["nodeName"]) ?? "",
          datastoreId: text(inputs["datastoreId"]) ?? "",
          contentType: text(inputs["contentType"]) ?? "",
          url: text(inputs["url"]) ?? "",
          // The default name is the last part of the URL.
          fileName:
            text(inputs["fileName"]) ??
            text(inputs["url"])?.split(/[?#]/, 1)[0]?.split("/").at(-1) ??
            "",
        };
        const id = `${file.datastoreId}:${file.contentType}/${file.fileName}`;
        if (inputs["overwriteUnmanaged"] === true && findFile(api, id, file.node))
          deleteFile(api, id, file.node);
        return download(api, file);
      },
      startingTask,
    ),
  destroy: (requests, { id, inputs }) =>
    requests.sendUnlessGone("delete", (api) => {
      deleteFile(api, id, text(inputs["nodeName"]));
    }),
  read: (cluster, id, recorded) => {
    const host = text(recorded["nodeName"]);
    const file = findFile(cluster, id, host);
    // The provider takes every failed request for a missing file.
    if (file === undefined || isHostDown(cluster.store, host ?? file.node)) return undefined;
    const { node, contentType, datastoreId, fileName, url } = file;
    return { nodeName: host ?? node, contentType, datastoreId, fileName, url };
  },
};

const mappingOf = (inputs: Properties): PciMapping => ({
  name: text(inputs["name"]) ?? "",
  maps: blocks(inputs["maps"]).map((map) => ({
    node: text(map["node"]) ?? "",
    path: text(map["path"]) ?? "",
    id: text(map["id"]) ?? "",
    subsystemId: text(map["subsystemId"]) ?? "",
    iommuGroup: number(map["iommuGroup"]) ?? 0,
  })),
});

const mapping: ClusterResource = {
  create: async (requests, { inputs }) => {
    const { name } = await requests.send("create", (api) => createMapping(api, mappingOf(inputs)));
    return { id: name };
  },
  update: (requests, { news }) =>
    requests.send("update", (api) => {
      updateMapping(api, mappingOf(news));
    }),
  destroy: (requests, { id }) =>
    requests.sendUnlessGone("delete", (api) => {
      deleteMapping(api, id);
    }),
  read: (cluster, id) => {
    const found = cluster.get("mapping", id);
    return { name: found.name, maps: found.maps.map((entry) => ({ ...entry })) };
  },
};

/** The simulated provider plugin of Proxmox VE. */
export function proxmoxve(world: Store): ProviderModel {
  const accessOf = (config: Properties): VendorAccess<ProxmoxCluster> => ({
    api: new ProxmoxCluster(world, callerOf(config)),
    retryPolicy,
    isGone: ({ message }) => message.includes("does not exist"),
    explain,
  });
  const resources: Readonly<Record<string, ClusterResource>> = {
    "proxmoxve:index/vmLegacy:VmLegacy": vm,
    "proxmoxve:download/file:File": image,
    "proxmoxve:hardware/mapping/pci:Pci": mapping,
    "proxmoxve:index/haresource:Haresource": haResource,
    "proxmoxve:index/harule:Harule": haRule,
    "proxmoxve:index/roleLegacy:RoleLegacy": role,
    "proxmoxve:index/userLegacy:UserLegacy": user,
    "proxmoxve:user/token:Token": token,
    "proxmoxve:index/acl:Acl": acl,
  };
  const models = Object.entries(resources).map(
    ([type, resource]) => [type, vendorResource(accessOf, resource)] as const,
  );
  return {
    name: "proxmoxve",
    resource: withOfficialBehavior(proxmoxveTable, Object.fromEntries(models)),
    functions: {
      "proxmoxve:hardware/getPci:getPci": async ({ args, ...subject }) => {
        const host = text(args["nodeName"]) ?? "";
        const { pciClassBlacklists } = args;
        const blacklist = pciClassBlacklists === undefined ? undefined : texts(pciClassBlacklists);
        const context = { ...subject, type: "PCI devices", name: host };
        const listed = await new Requests(accessOf(subject.config), context).send("list", (api) =>
          listPciDevices(api, host, blacklist),
        );
        const devices = listed.map(({ iommugroup, ...same }) => ({
          ...same,
          iommuGroup: iommugroup,
        }));
        return { ...args, devices };
      },
      "proxmoxve:index/getVmsLegacy:getVmsLegacy": async ({ args, ...subject }) => {
        const tags = texts(args["tags"]);
        const context = { ...subject, type: "VMs", name: tags.join(",") };
        const visible = await new Requests(accessOf(subject.config), context).send("list", (api) =>
          api.request("list_vms", () =>
            api.all("vm").filter(({ vmId }) => hasPrivilege(api, `/vms/${vmId}`, "VM.Audit")),
          ),
        );
        const vms = visible
          // The provider skips hosts that do not respond.
          .filter(({ node }) => !isHostDown(world, node))
          .filter(({ config }) => tags.every((tag) => config.tags.includes(tag)))
          .map(({ vmId, node, status, config }) => ({
            vmId,
            nodeName: node,
            status,
            name: config.name,
            tags: config.tags,
          }));
        return { ...args, id: "vms", vms };
      },
    },
  };
}
