import { cel } from "../../../../base/kubernetes/admissionPolicy";
import { finding, findingsOf, type Parts, type Rule } from "../rule";
import { workloadResources } from "../workloads";

const enforceLabel = "pod-security.kubernetes.io/enforce";

const hostAccess: Rule = {
  name: "host-access-is-allowlisted",
  resources: workloadResources,
  findings: ({ pod, containers }) => [
    ...["hostNetwork", "hostPID", "hostIPC"].map((key) =>
      finding(`${pod}.?${key}.orValue(false)`, cel(`has ${key}`)),
    ),
    `${pod}.?volumes.orValue([]).map(v, has(v.hostPath), 'mounts ' + v.hostPath.path + ' of its node')`,
    `${containers}.map(c, c.?securityContext.?privileged.orValue(false), 'container ' + c.?name.orValue('') + ' is privileged')`,
    findingsOf(
      containers,
      "c",
      "c.?ports.orValue([]).map(p, has(p.hostPort), 'uses port ' + string(p.hostPort) + ' of its node')",
    ),
  ],
  fix: "remove the access.",
};

const privilegedNamespaces: Rule = {
  name: "privileged-namespaces-are-allowlisted",
  resources: [{ group: "", resources: ["namespaces"] }],
  findings: ({ object }) => [
    finding(
      `${object}.metadata.?labels[?'${enforceLabel}'].orValue('') == 'privileged'`,
      cel(`${enforceLabel} is privileged, expected baseline or restricted`),
    ),
  ],
  fix: "remove the label.",
};

const gpuRequests: Rule = {
  name: "gpu-pods-run-on-gpu-nodes",
  resources: workloadResources,
  findings: ({ pod, containers }) => [
    finding(
      `${pod}.?runtimeClassName.orValue('') == 'nvidia' && !${containers}.exists(c,
        ['limits', 'requests'].exists(key, c.?resources[?key][?'nvidia.com/gpu'].hasValue()))`,
      cel("uses the NVIDIA runtime without a GPU request"),
    ),
  ],
  fix: "set resources.limits.nvidia.com/gpu.",
};

/** The Gateway API's kinds of routes. */
export const routeResources = {
  group: "gateway.networking.k8s.io",
  resources: ["httproutes", "grpcroutes", "tlsroutes", "tcproutes", "udproutes"],
} as const;
export const ingressResources = { group: "networking.k8s.io", resources: ["ingresses"] } as const;

const ollamaImage = cel("(^|/)ollama(:[^:/]+)?(@.*)?$");
const localhost = cel(String.raw`^(https?://)?(127\.0\.0\.1|localhost|\[::1\])(:\d+)?$`);
const isModelPort = (port: string): string => `string(dyn(${port})) in ['11434', 'ollama']`;
const isModelBackend = (backend: string): string =>
  `['number', 'name'].exists(key, ${isModelPort(`${backend}.?service.?port[?key].orValue('')`)})`;

/** For a Service, a route or an Ingress. */
const leadsToModel = ({ spec }: Parts): string => `
  ${spec}.?ports.orValue([]).exists(p, ${isModelPort("p.?targetPort.orValue(p.port)")})
  || ${isModelBackend(`${spec}.?defaultBackend`)}
  || ${spec}.?rules.orValue([]).exists(rule,
    rule.?backendRefs.orValue([]).exists(b, ${isModelPort("b.?port.orValue(0)")})
    || rule.?http.?paths.orValue([]).exists(path, ${isModelBackend("path.backend")}))`;

const modelServer: Rule = {
  name: "model-server-is-behind-its-proxy",
  resources: [
    ...workloadResources,
    { group: "", resources: ["services"] },
    routeResources,
    ingressResources,
  ],
  findings: (parts) => [
    findingsOf(
      `${parts.pod}.?containers.orValue([]).filter(c, c.?image.orValue('').matches(${ollamaImage}))`,
      "c",
      `${finding(
        `!c.?env.orValue([]).exists(e, e.name == 'OLLAMA_HOST' && e.?value.orValue('').matches(${localhost}))`,
        cel("Ollama listens beyond localhost"),
      )} + ${finding("c.?ports.orValue([]).size() > 0", cel("Ollama has a container port"))}`,
    ),
    finding(leadsToModel(parts), cel("leads to Ollama, which has no authentication")),
  ],
  fix: "set OLLAMA_HOST=127.0.0.1:11434, remove the ports of its container, and lead to the port of a proxy.",
};

export const podRules: readonly Rule[] = [
  hostAccess,
  privilegedNamespaces,
  gpuRequests,
  modelServer,
];
