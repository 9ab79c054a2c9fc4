import type * as pulumi from "@pulumi/pulumi";
import { type Dependencies, dependenciesOf } from "../dependencies";
import { listenerHostnames } from "../../config/planning/apps";
import type { Settings, Site } from "../../config/schema";
import { allDeclared, declarationsOf } from "../apps/declarations";
import type { ClusterNetwork } from "./clusterNetwork";
import { createGatewayObjects } from "./gatewayObjects";

export interface SharedGatewayArgs extends Dependencies {
  readonly settings: Pick<Settings, "gateway" | "certificates" | "dns"> &
    Partial<Pick<Settings, "apps" | "features">>;
  readonly network: ClusterNetwork;
  readonly nodes: readonly { readonly site: Site; readonly address: pulumi.Input<string> }[];
}

/** Creates the Gateway for traffic from the internet. cert-manager issues a certificate for each host name. */
export function sharedGateway(
  name: string,
  { settings, network, nodes, ...dependencies }: SharedGatewayArgs,
): void {
  const publicAddresses = nodes.filter(({ site }) => site === "vps").map(({ address }) => address);
  declarationsOf(settings).addresses = publicAddresses;
  const listeners = allDeclared(settings).then((declarations) => {
    declarations.listeners = listenerHostnames(settings, declarations.hostnames);
    return declarations.listeners;
  });
  createGatewayObjects(
    name,
    {
      hostnames: listeners,
      environment: settings.certificates.environment,
      dnsTargets: settings.dns.zones.length > 0 ? publicAddresses : [],
      // The dependencies prevent failed challenges: cert-manager retries them after up to 30 minutes.
      dependsOn: [...network.podNetwork, ...dependenciesOf(dependencies)],
    },
    network,
  );
}
