import {
  isList,
  type Json,
  type JsonObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
} from "../../../base/json";
import { imageIdOf } from "../../hetzner/catalogue";
import { type HetznerCloud, invalidInput, type Kind } from "../../hetzner/cloud";
import { createFirewall, setFirewallRules } from "../../hetzner/firewalls";
import type { FirewallRule, Labels, Named } from "../../hetzner/objects";
import { createPrimaryIp, protectPrimaryIp } from "../../hetzner/primaryIps";
import { changeServerType, powerOff, powerOn, runAction } from "../../hetzner/serverActions";
import { createServer, deleteServer, protectServer } from "../../hetzner/servers";
import { detachVolume } from "../../hetzner/volumes";
import { defined } from "../../plugins/inputs";
import type { Routes } from "../request";
import { listedTypes, shown } from "./shapes";

export interface Call {
  readonly cloud: HetznerCloud;
  readonly query: URLSearchParams;
  readonly sent: JsonObject;
}

/** An action has its effect at once, and has ended when the client asks for it. */
const started = ({ store }: HetznerCloud, command: string): JsonObject => ({
  id: store.next("hetzner action"),
  command,
  status: "running",
  error: null,
});

const action =
  (command: string, work: (cloud: HetznerCloud, id: number, sent: JsonObject) => unknown) =>
  ({ cloud, sent }: Call, id: string): JsonObject => {
    work(cloud, Number(id), sent);
    return { action: started(cloud, command) };
  };

const labelText = /^([a-z\d]([\w.-]{0,61}[a-z\d])?)?$/i;

function named(sent: JsonObject): Omit<Named, "id"> {
  const labels = objectAt(sent, "labels") as Labels;
  const texts = Object.entries(labels).flatMap(([key, value]) => [key.replace(/.*\//, ""), value]);
  if (!texts.every((text) => labelText.test(text))) throw invalidInput("labels", "invalid label");
  return { name: textAt(sent, "name"), labels };
}

const textsIn = (value: Json | undefined): readonly string[] =>
  isList(value) ? value.map(String) : [];

const ruleOf = (sent: JsonObject): FirewallRule => ({
  direction: textAt(sent, "direction") as FirewallRule["direction"],
  protocol: textAt(sent, "protocol") as FirewallRule["protocol"],
  port: textAt(sent, "port") || null,
  sourceIps: textsIn(sent["source_ips"]),
  destinationIps: textsIn(sent["destination_ips"]),
  description: textAt(sent, "description") || null,
});

/** A client sends its name or its id. */
const serverTypeIn = ({ store }: HetznerCloud, { server_type: type }: JsonObject): string =>
  textAt(
    listedTypes(store).find(({ id, name }) => id === type || name === type),
    "name",
  );

/** Changes only the fields that the request has. */
export function update({ cloud, sent }: Call, kind: Kind, id: number): JsonObject {
  const { name, labels } = named(sent);
  const changes = {
    ...("name" in sent && { name }),
    ...("labels" in sent && { labels }),
    ...("auto_delete" in sent && { autoDelete: sent["auto_delete"] === true }),
  };
  cloud.request(`update_${kind}`, () => cloud.change(kind, id, changes));
  return { [kind]: shown(cloud, kind, id) };
}

/** Creations and actions. */
export const changeRoutes: Routes<Call> = {
  "POST firewalls": ({ cloud, sent }) => {
    const rules = objectsAt(sent, "rules").map(ruleOf);
    const { id } = createFirewall(cloud, { ...named(sent), rules });
    return {
      firewall: shown(cloud, "firewall", id),
      actions: [started(cloud, "set_firewall_rules")],
    };
  },
  "POST firewalls/*/actions/set_rules": ({ cloud, sent }, id) => {
    setFirewallRules(cloud, Number(id), objectsAt(sent, "rules").map(ruleOf));
    return { actions: [started(cloud, "set_firewall_rules")] };
  },
  "POST placement_groups": ({ cloud, sent }) => {
    const group = { ...named(sent), type: textAt(sent, "type") };
    const { id } = cloud.request("create_placement_group", () =>
      cloud.add("placement_group", group),
    );
    return { placement_group: shown(cloud, "placement_group", id), action: null };
  },
  "POST primary_ips": ({ cloud, sent }) => {
    const [location, autoDelete] = [textAt(sent, "location"), sent["auto_delete"] === true];
    const { id } = createPrimaryIp(cloud, { ...named(sent), location, autoDelete });
    return { primary_ip: shown(cloud, "primary_ip", id) };
  },
  "POST primary_ips/*/actions/change_protection": action("change_protection", (cloud, id, sent) =>
    protectPrimaryIp(cloud, id, sent["delete"] === true),
  ),
  "POST servers": ({ cloud, sent }) => {
    const { id } = createServer(cloud, {
      ...named(sent),
      serverType: serverTypeIn(cloud, sent),
      imageId: numberAt(sent, "image") || imageIdOf(cloud, textAt(sent, "image")),
      firewallIds: objectsAt(sent, "firewalls").map((firewall) => numberAt(firewall, "firewall")),
      ...defined({
        location: textAt(sent, "location") || undefined,
        placementGroupId: numberAt(sent, "placement_group") || undefined,
        primaryIpId: numberAt(sent, "public_net", "ipv4") || undefined,
      }),
    });
    return {
      server: { ...shown(cloud, "server", id), status: "initializing" },
      action: started(cloud, "create_server"),
      next_actions: [started(cloud, "start_server")],
    };
  },
  "POST volumes/*/actions/detach": action("detach_volume", detachVolume),
  "DELETE servers/*": action("delete_server", deleteServer),
  "POST servers/*/actions/poweron": action("start_server", powerOn),
  "POST servers/*/actions/poweroff": action("stop_server", powerOff),
  "POST servers/*/actions/shutdown": action("shutdown_server", powerOff),
  "POST servers/*/actions/reset": action("reset_server", (cloud, id) => {
    powerOff(cloud, id);
    powerOn(cloud, id);
  }),
  "POST servers/*/actions/change_type": action("change_server_type", (cloud, id, sent) => {
    const keepsDisk = sent["upgrade_disk"] !== true;
    changeServerType(cloud, id, serverTypeIn(cloud, sent), { keepsDisk });
    powerOn(cloud, id);
  }),
  "POST servers/*/actions/change_protection": action("change_protection", (cloud, id, sent) =>
    protectServer(cloud, id, {
      delete: sent["delete"] === true,
      rebuild: sent["rebuild"] === true,
    }),
  ),
  "POST servers/*/actions/enable_backup": action("enable_backup", (cloud, id) =>
    runAction(cloud, id, "enable_server_backup", () => ({ hasBackups: true })),
  ),
  "POST servers/*/actions/disable_backup": action("disable_backup", (cloud, id) =>
    runAction(cloud, id, "disable_server_backup", () => ({ hasBackups: false })),
  ),
  "POST servers/*/actions/attach_iso": action("attach_iso", (cloud, id, sent) =>
    runAction(cloud, id, "attach_server_iso", () => ({ iso: textAt(sent, "iso") })),
  ),
  "POST servers/*/actions/detach_iso": action("detach_iso", (cloud, id) =>
    runAction(cloud, id, "detach_server_iso", () => ({ iso: null })),
  ),
};
