import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { charts } from "../../catalog";
import { planZones } from "../../config/model/dns/plan";
import { placementOf } from "../../config/model/nodes/placement";
import { orRefuse } from "../../config/problems/refusal";
import type { HybridCluster, NodeSummary } from "../hybridCluster";
import {
  backupKeysOf,
  clusterOf,
  dependenciesOfOperator,
  type InCluster,
  joinCluster,
  requireSetting,
} from "../hybridCluster/inCluster";
import { installChart } from "../shared/helm/charts";
import { compositionOf } from "../shared/run/composition";
import { openDigest } from "../shared/workloads/configHash";
import { externalDnsValues, pdnsWebhookValues, powerDnsOperatorValues } from "./chartValues";
import { backupSummary } from "./databaseObjects";
import { type BackupKeys, createGaleraDatabase, installMariaDbOperator } from "./galeraDatabase";
import { apiKeySecret, dnsNamespace } from "./names";
import { dsCommand } from "./nameServerConfiguration";
import { createNameServers } from "./nameServers";
import { networkPolicies } from "./networkPolicies";
import { createZones } from "./zones";

/** Authoritative DNS for the owner's zones. It answers as long as one name server runs. */
export class GaleraDns extends pulumi.ComponentResource {
  /** Public address of each name server by host name, for the glue records of the parent zones. */
  public readonly nameServers: Readonly<Record<string, pulumi.Output<string>>>;
  /** Command by signed zone that prints the DS records for its parent zone. */
  public readonly dsCommands: Readonly<Record<string, string>>;
  /** Backup target, or what is lost without backups. */
  public readonly backups: string;

  /**
   * @param name the prefix of the names of its resources
   * @param args a cluster with `dns.zones`
   */
  public constructor(name: string, args: InCluster, opts?: pulumi.ComponentResourceOptions) {
    const cluster = clusterOf("GaleraDns", args);
    const plans = planZones(cluster.settings.dns);
    const zoneNames = plans.map((plan) => plan.name);
    const joined = joinCluster({ type: "GaleraDns", name }, cluster, opts);
    super("hybrid:dns:GaleraDns", name, { zoneNames }, joined);
    const backupKeys = orRefuse(() => requireZonesAndKeys(cluster));
    const dependsOn = dependenciesOfOperator(args);
    const { settings, auth: credentials, nodes } = cluster;
    const { dns } = settings;
    const addressOf = (node: string): pulumi.Output<string> => nodeAddress(nodes, node, this);

    // The database, and the name servers that answer from it.
    const namespace = createNamespace(name, dependsOn, this);
    const databaseOperator = installMariaDbOperator(name, args, this);
    const database = createGaleraDatabase(
      name,
      { settings, credentials, backupKeys, namespace, operator: databaseOperator },
      this,
    );
    const endpoints = dns.nameServers.map(({ node }) => ({ node, address: addressOf(node) }));
    const api = createNameServers(
      name,
      { settings, credentials, endpoints, namespace, dependsOn: database },
      this,
    );

    // The clients of the API write the records: of the settings, of routes, and of DNS-01 challenges.
    const placement = placementOf(settings);
    const apiKeyHash = openDigest(credentials.dnsApiKey);
    const operator = installChart(
      `${name}-powerdns-operator`,
      charts.powerDnsOperator,
      powerDnsOperatorValues(apiKeyHash, placement),
      { parent: this, dependsOn: [...api] },
    );
    const powerDnsVersion = dns.versions.powerDns;
    const zones = createZones(
      name,
      { plans, addressOf, powerDnsVersion, placement, settings, dependsOn: [operator, ...api] },
      this,
    );
    installChart(
      `${name}-external-dns`,
      charts.externalDns,
      externalDnsValues(dns.externalDns, zoneNames, apiKeyHash, placement),
      // ExternalDNS cannot create zones, only records.
      { parent: this, dependsOn: [...api, ...zones] },
    );
    createChallengeSolver(name, cluster, dependsOn, this);

    const signedZones = plans.filter(({ dnssec }) => dnssec).map((plan) => plan.name);
    this.nameServers = Object.fromEntries(
      dns.nameServers.map(({ host, node }) => [host, addressOf(node)]),
    );
    this.dsCommands = Object.fromEntries(signedZones.map((zone) => [zone, dsCommand(zone)]));
    this.backups = backupSummary(dns);
    const { outputs, backups } = compositionOf(settings);
    Object.assign(outputs, { nameServers: this.nameServers, dsCommands: this.dsCommands });
    backups["dns"] = this.backups;
    this.registerOutputs({
      nameServers: this.nameServers,
      dsCommands: this.dsCommands,
      backups: this.backups,
    });
  }
}

/** @returns the keys of the bucket, if backups are configured */
function requireZonesAndKeys(cluster: HybridCluster): BackupKeys | undefined {
  const { zones, backup } = cluster.settings.dns;
  requireSetting("dns.zones", zones[0], "GaleraDns");
  return backupKeysOf(cluster, backup);
}

/** @throws ResourceError of the component, if no node has the name */
function nodeAddress(
  nodes: readonly NodeSummary[],
  nodeName: string,
  component: pulumi.Resource,
): pulumi.Output<string> {
  const node = nodes.find(({ name }) => name === nodeName);
  if (node === undefined) {
    throw new pulumi.ResourceError(
      `dns.nameServers: expected the name of a node, got '${nodeName}'`,
      component,
    );
  }
  return node.address;
}

/** Creates the namespace with its network policies. */
function createNamespace(
  name: string,
  dependsOn: readonly pulumi.Resource[],
  parent: pulumi.Resource,
): k8s.core.v1.Namespace {
  const namespace = new k8s.core.v1.Namespace(
    name,
    {
      metadata: {
        name: dnsNamespace,
        labels: { "pod-security.kubernetes.io/enforce": "baseline" },
      },
    },
    { parent, dependsOn: [...dependsOn], protect: true },
  );
  for (const [policy, spec] of Object.entries(networkPolicies)) {
    new k8s.networking.v1.NetworkPolicy(
      `${name}-${policy}`,
      { metadata: { name: policy, namespace: dnsNamespace }, spec },
      { parent, dependsOn: [namespace] },
    );
  }
  return namespace;
}

/** Creates the webhook by which cert-manager solves DNS-01 challenges, and its copy of the API key. */
function createChallengeSolver(
  name: string,
  { settings, auth }: HybridCluster,
  dependsOn: readonly pulumi.Resource[],
  parent: pulumi.Resource,
): void {
  const apiKey = new k8s.core.v1.Secret(
    `${name}-challenge-key`,
    {
      metadata: { name: apiKeySecret.name, namespace: charts.pdnsWebhook.namespace },
      stringData: { [apiKeySecret.key]: auth.dnsApiKey },
    },
    { parent, dependsOn: [...dependsOn] },
  );
  const values = pdnsWebhookValues(placementOf(settings));
  installChart(`${name}-webhook`, charts.pdnsWebhook, values, {
    parent,
    dependsOn: [...dependsOn, apiKey],
  });
}
