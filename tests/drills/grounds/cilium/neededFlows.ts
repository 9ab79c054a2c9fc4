import { parse } from "yaml";
import { appsIn } from "../../../../platform/apps/model/resolved";
import {
  isList,
  type Json,
  type JsonObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
} from "../../../../base/json";
import { toStrings } from "../../../../base/values";
import {
  type Address,
  addressesIn,
  configurationOf,
  hasLabels,
  idOf,
  isBackendOf,
  namespaceOf,
  protocolOf,
  serversOf,
  servicesIn,
  textsIn,
  type Workload,
} from "../../../support/workloads";
import { type Example, hostnamesOf, ofKind } from "./example";
import { knownFlows, readers } from "./knownFlows";
import { plannedNodes } from "./nodes";
import type { Flow } from "./flow";

/* The connections that the program's components need. None is derived from a network policy. */

const only = ({ id }: Workload): RegExp => new RegExp(`^${id}$`);

/** A request for a host name of the Gateway. The pod of its route must answer, behind a valid certificate. */
function requestFor(example: Example, hostname: string): Omit<Flow, "kind" | "from"> {
  const route = ofKind(example, "HTTPRoute").find((one) =>
    toStrings(valueAt(one, "spec", "hostnames")).includes(hostname),
  );
  const request = { to: hostname, port: 443, url: `https://${hostname}/` };
  if (route === undefined) return { ...request, expected: /^404/ };
  const [backend] = objectsAt(objectsAt(route, "spec", "rules")[0], "backendRefs");
  const id = `${textAt(backend, "namespace") || namespaceOf(route)}/${textAt(backend, "name")}`;
  const service = servicesIn(example.objects).find((one) => idOf(one) === id) ?? {};
  const workload = example.workloads.find((one) => isBackendOf(service, one));
  return { ...request, expected: new RegExp(`^200 ${workload?.id} `) };
}

function flowTo(example: Example, from: Flow["from"], { host, port, service }: Address): Flow {
  if (hostnamesOf(example).includes(host))
    return { kind: "own host names", from, ...requestFor(example, host) };
  if (service === undefined && !host.includes(".svc"))
    return { kind: "servers outside", from, to: host, port, isForeign: true };
  // Kourier's policy decides by the host name.
  const request = textAt(service, "spec", "type") === "ExternalName" && {
    url: `http://${host}/`,
    expected: /^200/,
  };
  return { kind: "Services", from, to: host, port, ...request };
}

/** To the addresses in the configuration of pods, in the values of charts, and in the objects of operators. */
function configured(example: Example): readonly Flow[] {
  const { objects, workloads, chartValues, machineConfigs } = example;
  const named = (value: Json | undefined): readonly Address[] =>
    addressesIn(textsIn(value), servicesIn(objects));
  // An application knows its own address in the LAN, and does not call it.
  const ownUrls = appsIn(example.settings).map(({ lanUrl }) => lanUrl);
  const ofPods = workloads.flatMap((workload) => {
    const values = chartValues.get(workload.id);
    const read = objects.filter(({ kind }) => readers[kind]?.test(workload.id));
    return [
      ...(values === undefined ? serversOf(workload, objects) : named(values)),
      ...named(read),
    ]
      .filter(({ host }) => !host.endsWith(".openbao-internal"))
      .filter(({ host, port }) => !ownUrls.includes(`http://${host}:${port}`))
      .map((address) => flowTo(example, only(workload), address));
  });
  const ofNodes = named([...machineConfigs.values()]).filter(({ host }) =>
    hostnamesOf(example).includes(host),
  );
  return [
    ...ofPods,
    ...ofNodes.map((address) => ({
      ...flowTo(example, "nodes", address),
      kind: "own host names from nodes",
    })),
  ];
}

function scrapeOf(example: Example, from: RegExp, job: JsonObject): readonly Flow[] {
  if (job["job_name"] === "hostname") {
    const targets = textsIn(job["static_configs"]);
    return targets.map((name) => ({
      kind: "probes of host names",
      from,
      ...requestFor(example, name),
    }));
  }
  const [discovery] = objectsAt(job, "kubernetes_sd_configs");
  const address = objectsAt(job, "relabel_configs").find(
    (one) => one["target_label"] === "__address__",
  );
  const port = Number(/\}:(\d+)$/.exec(textAt(address, "replacement"))?.[1]);
  if (Number.isNaN(port)) return [];
  const flow = { kind: "scrapes", from, port, expected: /^(open|closed)$/ };
  if (textAt(discovery, "role") === "node") return [{ ...flow, to: "nodes" }];
  const pairs = textAt(objectsAt(discovery, "selectors")[0], "label").split(",");
  const labels = Object.fromEntries(pairs.map((pair) => pair.split("="))) as JsonObject;
  const namespaces = toStrings(valueAt(discovery, "namespaces", "names"));
  return example.workloads
    .filter((one) => namespaces.includes(one.namespace) && hasLabels(one, labels))
    .map((one) => ({ ...flow, to: only(one) }));
}

