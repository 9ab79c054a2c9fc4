import { charts } from "../catalog";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { type Dependencies, dependenciesOf } from "./run/dependencies";
import type { Settings } from "../config/sections/settings";
import type { DnsCredentials } from "./dns/credentials";
import { externalDnsValues, pdnsWebhookValues, powerDnsOperatorValues } from "./dns/chartValues";
import { backupSummary } from "./dns/databaseObjects";
import { type BackupKeys, createGaleraDatabase } from "./dns/galeraDatabase";
import { apiKeySecret, dnsNamespace } from "./dns/names";
import { dsCommand } from "./dns/nameServerConfiguration";
import { createNameServers } from "./dns/nameServers";
import { networkPolicies } from "./dns/networkPolicies";
import { createZones } from "./dns/zones";
import { planZones } from "../config/model/dns/plan";
import { placementOf } from "../config/model/nodes/placement";
import {
  backupKeysOf,
  type InCluster,
  joinCluster,
  requireSetting,
  type WithInputs,
} from "./services/inCluster";
import { installChart } from "./helm/charts";
import { openDigest } from "./workloads/configHash";

export interface GaleraDnsArgs extends Dependencies {
  /** A validated stack file with at least one zone. */
  readonly settings: Pick<Settings, "dns" | "nodes" | "network"> &
    Partial<Pick<Settings, "cluster" | "backup">>;
  readonly credentials: DnsCredentials;
  /** Required if the stack file configures backups. */
  readonly backupKeys?: BackupKeys | undefined;
  /** All nodes. Only the addresses of nodes with a name server are used, and they must be public. */
  readonly nodes: readonly { readonly name: string; readonly address: pulumi.Input<string> }[];
}

function argsOf({ cluster }: InCluster): GaleraDnsArgs {
  const { settings, auth: credentials, nodes } = cluster;
  requireSetting("dns.zones", settings.dns.zones[0], "GaleraDns");
  return { settings, credentials, nodes, backupKeys: backupKeysOf(cluster, settings.dns.backup) };
}

/** Authoritative DNS for the owner's zones. It answers as long as one name server runs. */
export class GaleraDns extends pulumi.ComponentResource {
  /** Public address of each name server by host name, for the glue records of the parent zones. */
  public readonly nameServers: Readonly<Record<string, pulumi.Output<string>>>;
  /** Command by signed zone that prints the DS records for its parent zone. */
  public readonly dsCommands: Readonly<Record<string, string>>;
  /** Backup target, or what is lost without backups. */
  public readonly backups: string;

  public constructor(
    name: string,
    inputs: WithInputs<GaleraDnsArgs> | InCluster,
    options?: pulumi.ComponentResourceOptions,
  ) {
    const [args, opts] = joinCluster(
      { type: "GaleraDns", name, expand: argsOf, section: ({ settings: { dns } }) => ({ dns }) },
      inputs,
      options,
    );
    const { settings, credentials, backupKeys, nodes } = args;
    const dependsOn = dependenciesOf(args);
    const { dns } = settings;
    const plans = planZones(dns);
    const zoneNames = plans.map((plan) => plan.name);
    super("hybrid:dns:GaleraDns", name, { zoneNames }, opts);
    const child = { parent: this };
    const placement = placementOf(settings);
    const addressOf = (node: string): pulumi.Output<string> => {
      const found = nodes.find((candidate) => candidate.name === node);
      if (found === undefined) {
        throw new pulumi.ResourceError(
          `dns.nameServers: expected the name of a node, got '${node}'`,
          this,
        );
      }
      return pulumi.output(found.address);
    };

    const namespace = new k8s.core.v1.Namespace(
      name,
      {
        metadata: {
          name: dnsNamespace,
          // Until an update has replaced them, the name servers of 0.3.0 need host ports.
          labels: { "pod-security.kubernetes.io/enforce": "privileged" },
        },
      },
      { ...child, dependsOn: [...dependsOn], protect: true },
    );
    for (const [policy, spec] of Object.entries(networkPolicies)) {
      new k8s.networking.v1.NetworkPolicy(
        `${name}-${policy}`,
        { metadata: { name: policy, namespace: dnsNamespace }, spec },
        { ...child, dependsOn: [namespace] },
      );
    }
    const database = createGaleraDatabase(
      name,
      { settings, credentials, backupKeys, namespace, dependsOn },
      this,
    );
    const endpoints = dns.nameServers.map(({ node }) => ({ node, address: addressOf(node) }));
    const api = createNameServers(
      name,
      { settings, credentials, endpoints, namespace, dependsOn: database },
      this,
    );
    const apiKeyHash = openDigest(credentials.dnsApiKey);
    const operator = installChart(
      `${name}-powerdns-operator`,
      charts.powerDnsOperator,
      powerDnsOperatorValues(apiKeyHash, placement),
      { ...child, dependsOn: [...api] },
    );
    const { powerDns: powerDnsVersion } = dns.versions;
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
      { ...child, dependsOn: [...api, ...zones] },
    );
    const challengeKey = new k8s.core.v1.Secret(
      `${name}-challenge-key`,
      {
        metadata: { name: apiKeySecret.name, namespace: charts.pdnsWebhook.namespace },
        stringData: { [apiKeySecret.key]: credentials.dnsApiKey },
      },
      { ...child, dependsOn: [...dependsOn] },
    );
    installChart(`${name}-webhook`, charts.pdnsWebhook, pdnsWebhookValues(placement), {
      ...child,
      dependsOn: [...dependsOn, challengeKey],
    });

    this.nameServers = Object.fromEntries(
      dns.nameServers.map(({ host, node }) => [host, addressOf(node)]),
    );
    this.dsCommands = Object.fromEntries(
      plans.filter(({ dnssec }) => dnssec).map((plan) => [plan.name, dsCommand(plan.name)]),
    );
    this.backups = backupSummary(dns);
    this.registerOutputs({
      nameServers: this.nameServers,
      dsCommands: this.dsCommands,
      backups: this.backups,
    });
  }
}
