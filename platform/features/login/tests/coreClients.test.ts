import { rootCertificates } from "node:tls";
import { parse } from "yaml";
import { loginKubeconfig } from "../../../../cli/stack/cluster/loginKubeconfig";
import { nodeConfiguration } from "../../../../cli/deploy/render/nodeConfiguration";
import { type Json, objectAt, objectsAt, textAt } from "../../../../base/json";
import { storedSecretKeys } from "../../../apps/model/storedSecrets";
import { packViolations } from "../../../../tests/features/packViolations";
import { recordStack, type Sections } from "../../../../tests/support/featureExamples";
import { machineSecrets } from "../../../../tests/support/machineSecrets";
import * as planned from "../../../../tests/support/plannedFeatures";
import { privateRoot } from "../../../../tests/support/privateRoot";
import type { Request } from "../../../../tests/support/recordProgram";
import { settingsInput } from "../../../../tests/support/settings";
import { features, keycloak, objectsIn, planOf, problemsOf, settingsWith, wiki } from "./stacks";

const withKubectl = (kubectl: object): Sections => ({ login: { ...keycloak, kubectl } });
const roles = [
  { group: "family", role: "view" },
  { group: "guests", role: "view" },
  { group: "developers", role: "edit", apps: ["wiki"] },
];

describe("kubectl by person", () => {
  const configsOf = (sections: Sections, role: string): string => {
    const settings = settingsWith(sections);
    const nodes = settings.nodes.filter((node) => node.role === role);
    return nodes.map((node) => nodeConfiguration(settings, node)).join("");
  };

  it("changes the machine config of control planes only, and with nothing that reboots", async () => {
    const login = { provider: { ...keycloak.provider, ca: await privateRoot() } };
    expect(configsOf({ login }, "worker")).toBe(configsOf({}, "worker"));
    expect(configsOf({ login }, "controlplane")).toMatch(
      /TrustedRootsConfig[^]*oidc-groups-prefix: "oidc:"[^]*oidc-ca-file/,
    );
    const patches = planOf(settingsWith({ login })).talosPatches?.controlplane ?? [];
    expect(patches.filter((patch) => "machine" in patch)).toEqual([]);
  });

  it("restarts the API servers for another root", () => {
    const [one, other] = rootCertificates.slice(0, 2).map((ca) => {
      const { talosPatches } = planOf(
        settingsWith({ login: { provider: { ...keycloak.provider, ca } } }),
      );
      return talosPatches?.controlplane?.filter((patch) => "cluster" in patch);
    });
    expect(one).not.toEqual(other);
  });

  it("trusts the cluster's authority only for Authentik, and reads roots on one line", async () => {
    const ca = await privateRoot();
    const acme = { directory: "https://ca.example.org/acme/directory", ca };
    const certificates = { email: "me@example.org", acme };
    const rootsWith = (login: object) =>
      planOf(settingsWith({ login, certificates })).coreLogins?.vault?.roots?.trim();
    const withCa = (text: string) => ({ provider: { ...keycloak.provider, ca: text } });
    expect(rootsWith({ hostname: "login.example.org" })).toBe(ca.trim());
    expect(rootsWith(keycloak)).toBeUndefined();
    expect(rootsWith(withCa(ca.replaceAll("\n", " ")))).toBe(ca.trim());
    expect(problemsOf({ login: withCa(ca.slice(0, 200)) })).toContain("1 is corrupted");
  });

  it("leaves no trace when it is switched off", () => {
    const off = withKubectl({ enabled: false, roles });
    expect(configsOf(off, "controlplane")).toBe(configsOf({}, "controlplane"));
    expect(JSON.stringify(planOf(settingsWith(off)))).not.toMatch(/kubectl|RoleBinding/);
  });

  it("rejects an application that the stack file lacks, with a fix that widens no role", () => {
    expect(problemsOf(withKubectl({ roles }))).toMatch(
      /roles\[2].apps\[0]: expected an application .* rm --path 'hybrid:login.kubectl.roles\[2]'$/,
    );
  });

  it("rejects another authentication of the API servers", () => {
    const patch = { cluster: { apiServer: { extraArgs: { "authentication-config": "/var/a" } } } };
    const talosPatches = { controlplane: [patch] };
    expect(problemsOf({ login: keycloak, talosPatches })).toContain("authentication-config");
    expect(problemsOf({ ...withKubectl({ enabled: false }), talosPatches })).toBe("");
  });

  it("has a kubeconfig without a key, and without the control plane at home", async () => {
    const secrets = await machineSecrets();
    const kubeconfigOf = (sections: Sections): string | undefined => {
      const settings = settingsWith(sections);
      const resources = [
        {
          urn: "secrets",
          type: "talos:machine/secrets:Secrets",
          outputs: { machineSecrets: secrets },
        },
        ...settings.nodes.map(({ name, site }) => ({
          urn: "node",
          type: "hybrid:cluster:TalosNode",
          outputs: { hostname: name, address: site },
        })),
      ];
      return loginKubeconfig("prod", settings, { deployment: { resources } });
    };
    const file = parse(kubeconfigOf({ login: keycloak }) ?? "") as Json;
    const cluster = {
      server: "https://vps:6443",
      "certificate-authority-data": secrets.certs.k8s.cert,
    };
    expect(objectsAt(file, "clusters").map((one) => one["cluster"])).toEqual([cluster, cluster]);
    expect(Object.keys(objectAt(objectsAt(file, "users")[0], "user"))).toEqual(["exec"]);
    expect(kubeconfigOf({})).toBeUndefined();
    expect(kubeconfigOf(withKubectl({ enabled: false }))).toBeUndefined();
  });
});

