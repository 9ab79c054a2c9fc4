import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { ConfigMap } from "../../../base/kubernetes/kinds/builtIn";
import { NotYet, poll } from "../../../base/wait";
import { tenantListenersOf } from "../../../config/model/network/gatewayListeners";
import { extendsCoreDns, ownNameAddresses } from "../../../config/model/cluster/ownNames";
import { warn } from "../../../config/problems/wording";
import type { Settings } from "../../../config/sections/settings";
import { allRoutes, type RouteSettings } from "./routes";
import { resourceHook } from "../../shared/run/hooks";
import { ClusterProvider } from "../../shared/kubernetes/clusterProvider";
import { type Call, type Connection, isNotFound } from "../../shared/kubernetes/connection";
import { untilAnswered } from "../../shared/kubernetes/lostRequests";
import { fieldManagerKey } from "../../shared/kubernetes/objectAnnotations";
import { operatorObject } from "../../shared/kubernetes/operatorObject";

/*
 * Talos owns the Corefile: `talosctl upgrade-k8s` writes it again, and the removal of a patch of it would delete it.
 * So the program owns another key of its ConfigMap, which an admission policy copies into the Corefile at each write.
 */

const configMap = { name: "coredns", namespace: "kube-system" } as const;
const key = "own-names";
const policyName = "hybrid-own-names";
const serverBlock = ".:53 {\n";
const marker = `    # ${policyName}\n`;
const waitSeconds = 30;

/** A wildcard matches one label or more, but none with an underscore, such as `_acme-challenge`. */
const patternOf = (hostname: string): string =>
  `^${hostname.replaceAll(".", "[.]").replace("*", "[a-z0-9.-]+")}[.]$`;

/** Answers A with the addresses, and AAAA with no record. Other types and names go to the next plugin. */
function directives(hostnames: readonly string[], addresses: readonly string[]): string {
  const template = (type: string, answers: readonly string[]): readonly string[] => [
    `template IN ${type} {`,
    ...hostnames.map((hostname) => `    match ${patternOf(hostname)}`),
    ...answers.map((address) => `    answer "{{ .Name }} 30 IN A ${address}"`),
    "    fallthrough",
    "}",
  ];
  const lines = [...template("A", addresses), ...template("AAAA", [])];
  return lines.map((line) => `    ${line}\n`).join("");
}

const [markerCel, blockCel] = [JSON.stringify(marker), JSON.stringify(serverBlock)];
const corefileCel =
  `'${key}' in object.data ? variables.original.replace(${blockCel}, ` +
  `${blockCel} + ${markerCel} + object.data['${key}'] + ${markerCel}, 1) : variables.original`;

const policySpec = {
  failurePolicy: "Fail",
  reinvocationPolicy: "Never",
  matchConstraints: {
    namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": configMap.namespace } },
    resourceRules: [
      {
        apiGroups: [""],
        apiVersions: ["v1"],
        resources: ["configmaps"],
        resourceNames: [configMap.name],
        operations: ["UPDATE"],
      },
    ],
  },
  matchConditions: [
    { name: "has-corefile", expression: "has(object.data) && 'Corefile' in object.data" },
  ],
  variables: [
    { name: "parts", expression: `object.data.Corefile.split(${markerCel})` },
    {
      name: "original",
      expression:
        "size(variables.parts) == 3 ? variables.parts[0] + variables.parts[2] : string(object.data.Corefile)",
    },
  ],
  mutations: [
    {
      patchType: "JSONPatch",
      jsonPatch: {
        expression: `[JSONPatch{op: 'replace', path: '/data/Corefile', value: ${corefileCel}}]`,
      },
    },
  ],
};

/** An API server loads a new policy within about a second. An earlier patch would have no effect. */
export async function awaitPolicy(api: Connection): Promise<void> {
  const { name, namespace } = configMap;
  const dryRun: Call = {
    method: "PATCH",
    path: `/api/v1/namespaces/${namespace}/configmaps/${name}`,
    query: { dryRun: "All" },
    contentType: "application/merge-patch+json",
    body: { data: { [key]: "" } },
  };
  const look = async (): Promise<boolean | NotYet> => {
    // One request without an answer would take the whole time of this wait.
    const patched = (await untilAnswered(() => api.ask(dryRun))) as ConfigMap | null;
    return patched?.data?.["Corefile"]?.includes(marker) === true || new NotYet();
  };
  const isLoaded = await poll(look, {
    seconds: waitSeconds,
    pollSeconds: 1,
    tolerates: isNotFound,
    onTimeout: () => false,
  });
  if (isLoaded) return;
  // No error: the owner may have replaced CoreDNS.
  await warn(
    `ConfigMap ${namespace}/${name}: expected a Corefile with the line '${serverBlock.trim()}', got none; pods resolve the cluster's host names by public DNS. ` +
      `Fix: restore the line with: kubectl -n ${namespace} edit configmap ${name}`,
  );
}

/** Makes CoreDNS answer for the host names of the Gateway, in a cluster whose entry is behind a router. */
export async function resolveOwnNames(
  name: string,
  settings: RouteSettings & Partial<Pick<Settings, "nodes" | "cluster">>,
  opts: pulumi.CustomResourceOptions,
): Promise<void> {
  const { nodes, cluster } = settings;
  if (nodes === undefined || !extendsCoreDns(cluster?.kubernetesVersion ?? "")) return;
  const addresses = ownNameAddresses({ ...settings, nodes });
  if (addresses.length === 0) return;
  const routed = (await allRoutes(settings)).flatMap((route) => route.hostnames);
  const hostnames = new Set([
    // A wildcard of the owner can also cover hosts elsewhere.
    ...[...settings.gateway.hostnames, ...routed].filter((hostname) => !hostname.startsWith("*")),
    ...tenantListenersOf(settings).map(({ hostname }) => hostname),
  ]);
  // A template without a pattern would match every name.
  if (hostnames.size === 0) return;

  const admission = { apiVersion: "admissionregistration.k8s.io/v1", name: policyName };
  const policy = operatorObject(
    name,
    { ...admission, kind: "MutatingAdmissionPolicy", spec: policySpec },
    opts,
  );
  const binding = operatorObject(
    name,
    { ...admission, kind: "MutatingAdmissionPolicyBinding", spec: { policyName } },
    { ...opts, dependsOn: [policy] },
  );
  const provider = ClusterProvider.of(opts);
  const hook = provider && resourceHook(name, () => provider.connect(awaitPolicy));
  new k8s.core.v1.ConfigMapPatch(
    name,
    {
      metadata: { ...configMap, annotations: { [fieldManagerKey]: policyName } },
      data: { [key]: directives([...hostnames].sort(), addresses) },
    },
    // It is deleted before the policy, which then restores the Corefile.
    { ...opts, dependsOn: [policy, binding], ...(hook && { hooks: { beforeCreate: [hook] } }) },
  );
}
