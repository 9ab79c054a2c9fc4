import { createHash } from "node:crypto";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { Settings } from "../../config/sections/settings";
import { openDigest } from "../shared/workloads/configHash";
import type { DnsCredentials } from "./credentials";
import {
  apiKeySecret,
  apiName,
  apiPort,
  dnsNamespace,
  type NameServerRole,
  pdnsLabels,
} from "./names";
import { configMapName, configurationFiles, secretName } from "./nameServerConfiguration";
import { nameServerServiceSpec, nameServerSpec, type PublicEndpoint } from "./nameServerDeployment";
import { secretConfiguration, secretFileName } from "./powerdns/configuration";

export interface NameServersArgs {
  readonly settings: Pick<Settings, "dns" | "network"> &
    Partial<Pick<Settings, "cluster" | "nodes">>;
  readonly credentials: DnsCredentials;
  /** One for each name server. */
  readonly endpoints: readonly PublicEndpoint[];
  readonly namespace: pulumi.Resource;
  /** The database with its tables and accounts. PowerDNS does not start without it. */
  readonly dependsOn: readonly pulumi.Resource[];
}

/**
 * Creates the PowerDNS API server, which writes the zones, and a read-only name server for each endpoint.
 *
 * @returns dependencies of API clients
 */
export function createNameServers(
  name: string,
  { settings, credentials, endpoints, namespace, dependsOn }: NameServersArgs,
  parent: pulumi.Resource,
): readonly pulumi.Resource[] {
  const child = { parent, dependsOn: [namespace] };
  const { databasePasswords, dnsApiKey } = credentials;
  const secrets: Readonly<Record<NameServerRole, pulumi.Output<string>>> = {
    api: pulumi
      .all([databasePasswords["pdns-writer"], dnsApiKey])
      .apply(([password, apiKey]) => secretConfiguration(password, apiKey)),
    server: databasePasswords["pdns-reader"].apply((password) => secretConfiguration(password)),
  };
  const createConfiguration = (
    role: NameServerRole,
  ): { readonly hash: pulumi.Output<string>; readonly objects: readonly pulumi.Resource[] } => {
    const files = configurationFiles(role, settings);
    const configMap = new k8s.core.v1.ConfigMap(
      `${name}-pdns-${role}`,
      { metadata: { name: configMapName(role), namespace: dnsNamespace }, data: files },
      child,
    );
    const secret = new k8s.core.v1.Secret(
      `${name}-pdns-${role}`,
      {
        metadata: { name: secretName(role), namespace: dnsNamespace },
        stringData: { [secretFileName]: secrets[role] },
      },
      child,
    );
    const digest = createHash("sha256").update(JSON.stringify(files)).digest("hex").slice(0, 16);
    // PowerDNS reads both only at its start, so a change of the hash restarts it.
    const hash = openDigest(secrets[role]).apply((secretDigest) => `${digest}-${secretDigest}`);
    return { hash, objects: [configMap, secret] };
  };

  const apiConfiguration = createConfiguration("api");
  const apiServer = new k8s.apps.v1.Deployment(
    `${name}-${apiName}`,
    {
      metadata: { name: apiName, namespace: dnsNamespace },
      spec: nameServerSpec(settings, apiConfiguration.hash),
    },
    { parent, dependsOn: [...apiConfiguration.objects, ...dependsOn] },
  );
  const service = new k8s.core.v1.Service(
    `${name}-${apiName}`,
    {
      metadata: { name: apiName, namespace: dnsNamespace },
      spec: {
        selector: pdnsLabels("api"),
        ports: [{ name: "api", port: apiPort, targetPort: apiPort }],
      },
    },
    { parent, dependsOn: [apiServer] },
  );
  // For the API clients in this namespace.
  const apiKey = new k8s.core.v1.Secret(
    `${name}-${apiKeySecret.name}`,
    {
      metadata: { name: apiKeySecret.name, namespace: dnsNamespace },
      stringData: { [apiKeySecret.key]: dnsApiKey },
    },
    child,
  );

  const serverConfiguration = createConfiguration("server");
  // A disruption budget does not limit rollouts, so each server is updated after the one before it.
  let previous: readonly pulumi.Resource[] = [];
  for (const endpoint of endpoints) {
    const metadata = { name: `pdns-${endpoint.node}`, namespace: dnsNamespace };
    const address = new k8s.core.v1.Service(
      `${name}-${metadata.name}`,
      {
        metadata: {
          ...metadata,
          // The name of a Service has the same limit as that of a node.
          ...(metadata.name.length > 63 && { name: endpoint.node }),
          // It precedes its pod, so that a server answers as soon as its rollout ends.
          annotations: { "pulumi.com/skipAwait": "true" },
        },
        spec: nameServerServiceSpec(endpoint),
      },
      child,
    );
    previous = [
      new k8s.apps.v1.Deployment(
        `${name}-${metadata.name}`,
        { metadata, spec: nameServerSpec(settings, serverConfiguration.hash, endpoint) },
        { parent, dependsOn: [...serverConfiguration.objects, address, ...dependsOn, ...previous] },
      ),
    ];
  }
  new k8s.policy.v1.PodDisruptionBudget(
    `${name}-pdns-servers`,
    {
      metadata: { name: "pdns-servers", namespace: dnsNamespace },
      // Covers the Deployments of all name servers: only one of their pods may be evicted at a time.
      spec: { maxUnavailable: 1, selector: { matchLabels: pdnsLabels("server") } },
    },
    child,
  );
  return [apiServer, service, apiKey];
}
