import { lookup } from "node:dns/promises";
import { proxmoxHosts as hostsOfStack } from "../../../config/model/nodes/proxmoxHosts";
import { hasVendor } from "../../../config/model/nodes/topology";
import type { Settings } from "../../../config/sections/settings";
import type { Datastore, Host } from "../../stack/vendors/proxmox";
import { type Check, type CheckContext, type Finding, ok, problem } from "../checks/check";

type Proxmox = Settings["sites"]["home"]["proxmox"];

const guide = "docs/runbooks/nodes.md";

/** A datastore of the stack file. */
interface Use {
  readonly key: string;
  readonly id: string;
  readonly content: "images" | "import";
}

const diskUses = ({ diskDatastore, volumeDatastore, moreVolumeDatastores }: Proxmox): Use[] =>
  [
    ...Object.entries({ diskDatastore, volumeDatastore }),
    ...Object.entries(moreVolumeDatastores).map(
      ([name, id]) => [`moreVolumeDatastores.${name}`, id] as const,
    ),
  ].map(([key, id]) => ({ key, id, content: "images" }));

function datastoreProblems(
  host: string,
  { key, id, content }: Use,
  found: readonly Datastore[],
  ha: boolean,
): readonly Finding[] {
  const datastore = found.find(({ storage }) => storage === id);
  const report = (seen: string, fix: string): readonly Finding[] => [
    problem(`${host} ${key}`, `${id} ${seen}`, fix),
  ];
  const setting = `hybrid:sites.home.proxmox.${key}`;
  if (datastore?.active !== true) {
    return report(
      datastore === undefined ? "does not exist on this host" : "is not active",
      `make it available on ${host} (see 'pvesm status' there), or change ${setting}`,
    );
  }
  if (!datastore.content.includes(content)) {
    return report(
      `does not allow the content type ${content}`,
      `pvesm set ${id} --content ${[...datastore.content, content].join(",")}`,
    );
  }
  if (!ha || content === "import" || datastore.shared) return [];
  return report(
    "is not shared, so HA cannot start a VM on another host",
    `set ${setting} to a shared datastore, or remove hybrid:sites.home.proxmox.ha`,
  );
}

/** @param createsVms false for a host to which only HA moves VMs */
async function checkHost(
  context: CheckContext,
  { name, online }: Host,
  createsVms: boolean,
): Promise<readonly Finding[]> {
  if (!online) return [problem(name, "is offline", `start it, or see ${guide}#a-host-is-lost`)];
  const { proxmox } = context.settings.sites.home;
  const image: Use = { key: "imageDatastore", id: proxmox.imageDatastore, content: "import" };
  const found = await context.proxmox.datastores(name);
  const problems = [...(createsVms ? [image] : []), ...diskUses(proxmox)].flatMap((use) =>
    datastoreProblems(name, use, found, proxmox.ha),
  );
  return problems.length > 0 ? problems : [ok(name, "is online, and has the datastores")];
}

async function checkQuorum(context: CheckContext, { length }: readonly Host[]): Promise<Finding> {
  const survives = length >= 3 || (length === 2 && (await context.proxmox.hasQdevice()));
  if (survives) return ok("quorum", "survives the loss of one host");
  return problem(
    "quorum",
    `HA needs three votes, got ${length}; without a quorum, Proxmox resets the hosts that run the VMs`,
    "add hosts, or a QDevice to two hosts ('pvecm qdevice setup <address>'), or remove hybrid:sites.home.proxmox.ha",
  );
}

/** Proxmox CSI attaches volumes through the endpoint. A floating address is in no host's configuration. */
async function checkEndpoint(context: CheckContext, hosts: readonly Host[]): Promise<Finding> {
  const { hostname } = new URL(context.settings.sites.home.proxmox.endpoint);
  const resolved = await lookup(hostname.replace(/^\[(.*)\]$/, "$1"), { all: true });
  for (const { name } of hosts.filter(({ online }) => online)) {
    const own = (await context.proxmox.interfaces(name)).flatMap(({ address, address6 }) => [
      address,
      address6,
    ]);
    if (!resolved.every(({ address }) => own.includes(address))) continue;
    return problem(
      "endpoint",
      `leads only to ${name}; while it is down, no volume can be attached`,
      `set hybrid:sites.home.proxmox.endpoint to an address that all hosts serve (${guide}#set-up-ha)`,
    );
  }
  return ok("endpoint", "is not the address of a single host");
}

async function run(context: CheckContext): Promise<readonly Finding[]> {
  const { settings } = context;
  if (!hasVendor(settings, "proxmox")) return [];
  const { ha } = settings.sites.home.proxmox;
  const hosts = await context.proxmox.hosts();
  const [named, existing] = [hostsOfStack(settings), hosts.map(({ name }) => name)];
  const missing = named
    .filter((name) => !existing.includes(name))
    .map((name) =>
      problem(
        name,
        `is not a host of this Proxmox cluster, which has ${existing.join(", ")}`,
        "correct hybrid:sites.home.proxmox.node, or 'host' in hybrid:nodes",
      ),
    );
  // HA can move a VM to every host.
  const findings = await Promise.all([
    ...hosts
      .filter(({ name }) => ha || named.includes(name))
      .map((host) => checkHost(context, host, named.includes(host.name))),
    ...(ha ? [checkQuorum(context, hosts), checkEndpoint(context, hosts)] : []),
  ]);
  return [...missing, ...findings.flat()];
}

/** Checks that the hosts exist and have the datastores, and that HA can restart the VMs of a lost host. */
export const proxmoxHosts: Check = { name: "hosts", run };
