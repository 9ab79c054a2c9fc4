import type { FeatureComponent } from "../../plans/components/context";
import { digestAnnotation } from "../../plans/components/digestAnnotation";
import { createSecret } from "../../plans/components/secrets";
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
  return {
    dependencies: [createSecret(context, { name, namespace }, { [key]: header })],
    podAnnotations: { [collectorName]: digestAnnotation(context, header) },
  };
};

export default component;
