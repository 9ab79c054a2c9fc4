import type { ConfigMap } from "../../../base/kubernetes/kinds/builtIn";
import { type Consent, consentKey, shareCheckName } from "../../../platform/apps/model/shareChecks";
import type { Cluster } from "./cluster";

/** Time for the pod to start. A consent that lasted would also cover the next loss. */
const consentSeconds = 3_600;

/** The program does not remove the fields of this manager. */
const fieldManager = "hybrid-share-consent";

/** Lets an application start on shares that lack its files. @param consents by `savedClaimName` */
export async function giveConsent(
  cluster: Cluster,
  app: string,
  consents: readonly (readonly [claim: string, Consent])[],
): Promise<void> {
  const end = Math.round(((await cluster.serverTime()) ?? Date.now()) / 1_000) + consentSeconds;
  const data: ConfigMap["data"] = Object.fromEntries(
    consents.map(([claim, consent]) => [consentKey(consent, claim), String(end)]),
  );
  const path = `/api/v1/namespaces/${app}/configmaps/${shareCheckName}`;
  await cluster.patch(path, { data }, { fieldManager });
}
