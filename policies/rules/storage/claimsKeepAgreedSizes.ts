import { classOf, eachClaim, gibOf, type ProgramClaim } from "../../read/programClaims";
import { hcloudStorageClass } from "../../../config/model/storage/volumeClasses";
import { objectRule } from "../../engine/contentRule";
import { featureOf } from "../../read/ancestry";
import type { Report } from "../../engine/rule";

const gib = (amount: number, description: string) =>
  ({ type: "number", minimum: 0, default: amount, description }) as const;

const thresholds = {
  vaultMaximumGib: gib(10, "Largest volume of a member of the secret store, in GiB."),
  giteaMinimumGib: gib(50, "Smallest volume of Gitea, in GiB."),
  lokiMinimumGib: gib(100, "Smallest volume of Loki, in GiB."),
  nixCacheMinimumGib: gib(100, "Smallest volume of the Nix cache, in GiB."),
};

interface AgreedSize {
  /** Matches the name of a claim, of its workload or of its chart. */
  readonly service: RegExp;
  readonly setting: keyof typeof thresholds;
  readonly bound: "at most" | "or more";
}

const agreedSizes: readonly AgreedSize[] = [
  { service: /^(?:openbao|vault)\b/, setting: "vaultMaximumGib", bound: "at most" },
  { service: /^gitea\b/, setting: "giteaMinimumGib", bound: "or more" },
  { service: /^loki\b/, setting: "lokiMinimumGib", bound: "or more" },
  { service: /^(?:nix-cache|harmonia|attic)\b/, setting: "nixCacheMinimumGib", bound: "or more" },
];

/** A chart names its database and its cache after the service. */
const databaseOrCache = /-(postgresql|valkey|redis|minio|(chunks|results)-cache)\b/;

function belongsTo({ name, workload }: ProgramClaim, service: RegExp): boolean {
  if (databaseOrCache.test(workload?.name ?? name)) return false;
  return [name, workload?.name, workload?.chart].some((candidate) => service.test(candidate ?? ""));
}

function checkSize(
  { subject, spec }: ProgramClaim,
  { setting, bound }: AgreedSize,
  limit: number,
  report: Report,
): void {
  const size = gibOf(spec);
  const expected = `${limit} GiB ${bound}`;
  if (size === undefined) {
    report({ subject, actual: "has no size", expected });
    return;
  }
  const fits = bound === "at most" ? size <= limit : size >= limit;
  if (fits) return;
  report({ subject, actual: `requests ${size} GiB`, expected, allowedBy: { [setting]: size } });
}

/** A volume cannot shrink, and a service stops when its volume is full. */
export const claimsKeepAgreedSizes = objectRule(
  {
    name: "claims-keep-agreed-sizes",
    description:
      "The volumes of Vault stay below a maximum size. The volumes of Gitea, Loki and a Nix cache have a minimum size, except at Hetzner.",
    severity: "medium",
    enforcementLevel: "advisory",
    remediationSteps: "set the expected size.",
    thresholds,
  },
  (resource, settings, report) => {
    // The stack file sizes the volumes of a feature.
    if (featureOf(resource) !== undefined) return;
    eachClaim(resource, (claim) => {
      for (const agreed of agreedSizes) {
        if (!belongsTo(claim, agreed.service)) continue;
        // Each minimum is above the default limit of all volumes at Hetzner.
        if (agreed.bound === "or more" && classOf(claim.spec) === hcloudStorageClass) continue;
        checkSize(claim, agreed, settings[agreed.setting], report);
      }
    });
  },
);
