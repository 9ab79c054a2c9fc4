import * as pulumi from "@pulumi/pulumi";
import { defaultVersions } from "../../catalog/images";
import { charts } from "../../catalog";
import { livenessCommand } from "../../components/galeraDns/galera/liveness";
import { networkPolicies } from "../../components/galeraDns/networkPolicies";
import type { Recorded } from "../support/record";
import { prodNodes, settings, vpsNode } from "../support/settings";
import { opened, recordDns } from "./dns/recordedDns";
import { named, dependencyNames, releases } from "./platform/recordings";

const operatorImage = `ghcr.io/mariadb-operator/mariadb-operator:${charts.mariaDbOperator.version}`;

let recording: readonly Recorded[] = [];
beforeAll(async () => {
  recording = await recordDns();
});

const ofKind = (kind: string, from = recording): readonly Recorded[] =>
  from.filter(({ type }) => type.endsWith(`:${kind}`));
const only = (kind: string, from = recording): Recorded => {
  const [found, ...others] = ofKind(kind, from);
  if (found === undefined || others.length > 0) throw new Error(`expected one ${kind}`);
  return found;
};
const specOf = ({ inputs }: Recorded): Record<string, unknown> =>
  opened(inputs["spec"]) as Record<string, unknown>;
const nameOf = ({ inputs }: Recorded): string =>
  (inputs["metadata"] as { readonly name: string }).name;

/** Pod labels of each Deployment. */
const deploymentLabels = (): readonly object[] =>
  ofKind("Deployment").map(({ inputs }) => {
    const { template } = inputs["spec"] as { template: { metadata: { labels: object } } };
    return template.metadata.labels;
  });

/** Names of all direct and indirect dependencies. */
const dependenciesOf = (name: string, from = recording): ReadonlySet<string> =>
  dependencyNames(from, name);

describe("GaleraDns", () => {
  it("is the parent of its resources and has only the zone names as inputs", () => {
    const [component, ...others] = recording.filter(({ name }) => name !== "earlier");
    expect(component).toMatchObject({ type: "hybrid:dns:GaleraDns", name: "dns" });
    expect(component?.inputs).toEqual({ zoneNames: ["example.org"] });
    expect(others.map(({ parent }) => parent)).toEqual(others.map(() => "dns"));
  });

  it("creates every resource after the cluster", () => {
    for (const { name } of recording.filter(({ custom }) => custom)) {
      expect(dependenciesOf(name)).toContain("earlier");
    }
  });

  it("creates objects only in the namespaces dns and cert-manager", () => {
    const namespaces = recording
      .map(({ inputs }) => (inputs["metadata"] as { namespace?: string } | undefined)?.namespace)
      .filter((namespace) => namespace !== undefined);
    // cert-manager reads the API key for DNS-01 challenges from its own namespace.
    expect(new Set(namespaces)).toEqual(new Set(["dns", "cert-manager"]));
  });

  it("allows no access to the node in its namespace", () => {
    expect(named(recording, "dns", "kubernetes:core/v1:Namespace")).toMatchObject({
      inputs: {
        metadata: {
          name: "dns",
          labels: { "pod-security.kubernetes.io/enforce": "baseline" },
        },
      },
      opts: { protect: true },
    });
  });
});

