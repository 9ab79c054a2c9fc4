import { eachObject } from "../../read/kubernetesObjects";
import { eachLiteral, holdsCredential, isCredentialName } from "../../read/literalCredentials";
import { isSecretAt } from "../../engine/secretMarks";
import { releaseOf } from "../../read/releases";
import { releaseRule } from "../../engine/releaseRule";
import { checkEach, collectUnknowns } from "../../engine/unknown";
import { referencesIn } from "../../../platform/apps/model/variables";
import { elementReaders, isRecord, toStrings, toText, valueAt } from "../../../base/values";
import { eachContainer, eachWorkload } from "../../read/workloads";
import { credentialsIn } from "../../read/patchCredentials";
import { machineDocuments } from "../../read/machineDocuments";
import { fileWithLiteral } from "../../read/sourceLiterals";
import { currentStack } from "../../engine/currentStack";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { isSimulated } from "../../../config/run/simulatedRun";
import { dummySetting, holdsEncrypted } from "../../../base/secrets/encryptedValues";

/** An offline preview and the lab have a dummy in place of each encrypted value. */
const isEncrypted = (text: string): boolean =>
  holdsEncrypted(text) || (isSimulated() && text === dummySetting);

/** Whether the program marks a text as secret. A provider marks a whole list if one of its texts is a secret. */
function isMarked(props: object, path: string, text: string): boolean {
  if (!isSecretAt(props, path)) return false;
  if (!path.includes("[")) return true;
  return currentStack().clearOverride?.(text) === undefined && fileWithLiteral(text) === undefined;
}

/**
 * Everybody with read access to the cluster can read a ConfigMap, a variable and the values of a
 * release. The messages never contain the value.
 */
export const credentialsAreNotLiterals = releaseRule(
  {
    name: "credentials-are-not-literals",
    description: "No ConfigMap, variable, chart value or Talos patch has a credential in clear.",
    severity: "critical",
    remediationSteps:
      "replace the credential, store the new one in a Secret, and refer to the Secret.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    const { type, name, props } = resource;
    const found = (subject: string, place: string): void => {
      report({
        subject,
        actual: `has a credential in ${place}`,
        expected: "a reference to a Secret",
      });
    };
    collectUnknowns([
      () => {
        eachObject(resource, (manifest) => {
          if (manifest.kind !== "ConfigMap") return;
          const data = valueAt(manifest.object, "data");
          if (!isRecord(data)) return;
          checkEach(Object.keys(data), (key) => {
            const text = String(data[key]);
            if (text === "" || !(isCredentialName(key) || holdsCredential(key, text))) return;
            found(manifest.subject, `data.${key}`);
          });
        });
      },
      () => {
        eachWorkload(resource, ({ subject, podSpec, chart }) => {
          if (chart !== undefined) return;
          eachContainer(podSpec, ({ name: container, container: spec }) => {
            /** The variables so far whose values come from elsewhere, in whole or in part. */
            const referred = new Set<string>();
            checkEach(elementReaders(valueAt(spec, "env")), (read) => {
              const variable = read();
              const key = String(valueAt(variable, "name"));
              if (valueAt(variable, "valueFrom") !== undefined) referred.add(key);
              if (!isCredentialName(key) && referred.size === 0) return;
              const value = valueAt(variable, "value");
              if (value === undefined || value === "") return;
              if (referencesIn(toText(value)).some((reference) => referred.has(reference)))
                referred.add(key);
              if (referred.has(key) || !isCredentialName(key)) return;
              found(subject, `variable ${key} of container '${container}'`);
            });
          });
        });
      },
      () => {
        const release = releaseOf(resource);
        if (release === undefined) return;
        eachLiteral(release.value(""), (path, text) => {
          // The value is encrypted in the stack file, and the chart puts it into a Secret.
          if (isEncrypted(text) || isMarked(props, `values.${path}`, text)) return;
          found(release.subject, `values ${path}`);
        });
      },
      () => {
        if (type !== resourceType.configurationApply) return;
        for (const document of machineDocuments(resource).documents) {
          for (const [path, text] of credentialsIn(document)) {
            if (isEncrypted(text) || isMarked(props, "configPatches[]", text)) continue;
            report({
              subject: `machine config '${name}'`,
              actual: `has a credential in clear in ${path}`,
              expected: "an encrypted value",
              fix: currentStack().isInCode
                ? 'store it with "pulumi config set --secret <key>", read it with config.require, and then rotate it.'
                : `encrypt it with "pulumi config set --secret --path '${currentStack().clearOverride?.(text) ?? "<key>"}'", and then rotate it (docs/reference/stack-file.md#encrypted-settings).`,
            });
          }
        }
      },
      () => {
        if (!type.startsWith("hybrid:")) return;
        const subject = `'${name}' (${type})`;
        const literals = type === "hybrid:app:App" ? toStrings(props["literals"]) : [];
        for (const key of literals.filter(isCredentialName)) found(subject, `variable ${key}`);
        checkEach(Object.keys(props), (key) => {
          eachLiteral({ [key]: props[key] as unknown }, (path) => {
            found(subject, path);
          });
        });
      },
    ]);
  },
);
