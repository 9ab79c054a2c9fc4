import { galeraLocalAddress } from "../../../components/dns/names";
import { stranger } from "../daemons/mesh/network";
import type { Example, ExampleName } from "./example";
import type { Flow } from "./flow";

/* Flows that no rendered object states, because the vendors' programs have them built in. */

/** By kind, the workloads that call the addresses in an object. */
export const readers: Readonly<Record<string, RegExp>> = {
  ClusterIssuer: /^cert-manager\/cert-manager-webhook-pdns$/,
  ClusterSecretStore: /^external-secrets\/external-secrets$/,
  ObjectStore: /^databases\//,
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
  ["nodes", /cert-manager-webhook$|external-secrets-webhook$|metrics-server$/, 10_250],
  ["nodes", /^cnpg-system\/cloudnative-pg$/, 9_443],
  [/^cnpg-system\/cloudnative-pg$/, /^databases\/|^tenant-.*\/app$/, 8_000],
  [/^cnpg-system\/cloudnative-pg$/, /barman-cloud$/, 9_090],
  [postgres, postgres, 5_432, 8_000],
];

const rows: Partial<Record<ExampleName, readonly Row[]>> = {
  hybrid: [
    ...ofBoth,
    [galera, galera, 3_306, 4_444, 4_567, 4_568, 5_555],
    [/^mariadb-operator\/mariadb-operator$/, galera, 3_306, 5_555, 5_566],
    [/^dns\/(sqljob|galera-backup)$/, galera, 3_306],
    [/^dns\/pdns-vps/, galeraLocalAddress("10.96.0.0/12"), 3_306],
    [vault, vault, 8_200, 8_201],
    [/^vault\/vault-/, vault, 8_200],
    [/^login-system\/authentik-(server|worker)$/, postgres, 5_432],
    [/^harbor\/harbor-(nginx|jobservice)$/, /^harbor\/harbor-(core|portal)$/, 8_080],
    [/^harbor\/harbor-(core|jobservice)$/, /^harbor\/harbor-registry$/, 5_000, 8_080],
    [/^harbor\/harbor-(core|jobservice|registry)$/, /^harbor\/harbor-redis$/, 6_379],
    [/^flux-system\//, /source-controller$/, 9_090],
    [alerting, alerting, 9_090, 9_093],
    // A port of a monitor.
    [/^monitoring\/prometheus-hybrid$/, /^gitea\/gitea$/, 3_000],
    [/^inference\//, stranger.address, 443],
    ["nodes", /webhook-pdns$/, 8_443],
    ["nodes", /mariadb-operator-webhook$/, 9_443],
  ],
  home: [
    ...ofBoth,
    ["nodes", /^knative-.*webhook$|^gatekeeper-system\/.*controller/, 8_443],
    ["nodes", /^crossplane-system\/crossplane$/, 9_443],
    [/kourier-gateway$|\/activator$/, revisions, 8_012, 8_013],
    [/\/autoscaler$/, revisions, 9_090],
    [kourier, /\/activator$/, 8_012],
    [kourier, /net-kourier-controller$/, 18_000],
    [/net-kourier-controller$/, kourier, 8_090, 8_081],
    [/\/activator$/, /\/autoscaler$/, 8_080],
    [/^knative-serving\/controller$/, stranger.address, 443],
    [/^knative-eventing\//, /mt-broker-(ingress|filter)$|imc-dispatcher$/, 8_080],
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
    port: 51_820,
    protocol: "UDP",
  };
  return name === "hybrid" ? [...tcp, vpn] : tcp;
}
