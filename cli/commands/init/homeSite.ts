import { haPrivilege } from "../../../config/model/nodes/proxmoxPrivileges";
import { UsageError } from "../../base/command/exitCodes";
import type { Choice } from "../../base/terminal/dialog";
import { UnavailableError } from "../../base/unavailableError";
import type { Interview } from "../../deploy/interview/interview";
import { askProxmoxAccount, requirePrivileges } from "../../deploy/interview/proxmoxAccount";
import type { ClusterResource, Datastore, Proxmox } from "../../stack/vendors/proxmox";
import { askAddresses, askHomeNetwork, setHomeSite } from "./homeNetwork";
import type { StackDocument } from "./stackDocument";
import { fittedSizes, lackingMiB } from "./vmSizes";

const firstVmId = 2_100;

/** Types of datastores that hold files. */
const fileTypes = new Set(["btrfs", "cephfs", "cifs", "dir", "nfs"]);

const allows = (content: string) => (datastore: Datastore) => datastore.content.includes(content);

/** The datastores that are active on all hosts, the most suitable first. @throws UnavailableError */
async function commonDatastores(account: Proxmox, hosts: readonly string[]) {
  const all = await Promise.all(hosts.map((host) => account.datastores(host)));
  const common = (all[0] ?? [])
    .filter(({ storage }) =>
      all.every((own) => own.some((ofHost) => ofHost.storage === storage && ofHost.active)),
    )
    .toSorted(
      (first, second) => Number(second.shared) - Number(first.shared) || second.avail - first.avail,
    );
  const [disks, images] = [common.filter(allows("images")), common.filter(allows("import"))];
  if (disks.length > 0 && images.length > 0) return { disks, images };
  const content = disks.length === 0 ? "images" : "import";
  const files = common.filter(({ type }) => fileTypes.has(type));
  const candidate = files.find(({ storage }) => storage === "local") ?? files[0];
  throw new UnavailableError(
    `${hosts.join(", ")}: expected a datastore with the content type ${content}, got none`,
    candidate === undefined
      ? "add one in the web interface, under Datacenter, Storage"
      : `pvesm set ${candidate.storage} --content ${[...candidate.content, content].join(",")}`,
  );
}

const datastoreChoice = ({ storage, avail, shared }: Datastore): Choice => ({
  value: storage,
  label: `${storage} (${Math.floor(avail / 2 ** 30)} GiB free${shared ? ", shared" : ""})`,
});

async function askStorage(interview: Interview, account: Proxmox, hosts: readonly string[]) {
  const { disks, images } = await interview.untilFixed(() => commonDatastores(account, hosts));
  const diskDatastore = await interview.choice("datastore", disks.map(datastoreChoice), {
    offered: disks[0]?.storage,
  });
  const imageDatastore = await interview.choice("imageDatastore", images.map(datastoreChoice), {
    offered: (images.find(({ storage }) => storage === "local") ?? images[0])?.storage,
    kind: "certain",
  });
  const isShared = disks.some(({ storage, shared }) => storage === diskDatastore && shared);
  const canFailOver = isShared && hosts.length > 1;
  if (!canFailOver && interview.setting.options.ha === "yes") {
    throw new UsageError(
      `--ha: expected several hosts and a shared datastore, got ${hosts.join(", ")} and ${diskDatastore}`,
      "--ha no",
    );
  }
  const choices = [
    { value: "no", label: "No" },
    { value: "yes", label: "Yes", hint: "needs three votes, and an address that all hosts serve" },
  ];
  const ha = canFailOver && (await interview.choice("ha", choices, { offered: "no" })) === "yes";
  if (ha) await interview.untilFixed(() => requirePrivileges(account, [haPrivilege]));
  return { ...(ha && { ha }), imageDatastore, diskDatastore, volumeDatastore: diskDatastore };
}

function freeVmIds(resources: readonly ClusterResource[], count: number): readonly number[] {
  const used = new Set(resources.map(({ vmid }) => vmid));
  return Array.from({ length: count + used.size }, (_, index) => firstVmId + index)
    .filter((id) => !used.has(id))
    .slice(0, count);
}

/** Asks for the Proxmox site. @returns its secrets */
export async function askHomeSite(
  interview: Interview,
  document: StackDocument,
  proxmox: Proxmox,
): Promise<Readonly<Record<string, string>>> {
  const account = await askProxmoxAccount(interview, proxmox);
  const vms = document.nodesAt("home");
  const online = (await interview.untilFixed(() => account.hosts()))
    .filter((host) => host.online)
    .map(({ name }) => ({ value: name }))
    .toSorted((first, second) => first.value.localeCompare(second.value));
  const hosts = await interview.choices("hosts", online, vms.length);
  const storage = await askStorage(interview, account, hosts);
  const network = await askHomeNetwork(interview, account, hosts);
  const resources = await interview.untilFixed(() => account.resources());
  const hasGateway = document.has(["gateway", "address"]);
  const count = vms.length + Number(hasGateway);
  const addresses = await askAddresses(interview, account, resources, network, count);

  const { bridge, vlanId, ...lan } = network;
  const { endpoint, insecure, ca, token } = await account.login();
  const login = { endpoint, ...(insecure && { insecure }) };
  const home = { ...lan, proxmox: { ...login, node: hosts[0], bridge, vlanId, ...storage, ca } };
  setHomeSite(document, home);
  if (hasGateway) document.set(["gateway", "address"], addresses.at(-1));

  const wanted = vms.map((vm, number) => ({ ...vm, host: hosts[number % hosts.length] ?? "" }));
  const [sizes, ids] = [fittedSizes(wanted, resources), freeVmIds(resources, vms.length)];
  for (const [number, { index }] of vms.entries()) {
    const own = { ...sizes[number], address: addresses[number], vmId: ids[number] };
    for (const [key, value] of Object.entries(own)) document.set(["nodes", index, key], value);
    if (hosts.length === 1) document.set(["nodes", index, "host"], undefined);
  }
  const { warn } = interview.setting.dialog;
  for (const host of hosts) {
    const lacking = lackingMiB(sizes, resources, host);
    if (lacking <= 0) continue;
    warn(
      `${host}: lacks ${lacking} MiB of memory for the VMs. Fix: stop other guests, or lower memoryMiB in the stack file`,
    );
  }
  return { proxmoxApiToken: token };
}
