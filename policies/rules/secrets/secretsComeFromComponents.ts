import { variablesSecret } from "../../../platform/apps/model/external";
import { appOf, isProgramResource } from "../../read/ancestry";
import { eachObject } from "../../read/kubernetesObjects";
import { resourceRule } from "../../engine/rule";
import { fileWithLiteral } from "../../read/sourceLiterals";
import { known } from "../../engine/unknown";
import { isRecord, valueAt } from "../../../base/values";

/** Keys whose values are not credentials. */
const plainKey =
  /(?:^|[-_.])(?:user(?:name)?|login|host(?:name)?|port|database|db|name|url|uri|endpoint|region|bucket|e?mail|type|scheme|ca\.crt|tls\.crt)$/i;

/** A credential in the sources is readable in Git, and stays in its history. */
export const secretsComeFromComponents = resourceRule(
  {
    name: "secrets-come-from-components",
    description:
      "No Secret has a value that appears unencrypted in the source code or in a stack file.",
    severity: "high",
    noAdmissionPolicy: "It reads the sources of the program.",
    remediationSteps:
      "replace the credential, store the new one with `pulumi config set --secret <key>`, and read it with `config.requireSecret`.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    // Tests of the program check its own Secrets.
    if (isProgramResource(resource)) return;
    eachObject(resource, ({ kind, subject, object }) => {
      if (kind !== "Secret") return;
      // It has the entry's `env` too. Its credentials are copies from Secrets that this rule checks.
      const isOfApp = appOf(resource) !== undefined;
      if (isOfApp && known(() => valueAt(object, "metadata", "name"))?.value === variablesSecret)
        return;
      // An unknown value comes from a resource, not from the sources.
      for (const field of ["data", "stringData"]) {
        const values = known(() => valueAt(object, field))?.value;
        if (!isRecord(values)) continue;
        for (const key of Object.keys(values).filter((name) => !plainKey.test(name))) {
          const value = known(() => values[key])?.value;
          const file = typeof value === "string" && value !== "" && fileWithLiteral(value);
          if (!file) continue;
          const actual = `${field}.${key} is in clear in ${file}`;
          report({ subject, actual, expected: "a secret of the stack" });
        }
      }
    });
  },
);