describe("custom resources", () => {
  it.each([
    ["k8s.mariadb.com", ["dns-mariadb-operator", "dns-mariadb-operator-crds"]],
    ["dns.cav.enablers.ob", ["dns-powerdns-operator", "dns-pdns-api"]],
  ])("of %s depend on their operator, so they are deleted before it", (group, operator) => {
    const resources = recording.filter(({ type }) => type.startsWith(`kubernetes:${group}/`));
    expect(resources).not.toHaveLength(0);
    for (const { name } of resources) {
      expect([...dependenciesOf(name)]).toEqual(expect.arrayContaining(operator));
    }
  });

  it("are created in the order database, tables, API server, zone, record, ExternalDNS", () => {
    const order = [
      "dns-galera",
      "dns-powerdns-database",
      "dns-pdns-schema-sqljob",
      "dns-pdns-api",
      "dns-powerdns-operator",
      "dns-example.org",
      "dns-ns1.example.org.A",
      "dns-external-dns",
    ];
    for (const [index, name] of order.entries()) {
      expect([...dependenciesOf(name)]).toEqual(expect.arrayContaining(order.slice(0, index)));
    }
    expect(dependenciesOf("dns-pdns-reader-grant")).toContain("dns-pdns-reader-user");
    expect(dependenciesOf("dns-pdns-talos-vps-cp-0")).toContain("dns-pdns-reader-grant");
  });

  it.each([
    ["MariaDB", "condition=GaleraConfigured"],
    ["Database", "condition=Ready"],
    ["SqlJob", "condition=Complete"],
    ["ClusterZone", "condition=Available"],
  ])("of kind %s are awaited until %s", (kind, awaited) => {
    expect(only(kind).inputs["metadata"]).toMatchObject({
      annotations: { "pulumi.com/waitFor": awaited },
    });
  });

  it.each<[string, Parameters<typeof recordDns>[0]]>([
    ["version", { dns: { versions: { mariaDb: `${defaultVersions.mariaDb}1` } } }],
    ["memory", { dns: { databaseMemoryMiB: 1_024 } }],
    ["configuration", { dns: { galera: { gcacheMiB: 512 } } }],
  ])(
    "update the name servers only after every Galera node has the changed %s of MariaDB",
    async (_what, overrides) => {
      const hashOf = (resources: readonly Recorded[]): string => {
        const { podMetadata } = specOf(only("MariaDB", resources)) as {
          podMetadata: { annotations: Record<string, string> };
        };
        return podMetadata.annotations["hybrid.cluster/config-hash"] ?? "";
      };
      const changed = await recordDns(overrides);
      expect(hashOf(changed)).not.toBe(hashOf(recording));
      for (const resources of [recording, changed]) {
        const rollout = only("StatefulSetPatch", resources);
        const { annotations } = rollout.inputs["metadata"] as { annotations: object };
        expect(annotations).toMatchObject({
          "pulumi.com/waitFor": JSON.stringify([
            `jsonpath={.spec.template.metadata.annotations['hybrid.cluster/config-hash']}=${hashOf(resources)}`,
            "jsonpath={.status.updatedReplicas}=3",
            "jsonpath={.status.readyReplicas}=3",
          ]),
        });
        expect(rollout.dependsOn).toEqual(["dns-galera"]);
        for (const { name } of ofKind("Deployment", resources)) {
          expect(dependenciesOf(name, resources)).toContain(rollout.name);
        }
      }
    },
  );

  it("of kind ClusterRRset are awaited until their sync status is Succeeded", () => {
    const records = ofKind("ClusterRRset");
    expect(records).not.toEqual([]);
    for (const { inputs } of records) {
      expect(inputs["metadata"]).toMatchObject({
        annotations: { "pulumi.com/waitFor": "jsonpath={.status.syncStatus}=Succeeded" },
      });
    }
  });

  it("with data are protected from deletion", () => {
    expect(only("MariaDB").opts.protect).toBe(true);
    expect(only("Database").opts.protect).toBe(true);
    expect(specOf(only("Database"))).toMatchObject({ cleanupPolicy: "Skip" });
    expect(only("ClusterZone").opts).toMatchObject({ protect: true, retainOnDelete: true });
    const crds = releases(recording).get("mariadb-operator-crds");
    expect(crds?.opts).toMatchObject({ protect: true, retainOnDelete: true });
    for (const { opts } of releases(recording).values()) expect(opts.protect).toBe(true);
  });

  it("of kind SqlJob are replaced when the schema changes", () => {
    expect(only("SqlJob").opts).toMatchObject({
      replaceOnChanges: ["spec"],
      deleteBeforeReplace: true,
    });
  });
});

