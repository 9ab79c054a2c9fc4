import { objectsOf } from "../../read/kubernetesObjects";
import { nameList } from "../../engine/nameList";
import { resourceRule } from "../../engine/rule";
import { known } from "../../engine/unknown";
import { formatJson, valueAt } from "../../../base/values";

/** "8760h", "8760h0m0s" and "1m" in seconds; undefined for anything else. */
function seconds(duration: unknown): number | undefined {
  const match = /^(?:(\d+)h)?(?:(\d+)m)?(?:(\d+)s)?$/.exec(String(duration));
  if (match === null || match[0] === "") return undefined;
  const [, hours = "0", minutes = "0", rest = "0"] = match;
  return Number(hours) * 3_600 + Number(minutes) * 60 + Number(rest);
}

/** A revoked API key stays valid until the next refresh. */
export const externalSecretsAreRefreshedAsAgreed = resourceRule(
  {
    name: "external-secrets-are-refreshed-as-agreed",
    description: "ExternalSecrets of API keys refresh every minute.",
    severity: "medium",
    noAdmissionPolicy: "Admission refuses nothing in the namespaces `dns` and `inference`.",
    remediationSteps: "set `refreshInterval: 1m`.",
    thresholds: {
      secretSeconds: {
        type: "integer",
        minimum: 0,
        default: 0,
        description:
          "Exact refresh interval of other secrets, in seconds; 0 accepts every interval.",
      },
      apiKeySeconds: {
        type: "integer",
        minimum: 1,
        default: 60,
        description: "Longest refresh interval of API keys, in seconds.",
      },
      apiKeyNamespaces: nameList("Namespaces whose ExternalSecrets are API keys.", "inference"),
    },
  },
  (resource, { secretSeconds, apiKeySeconds, apiKeyNamespaces }, report) => {
    for (const externalSecret of objectsOf(resource, ["ExternalSecret"])) {
      const { subject, object } = externalSecret;
      const interval = valueAt(object, "spec", "refreshInterval");
      // The namespaces of API keys are known.
      const isApiKey = apiKeyNamespaces.includes(
        known(() => externalSecret.namespace)?.value ?? "",
      );
      if (!isApiKey && secretSeconds === 0) continue;
      // External Secrets refreshes every hour by default, and never with 0.
      const actualSeconds = interval === undefined ? 3_600 : seconds(interval);
      const isRight = isApiKey
        ? actualSeconds !== undefined && actualSeconds > 0 && actualSeconds <= apiKeySeconds
        : actualSeconds === secretSeconds;
      if (isRight) continue;
      const actual = `refreshInterval is ${formatJson(interval)}`;
      const expected = isApiKey ? `${apiKeySeconds} seconds at most` : `${secretSeconds} seconds`;
      report({ subject, actual, expected });
    }
  },
);
