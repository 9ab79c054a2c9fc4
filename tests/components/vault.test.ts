import * as pulumi from "@pulumi/pulumi";
import { inferenceNamespace } from "../../components/gpuInference/names";
import { snapshotSummary } from "../../components/vault/snapshots";
import { holdsCredential } from "../../policies/read/literalCredentials";
import type { Recorded } from "../support/record";
import { settings } from "../support/settings";
import { opened } from "./dns/recordedDns";
import { named, dependencyNames, releases } from "./platform/recordings";
import { recordVault, type VaultInput } from "./vault/recordedVault";

let recording: readonly Recorded[] = [];
beforeAll(async () => {
  recording = await recordVault();
});

const kindOf = ({ type }: Recorded): string => type.split(":").at(-1) ?? "";
const ofKind = (kind: string, from = recording): readonly Recorded[] =>
  from.filter((recorded) => kindOf(recorded) === kind);
const objectName = ({ inputs }: Recorded): string =>
  (inputs["metadata"] as { readonly name: string }).name;

/** Names of all direct and indirect dependencies. */
const dependenciesOf = (name: string): ReadonlySet<string> => dependencyNames(recording, name);

const transit: VaultInput = {
  flavor: "vault",
  unseal: { by: "transit", address: "https://keys.example.org", keyName: "hybrid" },
};
const allOptions: VaultInput = {
  oidc: { issuer: "https://id.example.org", clientId: "vault", groups: { admin: ["owners"] } },
  snapshots: { bucket: "backups", endpoint: "https://s3.example.org" },
  unseal: { by: "static", keyNumber: 2 },
};

describe("Vault", () => {
  it("is the parent of its resources and has no secret inputs", () => {
    const [component, ...others] = recording.filter(({ name }) => name !== "earlier");
    expect(component).toMatchObject({ type: "hybrid:secrets:Vault", name: "vault" });
    expect(component?.inputs).toEqual({ flavor: "openbao", backend: "raft", unseal: "static" });
    expect(others.map(({ parent }) => parent)).toEqual(others.map(() => "vault"));
  });

  it("creates every resource after the cluster", () => {
    for (const { name } of recording.filter(({ custom }) => custom)) {
      expect(dependenciesOf(name)).toContain("earlier");
    }
  });

  it.each<[string, VaultInput]>([
    ["static unseal key", {}],
    ["transit unseal", transit],
    ["OIDC login and snapshots", allOptions],
    ["PostgreSQL storage", { storage: { backend: "postgresql" } }],
    ["Shamir unseal keys", { unseal: { by: "shamir" } }],
  ])("has secret values only in Secrets, marked as secret, with %s", async (_, input) => {
    const isSecret = (value: unknown): boolean =>
      pulumi.runtime.isRpcSecret(value) ||
      typeof value !== "object" ||
      value === null ||
      Object.values(value).every(isSecret);
    for (const recorded of await recordVault(input)) {
      if (kindOf(recorded) === "Secret") {
        expect(isSecret(recorded.inputs["stringData"])).toBe(true);
      } else {
        expect(JSON.stringify(opened(recorded.inputs))).not.toContain("confidential");
      }
    }
  });

  it.each<[string, VaultInput]>([
    ["static unseal key", {}],
    ["transit unseal", transit],
    ["Shamir unseal keys", { unseal: { by: "shamir" } }],
  ])("renders no file that the policy pack rejects as a credential, with %s", async (_, input) => {
    const files = ofKind("ConfigMap", await recordVault(input)).flatMap(({ inputs }) =>
      Object.entries(inputs["data"] as Readonly<Record<string, string>>),
    );
    expect(files.map(([name]) => name)).toContain("initialize.sh");
    expect(files.filter(([name, text]) => holdsCredential(name, text))).toEqual([]);
  });

  it("protects the namespace and the releases from deletion", () => {
    const isProtected = recording.filter(({ opts }) => opts.protect === true);
    expect(isProtected.map(({ name }) => name)).toEqual([
      "vault",
      "vault-members",
      "vault-external-secrets",
      "vault-sealed-secrets",
      "vault-reloader",
    ]);
  });
});