describe("MariaDB object", () => {
  const spec = (): Record<string, unknown> => specOf(only("MariaDB"));

  it("places three Galera nodes on two VPS and one home worker", () => {
    expect(spec()).toMatchObject({
      replicas: 3,
      affinity: {
        antiAffinityEnabled: true,
        nodeAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: {
            nodeSelectorTerms: [
              {
                matchExpressions: [
                  {
                    key: "kubernetes.io/hostname",
                    operator: "In",
                    values: ["talos-vps-cp-0", "talos-vps-cp-1", "talos-pve-worker-0"],
                  },
                ],
              },
            ],
          },
          preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100 }],
        },
      },
    });
    // It would replace the anti-affinity of the operator.
    expect(spec()["affinity"]).not.toHaveProperty("podAntiAffinity");
  });

  it("shares its anti-affinity label with no other pod or release", () => {
    for (const labels of deploymentLabels()) {
      expect(labels).not.toHaveProperty(["app.kubernetes.io/instance"], "galera");
    }
    expect([...releases(recording).keys()]).not.toContain("galera");
  });

  it.each<[string, object]>([
    [
      "local volumes that are retained",
      {
        storage: {
          storageClassName: "local-path",
          pvcRetentionPolicy: { whenDeleted: "Retain", whenScaled: "Retain" },
        },
      },
    ],
    ["one volume for each Galera node", { galera: { config: { reuseStorageVolume: true } } }],
    [
      "a disruption budget of one unavailable Galera node",
      { podDisruptionBudget: { maxUnavailable: 1 } },
    ],
    [
      "probe timeouts of five seconds",
      {
        livenessProbe: { timeoutSeconds: 5 },
        readinessProbe: { timeoutSeconds: 5 },
        startupProbe: { timeoutSeconds: 5 },
      },
    ],
    [
      "custom liveness and startup probes",
      {
        replication: { enabled: false, standaloneProbes: true },
        startupProbe: { httpGet: { path: "/liveness", port: 5566 } },
        livenessProbe: { exec: { command: livenessCommand } },
      },
    ],
    [
      "automatic recovery that starts with one Galera node",
      {
        galera: { recovery: { enabled: true, minClusterSize: 1, clusterBootstrapTimeout: "45m" } },
      },
    ],
    ["TLS disabled", { tls: { enabled: false } }],
    ["metrics disabled", { metrics: { enabled: false } }],
    [
      "agent and init container images of the operator's release",
      {
        galera: {
          agent: { image: operatorImage },
          initContainer: { image: operatorImage },
        },
        updateStrategy: { autoUpdateDataPlane: false },
      },
    ],
    [
      "its root password in a Secret",
      { rootPasswordSecretKeyRef: { name: "galera-root", key: "password" } },
    ],
    [
      "the MariaDB release of the stack file",
      { image: `docker.io/library/mariadb:${settings().dns.versions.mariaDb}` },
    ],
  ])("has %s", (_what, part) => {
    expect(spec()).toMatchObject(part);
  });

  it("sets a memory limit for every container, including those of jobs", () => {
    const { galera, resources } = spec() as {
      resources: object;
      galera: Record<"initContainer" | "agent" | "initJob", { resources: object }> & {
        recovery: { job: { resources: object } };
      };
    };
    const all = [
      resources,
      ...[galera.initContainer, galera.agent, galera.initJob].map((part) => part.resources),
      galera.recovery.job.resources,
      specOf(only("SqlJob"))["resources"],
    ];
    for (const resource of all) {
      expect(resource).toMatchObject({
        limits: { memory: expect.stringMatching(/^\d+Mi$/) as string },
      });
    }
  });

  it("sets no Galera provider option that the operator sets", () => {
    const { galera } = spec() as { galera: { providerOptions: Record<string, unknown> } };
    expect(galera.providerOptions).not.toHaveProperty(["ist.recv_addr"]);
    for (const value of Object.values(galera.providerOptions)) expect(typeof value).toBe("string");
  });

  it("tolerates unreachable nodes without eviction", () => {
    expect(spec()["tolerations"]).toEqual(
      ["not-ready", "unreachable"].map((state) => ({
        key: `node.kubernetes.io/${state}`,
        operator: "Exists",
        effect: "NoExecute",
      })),
    );
  });

  it("has a node-local Service with a static address that includes unready pods", () => {
    expect(specOf(named(recording, "dns-galera-local"))).toEqual({
      clusterIP: "10.96.0.11",
      selector: { "app.kubernetes.io/name": "mariadb", "app.kubernetes.io/instance": "galera" },
      ports: [{ name: "mariadb", port: 3306, targetPort: 3306 }],
      internalTrafficPolicy: "Local",
      publishNotReadyAddresses: true,
    });
  });

  it("has one account with write access and one with read access", () => {
    const privileges = ofKind("Grant").map((grant) => [
      nameOf(grant),
      specOf(grant)["privileges"],
      specOf(grant)["database"],
    ]);
    expect(privileges).toEqual([
      ["pdns-writer", ["SELECT", "INSERT", "UPDATE", "DELETE"], "powerdns"],
      ["pdns-reader", ["SELECT"], "powerdns"],
    ]);
  });
});

