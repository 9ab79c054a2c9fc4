import * as k8s from "@pulumi/kubernetes";
import type { FeatureComponent } from "../../components/features/context";
import { digestAnnotation } from "../../components/features/digestAnnotation";
import { collectorName } from "../monitoring/collection/collectors";
import { authorizationKey, authorizationSecret, namespace, type Telemetry } from "./schema";

/** Creates the Secret with the header, if the endpoint needs one. */
const component: FeatureComponent<Telemetry> = (context) => {
  const stored = context.secrets[authorizationKey];
  if (context.own.authorization !== true || stored === undefined) return {};
  // Vendors show the header as in OTEL_EXPORTER_OTLP_HEADERS.
  const header = stored.apply((text) =>
    text
      .trim()
      .replace(/^authorization\s*[:=]\s*/i, "")
      .replace(/^(\w+)%20/, "$1 "),
  );
  const { name, key } = authorizationSecret;
  const args = { metadata: { name, namespace }, stringData: { [key]: header } };
  return {
    dependencies: [new k8s.core.v1.Secret(`${context.name}-${name}`, args, context.opts)],
    podAnnotations: { [collectorName]: digestAnnotation(context, header) },
  };
};

export default component;
