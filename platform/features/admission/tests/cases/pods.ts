import type { JsonObject } from "../../../../../base/json";
import {
  type Cases,
  container,
  ingress,
  objectOf,
  route,
  running,
  workload,
  workloadKinds,
} from "./objects";

const privileged = { ...container, name: "setup", securityContext: { privileged: true } };
const enforcing = (level: string) =>
  objectOf("Namespace", {}, { labels: { "pod-security.kubernetes.io/enforce": level } });
const onGpu = { runtimeClassName: "nvidia", nodeSelector: { "nvidia.com/gpu": "true" } };
const ollama = (host: string, own: JsonObject = {}) =>
  running({
    image: "docker.io/ollama/ollama:0.12.0",
    env: [{ name: "OLLAMA_HOST", value: host }],
    ...own,
  });
const service = (port: JsonObject) => objectOf("Service", { spec: { ports: [port] } });
const file = (name: string, text: string) => objectOf("ConfigMap", { data: { [name]: text } });
const fromSecret = {
  name: "DB_PASSWORD",
  valueFrom: { secretKeyRef: { name: "db", key: "password" } },
};

export const podCases: Readonly<Record<string, Cases>> = {
  "host-access-is-allowlisted": {
    refused: [
      ...workloadKinds.map(
        (kind) => [`hostNetwork in a ${kind}`, workload(kind, { hostNetwork: true })] as const,
      ),
      ["hostPID", running({}, { hostPID: true })],
      ["hostIPC", running({}, { hostIPC: true })],
      [
        "a path of the node",
        running({}, { volumes: [{ name: "logs", hostPath: { path: "/var/log" } }] }),
      ],
      ["a privileged init container", running({}, { initContainers: [privileged] })],
      ["a host port", running({ ports: [{ containerPort: 80, hostPort: 8080 }] })],
    ],
    accepted: [
      ...workloadKinds.map((kind) => [`an ordinary ${kind}`, workload(kind)] as const),
      [
        "access that is switched off",
        running(
          { securityContext: { privileged: false }, ports: [{ containerPort: 80 }] },
          { hostNetwork: false, volumes: [{ name: "cache", emptyDir: {} }] },
        ),
      ],
    ],
  },
  "privileged-namespaces-are-allowlisted": {
    refused: [["a privileged namespace", enforcing("privileged")]],
    accepted: [
      ["baseline", enforcing("baseline")],
      ["no label", objectOf("Namespace", {})],
    ],
  },
  "gpu-pods-run-on-gpu-nodes": {
    refused: [["the runtime without a request", running({}, onGpu)]],
    accepted: [["a request", running({ resources: { limits: { "nvidia.com/gpu": "1" } } }, onGpu)]],
  },
  "model-server-is-behind-its-proxy": {
    refused: [
      ["Ollama on all addresses", ollama("0.0.0.0")],
      ["Ollama with its default", running({ image: "ollama/ollama" })],
      ["Ollama with a port", ollama("127.0.0.1", { ports: [{ containerPort: 11434 }] })],
      ["a Service of its port", service({ port: 11434 })],
      ["a Service of its named port", service({ port: 80, targetPort: "ollama" })],
      ["a route", route({ rules: [{ backendRefs: [{ name: "llm", port: 11434 }] }] })],
      ["an Ingress", ingress({ port: 11434 })],
    ],
    accepted: [
      ["Ollama on localhost", ollama("127.0.0.1:11434")],
      ["another image", running({ image: "ghcr.io/me/ollama-proxy:1.0.0" })],
      ["a Service of the proxy", service({ port: 11434, targetPort: 8080 })],
    ],
  },
  "credentials-are-not-literals": {
    refused: [
      ["a variable", running({ env: [{ name: "DB_PASSWORD", value: "in-clear" }] })],
      [
        "a variable made of a plain one",
        running({
          env: [
            { name: "A", value: "in-clear" },
            { name: "API_KEY", value: "$(A)" },
          ],
        }),
      ],
      ["a key of a ConfigMap", file("apiKey", "in-clear")],
      [
        "a line of a file",
        file("app.yaml", "# settings\r\ntoken: true\r\ndb_password: 'in-clear'\r\n"),
      ],
      [
        "a line of a large file",
        file("app.ini", `${"colour = blue\n".repeat(7_000)}token = in-clear`),
      ],
      ["a text in code", file("app.js", 'const token = "in-clear";')],
      ["a private key", file("id", "-----BEGIN OPENSSH PRIVATE KEY-----")],
    ],
    accepted: [
      ["a Secret", running({ env: [fromSecret, { name: "TOKEN", value: "user:$(DB_PASSWORD)" }] })],
      [
        "a path, and an empty value",
        running({
          env: [
            { name: "TOKEN_FILE", value: "/t" },
            { name: "TOKEN", value: "" },
          ],
        }),
      ],
      [
        "comments, switches and references",
        file(
          "app.yaml",
          '# password: x\ntoken: false\na: {token: true}\npassword: "${P}"\napi_key: os.environ/K\nsecretKey: k',
        ),
      ],
      ["a variable in code", file("app.js", "const token = read();")],
      ["a dashboard of 700 KiB", file("board.json", '{"title": "CPU"},\n'.repeat(40_000))],
      ["an empty ConfigMap", objectOf("ConfigMap", {})],
    ],
  },
};