describe("PowerDNS Deployments", () => {
  const pod = (name: string): Record<string, unknown> => {
    const { template } = specOf(named(recording, name, "kubernetes:apps/v1:Deployment")) as {
      template: { spec: Record<string, unknown> };
    };
    return template.spec;
  };
  const container = (name: string): Record<string, unknown> =>
    (pod(name)["containers"] as Record<string, unknown>[])[0] ?? {};

  it("open port 53 only on the public address of their VPS", () => {
    const servers = ofKind("Deployment").filter(({ name }) => name !== "dns-pdns-api");
    expect(servers.map(({ name }) => name)).toEqual([
      "dns-pdns-talos-vps-cp-0",
      "dns-pdns-talos-vps-cp-1",
    ]);
    for (const [index, { name }] of servers.entries()) {
      expect(pod(name)).toMatchObject({
        nodeSelector: { "kubernetes.io/hostname": `talos-vps-cp-${index}` },
      });
      expect(container(name)["ports"]).toEqual(
        ["UDP", "TCP"].map((protocol) => ({
          name: `dns-${protocol.toLowerCase()}`,
          containerPort: 5353,
          protocol,
        })),
      );
      expect(pod(name)).not.toHaveProperty("hostNetwork");
      const service = named(recording, name, "kubernetes:core/v1:Service");
      expect(service.inputs).toMatchObject({
        metadata: { annotations: { "pulumi.com/skipAwait": "true" } },
        spec: {
          selector: { "hybrid.cluster/node": `talos-vps-cp-${index}` },
          externalIPs: [`192.0.2.${index + 1}`],
          ports: ["UDP", "TCP"].map((protocol) => ({ protocol, port: 53, targetPort: 5353 })),
          publishNotReadyAddresses: true,
        },
      });
    }
  });

  it("end the rollout of a name server only after its Service has the address and the new pod", () => {
    for (const node of ["talos-vps-cp-0", "talos-vps-cp-1"]) {
      const deployment = named(recording, `dns-pdns-${node}`, "kubernetes:apps/v1:Deployment");
      expect(specOf(deployment)).toMatchObject({
        replicas: 1,
        strategy: { type: "Recreate" },
        minReadySeconds: 5,
      });
      expect(deployment.dependsOn).toContain(`dns-pdns-${node}`);
    }
  });

  it("update one name server after the other", () => {
    expect(
      named(recording, "dns-pdns-talos-vps-cp-1", "kubernetes:apps/v1:Deployment").dependsOn,
    ).toContain("dns-pdns-talos-vps-cp-0");
  });

  it("add only the capability NET_BIND_SERVICE and do not run as root", () => {
    for (const { name } of ofKind("Deployment")) {
      expect(container(name)["securityContext"]).toEqual({
        allowPrivilegeEscalation: false,
        readOnlyRootFilesystem: true,
        capabilities: { drop: ["ALL"], add: ["NET_BIND_SERVICE"] },
      });
      expect(pod(name)).toMatchObject({ securityContext: { runAsUser: 953, runAsNonRoot: true } });
    }
  });

  it("replace the entrypoint of the image, which enables the API for every client", () => {
    for (const { name } of ofKind("Deployment")) {
      expect(container(name)["command"]).toEqual([
        "/usr/local/sbin/pdns_server",
        "--config-dir=/etc/pdns",
      ]);
      expect(container(name)).not.toHaveProperty("env");
    }
  });

  it("connect name servers to the local Galera node and the API server to the primary", () => {
    const configuration = (role: string): string => {
      const { data } = named(recording, `dns-pdns-${role}`, "kubernetes:core/v1:ConfigMap")
        .inputs as { data: Record<string, string> };
      return data["pdns.conf"] ?? "";
    };
    expect(configuration("server")).toContain("gmysql-host=10.96.0.11\n");
    expect(configuration("server")).toContain("gmysql-user=pdns-reader\n");
    expect(configuration("server")).toContain("api=no\n");
    expect(configuration("api")).toContain("gmysql-host=galera-primary.dns.svc.cluster.local\n");
    expect(configuration("api")).toContain(
      "default-soa-content=ns1.example.org. hostmaster.@ 0 10800 3600 604800 300\n",
    );
    for (const role of ["api", "server"]) {
      expect(configuration(role)).toContain("disable-axfr=yes\n");
      expect(configuration(role)).not.toMatch(/^(gmysql-password|api-key)=/m);
    }
  });

  it("restart only the pods whose configuration changes", async () => {
    const hashes = async (overrides: Parameters<typeof recordDns>[0]) =>
      ofKind("Deployment", await recordDns(overrides)).map((deployment) => {
        const { template } = specOf(deployment) as {
          template: { metadata: { annotations: Record<string, string> } };
        };
        return template.metadata.annotations["hybrid.cluster/config-hash"];
      });
    const original = await hashes({});
    expect(await hashes({})).toEqual(original);
    const changed = await hashes({ network: { serviceCidr: "10.112.0.0/16" } });
    expect(changed.map((hash, index) => hash === original[index])).toEqual([true, false, false]);
  });
});