describe("creation order", () => {
  it("is certificate, servers, initialization, ClusterSecretStore", () => {
    const order = [
      "vault-openbao-tls-certificate",
      "vault-members",
      "vault-initialization",
      "vault-vault",
    ];
    for (const [index, name] of order.entries()) {
      expect([...dependenciesOf(name)]).toEqual(expect.arrayContaining(order.slice(0, index)));
    }
    expect(dependenciesOf("vault-members")).toContain("vault-start");
  });

  it("creates the ClusterSecretStores after both Vault and External Secrets", () => {
    expect(dependenciesOf("vault-external-secrets")).not.toContain("vault-members");
    expect(dependenciesOf("vault-members")).not.toContain("vault-external-secrets");
    for (const store of ofKind("ClusterSecretStore")) {
      expect([...dependenciesOf(store.name)]).toEqual(
        expect.arrayContaining(["vault-external-secrets", "vault-initialization"]),
      );
    }
  });

  it("waits for the initialization job, but not for the pods that it makes ready", () => {
    expect(releases(recording).get("openbao")?.inputs).toMatchObject({
      skipAwait: true,
      atomic: false,
    });
    const jobs = ofKind("Job");
    expect(jobs).toHaveLength(1);
    expect(jobs[0]?.inputs["metadata"]).not.toHaveProperty("annotations");
  });

  it("creates the sealing key before the sealed-secrets controller starts", () => {
    expect(dependenciesOf("vault-sealed-secrets")).toContain("vault-sealing-key");
    expect(named(recording, "vault-sealing-key").inputs).toMatchObject({
      type: "kubernetes.io/tls",
      metadata: {
        namespace: "kube-system",
        labels: { "sealedsecrets.bitnami.com/sealed-secrets-key": "active" },
      },
    });
    const { values } = releases(recording).get("sealed-secrets")?.inputs ?? {};
    expect(values).toMatchObject({ keyrenewperiod: "0" });
  });
});

describe("Vault servers", () => {
  const valuesOf = async (input: VaultInput, release: string): Promise<unknown> =>
    releases(await recordVault(input)).get(release)?.inputs["values"];

  it.each<[string, VaultInput]>([
    ["openbao", {}],
    ["vault", transit],
  ])("run %s on two VPS and one home worker, one for each node", async (release, input) => {
    const server = (await valuesOf(input, release)) as {
      readonly server: { readonly affinity: unknown };
    };
    expect(server).toMatchObject({
      global: { tlsDisable: false },
      injector: { enabled: false },
      server: {
        updateStrategyType: "OnDelete",
        dataStorage: { enabled: true, size: "10Gi", storageClass: "local-path" },
        resources: { requests: { memory: "368Mi" }, limits: { memory: "384Mi" } },
        extraContainers: [{ resources: { requests: { memory: "16Mi" } } }],
        ha: {
          replicas: 3,
          disruptionBudget: { enabled: true, maxUnavailable: 1 },
          raft: { enabled: true, setNodeId: true },
        },
      },
    });
    expect(server.server.affinity).toMatchObject({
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
      },
      podAntiAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [
          {
            topologyKey: "kubernetes.io/hostname",
            labelSelector: {
              matchLabels: {
                "app.kubernetes.io/name": release,
                "app.kubernetes.io/instance": release,
                component: "server",
              },
            },
          },
        ],
      },
    });
  });

  it("start in parallel with OpenBao", async () => {
    expect(await valuesOf({}, "openbao")).toMatchObject({
      server: { podManagementPolicy: "Parallel" },
    });
    expect(await valuesOf(transit, "vault")).not.toHaveProperty("server.podManagementPolicy");
  });

  it("share a certificate with all host names", () => {
    const { spec } = named(recording, "vault-openbao-tls-certificate").inputs as {
      readonly spec: { readonly dnsNames: readonly string[] };
    };
    expect(spec.dnsNames).toEqual([
      ...[0, 1, 2].map((index) => `openbao-${index}.openbao-internal`),
      "openbao.vault.svc",
      "openbao-active.vault.svc",
      "localhost",
    ]);
  });

  it("have no volumes with PostgreSQL storage and read its URL from a Secret", async () => {
    const values = await valuesOf({ storage: { backend: "postgresql" } }, "openbao");
    expect(values).toMatchObject({
      server: {
        dataStorage: { enabled: false },
        ha: { raft: { enabled: false } },
        extraSecretEnvironmentVars: [
          {
            envName: "BAO_PG_CONNECTION_URL",
            secretName: "vault-start",
            secretKey: "vaultPostgresUrl",
          },
        ],
      },
    });
  });

  it("have all former unseal keys, which old snapshots need", async () => {
    const { stringData } = named(await recordVault(allOptions), "vault-start").inputs;
    expect(opened(stringData)).toEqual({
      "key-1.base64": "confidential-key-1",
      "key-2.base64": "confidential-key-2",
    });
  });
});

