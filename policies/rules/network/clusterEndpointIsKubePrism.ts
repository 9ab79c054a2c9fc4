import type {
  ResourceValidationArgs,
  ResourceValidationPolicy,
  StackValidationPolicy,
} from "@pulumi/policy";
import { contentRule } from "../../engine/contentRule";
import { controlPlaneAddresses } from "../../read/clusterNodes";
import { machineDocuments, ofKind, settingAt } from "../../read/machineDocuments";
import { resourceRule } from "../../engine/rule";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { collectUnknowns } from "../../engine/unknown";
import { isRecord, formatJson, textOrEmpty, valueAt } from "../../../base/values";

const virtualAddressKinds = ["Layer2VIPConfig", "HCloudVIPConfig"];

/** Whether a value contains a `vip`, as interfaces and VLANs may. */
function hasVip(value: unknown): boolean {
  if (Array.isArray(value)) return value.some(hasVip);
  if (!isRecord(value)) return false;
  return Object.entries(value).some(([key, child]) => key === "vip" || hasVip(child));
}

/** Machines of the lab have addresses in 127.20.0.0/16. */
const isLoopback = (host: string): boolean => /^(localhost|127\.0\.0\..*|\[::1\])$/.test(host);

/** Whether a value is the URL of an API server, and not of KubePrism on the loopback interface. */
function isApiServer(value: unknown, kubePrismPort: number): boolean {
  const url = typeof value === "string" ? URL.parse(value) : null;
  if (url?.protocol !== "https:" || url.port === String(kubePrismPort)) return false;
  return !isLoopback(url.hostname);
}

const texts = {
  name: "cluster-endpoint-is-kube-prism",
  description: "Nodes use KubePrism, and the cluster endpoint is the address of a control plane.",
  severity: "critical",
  noAdmissionPolicy: "Machine configs are not Kubernetes objects.",
  remediationSteps:
    "set `cluster.controlPlane.endpoint` to a control plane's own address, enable `machine.features.kubePrism`, and remove every virtual IP.",
  thresholds: {
    kubePrismPort: {
      type: "integer",
      minimum: 1,
      maximum: 65535,
      default: 7445,
      description: "TCP port on which KubePrism listens on every node.",
    },
  },
} as const;

const ofMachine = resourceRule(texts, (resource, { kubePrismPort }, report) => {
  if (resource.type !== resourceType.configurationApply) return;
  const subject = `node '${resource.name}'`;
  const { documents, unreadable, requireAll } = machineDocuments(resource);
  const main = ofKind(documents, undefined);
  const wanted = [
    {
      path: ["cluster", "controlPlane", "endpoint"],
      expected: "the URL of an API server, such as https://10.2.1.1:6443",
      isRight: (value: unknown) => isApiServer(value, kubePrismPort),
    },
    {
      path: ["machine", "features", "kubePrism", "enabled"],
      expected: "true",
      isRight: (value: unknown) => value === true,
    },
    {
      path: ["machine", "features", "kubePrism", "port"],
      expected: String(kubePrismPort),
      isRight: (value: unknown) => value === kubePrismPort,
    },
  ];

  for (const patch of unreadable) {
    report({ subject, actual: `${patch} is no YAML document`, expected: "a YAML map" });
  }
  if (main.some((document) => hasVip(document["machine"]))) {
    report({ subject, actual: "machine.network has a `vip`", expected: "no virtual IP" });
  }
  for (const kind of virtualAddressKinds.filter(
    (candidate) => ofKind(documents, candidate).length > 0,
  )) {
    report({ subject, actual: `has a ${kind}`, expected: "no virtual IP" });
  }
  collectUnknowns([
    ...wanted.map(({ path, expected, isRight }) => () => {
      const actual = settingAt(main, ...path);
      if (isRight(actual)) return;
      // An unknown patch may contain it.
      if (actual === undefined) requireAll();
      report({ subject, actual: `${path.join(".")} is ${formatJson(actual)}`, expected });
    }),
    requireAll,
  ]);
});

const endpointPath = ["cluster", "controlPlane", "endpoint"] as const;

/** The hosts that the patches of a machine config name as the cluster endpoint. The program's own patch is the last. */
const endpointHosts = (resource: ResourceValidationArgs): readonly string[] =>
  ofKind(machineDocuments(resource).documents, undefined).flatMap(
    (document) => URL.parse(textOrEmpty(valueAt(document, ...endpointPath)))?.hostname ?? [],
  );

/** An address that Hetzner has yet to assign is none that a patch can name. */
const ofCluster = contentRule(texts, ({ inputs, resources }, _settings, report) => {
  const addresses = controlPlaneAddresses(resources);
  if (addresses === undefined) return;
  for (const resource of inputs.filter(({ type }) => type === resourceType.configurationApply)) {
    const { name, urn } = resource;
    const hosts = endpointHosts(resource);
    // The other part of this rule has refused such a last endpoint.
    const host = hosts.find(
      (own, index) => !addresses.includes(own) && !(isLoopback(own) && index === hosts.length - 1),
    );
    if (host === undefined) continue;
    report({
      subject: `node '${name}'`,
      actual: `${endpointPath.join(".")} names ${formatJson(host)}, which is no control plane`,
      expected: "the address of a control plane",
      urn,
    });
  }
});

/**
 * Nodes use the API through KubePrism. The cluster endpoint is one of its upstreams: with itself as an
 * upstream, KubePrism forwards connections to itself until no port is left. A virtual IP cannot move
 * between the sites.
 */
export const clusterEndpointIsKubePrism: ResourceValidationPolicy & StackValidationPolicy = {
  ...ofMachine,
  ...ofCluster,
};