/** The jobs of Prometheus and of the collector. */
const scrapes = (example: Example): readonly Flow[] =>
  example.workloads.flatMap((workload) =>
    configurationOf(workload, example.objects)
      .filter((text) => text.includes("job_name:"))
      .map((text) => parse(text, { maxAliasCount: -1 }) as Json)
      // The operator gets only the list.
      .map((file) => (isList(file) ? { scrape_configs: file } : file))
      .flatMap((file) =>
        objectsAt(valueAt(file, "receivers", "prometheus", "config") ?? file, "scrape_configs"),
      )
      .flatMap((job) => scrapeOf(example, only(workload), job)),
  );

function published(example: Example): readonly Flow[] {
  return servicesIn(example.objects).flatMap((service) =>
    objectsAt(service, "spec", "ports").flatMap((one): readonly Flow[] => {
      const flow = {
        kind: "published ports",
        port: numberAt(one, "port"),
        protocol: protocolOf(one),
      };
      if ("nodePort" in one)
        return [{ ...flow, from: "nodes", to: "127.0.0.1", port: numberAt(one, "nodePort") }];
      return toStrings(objectAt(service, "spec")["externalIPs"]).map((to) => ({
        ...flow,
        from: idOf(service).endsWith("-home") ? "lan" : "visitor",
        to,
      }));
    }),
  );
}

/** Each name server, from the internet, from cert-manager, and from a pod on each node. */
const nameServerFlows = ({ settings }: Example): readonly Flow[] =>
  settings.dns.nameServers.flatMap(({ host }) =>
    (["visitor", /^(cert-manager\/cert-manager|kube-system\/coredns)$/] as const).flatMap((from) =>
      (["UDP", "TCP"] as const).map((protocol) => {
        return {
          kind: "name servers",
          from,
          to: host,
          port: 53,
          protocol,
          query: host,
          expected: /^resolved \d/,
        };
      }),
    ),
  );

/** Pods with the token of a ServiceAccount of their own, and the controllers of charts and operators. */
const apiClients = ({ workloads, chartValues }: Example): readonly Flow[] =>
  workloads
    .filter(
      ({ id, spec }) =>
        chartValues.has(id) || "serviceAccountName" in spec || /^(knative-|databases)/.test(id),
    )
    .filter(({ spec }) => spec["automountServiceAccountToken"] !== false)
    .map((one) => ({ kind: "the API", from: only(one), to: "10.96.0.1", port: 443 }));

function hostnames(example: Example): readonly Flow[] {
  const { address } = example.settings.gateway;
  return hostnamesOf(example).flatMap((hostname): readonly Flow[] => {
    const request = { kind: "own host names", ...requestFor(example, hostname) };
    return [
      { ...request, kind: "visitors", from: "visitor" },
      {
        kind: "visitors",
        from: "visitor",
        to: hostname,
        port: 80,
        url: `http://${hostname}/`,
        expected: /^301/,
      },
      // Pods without a narrower `egress`.
      {
        ...request,
        from: /^(dns\/galera|monitoring\/grafana|tenant-alice\/app|gitlab\/gitlab|gitea\/gitea)$/,
      },
      ...(address === undefined ? [] : [{ ...request, from: /^scan\//, to: address }]),
    ];
  });
}

/** A resolver can give the address of either VPS, and the Gateway on the client's own node applies other rules. */
function throughEachVps(example: Example, flow: Flow): readonly Flow[] {
  if (flow.url?.startsWith("https:") !== true) return [];
  return plannedNodes(example).flatMap(({ site, address }) =>
    site === "vps" ? [{ ...flow, to: address }] : [],
  );
}

export const neededFlows = (example: Example): readonly Flow[] =>
  [configured, scrapes, published, nameServerFlows, apiClients, hostnames, knownFlows]
    .flatMap((flowsOf) => flowsOf(example))
    .flatMap((flow) => [flow, ...throughEachVps(example, flow)]);
