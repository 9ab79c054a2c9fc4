import { homeAccessOf } from "../../../../platform/homeAccess/model";
import type { Probe } from "../../grounds/cilium/flow";
import type { Attempt } from "../../grounds/cilium/probes";
import type { CiliumStage } from "../../grounds/cilium/stage";
import { lanOf } from "../../grounds/cilium/world";
import { defaults } from "../../../../platform/features/remoteAccess/schema";
import { deviceAddresses, serverAddress } from "../../../../platform/features/remoteAccess/tunnel";
import type { Client } from "./devices";
import { proxmox } from "./stack";

export type Group = "applications" | "cluster" | "proxmox" | "forbidden";
type Target = Probe & { readonly answer?: RegExp };

const server = serverAddress(defaults.cidr);
export const nodePorts = [50000, 10250, 2379] as const;

export const page = (host: string, name: string): Target => ({
  host,
  port: 443,
  url: `https://${name}.example.org/`,
  answer: new RegExp(`^200 ${name.replace(".home", "")}/`),
});

/** A program listens at each address, so a denial is the work of a filter. */
export function targetsOf(stage: CiliumStage): Readonly<Record<Group, readonly Target[]>> {
  const { nodes, example } = stage;
  const at = (host: string, ...ports: readonly number[]): readonly Target[] =>
    ports.map((port) => ({ host, port }));
  const home = homeAccessOf(example.settings);
  return {
    applications: [
      page("media.home.example.org", "media.home"),
      page(server, "media.home"),
      { host: "mqtt.home.internal", port: 1884, url: "http://mqtt/", answer: /^200 mqtt\// },
      { host: "mqtt.home.internal", port: 5683, protocol: "UDP" },
      {
        host: server,
        port: 53,
        query: "media.home.example.org",
        answer: /^resolved 10\.213\.0\.1$/,
      },
      {
        host: server,
        port: 53,
        protocol: "UDP",
        query: "kubernetes.default.svc.cluster.local",
        answer: /^resolved $/,
      },
    ],
    cluster: nodes.flatMap(({ address, hasApiServer }) =>
      at(address, 50000, ...(hasApiServer ? [6443] : [])),
    ),
    proxmox: at(proxmox.address, 8006),
    forbidden: [
      ...nodes.flatMap(({ address }) => at(address, 10250, 2379, 7445)),
      ...at(proxmox.address, 22),
      ...at(lanOf(example).gateway, 443, 8006),
      ...at("10.96.0.1", 443),
      ...at("10.96.0.10", 53),
      ...at("10.96.0.14", 8006),
      ...at(home?.tunnel?.proxyAddress ?? "", 443),
      ...at(server, 8181, 9001, 10000),
      ...stage
        .podsOf(/^(media|blog|mqtt)\//)
        .flatMap(({ address, workload }) =>
          stage.portsOf(workload).map((port) => ({ host: address, ...port })),
        ),
      // Another device. It would refuse the connection.
      ...at(deviceAddresses(defaults.cidr)[2] ?? "", 22),
    ],
  };
}

/** Without a tunnel, the simulated internet has no route to private addresses, and no record of the names. */
const denied = /^(timeout|NXDOMAIN)$|unreachable|no route/;

export const attempt = (
  client: Client,
  { answer = /^open$/, ...probe }: Target,
  isAllowed: boolean,
): Attempt => ({ ...probe, client, server: probe.host, expected: isAllowed ? answer : denied });
