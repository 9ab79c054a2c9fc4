import { type JsonObject, objectsAt, textAt, valueAt } from "../../base/json";
import type { Recorded } from "../support/record";
import { models, recordInference } from "./inference/recordedInference";

const oidc = {
  kind: "oauth2-proxy",
  issuerUrl: "https://id.example.org/",
  clientId: "models",
  adminGroup: "admins",
} as const;

let defaultRecording: readonly Recorded[] = [];
/** Resources that the helpers below search. A test can replace them. */
let recorded: readonly Recorded[] = [];

const ofKind = (kind: string): readonly Recorded[] =>
  recorded.filter(({ type }) => type.endsWith(`:${kind}`));
const only = (kind: string): JsonObject => {
  const found = ofKind(kind);
  expect(found).toHaveLength(1);
  return (found[0]?.inputs ?? {}) as JsonObject;
};
const jobs = (): readonly JsonObject[] => ofKind("Job").map(({ inputs }) => inputs as JsonObject);
const podOf = (inputs: JsonObject) =>
  valueAt(inputs, "spec", "template", "spec") as Record<string, never>;
const containersOf = (inputs: JsonObject) => objectsAt(podOf(inputs), "containers");
const variable = (name: string): string => {
  const [server] = containersOf(only("Deployment"));
  return textAt(
    objectsAt(server, "env").find((one) => textAt(one, "name") === name) ?? {},
    "value",
  );
};

beforeAll(async () => {
  defaultRecording = await recordInference();
});
beforeEach(() => {
  recorded = defaultRecording;
});

