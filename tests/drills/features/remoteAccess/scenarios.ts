import { randomBytes } from "node:crypto";
import { homeAccessOf } from "../../../../platform/homeAccess/model";
import type { Context } from "../../grounds/cilium/deployment";
import { type Attempt, failuresOf } from "../../grounds/cilium/probes";
import type { CiliumStage } from "../../grounds/cilium/stage";
import { hostSandbox } from "../../grounds/cilium/world";
import type { Drill } from "../../harness/drill";
import { administrator, nodes, router } from "../../grounds/daemons/mesh/network";
import { namespace, serverName } from "../../../../platform/features/remoteAccess/schema";
import { type Client, configurationOf, connect, machine } from "./devices";
import { rollOut, setUp } from "./setup";
import { proxmox, render, type Shape } from "./stack";
import { attempt, type Group, page, targetsOf } from "./targets";

const withValue = (configuration: string, key: string, value: string): string =>
  configuration.replace(new RegExp(`^${key} = .*`, "m"), `${key} = ${value}`);

/** The owner of a device can edit its routes. With these, only the server filters. */
const withAllRoutes = (configuration: string): string =>
  withValue(configuration, "AllowedIPs", "0.0.0.0/0");

const media = page("media.home.example.org", "media.home");

async function expectAll(
  context: Context,
  what: string,
  attempts: readonly Attempt[],
): Promise<void> {
  context.check(
    `${what} (${attempts.length})`,
    attempts.length > 0 ? await failuresOf(attempts) : "no attempt",
    [],
  );
}

/** Tries every target. */
async function expectExactly(
  context: Context,
  client: Client,
  groups: readonly Group[],
): Promise<void> {
  if (groups.length > 0)
    await context.eventually(
      `${client.name} is connected`,
      [],
      () => failuresOf([attempt(client, media, true)]),
      90,
    );
  const attempts = Object.entries(targetsOf(context.stage)).flatMap(([group, targets]) =>
    targets
      // That is its own address.
      .filter(({ host }) => client.name !== "lost" || host !== "10.213.0.4")
      .map((one) => attempt(client, one, groups.includes(group as Group))),
  );
  await expectAll(
    context,
    `${client.name} reaches exactly: ${groups.join(", ") || "nothing"}`,
    attempts,
  );
}

const hostClient = async (name: string): Promise<Client> => ({
  name,
  sandbox: await hostSandbox(name),
});

