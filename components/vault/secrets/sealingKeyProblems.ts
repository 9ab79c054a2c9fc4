import type { JsonObject } from "../../../base/json";
import {
  certifiedFingerprint,
  keyringOf,
  sealingKeysIn,
  sealingSecretName,
} from "../../../base/secrets/sealingKeys";
import { charts } from "../../../catalog";
import { pathFinding } from "../../../config/problems/finding";
import { textFix } from "../../../config/problems/fix";
import type { Problem } from "../../../config/problems/problem";
import { statedValues } from "../../shared/keys/storedValues";

/** `sealingCertificate` and `sealingPrivateKey`. */
export interface SealingTexts {
  readonly certificate: string;
  readonly privateKeys: string;
}

export interface DeployedSealing {
  readonly privateKeys: string;
  /** The fingerprints of the former keys. `privateKeys` has only the current one. */
  readonly former: readonly string[];
}

const runbook = "docs/runbooks/rotate-secrets.md";

/** @param resources of the state, by URN @param resourceName of the Secret with the current key */
export function deployedSealing(resources: JsonObject, resourceName: string): DeployedSealing {
  const ofCurrent = Object.entries(resources).filter(([urn]) => urn.endsWith(`::${resourceName}`));
  const stated = statedValues(Object.fromEntries(ofCurrent));
  const secret = { namespace: charts.sealedSecrets.namespace, name: sealingSecretName() };
  return {
    privateKeys: stated({ ...secret, key: "tls.key" }) ?? "",
    former: Object.keys(resources).flatMap((urn) => urn.split(`::${resourceName}-`)[1] ?? []),
  };
}

/** The controller does not compare them: it would be ready, and open nothing that is sealed with the certificate. */
function pairProblems(wanted: SealingTexts, stack: string): readonly Problem[] {
  const { current, former } = keyringOf(wanted.certificate, wanted.privateKeys);
  const certified = certifiedFingerprint(wanted.certificate);
  const areDummies = certified === undefined && former.length === 0;
  if (current !== undefined || areDummies) return [];
  const got = certified === undefined ? "no RSA certificate" : `that of the key ${certified}`;
  const setKey = `hybrid secret set sealingPrivateKey --from-file tls.key --stack ${stack}`;
  const rotate = `hybrid secret generate --rotate --stack ${stack}`;
  return [
    {
      path: "sealingCertificate",
      message: `expected the certificate of a key in sealingPrivateKey, got ${got}. Nothing that is sealed with it opens`,
      ...textFix(certified === undefined ? rotate : `${setKey}. Without that key: ${rotate}`),
      finding: pathFinding("sealing-certificate-has-its-key", "sealingCertificate"),
    },
  ];
}

/** A key leaves the cluster only after a deployment has made it a former key. So no overwritten or reverted value loses one. */
function removalProblems(wanted: SealingTexts, deployed: DeployedSealing): readonly Problem[] {
  const kept = sealingKeysIn(wanted.privateKeys).map(({ fingerprint }) => fingerprint);
  const [current] = sealingKeysIn(deployed.privateKeys);
  const path = "sealingPrivateKey";
  if (current !== undefined && !kept.includes(current.fingerprint)) {
    const message = `lacks the cluster's current key ${current.fingerprint}, so what is sealed with that key would no longer open`;
    return [
      {
        path,
        message,
        ...textFix(`add the keys of the cluster (${runbook}#add-the-keys-of-the-cluster)`),
      },
    ];
  }
  const retired = deployed.former.filter((fingerprint) => !kept.includes(fingerprint));
  if (retired.length === 0) return [];
  const message = `this deployment retires the former keys ${retired.join(", ")}, so what is sealed with them no longer opens`;
  // The engine deletes their Secrets last, when the new pod has read them.
  const fix = `restart the controller afterwards (${runbook}#retire-the-former-keys)`;
  return [{ path, message, ...textFix(fix), isWarning: true }];
}

/** What a deployment of these keys would break. */
export const sealingKeyProblems = (
  wanted: SealingTexts,
  deployed: DeployedSealing,
  stack: string,
): readonly Problem[] => [...pairProblems(wanted, stack), ...removalProblems(wanted, deployed)];