describe("network policies", () => {
  const policies = (): ReadonlyMap<string, unknown> =>
    new Map(ofKind("NetworkPolicy").map((policy) => [objectName(policy), policy.inputs["spec"]]));

  it("deny all other ingress to the namespace", () => {
    expect(policies().get("deny-ingress")).toEqual({ podSelector: {}, policyTypes: ["Ingress"] });
    expect([...policies().keys()]).toEqual(["deny-ingress", "members"]);
  });

  it("allow the servers, and on the API port labelled clients and External Secrets", () => {
    const matchLabels = {
      "app.kubernetes.io/name": "openbao",
      "app.kubernetes.io/instance": "openbao",
      component: "server",
    };
    const servers = { podSelector: { matchLabels } };
    expect(policies().get("members")).toEqual({
      ...servers,
      policyTypes: ["Ingress"],
      ingress: [
        {
          from: [servers],
          ports: [
            { protocol: "TCP", port: 8200 },
            { protocol: "TCP", port: 8201 },
          ],
        },
        {
          from: [
            { podSelector: { matchLabels: { "hybrid.cluster/vault-client": "true" } } },
            {
              namespaceSelector: {
                matchLabels: { "kubernetes.io/metadata.name": "external-secrets" },
              },
              podSelector: { matchLabels: { "app.kubernetes.io/instance": "external-secrets" } },
            },
          ],
          ports: [{ protocol: "TCP", port: 8200 }],
        },
      ],
    });
  });

  it("match the pods of the initialization and snapshot jobs", async () => {
    const resources = await recordVault(allOptions);
    const label = { metadata: { labels: { "hybrid.cluster/vault-client": "true" } } };
    expect(ofKind("Job", resources)[0]?.inputs["spec"]).toMatchObject({ template: label });
    expect(ofKind("CronJob", resources)[0]?.inputs["spec"]).toMatchObject({
      jobTemplate: { spec: { template: label } },
    });
  });
});

describe("initialization job", () => {
  it("has no Kubernetes permissions", () => {
    expect(recording.filter(({ type }) => type.includes("rbac.authorization"))).toEqual([]);
  });

  it("gets a new name when the configuration changes", async () => {
    const repeated = await recordVault();
    const changed = await recordVault({ oidc: allOptions.oidc });
    const jobNames = (from: readonly Recorded[]) => ofKind("Job", from).map(objectName);
    expect(jobNames(repeated)).toEqual(jobNames(recording));
    expect(jobNames(changed)).not.toEqual(jobNames(recording));
  });

  it("runs again when the OIDC client secret changes, without containing the secret", async () => {
    const { oidc } = allOptions;
    const podTemplate = async (vaultOidcClientSecret?: string): Promise<unknown> => {
      const [job] = ofKind("Job", await recordVault({ oidc }, { vaultOidcClientSecret }));
      return (job?.inputs["spec"] as { readonly template: unknown } | undefined)?.template;
    };
    const original = await podTemplate();
    expect(await podTemplate()).toEqual(original);
    const changed = await podTemplate("confidential-next");
    expect(changed).not.toEqual(original);
    expect(JSON.stringify(changed)).not.toContain("confidential");
  });

  it("is not awaited with Shamir unseal keys, and neither are the ClusterSecretStores", async () => {
    const resources = await recordVault({ unseal: { by: "shamir" } });
    expect(ofKind("Job", resources)[0]?.inputs["metadata"]).toMatchObject({
      annotations: { "pulumi.com/skipAwait": "true" },
    });
    for (const store of ofKind("ClusterSecretStore", resources)) {
      expect(store.inputs["metadata"]).not.toHaveProperty("annotations");
    }
  });
});

