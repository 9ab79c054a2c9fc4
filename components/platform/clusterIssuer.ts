import type { Settings } from "../../config/schema";
import { type DnsSolver, dnsSolver } from "../dns/dns01";
import { onSite } from "../../config/siteLabel";
import { type ClusterPlacement, hybridPlacement } from "../../config/planning/placement";
import { type Environment, gatewayName, gatewayNamespace } from "./gateway";

interface GatewaySolver {
  readonly http01: {
    readonly gatewayHTTPRoute: {
      readonly parentRefs: readonly [
        {
          readonly group: "gateway.networking.k8s.io";
          readonly kind: "Gateway";
          readonly name: string;
          readonly namespace: string;
          readonly sectionName: "http";
        },
      ];
      readonly podTemplate: { readonly spec: { readonly nodeSelector: Record<string, string> } };
    };
  };
}

export interface ClusterIssuerSpec {
  readonly acme: {
    readonly server: string;
    readonly email: string;
    readonly privateKeySecretRef: { readonly name: string };
    readonly solvers: readonly [...DnsSolver[], GatewaySolver];
  };
}

export type ClusterIssuerArgs = Pick<Settings["certificates"], "email"> & {
  readonly environment: Environment;
  /** Names in these zones use DNS-01 challenges, all others HTTP-01. */
  readonly dnsZones: readonly string[];
  readonly placement?: ClusterPlacement;
};

const acmeServers: Readonly<Record<Environment, string>> = {
  staging: "https://acme-staging-v02.api.letsencrypt.org/directory",
  production: "https://acme-v02.api.letsencrypt.org/directory",
};

/**
 * The issuer for one environment of Let's Encrypt. Each environment has its own accounts, so each
 * issuer has its own account key. All other settings are the same.
 */
export function clusterIssuerSpec({
  email,
  environment,
  dnsZones,
  placement = hybridPlacement,
}: ClusterIssuerArgs): ClusterIssuerSpec {
  return {
    acme: {
      server: acmeServers[environment],
      email,
      privateKeySecretRef: { name: `acme-account-${environment}` },
      solvers: [
        ...(dnsZones.length > 0 ? [dnsSolver(dnsZones)] : []),
        {
          http01: {
            gatewayHTTPRoute: {
              parentRefs: [
                {
                  group: "gateway.networking.k8s.io",
                  kind: "Gateway",
                  name: gatewayName,
                  namespace: gatewayNamespace,
                  // HTTP-01 challenges use port 80.
                  sectionName: "http",
                },
              ],
              // At the core site, so that challenges work while the other site is down.
              podTemplate: { spec: { nodeSelector: onSite(placement.core) } },
            },
          },
        },
      ],
    },
  };
}
