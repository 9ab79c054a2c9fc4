import { FixableError } from "../../../base/fixableError";
import { type Json, textAt, valueAt } from "../../../base/json";
import { unwrapSecrets } from "../../../base/pulumi/state";
import type { VpsNodeSettings } from "../../../config/sections/settings";
import { jsonBody } from "../../base/http/request";
import type { NodeContext } from "../../deploy/nodes/context";
import { waitForNodes } from "../../deploy/nodes/health";
import { machineOf } from "../../deploy/nodes/machine";
import type { DeployedNode } from "../../stack/cluster/fromState";
import { setSecretCommand } from "../../stack/secrets";
import { tokenRunbook } from "../../stack/vendors/rejectedToken";

/** An address that Hetzner has created with a server is deleted with it, unless its auto delete is off. */
async function keepAddress(
  { stack, hetzner, progress }: NodeContext,
  { name, primaryIpv4 }: VpsNodeSettings,
): Promise<void> {
  if (primaryIpv4 === undefined) return;
  const { id, address } = primaryIpv4;
  progress.say(`  switching off the auto delete of ${address} …`);
  const response = await hetzner.send("PUT", `primary_ips/${id}`, { auto_delete: false });
  const reply = jsonBody(hetzner.endpoint, response) as Json;
  if (valueAt(reply, "primary_ip", "auto_delete") === false) return;
  const reason = textAt(reply, "error", "message") || "unexpected response";
  throw new FixableError(
    `${name}: the auto delete of ${address} cannot be switched off: ${reason}`,
    `hybrid doctor --stack ${stack} --only hetzner`,
  );
}

/** The provider does not remove the protection before a deletion. */
async function unprotectServer(context: NodeContext, node: DeployedNode): Promise<void> {
  const { hetzner } = context;
  const id = machineOf(context, node)?.id;
  if (id === undefined) return;
  const action = `servers/${id}/actions/change_protection`;
  const response = await hetzner.send("POST", action, { delete: false, rebuild: false });
  if (response.status === 404) return;
  if (response.status >= 400) {
    const reason = textAt(jsonBody(hetzner.endpoint, response) as Json, "error", "message");
    throw new Error(`Hetzner does not remove the protection of ${node.name}: ${reason}`);
  }
  await waitForNodes(context, "Hetzner", async () => {
    const found = await hetzner.request("GET", `servers/${id}`);
    return valueAt(found, "server", "protection", "delete") === false ? [] : ["still protected"];
  });
}

/** The token of the server's provider. A run with targets uses it in place of the one in the stack file. */
function storedToken(context: NodeContext, node: DeployedNode): string {
  const reference = machineOf(context, node)?.provider;
  // A refresh removes a deleted server from the state.
  const provider = context.resources.find(({ urn, id = "" }) =>
    reference === undefined
      ? urn.endsWith("pulumi:providers:hcloud::hetzner")
      : `${urn}::${id}` === reference,
  );
  return textAt(unwrapSecrets(provider?.inputs) as Json | undefined, "token");
}

async function tokenRefusals(context: NodeContext, node: DeployedNode): Promise<readonly string[]> {
  const token = await context.hetzner.token();
  const refusal = (fault: string): readonly string[] => [
    `hybrid:hcloudToken: the token is ${fault}. ` +
      `Fix: create one with read and write permissions, run '${setSecretCommand(context, "hcloudToken")}', ` +
      `then follow ${tokenRunbook}`,
  ];
  const { status } = await context.hetzner.send("GET", "servers?per_page=1");
  if (status === 401) return refusal("invalid");
  if (status !== 200) {
    return [
      `Hetzner does not list the servers, got HTTP status ${status}. ` +
        "Fix: check https://status.hetzner.com, then run the command again",
    ];
  }
  // A token whose permissions stay unknown must not block a repair.
  const permissionsOf = (apiToken: string) =>
    context.hetzner
      .withToken(apiToken)
      .permissions()
      .catch(() => undefined);
  if ((await permissionsOf(token)) === "read") return refusal("read-only");
  const stored = storedToken(context, node);
  if (stored === "" || stored === token) return [];
  const permissions = await permissionsOf(stored);
  if (permissions !== "read" && permissions !== "none") return [];
  return [
    `hybrid:hcloudToken: the state still has the previous token, which is ${permissions === "read" ? "read-only" : "invalid"}. ` +
      `Fix: follow ${tokenRunbook}`,
  ];
}

/** The new server needs the address of the old one. */
async function addressRefusals(
  context: NodeContext,
  node: VpsNodeSettings,
): Promise<readonly string[]> {
  if (node.primaryIpv4 === undefined) return [];
  const { id, address } = node.primaryIpv4;
  const { status } = await context.hetzner.send("GET", `primary_ips/${id}`);
  if (status === 200) return [];
  if (status !== 404) {
    return [
      `primaryIpv4: Hetzner does not return the primary IP ${id} (${address}), got HTTP status ${status}. ` +
        `Fix: hybrid doctor --stack ${context.stack} --only hetzner`,
    ];
  }
  return [
    `primaryIpv4: Hetzner no longer has the primary IP ${id} (${address}). ` +
      "Fix: remove the node, and add one with another name (docs/runbooks/nodes.md#the-node-is-lost)",
  ];
}

/** Checks the token and the primary IP before the drain. */
export async function hetznerRefusals(
  context: NodeContext,
  node: DeployedNode,
): Promise<readonly string[]> {
  if (node.site !== "vps") return [];
  const found = await tokenRefusals(context, node);
  return found.length > 0 ? found : addressRefusals(context, node);
}

/** Lets Hetzner delete a server, but not its address. */
export async function prepareServerDeletion(
  context: NodeContext,
  node: DeployedNode,
): Promise<void> {
  if (node.site !== "vps") return;
  await keepAddress(context, node);
  await unprotectServer(context, node);
}
