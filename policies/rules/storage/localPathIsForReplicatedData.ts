import { nameList } from "../../engine/nameList";
import { classOf, eachProgramClaim } from "../../read/programClaims";
import { asMembers } from "../../read/servers";
import { withClassPlaces } from "../../read/volumes/classes";
import { contentRule } from "../../engine/contentRule";

/** A local volume is lost with its node. */
export const localPathIsForReplicatedData = contentRule(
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
      eachProgramClaim(inputs, ({ subject, name, spec, workload, urn, resource, newTo }) => {
        if (places.get(classOf(spec) ?? "") !== "node") return;
        if (workload && asMembers(workload, resource)) return;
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
