import { nameList } from "../../engine/nameList";
import { classOf, eachProgramClaim } from "../../read/programClaims";
import { withClassPlaces } from "../../read/volumes/classes";
import { programRule } from "../../engine/rule";

/** A local volume is lost with its node. */
export const localPathIsForReplicatedData = programRule(
  {
    name: "local-path-is-for-replicated-data",
    description: "Only replicated databases have local volumes.",
    severity: "high",
    remediationSteps:
      "use the storage class of the site: hcloud-volumes, proxmox, or machine-volumes with a backup.",
    thresholds: {
      workloads: nameList("Names of workloads and claims whose data may be lost."),
    },
  },
  ({ inputs }, { workloads }, report) => {
    withClassPlaces(inputs, (places) => {
      eachProgramClaim(inputs, ({ subject, name, spec, workload, urn, newTo }) => {
        if (places.get(classOf(spec) ?? "") !== "node") return;
        if (workload?.placement === "members") return;
        // An operator has its own copies or backups.
        if (newTo && ["Cluster", "MariaDB"].includes(workload?.kind ?? "")) return;
        const loser = workload?.name ?? name;
        if (workloads.includes(loser)) return;
        report({
          subject,
          actual: "would be lost with its node",
          expected: "a class whose volumes outlive a node",
          urn,
          allowedBy: { workloads: [...workloads, loser] },
        });
      });
    });
  },
);
