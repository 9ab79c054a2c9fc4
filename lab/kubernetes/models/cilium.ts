import { createHash } from "node:crypto";
import { type JsonObject, objectAt, templateText, textAt, valueAt } from "../../../base/json";
import type { ApiObject } from "../apiObject";
import { ciliumDefinitions } from "../definitions/cilium";
import type { ChartExtras, ReleaseContext } from "./model";

/** The settings of the Cilium agent that affect its nodes. */
function settingsOf(values: JsonObject): JsonObject {
  const shown = (...path: readonly string[]): string => templateText(valueAt(values, ...path));
  return {
    ...(valueAt(values, "MTU") !== 0 && { mtu: shown("MTU") }),
    ipam: shown("ipam", "mode"),
    "kube-proxy-replacement": shown("kubeProxyReplacement"),
    "routing-mode": shown("routingMode") || "tunnel",
    "tunnel-protocol": shown("tunnelProtocol") || "vxlan",
    "enable-gateway-api": shown("gatewayAPI", "enabled"),
    "gateway-api-hostnetwork-enabled": shown("gatewayAPI", "hostNetwork", "enabled"),
    "gateway-api-hostnetwork-nodelabelselector": Object.entries(
      objectAt(values, "gatewayAPI", "hostNetwork", "nodes", "matchLabels"),
    )
      .map(([key, value]) => `${key}=${templateText(value)}`)
      .join(","),
    "gateway-api-xff-num-trusted-hops": shown("gatewayAPI", "xffNumTrustedHops") || "0",
    ...(valueAt(values, "l2announcements", "enabled") === true && {
      "enable-l2-announcements": "true",
    }),
  };
}

/** Rejects a TLS listener without exactly one certificate, as the chart does. */
const gatewayAdmission: readonly ApiObject[] = [
  {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingAdmissionPolicy",
    metadata: { name: "gateway.cilium.io" },
    spec: {
      failurePolicy: "Fail",
      matchConstraints: {
        resourceRules: [
          {
            apiGroups: ["gateway.networking.k8s.io"],
            apiVersions: ["v1"],
            operations: ["CREATE", "UPDATE"],
            resources: ["gateways"],
          },
        ],
      },
      validations: [
        {
          expression:
            "object.spec.gatewayClassName != 'cilium' || object.spec.listeners.all(l, " +
            "!has(l.tls) || (has(l.tls.mode) && l.tls.mode != 'Terminate') || " +
            "(has(l.tls.certificateRefs) && size(l.tls.certificateRefs) == 1))",
          message: "A Terminate listener of class cilium needs exactly one certificateRef.",
        },
      ],
    },
  },
  {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingAdmissionPolicyBinding",
    metadata: { name: "gateway.cilium.io" },
    spec: { policyName: "gateway.cilium.io", validationActions: ["Deny"] },
  },
];

function gatewayObjects({ values }: ReleaseContext): readonly ApiObject[] {
  if (valueAt(values, "gatewayAPI", "enabled") !== true) return [];
  const create = templateText(valueAt(values, "gatewayAPI", "gatewayClass", "create"));
  if (create === "false") return [];
  if (create !== "true") {
    throw new Error(
      `gatewayAPI.gatewayClass.create: expected "true" or "false", got "${create}", ` +
        "which creates no GatewayClass if the CRDs are missing",
    );
  }
  const gatewayClass = {
    apiVersion: "gateway.networking.k8s.io/v1",
    kind: "GatewayClass",
    metadata: { name: "cilium" },
    spec: { controllerName: "io.cilium/gateway-controller" },
  };
  return [gatewayClass, ...gatewayAdmission];
}

/** The switch that restarts a workload when its ConfigMap changes. */
const rollOutAt: Readonly<Record<string, readonly string[]>> = {
  cilium: ["rollOutCiliumPods"],
  "cilium-envoy": ["envoy", "rollOutPods"],
  "cilium-operator": ["operator", "rollOutPods"],
};

export const cilium: ChartExtras = {
  // Its operator creates them when it starts; nothing removes them with the release.
  definitions: ciliumDefinitions,
  annotations: (workload, values) => {
    const isRolledOut = valueAt(values, ...(rollOutAt[workload] ?? [""])) === true;
    const digest = createHash("sha256")
      .update(JSON.stringify(settingsOf(values)))
      .digest("hex");
    return isRolledOut ? { "cilium.io/cilium-configmap-checksum": digest } : {};
  },
  objects: (context) => {
    const { values, namespace } = context;
    const secrets = textAt(values, "gatewayAPI", "secretsNamespace", "name");
    const hasGateway = valueAt(values, "gatewayAPI", "enabled") === true;
    return [
      ...(hasGateway ? [{ apiVersion: "v1", kind: "Namespace", metadata: { name: secrets } }] : []),
      {
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { name: "cilium-config", namespace },
        data: settingsOf(values),
      },
      ...gatewayObjects(context),
    ];
  },
};
