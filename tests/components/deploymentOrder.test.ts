import { valueAt } from "../../base/json";
import { unsealKeyAnnotation } from "../../config/deployed/changes/unsealKey";
import { everything, type ProgramGraph, recordGraph } from "../support/programGraph";
import type { Request } from "../support/recordProgram";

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
