import { imageKind } from "../../components/schematic";
import { type Json, objectsAt, textAt, valueAt } from "../../config/json";
import { imageSuffix } from "../../config/planning/proxmoxHosts";
import { resourceType } from "../../config/resourceTypes";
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

/** Removes the protection of a server at Hetzner. The provider does not do that before a deletion. */
export async function unprotectServer(stack: Stack, node: DeployedNode): Promise<void> {
  const id = machineOf(stack, node)?.id;
  if (node.site !== "vps" || id === undefined) return;
  const { secrets, endpoints } = createContext(".", stack.name, stack.settings);
  const authorization = `Bearer ${(await secrets())["hcloudToken"] ?? ""}`;
  const server = `${endpoints.hetzner}/servers/${id}`;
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
