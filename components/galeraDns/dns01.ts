import { apiKeySecret, apiUrl } from "./names";

/** API group that the webhook of the solver serves. */
export const webhookGroup = "acme.zacharyseguin.ca";

/** DNS-01 solver of a cert-manager issuer that creates the challenge record in PowerDNS. */
export interface DnsSolver {
  readonly selector: { readonly dnsZones: readonly string[] };
  readonly dns01: {
    readonly webhook: {
      readonly groupName: string;
      readonly solverName: "pdns";
      readonly config: {
        readonly host: string;
        readonly serverID: "localhost";
        readonly ttl: 60;
        readonly timeout: 30;
        readonly apiKeySecretRef: { readonly name: string; readonly key: string };
      };
    };
  };
}

/** The solver for names in these zones. It also validates wildcard names. */
export function dnsSolver(zoneNames: readonly string[]): DnsSolver {
  return {
    selector: { dnsZones: zoneNames },
    dns01: {
      webhook: {
        groupName: webhookGroup,
        solverName: "pdns",
        config: {
          // Without TLS: KubeSpan encrypts traffic between nodes, and a network policy limits the
          // clients.
          host: apiUrl,
          serverID: "localhost",
          ttl: 60,
          timeout: 30,
          apiKeySecretRef: apiKeySecret,
        },
      },
    },
  };
}
