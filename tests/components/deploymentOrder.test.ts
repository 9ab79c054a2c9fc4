import { readFileSync } from "node:fs";
import path from "node:path";
import { valueAt } from "../../base/json";
import { root } from "../../base/root";
import { unsealKeyAnnotation } from "../../config/deployed/changes/unsealKey";
import { hybridStack } from "../../program";
import { completeText } from "../support/examples";
import { everything, type ProgramGraph, recordGraph } from "../support/programGraph";
import type { Request } from "../support/recordProgram";
import { type Rendered, renderStack } from "../support/renderStack";

let graph: ProgramGraph;
beforeAll(async () => {
  graph = await recordGraph();
});

/** By API group: the releases that install its CRDs and webhooks. */
const releasesOf: Readonly<Record<string, readonly string[]>> = {
  "cert-manager.io": ["hybrid-certificates"],
  "cilium.io": ["hybrid-network"],
  "dns.cav.enablers.ob": ["hybrid-dns-powerdns-operator"],
  "external-secrets.io": ["hybrid-vault-external-secrets"],
  "gateway.networking.k8s.io": ["hybrid-network-gateway-api", "hybrid-network"],
  "generators.external-secrets.io": ["hybrid-vault-external-secrets"],
  "k8s.mariadb.com": ["hybrid-dns-mariadb-operator-crds", "hybrid-dns-mariadb-operator"],
  // Talos installs it with the machine configuration.
  "talos.dev": ["talos-vps-cp-0"],
};

/** API group of a custom resource; undefined for built-in kinds. */
const customGroup = ({ type }: Request): string | undefined => {
  const group = /^kubernetes:([\w.-]+\.[\w-]+)\/v/.exec(type)?.[1];
  return group === undefined || group === "helm.sh" || /^[\w.]+\.k8s\.io$/.test(group)
    ? Object.keys(releasesOf).find((one) => one === group)
    : group;
};

const annotation = ({ properties }: Request, key: string): unknown =>
  valueAt(properties, "metadata", "annotations", key);

describe("the first installation", () => {
  it("creates custom resources after their CRDs and webhooks", () => {
    const groups = new Set<string>();
    for (const resource of graph.resources) {
      const group = customGroup(resource);
      if (group === undefined) continue;
      groups.add(group);
      expect([...graph.dependencyNames(resource)]).toEqual(
        expect.arrayContaining([...(releasesOf[group] ?? ["a release"])]),
      );
    }
    expect([...groups].toSorted()).toEqual(Object.keys(releasesOf).toSorted());
  });

  it("creates the Gateway after the DNS and the solver of its certificates", () => {
    const gateway = graph.one("Gateway", "hybrid-network-shared-gateway");
    expect([...graph.dependencyNames(gateway)]).toEqual(
      expect.arrayContaining([
        "hybrid-certificates-production",
        "hybrid-dns-webhook",
        "hybrid-dns-example.org",
        "hybrid-dns-pdns-talos-vps-cp-0",
        "hybrid-dns-pdns-talos-vps-cp-1",
      ]),
    );
  });

  it("creates the Gateway right after the network if there are no DNS zones", async () => {
    const withoutZones = await recordGraph({ dns: { zones: [], nameServers: [] } });
    const gateway = withoutZones.one("Gateway", "hybrid-network-shared-gateway");
    const earlier = [...withoutZones.dependencyNames(gateway)];
    expect(earlier).toContain("hybrid-network");
    expect(earlier).not.toContain("hybrid-certificates");
  });

  it("does not wait for Vault if it is unsealed manually", async () => {
    const manuallyUnsealed = await recordGraph({
      ...everything,
      vault: { unseal: { by: "shamir" } },
    });
    const kinds = ["ClusterSecretStore", "ExternalSecret", "PushSecret"];
    const objects = manuallyUnsealed.resources.filter(({ type }) =>
      kinds.some((kind) => type.endsWith(`:${kind}`)),
    );
    expect(objects.length).toBeGreaterThan(kinds.length);
    for (const one of objects) expect(annotation(one, "pulumi.com/waitFor")).toBeUndefined();
    const initialization = manuallyUnsealed.one("Job", "hybrid-vault-initialization");
    expect(annotation(initialization, "pulumi.com/skipAwait")).toBe("true");
  });

  it("does not wait for an identity provider, which may not exist yet", async () => {
    const oidc = {
      issuer: "https://id.example.org",
      clientId: "vault",
      groups: { admin: ["admins"] },
    };
    const unseal = { by: "awskms", region: "us-west-2", kmsKeyId: "key" } as const;
    const vault = { flavor: "vault", unseal, oidc } as const;
    const withLogins = await recordGraph({ ...everything, vault });
    const initialization = withLogins.one("Job", "hybrid-vault-initialization");
    expect(annotation(initialization, "pulumi.com/skipAwait")).toBe("true");
    const byDefault = graph.one("Job", "hybrid-vault-initialization");
    expect(annotation(byDefault, "pulumi.com/skipAwait")).toBeUndefined();
  });
});

it("records the unseal key with the rollout of Vault", () => {
  expect(annotation(graph.one("ConfigMap", "hybrid-vault-rollout"), unsealKeyAnnotation)).toBe("1");
});

