import { checkRejected, type Rejected } from "../../engine/rejected";
import { releaseRule } from "../../engine/releaseRule";

const rejected: readonly Rejected[] = [
  {
    name: "Bitnami",
    why: "an image with free versions, and mariadb-operator for Galera",
    trace: /bitnami(?!\.github\.io\/sealed-secrets|\.com$|(?:-labs)?\/sealed-secrets)/i,
  },
];

/** Bitnami keeps only the newest free images, so a pinned one cannot be pulled again. */
export const bitnamiIsAbsent = releaseRule(
  {
    name: "bitnami-is-absent",
    description: "No chart or image is from Bitnami.",
    severity: "high",
    enforcementLevel: "advisory",
    remediationSteps:
      "use the official image of the software, and a `MariaDB` object for a database.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    checkRejected(resource, rejected, report);
  },
);