describe("Vault and the model proxy", () => {
  const proxyWith = (proxy: object) => ({
    inference: { proxy: { kind: "oauth2-proxy", ...proxy } },
  });
  const loginsWith = (more: object): readonly string[] =>
    Object.keys(
      planOf(planned.settingsWith(features, { login: keycloak, ...more })).coreLogins ?? {},
    );

  it("keep API keys, and a provider of their own", () => {
    const own = { clientId: "own" };
    const oidc = { ...own, issuer: "https://id.example.net", groups: { admin: ["a"] } };
    const proxy = proxyWith({ ...own, issuerUrl: oidc.issuer, adminGroup: "a" });
    expect(loginsWith(proxyWith({}))).toEqual(["vault", "inference"]);
    expect(loginsWith({})).toEqual(["vault"]);
    expect(loginsWith({ vault: { oidc }, ...proxy })).toEqual([]);
  });

  it("need a provider from one of both places", () => {
    expect(planned.problemsWith(features, proxyWith({}))).toEqual([
      "inference.proxy.issuerUrl: is missing, expected it or the section hybrid:login",
    ]);
  });

  describe("in the program", () => {
    const more = { ...withKubectl({ roles }), ...proxyWith({}), apps: [wiki] };
    const sections = settingsInput(more);
    let requests: readonly Request[];
    beforeAll(async () => {
      const settings = planned.settingsWith(features, more);
      const keys = storedSecretKeys(settings);
      const stored = Object.fromEntries(keys.map((key) => [`apps:${key}`, `stored ${key}`]));
      ({ requests } = await recordStack(sections, features, undefined, stored));
    });
    const named = (kind: string, prefix: string) =>
      objectsIn(requests, "vault", kind).find((one) =>
        textAt(one, "metadata", "name").startsWith(prefix),
      );

    it("waits for Vault's initialization, but not for its login", () => {
      const skips = (prefix: string): string =>
        textAt(named("Job", prefix), "metadata", "annotations", "pulumi.com/skipAwait");
      expect([skips("vault-initialization"), skips("vault-login")]).toEqual(["", "true"]);
      const stepsOf = (prefix: string): string =>
        textAt(named("ConfigMap", prefix), "data", "steps");
      expect(stepsOf("vault-login")).toContain("auth/oidc/role/admin");
      expect(stepsOf("vault-initialization")).toMatch(/^(?![^]*oidc)[^]*kubernetes/);
    });

    it("does not complete Vault's login job while the provider is down", () => {
      const files = JSON.stringify(named("ConfigMap", "vault-login"));
      expect(files.match(/oidc_discovery_url|skip_jwks_validation/g)).toEqual([
        "oidc_discovery_url",
      ]);
    });

    it.each(["vault", "inference"])("gives %s only its own secret", (client) => {
      const text = JSON.stringify(objectsIn(requests, client, "Secret"));
      expect(text.match(/"stored [^"]*"/g)).toEqual([`"stored login-${client}"`]);
    });

    it("binds each group to its role, in the cluster or for an application", () => {
      const bindings = (namespace: string, kind: string) =>
        objectsIn(requests, namespace, kind)
          .filter((one) => textAt(one, "metadata", "name").startsWith("login-"))
          .map((one) => [
            textAt(one, "roleRef", "name"),
            ...objectsAt(one, "subjects").map(({ name }) => name),
          ]);
      expect(bindings("", "ClusterRoleBinding")).toEqual([
        ["cluster-admin", "oidc:admins"],
        ["view", "oidc:family", "oidc:guests"],
      ]);
      expect(bindings("wiki", "RoleBinding")).toEqual([["edit", "oidc:developers"]]);
    });

    it("lets the model proxy reach the provider, and passes the policy pack", async () => {
      const [policy] = objectsIn(requests, "inference", "CiliumNetworkPolicy");
      expect(objectsAt(policy, "spec", "egress")).toContainEqual({
        toFQDNs: [{ matchName: "sso.example.net" }],
        toPorts: [{ ports: [{ port: "443", protocol: "TCP" }] }],
      });
      expect(await packViolations(sections, requests)).toEqual([]);
    });
  });
});