async function otherPaths(context: Context): Promise<void> {
  const { stage } = context;
  const { addresses: [node = ""] = [], tunnel } = homeAccessOf(stage.example.settings) ?? {};
  const ofLan = [page(node, "media.home"), { host: node, port: 1884 }];
  const lan = await hostClient(router.name);
  await expectAll(
    context,
    "the LAN is served",
    ofLan.map((one) => attempt(lan, one, true)),
  );
  // No policy limits their egress.
  const pods = stage.podsOf(/coredns$/).map(({ sandbox, address }) => ({ name: address, sandbox }));
  const targets = [
    ...stage.podsOf(/^mqtt\//).map(({ address }) => ({ host: address, port: 1883 })),
    ...stage.podsOf(/home-proxy$/).map(({ address }) => ({ host: address, port: 8443 })),
    page(tunnel?.proxyAddress ?? "", "media.home"),
    { host: "10.96.0.14", port: 8006 },
  ];
  await expectAll(
    context,
    "other pods are refused",
    pods.flatMap((pod) => [
      ...targets.map((one) => attempt(pod, one, false)),
      // The node refuses its own pods at once.
      ...ofLan.map((one) => ({ ...attempt(pod, one, false), expected: /^(timeout|closed)$/ })),
    ]),
  );
}

/** @param scanned the friend's configuration, from its QR code */
export async function scenarios(
  shape: Shape,
  scanned: string,
): Promise<readonly Drill<CiliumStage>[]> {
  const [laptop, friend, lost, unknown] = [
    await machine("laptop", 21),
    await machine("friend", 22),
    await machine("lost", 23),
    await machine("unknown", 24),
  ];
  const all: readonly Group[] = ["applications", "cluster", "proxmox"];
  const hasVps = shape === "hybrid";
  const blog = (
    hasVps ? ["blog.example.org", nodes.vps0.address, nodes.vps1.address] : [router.address]
  ).map((host) => page(host, "blog"));
  return [
    { name: "deployment", description: "the rendered pods start on real agents", run: setUp },
    {
      name: "administrator",
      description: "the device reaches the applications, Kubernetes, Talos and Proxmox",
      run: async (context) => {
        await connect(lost, configurationOf("lost"));
        await expectExactly(context, lost, all);
        await expectAll(
          context,
          "public sites, and Proxmox by name",
          [
            ...blog,
            { host: proxmox.name, port: 8006, url: "http://pve/", answer: /^200 proxmox/ },
          ].map((one) => attempt(lost, one, true)),
        );
        // The pod runs on one VPS, and each device uses another.
        const edited = withAllRoutes(configurationOf("laptop"));
        await connect(
          laptop,
          hasVps ? edited.replace(`${nodes.vps0.address}:`, `${nodes.vps1.address}:`) : edited,
        );
        await expectExactly(context, laptop, all);
      },
    },
    {
      name: "friend",
      description: "the device reaches only the applications, whatever its configuration states",
      run: async (context) => {
        context.check("the QR code has the file", scanned === configurationOf("friend"), true);
        await connect(friend, scanned);
        await expectExactly(context, friend, ["applications"]);
        await expectAll(
          context,
          "public sites",
          blog.map((one) => attempt(friend, one, true)),
        );
        await context.step("with all routes in the tunnel", async () => {
          await connect(friend, withAllRoutes(scanned));
          await expectExactly(context, friend, ["applications"]);
          await expectAll(
            context,
            "the tunnel leads to no public address",
            blog.map((one) => attempt(friend, one, false)),
          );
        });
        await context.step("with the address of an administrator", async () => {
          await connect(friend, withValue(withAllRoutes(scanned), "Address", "10.213.0.2/32"));
          await expectExactly(context, friend, []);
        });
        await connect(friend, scanned);
      },
    },
    {
      name: "stranger",
      description: "nothing answers without a tunnel, or with an unknown key",
      run: async (context) => {
        await expectExactly(context, unknown, []);
        await connect(
          unknown,
          withValue(configurationOf("laptop"), "PrivateKey", randomBytes(32).toString("base64")),
        );
        await expectExactly(context, unknown, []);
      },
    },
    {
      name: "other paths",
      description: "the applications admit only the tunnel in addition",
      run: otherPaths,
    },
    {
      name: "removal",
      description:
        "a removed device reaches nothing, and nobody reaches Proxmox without its setting",
      run: async (context) => {
        await rollOut(
          context,
          await render(shape, (text) => text.replaceAll(/^.*("lost"|proxmox: \[).*\n/gm, "")),
        );
        await context.step("waiting for the other devices", () =>
          expectExactly(context, laptop, ["applications", "cluster"]),
        );
        await expectExactly(context, friend, ["applications"]);
        await expectExactly(context, lost, []);
        await context.step("with a new handshake", async () => {
          await connect(lost, configurationOf("lost"));
          await expectExactly(context, lost, []);
        });
      },
    },
    {
      name: "outage",
      description: "without the server, adminCidrs or the LAN is the way in",
      run: async (context) => {
        const { client, nodes: members } = context.stage;
        await client.patch(
          { apiVersion: "apps/v1", kind: "Deployment", namespace, name: serverName },
          { spec: { replicas: 0 } },
        );
        const apis = members
          .filter(({ hasApiServer }) => hasApiServer)
          .flatMap(({ address: host }) => [6443, 50000].map((port) => ({ host, port })));
        await context.eventually(
          "the tunnel is down",
          [],
          () => failuresOf(apis.map((one) => attempt(laptop, one, false))),
          60,
        );
        const direct = await hostClient(hasVps ? administrator.name : router.name);
        await expectAll(
          context,
          "both APIs answer",
          apis.map((one) => attempt(direct, one, true)),
        );
      },
    },
  ];
}