/** The kinds for which a provider waits without an annotation. */
const awaitedKinds =
  /:(Release|Job|Deployment|StatefulSet|DaemonSet|Server|VmLegacy|File|ConfigurationApply|Bootstrap|Kubeconfig)$/;

/** Whether its creation waits for a machine, a Helm release, a workload or a condition. */
function isAwaited({ type, inputs }: Rendered): boolean {
  const annotated = (key: string): unknown => valueAt(inputs, "metadata", "annotations", key);
  if (annotated("pulumi.com/skipAwait") === "true" || inputs["skipAwait"] === true) return false;
  return annotated("pulumi.com/waitFor") !== undefined || awaitedKinds.test(type);
}

const idOf = ({ type, name }: Rendered): string => `${type}::${name}`;

const longestOf = (chains: readonly (readonly string[])[]): readonly string[] =>
  chains.reduce((longest, chain) => (chain.length > longest.length ? chain : longest), []);

/** The most awaited resources that a first deployment creates one after the other. */
function longestChainOfWaits(resources: readonly Rendered[]): readonly string[] {
  const chains = new Map<string, readonly string[]>();
  for (const resource of resources) {
    const earlier = longestOf(resource.dependsOn.map((id) => chains.get(id) ?? []));
    chains.set(idOf(resource), isAwaited(resource) ? [...earlier, resource.name] : earlier);
  }
  return longestOf([...chains.values()]);
}

/** @param shortId the kind, and the name without that of the cluster */
function resourceOf(resources: readonly Rendered[], shortId: string): Rendered {
  const suffix = `:${shortId.replace(" ", "::hybrid-")}`;
  const found = resources.find((resource) => idOf(resource).endsWith(suffix));
  if (found === undefined) throw new RangeError(`expected the resource ${shortId}`);
  return found;
}

/** The ids of all resources that one waits for. */
function earlierThan(resources: readonly Rendered[], shortId: string): ReadonlySet<string> {
  const byId = new Map(resources.map((resource) => [idOf(resource), resource]));
  const ids = new Set(resourceOf(resources, shortId).dependsOn);
  for (const id of ids) for (const next of byId.get(id)?.dependsOn ?? []) ids.add(next);
  return ids;
}

it("updates mariadb-operator after the policies of admission that skip its objects", async () => {
  const text = completeText("hybrid").replace(/^config:\n/m, "$&  hybrid:admission: {}\n");
  const resources = await renderStack(text, hybridStack);
  const policies = resources.filter(
    ({ type, name }) =>
      type.endsWith(":ValidatingAdmissionPolicy") && name.startsWith("hybrid-admission-"),
  );
  expect(policies).not.toEqual([]);
  expect([...earlierThan(resources, "Release dns-mariadb-operator")]).toEqual(
    expect.arrayContaining(policies.map(idOf)),
  );
});

describe("the waits of a first deployment", () => {
  let complete: readonly Rendered[];
  beforeAll(async () => {
    complete = await renderStack(completeText("hybrid"), hybridStack);
  });

  it("are 17 in a row for prod", async () => {
    const prod = readFileSync(path.join(root, "Pulumi.prod.yaml"), "utf8");
    expect(longestChainOfWaits(await renderStack(prod, hybridStack))).toHaveLength(17);
  });

  it("are 24 in a row for the complete example", () => {
    expect(longestChainOfWaits(complete)).toHaveLength(24);
  });

  const follows = (later: string, earlier: string): boolean =>
    earlierThan(complete, later).has(idOf(resourceOf(complete, earlier)));

  const monitoring = (name: string): string => `Deployment monitoring-monitoring/${name}`;
  const prometheus = "Prometheus monitoring-monitoring/hybrid";

  it.each([
    ["Release dns-mariadb-operator", "Release certificates"],
    ["MariaDB dns-galera", "Release storage-local-path"],
    ["Release postgres-cloudnative-pg", "Release certificates"],
    ["Cluster postgres-databases/harbor-db", "Cluster postgres-databases/postgres"],
    ["Release harbor-harbor", "Database postgres-databases/harbor"],
    ["Deployment app-gitea-server", "Database postgres-databases/gitea"],
    ["Release login-authentik", "Database postgres-databases/login-system"],
    ["Release login-authentik", "Release vault-reloader"],
    ["Release gitops-flux", "ClusterSecretStore vault-vault"],
    ["Release gitops-flux", "Release monitoring-prometheus-operator-crds"],
    [prometheus, monitoring("operator")],
    [monitoring("watcher"), prometheus],
    [monitoring("collector"), monitoring("loki")],
    ["HTTPRoute monitoring-monitoring/grafana", monitoring("grafana")],
  ])("include that of %s for %s", (later, earlier) => {
    expect(follows(later, earlier)).toBe(true);
  });

  it.each([
    ["Release dns-mariadb-operator", "Release storage-proxmox"],
    ["Cluster postgres-databases/postgres", "Job vault-initialization"],
    ["Release login-authentik", "Cluster postgres-databases/harbor-db"],
    ["Deployment app-gitea-server", "Cluster postgres-databases/harbor-db"],
    [monitoring("grafana"), monitoring("loki")],
    ["Release gitops-flux", monitoring("grafana")],
  ])("exclude that of %s for %s", (later, earlier) => {
    expect(follows(later, earlier)).toBe(false);
  });
});
