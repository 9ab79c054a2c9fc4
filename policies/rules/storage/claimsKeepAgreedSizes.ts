import { eachClaim, gibOf, type ProgramClaim } from "../../read/programClaims";
import { objectRule } from "../../engine/contentRule";
import { featureOf } from "../../read/ancestry";

const gib = (amount: number, description: string) =>
  ({ type: "number", minimum: 0, default: amount, description }) as const;

/** Whether a claim belongs to a service, by its name or that of its workload or chart. */
function isOf({ name, workload }: ProgramClaim, service: RegExp): boolean {
  // A chart names its database and its cache after the service.
  if (/-(postgresql|valkey|redis|minio|(chunks|results)-cache)\b/.test(workload?.name ?? name))
    return false;
  return [name, workload?.name, workload?.chart].some((one) => service.test(one ?? ""));
}

/** A volume cannot shrink, and a service stops when its volume is full. */
export const claimsKeepAgreedSizes = objectRule(
  {
    name: "claims-keep-agreed-sizes",
    description: "Volumes of Vault are small, and those of services with much data are large.",
    severity: "medium",
    enforcementLevel: "advisory",
    remediationSteps: "set the expected size.",
    thresholds: {
      vaultMaximumGib: gib(10, "Largest volume of a member of the secret store, in GiB."),
      giteaMinimumGib: gib(50, "Smallest volume of Gitea, in GiB."),
      lokiMinimumGib: gib(100, "Smallest volume of Loki, in GiB."),
      nixCacheMinimumGib: gib(100, "Smallest volume of the Nix cache, in GiB."),
    },
  },
  (resource, settings, report) => {
    // The stack file sizes the volumes of a feature.
    if (featureOf(resource) !== undefined) return;
    const atMost = (setting: keyof typeof settings) => ({
      setting,
      isRight: (gib: number) => gib <= settings[setting],
      expected: `${settings[setting]} GiB at most`,
    });
    const atLeast = (setting: keyof typeof settings) => ({
      setting,
      isRight: (gib: number) => gib >= settings[setting],
      expected: `${settings[setting]} GiB or more`,
    });
    const agreed = [
      { service: /^(?:openbao|vault)\b/, ...atMost("vaultMaximumGib") },
      { service: /^gitea\b/, ...atLeast("giteaMinimumGib") },
      { service: /^loki\b/, ...atLeast("lokiMinimumGib") },
      { service: /^(?:nix-cache|harmonia|attic)\b/, ...atLeast("nixCacheMinimumGib") },
    ];
    eachClaim(resource, (claim) => {
      const { subject, spec } = claim;
      for (const { setting, isRight, expected } of agreed.filter(({ service }) =>
        isOf(claim, service),
      )) {
        const size = gibOf(spec);
        if (size !== undefined && isRight(size)) continue;
        const actual = size === undefined ? "has no size" : `requests ${size} GiB`;
        const allowedBy = size === undefined ? undefined : { [setting]: size };
        report({ subject, actual, expected, allowedBy });
      }
    });
  },
);
