import { isDeepStrictEqual } from "node:util";
import { snapshotWith } from "../../hetzner/catalogue";
import { HetznerCloud } from "../../hetzner/cloud";
import { createFirewall, setFirewallRules } from "../../hetzner/firewalls";
import type { FirewallRule, Image } from "../../hetzner/objects";
import { createPrimaryIp, protectPrimaryIp } from "../../hetzner/primaryIps";
import { createVolume } from "../../hetzner/volumes";
import type { Store } from "../../store";
import { VendorError } from "../../vendorError";
import { blocks, flag, inRecordedOrder, number, text, texts } from "../inputs";
import { type ProviderModel, type ResourceModel, withOfficialBehavior } from "../model";
import { hcloudTable } from "../tables/hcloud";
import type { Properties, Value } from "../values";
import { Requests } from "../vendorResource";
import { accessTo, cloudObject, named, retryOn } from "./hcloud/cloudObject";
import { server } from "./hcloud/server";

const ruleOf = (rule: Properties): FirewallRule => ({
  direction: rule["direction"] as FirewallRule["direction"],
  protocol: rule["protocol"] as FirewallRule["protocol"],
  port: text(rule["port"]) ?? null,
  sourceIps: texts(rule["sourceIps"]),
  destinationIps: texts(rule["destinationIps"]),
  description: text(rule["description"]) ?? null,
});

/** The rule without null values and empty lists. */
const ruleProperties = (rule: FirewallRule): Properties => {
  const all: Properties = { ...rule };
  const isGiven = ([, value]: readonly [string, Value]): boolean =>
    value !== null && !isDeepStrictEqual(value, []);
  return Object.fromEntries(Object.entries(all).filter(isGiven));
};

const isSameRule = (recorded: Value, found: Properties): boolean =>
  isDeepStrictEqual(ruleProperties(ruleOf(recorded as Properties)), found);

const firewall = (cloud: HetznerCloud): ResourceModel =>
  cloudObject(cloud, {
    kind: "firewall",
    create: (requests, inputs) =>
      requests.send("create", (api) =>
        createFirewall(api, { ...named(inputs), rules: blocks(inputs["rules"]).map(ruleOf) }),
      ),
    update: async (requests, id, { inputs, news }) => {
      if (isDeepStrictEqual(inputs["rules"], news["rules"])) return;
      const rules = blocks(news["rules"]).map(ruleOf);
      await requests.send("set the rules of", (api) => setFirewallRules(api, id, rules));
    },
    destroy: (requests, id) =>
      requests.sendUnlessGone(
        "delete",
        (api) => {
          api.delete("firewall", id);
        },
        retryOn(10, "resource_in_use"),
      ),
    read: ({ rules }, recorded) => ({
      rules: inRecordedOrder(recorded["rules"], rules.map(ruleProperties), isSameRule),
    }),
  });

const placementGroup = (cloud: HetznerCloud): ResourceModel =>
  cloudObject(cloud, {
    kind: "placement_group",
    create: (requests, inputs) =>
      requests.send("create", (api) =>
        api.request("create_placement_group", () =>
          api.add("placement_group", { ...named(inputs), type: text(inputs["type"]) ?? "" }),
        ),
      ),
    read: ({ type }) => ({ type }),
  });

const network = (cloud: HetznerCloud): ResourceModel =>
  cloudObject(cloud, {
    kind: "network",
    create: (requests, inputs) =>
      requests.send("create", (api) =>
        api.request("create_network", () =>
          api.add("network", { ...named(inputs), ipRange: text(inputs["ipRange"]) ?? "" }),
        ),
      ),
    read: ({ ipRange }) => ({ ipRange }),
  });

const volume = (cloud: HetznerCloud): ResourceModel =>
  cloudObject(cloud, {
    kind: "volume",
    create: (requests, inputs) =>
      requests.send("create", (api) =>
        createVolume(api, {
          ...named(inputs),
          sizeGb: number(inputs["size"]) ?? 0,
          location: text(inputs["location"]) ?? "",
        }),
      ),
    read: ({ sizeGb, location }) => ({ size: sizeGb, location }),
  });

