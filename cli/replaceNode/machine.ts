import { imageKind } from "../../components/schematic";
import { type Json, objectsAt, textAt, valueAt } from "../../config/json";
import { imageSuffix } from "../../config/planning/proxmoxHosts";
import { resourceType } from "../../config/resourceTypes";
import type { VpsNodeSettings } from "../../config/schema";
import { createContext } from "../doctor/createContext";
import { jsonBody, sendRequest } from "../doctor/http";
import { waitFor } from "../maintenance/health";
import type { DeployedNode, Stack } from "../maintenance/stack";
import type { StateResource } from "../recover/lock";
import { policyPack } from "../shared/runEngine";

const typeOf = ({ site }: DeployedNode): string =>
  site === "vps" ? resourceType.server : resourceType.homeVm;

const machineOf = ({ resources }: Stack, node: DeployedNode): StateResource | undefined =>
  resources.find(({ urn }) => urn.endsWith(`$${typeOf(node)}::${node.name}`));

/** Tells the old server or VM from the new one; empty if the state has none. A new VM has the same ID. */
export function identityOf(stack: Stack, node: DeployedNode): string {
  const machine = machineOf(stack, node);
  const [device] = objectsAt(machine?.outputs as Json | undefined, "networkDevices");
  return textAt(device, "macAddress") || (machine?.id ?? "");
}

/**
 * Options of `pulumi preview` and `pulumi up` that change only this node and its boot image. Such a run
 * needs no Kubernetes API, which the program may reach through this very node.
 */
export function pulumiOptions(
  { settings }: Stack,
  node: DeployedNode,
  replaces: boolean,
): readonly string[] {
  const own = (type: string, suffix = ""): string =>
    `**$${resourceType.talosNode}$${type}::${node.name}${suffix}`;
  const shared = (type: string, name = "**"): string =>
    `**${resourceType.hybridCluster}$${type}::${name}`;
  const targets = [
    own(typeOf(node)),
    own(resourceType.configurationApply),
    ...(node.site === "home"
      ? [
          own(resourceType.pciMapping, "-gpu"),
          own(resourceType.haResource),
          own(resourceType.haRule),
          shared(resourceType.schematic),
          // Another host may be down.
          shared(
            resourceType.homeImage,
            `*-image-${imageKind(node)}${imageSuffix(settings, node)}`,
          ),
        ]
      : []),
  ];
  return [
    ...policyPack,
    // The server or VM may have been deleted without Pulumi.
    "--refresh",
    "--suppress-outputs",
    ...targets.flatMap((target) => ["--target", target]),
    ...(replaces ? ["--replace", own(typeOf(node)), "--ignore-protect"] : []),
  ];
}

interface HetznerApi {
  readonly endpoint: string;
  readonly authorization: string;
}

/** An address that Hetzner has created with a server is deleted with it, unless its auto delete is off. */
async function keepAddress(
  stack: Stack,
  { endpoint, authorization }: HetznerApi,
  { name, primaryIpv4 }: VpsNodeSettings,
): Promise<void> {
  if (primaryIpv4 === undefined) return;
  const { id, address } = primaryIpv4;
  stack.log(`  switching off the auto delete of ${address} …`);
  const url = `${endpoint}/primary_ips/${id}`;
  const body = JSON.stringify({ auto_delete: false });
  const reply = jsonBody(
    url,
    await sendRequest(url, { method: "PUT", authorization, body }),
  ) as Json;
  if (valueAt(reply, "primary_ip", "auto_delete") === false) return;
  const reason = textAt(reply, "error", "message") || "unexpected response";
  throw new Error(
    `Hetzner does not keep the address ${address} of ${name}: ${reason}. Fix: hybrid doctor --stack ${stack.name} --only hetzner --only addresses`,
  );
}

/** The provider does not remove the protection before a deletion. */
async function unprotectServer(
  stack: Stack,
  { endpoint, authorization }: HetznerApi,
  node: DeployedNode,
): Promise<void> {
  const id = machineOf(stack, node)?.id;
  if (id === undefined) return;
  const server = `${endpoint}/servers/${id}`;
  const body = JSON.stringify({ delete: false, rebuild: false });
  const action = `${server}/actions/change_protection`;
  const response = await sendRequest(action, { method: "POST", authorization, body });
  if (response.status === 404) return;
  if (response.status >= 400) {
    const reason = textAt(jsonBody(action, response) as Json, "error", "message");
    throw new Error(`Hetzner does not remove the protection of ${node.name}: ${reason}`);
  }
  await waitFor(stack, "Hetzner", async () => {
    const found = jsonBody(server, await sendRequest(server, { authorization })) as Json;
    return valueAt(found, "server", "protection", "delete") === false ? [] : ["still protected"];
  });
}

/** Lets Hetzner delete a server, but not its address. */
export async function releaseServer(stack: Stack, node: DeployedNode): Promise<void> {
  const entry = stack.settings.nodes.find(({ name }) => name === node.name);
  if (entry?.site !== "vps") return;
  const { secrets, endpoints } = createContext(".", stack.name, stack.settings);
  const authorization = `Bearer ${(await secrets())["hcloudToken"] ?? ""}`;
  const api = { endpoint: endpoints.hetzner, authorization };
  await keepAddress(stack, api, entry);
  await unprotectServer(stack, api, node);
}
