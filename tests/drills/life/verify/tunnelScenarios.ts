import { writeFileSync } from "node:fs";
import { talosconfig } from "../../../../components/shared/certificates/talosconfig";
import { defaultVersions } from "../../../../catalog/images";
import type { JsonObject } from "../../../../base/json";
import { parseSettings } from "../../../../platform/stackFile/stackSettings";
import { exportersOf } from "../../../../platform/features/monitoring/collection/exporters";
import { tunnelMetric } from "../../../../platform/features/monitoring/collection/targets";
import { objectsOf } from "../../../../platform/features/monitoring/collection/workload";
import { images } from "../../../../platform/features/monitoring/images";
import { nodePort } from "../../../../platform/features/monitoring/schema";
import type { MachineOperations, PeerStatus } from "../../../../simulation/machineApi/operations";
import { serveMachineApi } from "../../../../simulation/machineApi/server";
import { VendorError } from "../../../../simulation/vendorError";
import type { Image } from "../../grounds/realNode/images";
import { drillAddress } from "../../grounds/realNode/network";
import {
  type Context,
  expectReport,
  homeNode,
  only,
  stackFile,
  stackNodes,
  talosconfigFile,
} from "./owner";
import { dropping, nodeOf, scenario } from "./scenario";
import { relay, relayImage, startPod } from "./standIns";

export const exporterImage: Image = {
  name: images.nodeExporter,
  debian: ["prometheus-node-exporter"],
  entrypoint: ["/usr/bin/prometheus-node-exporter"],
};

const talosPort = 50000;

/** Serves the simulated Talos API on both nodes of the stack, and writes the owner's talosconfig. */
async function startTalosApi(context: Context, peers: MachineOperations["peers"]): Promise<void> {
  const { authority, nodes } = context.stage;
  const ca = authority.certificatePem;
  for (const [index, { name, address }] of nodes.slice(0, 2).entries()) {
    const server = await authority.sign({ subject: `CN=${name}`, names: [address] });
    const credentials = { ca, cert: server.certificatePem, key: server.privateKeyPem };
    await serveMachineApi(drillAddress, credentials, () => [], 8010 + index, {
      boot: () => ({ id: "1", version: defaultVersions.talos }),
      peers: (caller) => {
        const node = caller.node === caller.endpoint ? address : caller.node;
        return peers({ ...caller, endpoint: address, node });
      },
    });
    await relay(context, `talos-${name}`, [`${talosPort}`], 8010 + index, {
      nodeName: name,
      hostNetwork: true,
    });
  }
  const client = await authority.sign({ subject: "O=os:admin" });
  const encoded = {
    caCertificate: btoa(ca),
    clientCertificate: btoa(client.certificatePem),
    clientKey: btoa(client.privateKeyPem),
  };
  const target = { clusterName: "drill", endpoints: [nodes[0].address], nodes: [] };
  writeFileSync(talosconfigFile, talosconfig(target, encoded));
}

export const kubeSpan = scenario(
  "tunnels: peers",
  "a simulated Talos API: up, down, not discovered, no response",
  async (context) => {
    const call = { args: [...only("kubespan"), "--timeout", "20"] };
    const home = nodeOf(context, "home-0");
    let state: PeerStatus["state"] | undefined = "up";
    await startTalosApi(context, ({ endpoint, node }) => {
      if (endpoint !== node && state !== "up")
        throw new VendorError("no route to the node", "Unavailable");
      const { name, address } = node === home.address ? nodeOf(context, "vps-0") : home;
      return state === undefined
        ? []
        : [
            { label: "removed", state: "down", allowedIPs: [] },
            { label: name, state, allowedIPs: [`${address}/32`] },
          ];
    });
    const findings = await context.step("up", () => expectReport(context, call, 0, {}));
    context.check(
      "passed",
      findings.map(({ subject }) => subject),
      ["vps-0", "home-0"],
    );
    state = "down";
    await context.step("down", () =>
      expectReport(context, call, 1, {
        "problem kubespan vps-0": /no tunnel from home-0.*dropped.*51820/,
        "problem kubespan home-0": /not reachable from vps-0.*link between the sites/,
      }),
    );
    state = undefined;
    await context.step("not discovered, and the owner is not at home", () =>
      dropping(home, { input: `tcp dport ${talosPort}` }, () =>
        expectReport(context, call, 1, {
          "unknown kubespan vps-0": /no request has passed/,
          "problem kubespan home-0": /not reachable from vps-0.*is off.*discovery service/,
        }),
      ),
    );
  },
);

/** A mesh of VXLAN on KubeSpan's port stands for WireGuard. The nodes' own addresses bypass it. */
async function startMesh(context: Context): Promise<void> {
  const { nodes } = context.stage;
  for (const [index, node] of nodes.entries()) {
    const commands = [
      "ip link add kubespan type vxlan id 1 dstport 51820",
      ...nodes
        .filter((peer) => peer !== node)
        .map(({ address }) => `bridge fdb append 00:00:00:00:00:00 dev kubespan dst ${address}`),
      `ip address add fd7f:175a:b97c:5602::${index + 1}/64 dev kubespan nodad`,
      "ip link set kubespan up",
    ];
    for (const command of commands) await node.run(...command.split(" "));
    await startPod(context, `talos-ipv6-${node.name}`, {
      image: relayImage,
      script: `socat TCP6-LISTEN:${talosPort},fork,reuseaddr,ipv6only EXEC:cat`,
      spec: { nodeName: node.name, hostNetwork: true },
    });
  }
}

export const tunnelMetrics = scenario(
  "tunnels: metric",
  "the rendered pods of node-exporter report the one tunnel that is bypassed, and no node that is off",
  async (context) => {
    const { stage } = context;
    await startMesh(context);
    const nodes = [...stackNodes, homeNode("vps-1", 1), homeNode("off", 2)];
    const scraper = {
      namespace: "kube-system",
      name: "prometheus",
      site: "home",
      nodePort,
    } as const;
    const settings = parseSettings(stackFile({ "hybrid:nodes": nodes }));
    const exporters = exportersOf(scraper, settings);
    await stage.apply(
      exporters
        .filter(({ name }) => name === "node-exporter")
        .flatMap((one) => objectsOf(one, settings)) as JsonObject[],
    );
    const series = async (): Promise<readonly string[]> => {
      const ofNodes = stage.nodes.map(async ({ name, address }) => {
        const text = await fetch(`http://${address}:${nodePort}/metrics?collect[]=textfile`).then(
          (response) => response.text(),
          () => "",
        );
        return text
          .split("\n")
          .filter((line) => line.startsWith(tunnelMetric))
          .map((line) => line.replace(tunnelMetric, name));
      });
      return (await Promise.all(ofNodes)).flat();
    };
    const expected = (up: number): readonly string[] => [
      'vps-0{peer="home-0"} 1',
      'vps-0{peer="vps-1"} 1',
      `home-0{peer="vps-1"} ${up}`,
      `vps-1{peer="home-0"} ${up}`,
    ];
    await context.eventually("all tunnels are up", expected(1), series);
    const input = `ip saddr ${nodeOf(context, "vps-1").address} udp dport 51820`;
    await dropping(nodeOf(context, "home-0"), { input }, () =>
      context.eventually("one is down", expected(0), series),
    );
    await context.eventually("it is back", expected(1), series);
    await stage.kubectl("delete", "--namespace=kube-system", "daemonset/node-exporter");
  },
);
