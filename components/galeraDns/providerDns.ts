import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { objectAt } from "../../base/json";
import { deployedResources } from "../../base/pulumi/stackState";
import { charts } from "../../catalog";
import { defaultOwnerId } from "../../config/deployed/state/dnsOwner";
import { isSeed } from "../../config/deployed/state/seed";
import { orRefuse } from "../../config/problems/refusal";
import { isOfflineRun } from "../../config/run/simulatedRun";
import type { HybridCluster } from "../hybridCluster";
import {
  clusterOf,
  dependenciesOf,
  type InCluster,
  joinCluster,
  requireSetting,
} from "../hybridCluster/inCluster";
import { installChart } from "../shared/helm/charts";
import { openDigest } from "../shared/workloads/configHash";
import { providerDnsValues, providerSecret } from "./provider";

async function defaultOwnerIdOf({ settings, auth }: HybridCluster): Promise<pulumi.Output<string>> {
  const resources = Object.entries(await deployedResources()).map(([urn, resource]) => ({
    urn,
    outputs: objectAt(resource, "outputs"),
  }));
  // With an unknown value in the release, the policy pack could not judge the first preview completely.
  const isPreview = pulumi.runtime.isDryRun() && !isOfflineRun("base");
  const lacksSeed = isPreview && !resources.some(({ urn }) => isSeed(urn));
  const seed: pulumi.Output<string | undefined> = lacksSeed ? pulumi.output(undefined) : auth.seed;
  return pulumi.unsecret(
    seed.apply((known) => defaultOwnerId(settings.cluster.name, known, resources)),
  );
}

/** ExternalDNS for the zones at a DNS provider, and the secret that it shares with cert-manager. */
export class ProviderDns extends pulumi.ComponentResource {
  /** @param args a cluster with `dns.provider` */
  public constructor(name: string, args: InCluster, opts?: pulumi.ComponentResourceOptions) {
    const cluster = clusterOf("ProviderDns", args);
    const joined = joinCluster({ type: "ProviderDns", name }, cluster, opts);
    super(
      "hybrid:dns:ProviderDns",
      name,
      { zoneNames: cluster.settings.dns.provider?.zones },
      joined,
    );
    const { settings } = cluster;
    const { provider, dnsToken } = orRefuse(() => ({
      provider: requireSetting("dns.provider", settings.dns.provider, "ProviderDns"),
      ...cluster.secrets(["dnsToken"]),
    }));
    const dependsOn = dependenciesOf(args);

    const chart = charts.providerExternalDns;
    // A secret from a file ends with a line break.
    const token = pulumi.secret(dnsToken.apply((text) => text.trim()));
    const secret = new k8s.core.v1.Secret(
      name,
      {
        metadata: { name: providerSecret.name, namespace: chart.namespace },
        stringData: { [providerSecret.key]: token },
      },
      { parent: this, dependsOn: [...dependsOn] },
    );
    const ownerId = provider.ownerId ?? pulumi.output(defaultOwnerIdOf(cluster));
    installChart(name, chart, providerDnsValues(settings, provider, ownerId, openDigest(token)), {
      parent: this,
      dependsOn: [...dependsOn, secret],
      // The records stay at the provider when the release is deleted.
      protect: false,
    });
    this.registerOutputs({});
  }
}
