import type { ResourceValidationArgs } from "@pulumi/policy";
import { resourceType } from "../../../config/base/pulumi/resourceTypes";
import { nameList } from "../../engine/nameList";
import { programInputs } from "../../engine/program";
import { known } from "../../engine/unknown";
import { insideOf } from "../../read/contents/inside";
import { classOf, eachClaim, eachProgramClaim, type ProgramClaim } from "../../read/programClaims";
import { asMembers } from "../../read/servers";
import { withClassPlaces } from "../../read/volumes/classes";
import { contentRule } from "../../engine/contentRule";

/** The name of a claim in the setting `workloads`. */
const settingNameOf = ({ workload, name }: ProgramClaim): string => workload?.name ?? name;

function hasOtherCopies({ workload, resource, newTo }: ProgramClaim): boolean {
  if (workload === undefined) return false;
  if (asMembers(workload, resource)) return true;
  // An operator has its own copies or backups.
  return newTo !== undefined && ["Cluster", "MariaDB"].includes(workload.kind);
}

/** Earlier releases named the claims of a rendered release by its values. Settings still have these names. */
function claimsByValues(resource: ResourceValidationArgs): readonly ProgramClaim[] {
  const registered = programInputs.byUrn.get(resource.urn);
  const isRendered = resource.type === resourceType.release && insideOf(resource)?.isRendered;
  if (!isRendered || registered === undefined) return [];
  const claims: ProgramClaim[] = [];
  known(() => {
    eachClaim(registered, (claim) => claims.push(claim));
  });
  return claims;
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
      const isLocal = ({ spec }: ProgramClaim): boolean =>
        places.get(classOf(spec) ?? "") === "node";
      const mayBeLost = (claim: ProgramClaim): boolean => workloads.includes(settingNameOf(claim));
      eachProgramClaim(inputs, (claim) => {
        if (!isLocal(claim) || hasOtherCopies(claim) || mayBeLost(claim)) return;
        const formerClaims = claimsByValues(claim.resource).filter(isLocal);
        if (formerClaims.length > 0 && formerClaims.every(mayBeLost)) return;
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