test("a new API key restarts only its clients and the API server", async () => {
  const workloads = async (apiKey?: string): Promise<ReadonlyMap<string, string>> => {
    const resources = await recordDns({}, apiKey);
    return new Map(
      [...ofKind("Deployment", resources), ...ofKind("Release", resources)].map(
        ({ name, inputs }) => [name, JSON.stringify(opened(inputs))],
      ),
    );
  };
  const [original, updated] = [await workloads(), await workloads("another-key")];
  const changed = [...original.keys()].filter((name) => original.get(name) !== updated.get(name));
  expect(changed.sort()).toEqual(["dns-external-dns", "dns-pdns-api", "dns-powerdns-operator"]);
});

describe("credentials", () => {
  it("exist only in Secrets and are marked as secret", () => {
    const secrets = ofKind("Secret");
    expect(secrets).not.toEqual([]);
    for (const { inputs } of secrets) {
      expect(pulumi.runtime.isRpcSecret(inputs["stringData"])).toBe(true);
    }
    const others = recording.filter(({ type }) => !type.endsWith(":Secret"));
    expect(JSON.stringify(others.map(({ inputs }) => opened(inputs)))).not.toContain(
      "confidential",
    );
  });

  it("are in the Secrets of their users only", () => {
    const content = Object.fromEntries(
      ofKind("Secret").map(({ name, inputs }) => [name, opened(inputs["stringData"])]),
    );
    expect(content).toEqual({
      "dns-root": { password: "confidential-root" },
      "dns-pdns-writer": { password: "confidential-pdns-writer" },
      "dns-pdns-reader": { password: "confidential-pdns-reader" },
      "dns-pdns-api": {
        "secret.conf": "gmysql-password=confidential-pdns-writer\napi-key=confidential-api-key\n",
      },
      "dns-pdns-server": { "secret.conf": "gmysql-password=confidential-pdns-reader\n" },
      "dns-pdns-api-key": { PDNS_API_KEY: "confidential-api-key" },
      "dns-challenge-key": { PDNS_API_KEY: "confidential-api-key" },
    });
  });
});

describe("zones", () => {
  it("are native and keep the order of the name servers", () => {
    expect(nameOf(only("ClusterZone"))).toBe("example.org");
    expect(specOf(only("ClusterZone"))).toEqual({
      kind: "Native",
      nameservers: ["ns1.example.org", "ns2.example.org"],
      soa_edit_api: "DEFAULT",
    });
  });

  it("contain the addresses of their name servers and the static records", () => {
    const records = ofKind("ClusterRRset").map((recorded) => {
      const spec = specOf(recorded);
      return [spec["name"], spec["type"], spec["records"]];
    });
    expect(records).toEqual([
      ["ns1.example.org.", "A", ["192.0.2.1"]],
      ["ns2.example.org.", "A", ["192.0.2.2"]],
      ["_dmarc.example.org.", "TXT", ['"v=DMARC1; p=reject"']],
      ["example.org.", "CAA", ['0 iodef "mailto:ops@example.org"', '0 issue "letsencrypt.org"']],
      ["example.org.", "MX", ["10 mail.example.net."]],
      ["example.org.", "TXT", ['"v=spf1 mx -all"']],
    ]);
  });

  it("are signed by a job only if the stack file enables DNSSEC", async () => {
    expect(ofKind("Job")).toEqual([]);
    const zones = [{ name: "a.example", dnssec: true }, { name: "b.example" }];
    const signed = await recordDns({ dns: { zones } });
    expect(ofKind("Job", signed).map(nameOf)).toEqual(["sign-a.example"]);
    expect(dependenciesOf("dns-a.example-signing", signed)).toContain("dns-a.example");
    const long = [{ name: `${"a".repeat(60)}.example`, dnssec: true }];
    const [name = ""] = ofKind("Job", await recordDns({ dns: { zones: long } })).map(nameOf);
    // Label values are limited to 63 characters.
    expect(name).toMatch(/^sign-[a-z0-9.-]{1,58}$/);
    expect(JSON.stringify(only("Job", signed).inputs)).toContain(
      "http://pdns-api.dns.svc.cluster.local:8081/api/v1/servers/localhost/zones/a.example.",
    );
  });
});