describe("GpuInference", () => {
  it("runs one model server with the GPU of a home node", () => {
    const deployment = only("Deployment");
    expect(valueAt(deployment, "spec", "replicas")).toBe(1);
    expect(valueAt(deployment, "spec", "strategy")).toEqual({ type: "Recreate" });
    expect(podOf(deployment)).toMatchObject({
      runtimeClassName: "nvidia",
      nodeSelector: { "hybrid.cluster/site": "home", "nvidia.com/gpu": "true" },
    });
    const [server] = containersOf(deployment);
    expect(textAt(server, "resources", "limits", "nvidia.com/gpu")).toBe("1");
  });

  it("lets the model server listen only inside its pod and disables cloud models", () => {
    expect(variable("OLLAMA_HOST")).toBe("127.0.0.1:11434");
    expect(variable("OLLAMA_NO_CLOUD")).toBe("1");
    const [server] = containersOf(only("Deployment"));
    expect(objectsAt(server, "ports")).toEqual([]);
  });

  it("keeps the caches of prompts within a quarter of the memory", () => {
    expect(variable("LLAMA_ARG_CACHE_RAM")).toBe("2048");
  });

  it("routes the Service and the HTTPRoute only to the proxy", () => {
    const ports = objectsAt(only("Service"), "spec", "ports");
    expect(ports.map(({ port, targetPort }) => [port, targetPort])).toEqual([
      [80, 8080],
      [9113, 9113],
    ]);
    const route = only("HTTPRoute");
    expect(valueAt(route, "spec")).toMatchObject({
      parentRefs: [{ name: "shared", namespace: "gateway", sectionName: "ai.example.org" }],
      hostnames: ["ai.example.org"],
      rules: [{ timeouts: { request: "0s" }, backendRefs: [{ name: "inference", port: 80 }] }],
    });
  });

  it.each([{ kind: "nginx" }, { kind: "caddy", limits: "none" }, oidc] as const)(
    "sets a memory limit and drops all privileges for every container with $kind",
    async (proxy) => {
      recorded = await recordInference({ proxy });
      for (const inputs of [only("Deployment"), ...jobs()]) {
        const containers = [...containersOf(inputs), ...objectsAt(podOf(inputs), "initContainers")];
        for (const container of containers) {
          expect(textAt(container, "resources", "limits", "memory")).toMatch(/^\d+Mi$/);
          expect(valueAt(container, "securityContext")).toMatchObject({
            allowPrivilegeEscalation: false,
            readOnlyRootFilesystem: true,
            capabilities: { drop: ["ALL"] },
          });
        }
      }
    },
  );

  it("checks the readiness of the model server through the proxy", () => {
    const [server, proxy] = containersOf(only("Deployment"));
    expect(valueAt(proxy, "readinessProbe", "httpGet")).toEqual({ path: "/readyz", port: 8080 });
    expect(valueAt(proxy, "livenessProbe", "httpGet")).toEqual({ path: "/healthz", port: 8080 });
    expect(valueAt(server, "livenessProbe", "exec")).toEqual({ command: ["ollama", "ps"] });
  });

  it("stops the model server only after all its responses are complete", () => {
    const [server] = containersOf(only("Deployment"));
    const [, , script = ""] = valueAt(
      server,
      "lifecycle",
      "preStop",
      "exec",
      "command",
    ) as string[];
    const connectionPattern = new RegExp(/grep -q '(.+)'/.exec(script)?.[1] ?? "^$");
    const listening = "   0: 0100007F:2CAA 00000000:0000 0A 00000000:00000000";
    const established = "   1: 0100007F:D431 0100007F:2CAA 01 00000000:00000000";
    const closed = "   2: 0100007F:D431 0100007F:2CAA 06 00000000:00000000";
    expect([listening, established, closed].map((line) => connectionPattern.test(line))).toEqual([
      false,
      true,
      false,
    ]);
  });

  it("allows ingress only to the proxy, and no egress to private networks", () => {
    const specs = ofKind("NetworkPolicy").map(({ inputs }) => (inputs as JsonObject)["spec"]);
    expect(specs).toHaveLength(3);
    expect(specs).toContainEqual({ podSelector: {}, policyTypes: ["Ingress"] });
    const ports = specs.flatMap((spec) =>
      objectsAt(spec, "ingress").flatMap((rule) => objectsAt(rule, "ports")),
    );
    expect(ports.map(({ port }) => port)).toEqual([8080, 9113]);
    const blocks = specs.flatMap((spec) =>
      objectsAt(spec, "egress").flatMap((rule) =>
        objectsAt(rule, "to").flatMap((to) => valueAt(to, "ipBlock") ?? []),
      ),
    );
    expect(blocks).toEqual([
      {
        cidr: "0.0.0.0/0",
        except: expect.arrayContaining([
          "10.0.0.0/8",
          "172.16.0.0/12",
          "192.168.0.0/16",
        ]) as unknown,
      },
    ]);
  });

  it("updates API keys from Vault every minute and mounts them as directories", () => {
    const secrets = ofKind("ExternalSecret").map(({ inputs }) => [
      textAt(inputs as JsonObject, "metadata", "name"),
      textAt(inputs as JsonObject, "spec", "refreshInterval"),
    ]);
    expect(secrets).toEqual([
      ["inference-clients", "60s"],
      ["inference-admins", "60s"],
    ]);
    const [, proxy] = containersOf(only("Deployment"));
    const mounts = objectsAt(proxy, "volumeMounts").filter((mount) =>
      textAt(mount, "mountPath").startsWith("/etc/inference-keys/"),
    );
    expect(mounts.map(({ mountPath, subPath }) => [mountPath, subPath])).toEqual([
      ["/etc/inference-keys/clients", undefined],
      ["/etc/inference-keys/admins", undefined],
    ]);
  });

  it.each([{ kind: "nginx" }, oidc] as const)(
    "does not wait for the secrets of $kind",
    async (proxy) => {
      recorded = await recordInference({ proxy });
      const secrets = [...ofKind("ExternalSecret"), ...ofKind("PushSecret")];
      expect(secrets).not.toEqual([]);
      for (const { inputs } of secrets) {
        expect(valueAt(inputs as JsonObject, "metadata")).not.toHaveProperty("annotations");
      }
    },
  );

  it("creates no Secret, and only the files of nginx", () => {
    expect(ofKind("Secret")).toEqual([]);
    const files = valueAt(only("ConfigMap"), "data") as Record<string, string>;
    expect(Object.keys(files).toSorted()).toEqual(["keys.js", "nginx.conf", "prompts.js"]);
  });

  it("stores models on a protected Proxmox volume", () => {
    const [claim] = ofKind("PersistentVolumeClaim");
    expect(claim?.opts.protect).toBe(true);
    expect(textAt((claim?.inputs ?? {}) as JsonObject, "spec", "storageClassName")).toBe("proxmox");
  });

  it("runs the owner's version of Ollama in the server and the downloads", async () => {
    recorded = await recordInference({ version: "0.40.0" });
    for (const inputs of [only("Deployment"), ...jobs()])
      expect(textAt(containersOf(inputs)[0], "image")).toBe("docker.io/ollama/ollama:0.40.0");
  });

  it("downloads each model with a job that a change of other models leaves alone", async () => {
    const before = jobs();
    const variables = before.flatMap(containersOf).flatMap((one) => objectsAt(one, "env"));
    const pulled = variables.filter(({ name }) => name === "MODELS").map(({ value }) => value);
    expect(pulled).toEqual(models.map(({ name }) => name));
    recorded = await recordInference({ models: models.slice(1) });
    expect(jobs()).toEqual(before.slice(1));
    recorded = await recordInference({ models: [] });
    expect(ofKind("Job")).toEqual([]);
  });

  it("restarts the pod when the configuration of the proxy changes", async () => {
    const hash = () =>
      textAt(
        only("Deployment"),
        "spec",
        "template",
        "metadata",
        "annotations",
        "hybrid.cluster/config-hash",
      );
    const before = hash();
    recorded = await recordInference({ proxy: { kind: "nginx", requestMiB: 5 } });
    expect(hash()).not.toBe(before);
    recorded = await recordInference();
    expect(hash()).toBe(before);
  });

  it("uses the same API keys with Caddy, and OIDC credentials with oauth2-proxy", async () => {
    const summary = (): readonly unknown[] => [
      Object.keys(valueAt(only("ConfigMap"), "data") as object),
      containersOf(only("Deployment")).map(({ name }) => name),
      ofKind("ExternalSecret").map(({ inputs }) =>
        textAt(inputs as JsonObject, "metadata", "name"),
      ),
    ];
    recorded = await recordInference({ proxy: { kind: "caddy", limits: "none" } });
    expect(summary()).toEqual([
      ["caddy.json"],
      ["ollama", "proxy"],
      ["inference-clients", "inference-admins"],
    ]);
    recorded = await recordInference({ proxy: oidc });
    expect(summary()).toEqual([
      ["nginx.conf", "prompts.js", "sessions.js"],
      ["ollama", "proxy", "oauth2-proxy"],
      ["inference-oauth2"],
    ]);
  });

  it("lets oauth2-proxy listen only inside the pod and read secrets from files", async () => {
    recorded = await recordInference({ proxy: oidc });
    const [, , oauth2Proxy] = containersOf(only("Deployment"));
    const args = (oauth2Proxy?.["args"] ?? []) as readonly string[];
    expect(args).toContain("--http-address=127.0.0.1:4180");
    expect(args).toContain("--client-secret-file=/etc/oauth2-proxy/client-secret");
    expect(args).toContain("--cookie-samesite=lax");
    expect(args).toContain("--insecure-oidc-allow-unverified-email=true");
    expect(args.filter((argument) => argument.includes("secret="))).toEqual([]);
    expect(objectsAt(oauth2Proxy, "ports")).toEqual([]);
  });

  it("allows egress to the shared Gateway only with oauth2-proxy", async () => {
    expect(ofKind("CiliumNetworkPolicy")).toEqual([]);
    recorded = await recordInference({ proxy: oidc });
    const { egress } = valueAt(only("CiliumNetworkPolicy"), "spec") as { egress: unknown };
    expect(egress).toEqual([
      {
        toEntities: ["host", "remote-node"],
        toPorts: [{ ports: [{ port: "443", protocol: "TCP" }] }],
      },
    ]);
  });

  it("refreshes sessions of oauth2-proxy every five minutes", async () => {
    recorded = await recordInference({ proxy: oidc });
    const [, , oauth2Proxy] = containersOf(only("Deployment"));
    const args = (oauth2Proxy?.["args"] ?? []) as readonly string[];
    expect(args.filter((argument) => /^--cookie-(name|expire|refresh)/.test(argument))).toEqual([
      "--cookie-name=__Host-models",
      "--cookie-expire=12h",
      "--cookie-refresh=5m",
    ]);
  });

  it("installs the GPU operator instead of the device plugin, with default memory limits", async () => {
    const charts = (): readonly string[] =>
      ofKind("Release").map(({ inputs }) => textAt(inputs as JsonObject, "chart"));
    expect([charts(), ofKind("RuntimeClass")]).toEqual([
      ["nvidia-device-plugin"],
      [expect.anything()],
    ]);
    recorded = await recordInference({ gpuStack: "gpu-operator" });
    expect([charts(), ofKind("RuntimeClass")]).toEqual([["gpu-operator"], []]);
    expect(valueAt(only("Release"), "values")).toMatchObject({
      driver: { enabled: false },
      toolkit: { enabled: false },
      hostPaths: { driverInstallDir: "/usr/local" },
      operator: { nodeSelector: { "nvidia.com/gpu": "true" }, upgradeCRD: false },
    });
    const [limit] = objectsAt(only("LimitRange"), "spec", "limits");
    expect(textAt(limit, "default", "memory")).toBe("256Mi");
  });

  it("enables CORS only for the origins of the stack file", async () => {
    const text = (): string => textAt(only("ConfigMap"), "data", "nginx.conf");
    expect(text()).not.toContain("add_header Access-Control-Allow-Origin");
    const origins = ["https://chat.example.org"];
    recorded = await recordInference({ proxy: { kind: "nginx", origins } });
    expect(text()).toContain("https://chat.example.org https://chat.example.org;");
  });

  it("lets Caddy answer the preflight of these origins before it asks for a key", async () => {
    const config = (): string =>
      JSON.stringify(JSON.parse(textAt(only("ConfigMap"), "data", "caddy.json")));
    recorded = await recordInference({ proxy: { kind: "caddy", limits: "none" } });
    expect(config()).not.toContain("Access-Control-Allow");
    recorded = await recordInference({
      proxy: { kind: "caddy", limits: "none", origins: ["https://chat.example.org"] },
    });
    const preflight = JSON.stringify({
      method: ["OPTIONS"],
      header: { Origin: ["https://chat.example.org"] },
    });
    const [before = "", after] = config().split(preflight);
    expect(after).toMatch(/^\],"handle":\[\{"handler":"static_response","status_code":204,/);
    expect(before).not.toContain("reverse_proxy");
  });
});
