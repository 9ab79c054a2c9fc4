import { nameList } from "../../engine/nameList";
import { classOf, eachProgramClaim, type ProgramClaim } from "../../read/programClaims";
import { asMembers } from "../../read/servers";
import { withClassPlaces } from "../../read/volumes/classes";
import { contentRule } from "../../engine/contentRule";

/** The name of a claim in the setting `workloads`. */
const settingNameOf = ({ workload, name }: ProgramClaim): string => workload?.name ?? name;

function hasOtherCopies({ workload, resource }: ProgramClaim): boolean {
  if (workload === undefined) return false;
  if (asMembers(workload, resource)) return true;
  // CloudNativePG has its own replicas or backups.
  return workload.kind === "Cluster";
}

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
      eachProgramClaim(inputs, (claim) => {
        const isLocal = places.get(classOf(claim.spec) ?? "") === "node";
        if (!isLocal || hasOtherCopies(claim) || workloads.includes(settingNameOf(claim))) return;
        report({
          subject: claim.subject,
          actual: "would be lost with its node",
          expected: "a class whose volumes outlive a node",
          urn: claim.urn,
          allowedBy: { workloads: [...workloads, settingNameOf(claim)] },
        });
      });
    });
  },
);
