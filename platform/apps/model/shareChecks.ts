import type { Pod } from "../../../base/kubernetes/kinds/builtIn";

/* Names of the check that keeps an application from starting on an empty share. platform/apps/components/shareChecks.ts describes it. */

/** The ConfigMap and the Job in the namespace of an application. */
export const shareCheckName = "share-check";

/** Label of that ConfigMap. */
export const shareCheckLabel = "hybrid.cluster/share-check";

/** The exit code of the check while the share lacks the application's files. */
export const emptyShareCode = 78;

/** The step for a share. @param claim the `savedClaimName` of the share */
export const checkContainerName = (claim: string): string => `check-${claim}`;

/** The `savedClaimName` of the share that a container checks; undefined for any other container. */
export const checkedShareOf = (container = ""): string | undefined =>
  /^check-(shared-[\da-f]{8})$/.exec(container)?.[1];

/** `empty`: the application may start without its files. `surviving`: also, unless the whole share is empty. */
export type Consent = "empty" | "surviving";

/** The key of a consent in the ConfigMap. Its value is the end of the consent, in seconds since 1970. */
export const consentKey = (consent: Consent, claim: string): string => `${consent}.${claim}`;

/** The `savedClaimName` of each share on which a pod has refused to start. */
export const emptySharesOf = (pod: Pod): readonly string[] =>
  (pod.status?.initContainerStatuses ?? []).flatMap(({ name = "", state, lastState }) => {
    const { exitCode } = state?.terminated ?? lastState?.terminated ?? {};
    return exitCode === emptyShareCode ? (checkedShareOf(name) ?? []) : [];
  });
