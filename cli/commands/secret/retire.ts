import { charts } from "../../../catalog";
import { FixableError } from "../../../base/fixableError";
import type { Secret } from "../../../base/kubernetes/kinds/builtIn";
import type { SealedSecret } from "../../../base/kubernetes/kinds/sealedSecrets";
import {
  certifiedFingerprint,
  keyringOf,
  type SealingKey,
  sealingSecretName,
} from "../../../base/secrets/sealingKeys";
import { fullKey } from "../../../config/file/configKeys";
import { exitCodes } from "../../base/command/exitCodes";
import { printable } from "../../base/terminal/printable";
import { qualifiedName, secretText } from "../../stack/cluster/objects";
import type { Invocation } from "../../stack/command";
import { StackSecrets } from "../../stack/project/stackSecrets";
import { requireSecret } from "../../stack/secrets";
import { isSealedWith } from "./sealedWith";

const { namespace } = charts.sealedSecrets;

/** Until the cluster has the current key, nobody can have sealed anything again, and a deployment would refuse. */
async function requireDeployed({ cluster, stack }: Invocation, current: SealingKey): Promise<void> {
  const secret: Secret | undefined = await cluster.find(
    `/api/v1/namespaces/${namespace}/secrets/${sealingSecretName()}`,
  );
  const certificate = secretText(secret, "tls.crt");
  const deployed = certifiedFingerprint(certificate) ?? "none";
  if (deployed === current.fingerprint) return;
  throw new FixableError(
    `sealingCertificate: expected the key ${current.fingerprint} in the cluster, got ${deployed}`,
    `first run 'hybrid up --stack ${stack}'`,
  );
}

export async function run(invocation: Invocation<{ readonly yes: boolean }>): Promise<number> {
  const { stack, options, terminal } = invocation;
  const secrets = new StackSecrets(invocation);
  secrets.refuseMisreadValues();
  const { current, former } = keyringOf(
    await requireSecret(invocation, "sealingCertificate"),
    await requireSecret(invocation, "sealingPrivateKey"),
  );
  if (current === undefined) {
    throw new FixableError(
      "sealingCertificate: expected the certificate of a key in sealingPrivateKey, got another one",
      `hybrid secret generate --rotate --stack ${stack}`,
    );
  }
  if (former.length === 0) {
    terminal.print("sealingPrivateKey has no former key; nothing was changed");
    return exitCodes.success;
  }
  await requireDeployed(invocation, current);
  const sealed: readonly SealedSecret[] = await invocation.cluster.list(
    "/apis/bitnami.com/v1alpha1/sealedsecrets",
  );
  const dependent = sealed.filter((sealedSecret) => isSealedWith(sealedSecret, former));
  terminal.print(
    [
      `Former keys: ${former.map(({ fingerprint }) => fingerprint).join(", ")}`,
      dependent.length === 0
        ? "No SealedSecret in the cluster needs them."
        : "These SealedSecrets need them. Seal them again first, or they no longer open, and a restore loses their Secrets:",
      ...dependent.map((sealedSecret) => `  ${printable(qualifiedName(sealedSecret))}`),
      "Backups and files in Git that the cluster has not applied are not checked.",
    ].join("\n"),
  );
  await terminal.requireConsent(`Remove the former keys from Pulumi.${stack}.yaml?`, {
    yes: options.yes,
    otherwise: "nothing was changed",
  });
  await secrets.set(fullKey("sealingPrivateKey"), current.pem.trim());
  terminal.print(
    `The former keys are removed. Run 'hybrid up --stack ${stack}', then:\n  kubectl -n ${namespace} rollout restart deployment ${charts.sealedSecrets.workloads[0].name}`,
  );
  return exitCodes.success;
}
