import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import { parseAllDocuments } from "yaml";
import type { FirewallRule } from "../../../../components/talosNode/machines/firewallRules";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../../../base/json";
import { root } from "../../../../base/root";
import type { Settings } from "../../../../config/sections/settings";
import { parseSettings } from "../../../../platform/stackFile/stackSettings";
import { toStrings } from "../../../../base/values";
import { features } from "../../../../platform/features";
import { type Rendered, renderStack } from "../../../support/renderStack";
import { idOf, type Workload, workloadsIn } from "../../../support/workloads";
import { run } from "../daemons/command";
import { programOf } from "../daemons/prerequisites";
import { type ApiObject, hasKubernetesContent } from "../../../../lab/kubernetes/apiObject";
import { isHookJob, manifestsOf } from "../../../../lab/kubernetes/chart";
import { nodes } from "../daemons/mesh/network";
import { coreDnsObjects } from "./clusterDns";
import { servicesFor, workloadsFor } from "./operators";

/** The data files of the Go modules: two charts, and the sources of the BPF programs. */
export const dataDirectory = path.join(root, ".tools", "cilium");

/** The stack files of the drill, from the sources in a directory. */
export const stackFiles = {
  // It gets new addresses, and a host name outside its zone for HTTP-01.
  production: (read) =>
    read("Pulumi.prod.yaml")
      .replaceAll(/^ *primaryIpv4:.*\n/gm, "")
      .replace(/^( *- www\.example\.)org\n/m, "$&$1net\n"),
  hybrid: (read) => read("examples/complete/Pulumi.hybrid.yaml"),
  home: (read) => read("examples/complete/Pulumi.home.yaml"),
  // Its login is behind the router.
  "one-vm": (
    read,
  ) => `${read("examples/Pulumi.one-vm.yaml").replace(/memoryMiB: \d+/, "memoryMiB: 16384")}
    address: 192.168.1.80
  hybrid:login:
    hostname: login.example.org
    people: [{ username: me, email: me@example.org, groups: [admins] }]
  hybrid:monitoring: { hostname: grafana.example.org, alerts: { ntfy: true } }
  hybrid:apps:
    - { use: website, hostname: notes.example.org, login: proxy, files: { /public/index.html: Hello } }
    - { use: jellyfin, access: home, ports: [{ port: 8096, publish: true }] }
`,
} satisfies Record<string, (read: (file: string) => string) => string>;

export type ExampleName = keyof typeof stackFiles;

/** What the program renders for a stack file. */
export interface Example {
  readonly name: ExampleName;
  readonly settings: Settings;
  readonly firewall: readonly FirewallRule[];
  /** The documents of the machine config by node. */
  readonly machineConfigs: ReadonlyMap<string, readonly JsonObject[]>;
  /** In the order of a deployment, with those of charts and operators. */
  readonly objects: readonly ApiObject[];
  readonly workloads: readonly Workload[];
  /** The values of its release by the id of a workload. */
  readonly chartValues: ReadonlyMap<string, JsonObject>;
}

const documentsIn = (text: string): readonly ApiObject[] =>
  parseAllDocuments(text, { uniqueKeys: false }).flatMap(
    (one) => (one.toJS() as ApiObject | null) ?? [],
  );

/** Helm renders the charts of Cilium and cert-manager. The others are the lab's models. */
export async function objectsOfRelease(
  inputs: JsonObject,
  { cluster }: Settings,
): Promise<readonly ApiObject[]> {
  const [name, namespace] = [textAt(inputs, "name"), textAt(inputs, "namespace")];
  const values = objectAt(inputs, "values");
  const chart = path.join(dataDirectory, name);
  if (!existsSync(chart))
    return manifestsOf({ name, namespace, values, chart: textAt(inputs, "chart"), version: "" });
  const flags = [
    `--namespace=${namespace}`,
    `--kube-version=${cluster.kubernetesVersion}`,
    "--values=-",
  ];
  return documentsIn(
    await run(programOf("helm"), ["template", name, chart, ...flags], JSON.stringify(values)),
  );
}

/** @param sources the directory of this or of another release */
export async function renderExample(
  name: ExampleName,
  sources: string = root,
  text: string = stackFiles[name]((file) => readFileSync(path.join(sources, file), "utf8")),
): Promise<Example> {
  const settings = parseSettings(text, name, undefined, undefined, features);
  const { hybridStack } = createRequire(__filename)(path.join(sources, "api.ts")) as {
    hybridStack: () => unknown;
  };
  const rendered = await renderStack(text, hybridStack, {
    addresses: [nodes.vps0.address, nodes.vps1.address],
  });
  const ofType = (type: RegExp): readonly Rendered[] =>
    rendered.filter((one) => type.test(one.type));
  const objects = [...coreDnsObjects];
  const chartValues = new Map<string, JsonObject>();
  for (const { type, inputs } of rendered) {
    if (!hasKubernetesContent(type)) continue;
    if (type.endsWith(":Release")) {
      const ofRelease = (await objectsOfRelease(inputs, settings)).filter((one) => !isHookJob(one));
      for (const one of ofRelease) chartValues.set(idOf(one), objectAt(inputs, "values"));
      objects.push(...ofRelease);
    } else objects.push(inputs as ApiObject, ...workloadsFor(inputs as ApiObject));
  }
  const workloads = workloadsIn(objects);
  const services = workloads.flatMap(servicesFor);
  // The Service of a model can lack the selector.
  const isReplaced = (object: ApiObject): boolean =>
    object.kind === "Service" && services.some((one) => idOf(one) === idOf(object));
  const rules = ofType(/:Firewall$/).flatMap(({ inputs }) => objectsAt(inputs, "rules"));
  return {
    name,
    settings,
    workloads,
    chartValues,
    objects: [...objects.filter((one) => !isReplaced(one)), ...services],
    firewall: rules.filter((rule) => "port" in rule) as unknown as FirewallRule[],
    machineConfigs: new Map(
      ofType(/:ConfigurationApply$/).map((one) => [
        one.name,
        toStrings(one.inputs["configPatches"]).flatMap(documentsIn),
      ]),
    ),
  };
}

export const ofKind = ({ objects }: Example, ...kinds: readonly string[]): readonly ApiObject[] =>
  objects.filter(({ kind }) => kinds.includes(kind));

export const listenersOf = (example: Example): readonly string[] =>
  ofKind(example, "Gateway")
    .flatMap((gateway) => objectsAt(gateway, "spec", "listeners"))
    .flatMap((listener) => textAt(listener, "hostname") || []);

/** The host names of listeners and routes, without wildcards. */
export function hostnamesOf(example: Example): readonly string[] {
  const routed = ofKind(example, "HTTPRoute").flatMap((route) =>
    toStrings(objectAt(route, "spec")["hostnames"]),
  );
  return [...new Set([...listenersOf(example), ...routed])].filter((name) => !name.startsWith("*"));
}
