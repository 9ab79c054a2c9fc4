import { galeraLocalAddress } from "../../../../components/galeraDns/names";
import { stranger } from "../daemons/mesh/network";
import type { Example, ExampleName } from "./example";
import type { Flow } from "./flow";

/* Flows that no rendered object states, because the vendors' programs have them built in. */

/** By kind, the workloads that call the addresses in an object. */
export const readers: Readonly<Record<string, RegExp>> = {
  ClusterIssuer: /^cert-manager\/cert-manager-webhook-pdns$/,
  ClusterSecretStore: /^external-secrets\/external-secrets$/,
  ObjectStore: /^databases\/(?!archive$|retention$)/,
  GitRepository: /source-controller$/,
  Composition: /^tenant-.*\/app$/,
};

/** Clients, servers, and TCP ports. */
type Row = readonly [Flow["from"], Flow["to"], ...number[]];

const galera = /^dns\/galera$/;
const vault = /^vault\/openbao$/;
const postgres = /^databases\/postgres$/;
const alerting = /^monitoring\/(prometheus-hybrid|watcher)$/;
const kourier = /kourier-gateway$/;
const revisions = /^(blog|element|litellm|searxng|mcpo)\/.*-server$|^tenant-.*\/app$/;

const ofBoth: readonly Row[] = [
  ["nodes", /cert-manager-webhook$|external-secrets-webhook$|metrics-server$/, 10250],
  ["nodes", /^cnpg-system\/cloudnative-pg$/, 9443],
  [/^cnpg-system\/cloudnative-pg$/, /^databases\/(?!archive$|retention$)|^tenant-.*\/app$/, 8000],
  [/^cnpg-system\/cloudnative-pg$/, /barman-cloud$/, 9090],
  [postgres, postgres, 5432, 8000],
];

const rows: Partial<Record<ExampleName, readonly Row[]>> = {
  hybrid: [
    ...ofBoth,
    [galera, galera, 3306, 4444, 4567, 4568, 5555],
    [/^mariadb-operator\/mariadb-operator$/, galera, 3306, 5555, 5566],
    [/^dns\/(sqljob|galera-backup)$/, galera, 3306],
    [/^dns\/pdns-vps/, galeraLocalAddress("10.96.0.0/12"), 3306],
    [vault, vault, 8200, 8201],
    [/^vault\/vault-/, vault, 8200],
    [/^login-system\/authentik-(server|worker)$/, postgres, 5432],
    [/^harbor\/harbor-(nginx|jobservice)$/, /^harbor\/harbor-(core|portal)$/, 8080],
    [/^harbor\/harbor-(core|jobservice)$/, /^harbor\/harbor-registry$/, 5000, 8080],
    [/^harbor\/harbor-(core|jobservice|registry)$/, /^harbor\/harbor-redis$/, 6379],
    [/^flux-system\//, /source-controller$/, 9090],
    [alerting, alerting, 9090, 9093],
    // A port of a monitor.
    [/^monitoring\/prometheus-hybrid$/, /^gitea\/gitea$/, 3000],
    [/^inference\//, stranger.address, 443],
    ["nodes", /webhook-pdns$/, 8443],
    ["nodes", /mariadb-operator-webhook$/, 9443],
  ],
  home: [
    ...ofBoth,
    ["nodes", /^knative-.*webhook$|^gatekeeper-system\/.*controller/, 8443],
    ["nodes", /^crossplane-system\/crossplane$/, 9443],
    [/kourier-gateway$|\/activator$/, revisions, 8012, 8013],
    [/\/autoscaler$/, revisions, 9090],
    [kourier, /\/activator$/, 8012],
    [kourier, /net-kourier-controller$/, 18000],
    [/net-kourier-controller$/, kourier, 8090, 8081],
    [/\/activator$/, /\/autoscaler$/, 8080],
    [/^knative-serving\/controller$/, stranger.address, 443],
    [/^knative-eventing\//, /mt-broker-(ingress|filter)$|imc-dispatcher$/, 8080],
    [/hubble-ui$/, "hubble-relay", 80],
  ],
};

export const builtIn = "built into the vendors' programs";

export function knownFlows({ name }: Example): readonly Flow[] {
  const tcp = (rows[name] ?? []).flatMap(([from, to, ...ports]) =>
    ports.map((port) => ({ kind: builtIn, from, to, port })),
  );
  const vpn: Flow = {
    kind: builtIn,
    from: /^qbittorrent\/qbittorrent$/,
    to: stranger.address,
    port: 51820,
    protocol: "UDP",
  };
  return name === "hybrid" ? [...tcp, vpn] : tcp;
}