async function protect(
  requests: Requests<HetznerCloud>,
  id: number,
  inputs: Properties,
): Promise<void> {
  const isProtected = flag(inputs["deleteProtection"], false);
  if (requests.api.get("primary_ip", id).protection.delete === isProtected) return;
  await requests.send("protect", (api) => protectPrimaryIp(api, id, isProtected));
}

const primaryIp = (cloud: HetznerCloud): ResourceModel =>
  cloudObject(cloud, {
    kind: "primary_ip",
    create: async (requests, inputs) => {
      const created = await requests.send("create", (api) =>
        createPrimaryIp(api, {
          ...named(inputs),
          location: text(inputs["location"]) ?? "",
          autoDelete: flag(inputs["autoDelete"], false),
        }),
      );
      await protect(requests, created.id, inputs);
      return created;
    },
    update: (requests, id, { news }) => protect(requests, id, news),
    read: ({ location, autoDelete, protection, ip }) => ({
      type: "ipv4",
      assigneeType: "server",
      location,
      autoDelete,
      deleteProtection: protection.delete,
      ipAddress: ip,
    }),
  });

/** The labels that a selector such as `a=b,c=d` requires. */
const labelsOf = (selector: string): Readonly<Record<string, string>> =>
  Object.fromEntries(
    selector
      .split(",")
      .filter(Boolean)
      .map((pair) => pair.split("=", 2) as [string, string]),
  );

/** Summary and details of the official plugin's diagnostic. */
const imageNotFound = (selector: string): string =>
  `Resource not found: Resource (image) was not found using label selector: ${selector}\n\n` +
  `Query parameters: architecture=x86 label_selector=${selector} sort=created:desc`;

/** The simulated provider plugin of Hetzner Cloud. */
export function hcloud(world: Store): ProviderModel {
  const cloud = new HetznerCloud(world);
  return {
    name: "hcloud",
    resource: withOfficialBehavior(hcloudTable, {
      "hcloud:index/firewall:Firewall": firewall(cloud),
      "hcloud:index/network:Network": network(cloud),
      "hcloud:index/placementGroup:PlacementGroup": placementGroup(cloud),
      "hcloud:index/primaryIp:PrimaryIp": primaryIp(cloud),
      "hcloud:index/server:Server": server(cloud),
      "hcloud:index/volume:Volume": volume(cloud),
    }),
    functions: {
      "hcloud:index/getServers:getServers": async ({ args, ...subject }) => {
        const name = text(args["withSelector"]) ?? "";
        const required = Object.entries(labelsOf(name));
        const context = { ...subject, type: "Servers", name };
        const all = await new Requests(accessTo(cloud)(subject.config), context).send(
          "list",
          (api) => api.request("list_servers", () => api.all("server")),
        );
        const servers = all
          .filter(({ labels }) => required.every(([key, value]) => labels[key] === value))
          .map(({ id, name: serverName, status }) => ({ id, name: serverName, status }));
        return { ...args, id: name, servers };
      },
      "hcloud:index/getImage:getImage": async ({ args, ...subject }) => {
        const selector = text(args["withSelector"]) ?? "";
        const labels = labelsOf(selector);
        const requests = new Requests(accessTo(cloud)(subject.config), {
          ...subject,
          type: "Image",
          name: selector,
        });
        const found = await requests.send(
          "look up",
          (api) =>
            // Only a miss checks the token, so that a drill can store a rejected one in the state.
            snapshotWith(api, labels) ??
            api.request<Image | undefined>("list_images", () => undefined),
        );
        if (found === undefined) throw new VendorError(imageNotFound(selector));
        return { ...args, id: found.id, type: "snapshot", labels, created: found.created };
      },
    },
  };
}