test("Reloader restarts only annotated workloads, by changing an annotation, and runs no job", () => {
  const { values } = releases(recording).get("reloader")?.inputs ?? {};
  expect(values).toMatchObject({
    reloader: {
      reloadStrategy: "annotations",
      reloadOnCreate: true,
      ignoreCronJobs: true,
      ignoreJobs: true,
    },
  });
  expect(values).not.toHaveProperty("reloader.autoReloadAll");
});

describe("ClusterSecretStores", () => {
  it("use separate service accounts for reading and for creating entries", () => {
    const logins = ofKind("ClusterSecretStore").map(({ inputs }) => {
      const { provider } = inputs["spec"] as {
        readonly provider: {
          readonly vault: { readonly auth: { readonly kubernetes: Record<string, unknown> } };
        };
      };
      return provider.vault.auth.kubernetes;
    });
    expect(logins).toEqual([
      {
        mountPath: "kubernetes",
        role: "reader",
        serviceAccountRef: { name: "vault-reader", namespace: "external-secrets" },
      },
      {
        mountPath: "kubernetes",
        role: "seeder",
        serviceAccountRef: { name: "vault-seeder", namespace: "external-secrets" },
      },
    ]);
  });

  it("let labelled namespaces read, and only inference and the namespace of 'hybrid verify' write", () => {
    expect(ofKind("ClusterSecretStore").map(({ inputs }) => inputs["spec"])).toMatchObject([
      {
        conditions: [
          { namespaceSelector: { matchLabels: { "hybrid.cluster/reads-secrets": "true" } } },
        ],
      },
      {
        conditions: [
          { namespaces: [inferenceNamespace] },
          { namespaceSelector: { matchLabels: { "hybrid.cluster/verify": "true" } } },
        ],
      },
    ]);
  });

  it("verify the certificate of Vault", () => {
    for (const { inputs } of ofKind("ClusterSecretStore")) {
      expect(inputs["spec"]).toMatchObject({
        provider: {
          vault: {
            server: "https://openbao-active.vault.svc:8200",
            path: "services",
            version: "v2",
            caProvider: { type: "Secret", name: "openbao-tls", namespace: "vault", key: "ca.crt" },
          },
        },
      });
    }
  });
});

describe("snapshots", () => {
  it("are reported as missing if the stack file has no bucket", () => {
    expect(ofKind("CronJob")).toEqual([]);
    expect(snapshotSummary(settings().vault)).toMatch(/^secrets: NONE/);
  });

  it("are reported with bucket, schedule and retention", () => {
    const { vault } = settings({ vault: { snapshots: allOptions.snapshots } });
    expect(snapshotSummary(vault)).toMatch(
      /^secrets: to backups\/vault at '47 2 \* \* \*' UTC, kept 30 days/,
    );
  });

  it("are reported as the task of the PostgreSQL backup with PostgreSQL storage", () => {
    const { vault } = settings({ vault: { storage: { backend: "postgresql" } } });
    expect(snapshotSummary(vault)).toMatch(/^secrets: stored in PostgreSQL/);
  });

  it("run one at a time on a VPS with their own service account", async () => {
    const [job] = ofKind("CronJob", await recordVault(allOptions));
    expect(job?.inputs["spec"]).toMatchObject({
      schedule: "47 2 * * *",
      concurrencyPolicy: "Forbid",
      jobTemplate: {
        spec: {
          template: {
            spec: {
              serviceAccountName: "vault-snapshot",
              nodeSelector: { "hybrid.cluster/site": "vps" },
            },
          },
        },
      },
    });
    const text = JSON.stringify(job?.inputs["spec"]);
    expect(text).toContain("store:backups/vault");
    expect(text).toContain("--min-age 30d");
    expect(text.match(/"limits":/g)).toHaveLength(2);
  });
});
