import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { charts } from "../../catalog";
import type { Settings } from "../../config/sections/settings";
import { type Dependencies, dependenciesOf } from "../run/dependencies";
import { providerDnsValues, providerSecret } from "../dns/provider";
import { guardSection } from "../guards/changeGuard";
import { installChart } from "../helm/charts";
import { openDigest } from "../workloads/configHash";

export interface ProviderDnsArgs extends Dependencies {
  /** A validated stack file with `dns.provider`. */
  readonly settings: Pick<Settings, "cluster" | "dns" | "nodes">;
  /** The secret `dnsToken`. */
  readonly token: pulumi.Output<string>;
}

/** ExternalDNS for the zones at a DNS provider, and the secret that it shares with cert-manager. */
export class ProviderDns extends pulumi.ComponentResource {
  public constructor(name: string, args: ProviderDnsArgs, opts?: pulumi.ComponentResourceOptions) {
    const { settings } = args;
    const { provider } = settings.dns;
    const dependsOn = dependenciesOf(args);
    guardSection({ type: "ProviderDns", name }, args.settings, {});
    super("hybrid:dns:ProviderDns", name, { zoneNames: provider?.zones }, opts);
    if (provider === undefined) {
      throw new pulumi.ResourceError("dns.provider: is missing, expected a provider", this);
    }

    const chart = charts.providerExternalDns;
    // A secret from a file ends with a line break.
    const token = pulumi.secret(args.token.apply((text) => text.trim()));
    const secret = new k8s.core.v1.Secret(
      name,
      {
        metadata: { name: providerSecret.name, namespace: chart.namespace },
        stringData: { [providerSecret.key]: token },
      },
      { parent: this, dependsOn: [...dependsOn] },
    );
    installChart(name, chart, providerDnsValues(settings, provider, openDigest(token)), {
      parent: this,
      dependsOn: [...dependsOn, secret],
      // The records stay at the provider when the release is deleted.
      protect: false,
    });
    this.registerOutputs({});
  }
}