test("backups exist only if the stack file configures a bucket", async () => {
  expect(ofKind("CronJob")).toEqual([]);
  const backup = { bucket: "backups", endpoint: "https://s3.example.org" };
  const resources = await recordDns({ dns: { backup } });
  expect(ofKind("PhysicalBackup", resources)).toEqual([]);
  expect(specOf(only("CronJob", resources))).toMatchObject({
    schedule: "17 3 * * *",
    jobTemplate: {
      spec: {
        template: {
          metadata: { labels: { "hybrid.cluster/database-client": "true" } },
          spec: { initContainers: [{ name: "save" }, { name: "seal" }] },
        },
      },
    },
  });
  expect(JSON.stringify(only("CronJob", resources).inputs)).toContain("store:backups/galera");
  expect(opened(named(resources, "dns-backup").inputs["stringData"])).toEqual({
    "access-key-id": "confidential-id",
    "secret-access-key": "confidential-key",
  });
  expect(opened(named(resources, "dns-backup-recipient").inputs["stringData"])).toEqual({
    recipient: expect.stringMatching(/^age1\w{58}$/) as string,
  });
  expect(JSON.stringify(resources.map(({ inputs }) => inputs))).not.toContain("AGE-SECRET-KEY");
});

describe("network policies", () => {
  it("deny all other ingress to the namespace", () => {
    expect(networkPolicies["deny-ingress"]).toEqual({ podSelector: {}, policyTypes: ["Ingress"] });
    expect(ofKind("NetworkPolicy").map(nameOf).sort()).toEqual([
      "deny-ingress",
      "galera",
      "pdns-api",
      "pdns-servers",
    ]);
  });

  const rulesOf = (name: string) =>
    (networkPolicies[name]?.ingress ?? []) as readonly {
      readonly from?: readonly object[];
      readonly ports: readonly { readonly protocol: string; readonly port: number }[];
    }[];

  it("allow every address to reach only the DNS port of the name servers", () => {
    const open = Object.keys(networkPolicies).flatMap((name) =>
      rulesOf(name)
        .filter(({ from }) => from === undefined)
        .map(({ ports }) => [name, ports]),
    );
    expect(open).toEqual([
      [
        "pdns-servers",
        [
          { protocol: "UDP", port: 5353 },
          { protocol: "TCP", port: 5353 },
        ],
      ],
    ]);
  });

  it("allow only the operator, ExternalDNS, the webhook and signing jobs to reach the API", () => {
    const [rule, ...others] = rulesOf("pdns-api");
    expect(others).toEqual([]);
    expect(rule?.ports.map(({ port }) => port)).toEqual([8081]);
    expect(JSON.stringify(rule?.from)).toMatch(
      /powerdns-operator.*external-dns.*cert-manager-webhook-pdns.*zone-signing/,
    );
  });

  it("allow only Galera pods to reach the replication ports", () => {
    const replication = rulesOf("galera").filter(({ ports }) =>
      ports.some(({ port }) => [4567, 4568, 4444].includes(port)),
    );
    expect(replication.map(({ from }) => from)).toEqual([
      [
        {
          podSelector: {
            matchLabels: {
              "app.kubernetes.io/name": "mariadb",
              "app.kubernetes.io/instance": "galera",
            },
          },
        },
      ],
    ]);
  });

  it("allow the pods of PowerDNS and of the schema job to reach the database", () => {
    for (const labels of deploymentLabels()) {
      expect(labels).toHaveProperty(["hybrid.cluster/database-client"], "true");
    }
    expect(specOf(only("SqlJob"))).toMatchObject({
      podMetadata: { labels: { "hybrid.cluster/database-client": "true" } },
    });
  });
});

test("Galera nodes and name servers are placed by node name, not by node order", async () => {
  const nodes = [
    prodNodes.homeWorker0,
    prodNodes.homeCp0,
    vpsNode({ name: "b" }),
    vpsNode({ name: "a" }),
    prodNodes.homeGpu0,
  ];
  const resources = await recordDns({
    nodes,
    dns: {
      nameServers: [
        { host: "ns1.example.org", node: "a" },
        { host: "ns2.example.org", node: "b" },
      ],
    },
  });
  expect(JSON.stringify(specOf(only("MariaDB", resources))["affinity"])).toContain(
    '["a","b","talos-pve-worker-0"]',
  );
  expect(ofKind("Deployment", resources).map(nameOf)).toEqual(["pdns-api", "pdns-a", "pdns-b"]);
});
