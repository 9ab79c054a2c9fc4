import type { ResourceValidationArgs } from "@pulumi/policy";
import { instanceTypeKey, instanceTypes } from "../../../config/model/nodes/labels";
import { eachObject, objectsOf } from "../../read/kubernetesObjects";
import { eligibleNodes, nodeList, programNodes, toleratedNodes } from "../../read/placement";
import { eachClass, eachMount, provisionerPlaces, requestedClass } from "../../read/programClaims";
import { eachProgramWorkload } from "../../read/programWorkloads";
import { releaseOf } from "../../read/releases";
import { contentRule } from "../../engine/contentRule";
import { known, collectUnknowns } from "../../engine/unknown";
import { valueAt } from "../../../config/base/values";
import { withClassPlaces } from "../../read/volumes/classes";
import type { Workload } from "../../read/workloads";

/**
 * Whether the program may create a storage class, or volumes of it: a StorageClass, a static volume, or
 * a chart outside of the catalogue.
 */
function isCreated(name: string, inputs: readonly ResourceValidationArgs[]): boolean {
  let isFound = false;
  for (const resource of inputs) {
    known(() => {
      const release = releaseOf(resource);
      if (release !== undefined && release.chart === undefined) isFound = true;
      eachClass(resource, (made) => {
        if (made.name === name) isFound = true;
      });
      eachObject(resource, ({ kind, object }) => {
        if (kind !== "PersistentVolume") return;
        if (valueAt(object, "spec", "storageClassName") === name) isFound = true;
      });
    });
  }
  return isFound;
}

/** Whether the scheduler places pods at the site of a class. The classes of the drivers name their topology. */
const hasTopology = (name: string, inputs: readonly ResourceValidationArgs[]): boolean =>
  !inputs
    .flatMap((resource) => objectsOf(resource, ["StorageClass"]))
    .some((one) => one.name === name && valueAt(one.object, "allowedTopologies") === undefined);

/** A pod waits forever on a site without its volume. A VPS does not reach the API of Proxmox. */
export const storageBelongsToItsSite = contentRule(
  {
    name: "storage-belongs-to-its-site",
    description: "Pods run at the site of their volumes, and storage drivers at that of their API.",
    severity: "high",
    remediationSteps: "use the storage class of the site on which the pod runs.",
    thresholds: {},
  },
  ({ inputs, resources }, _settings, report) => {
    withClassPlaces(inputs, (places, defaultClass) => {
      const nodes = programNodes(inputs);
      const sites = new Map<Workload, string>();
      collectUnknowns([
        () => {
          eachMount(inputs, (workload, claim, spec, urn) => {
            const { subject, podSpec, keyOf } = workload;
            const name = requestedClass(spec) ?? defaultClass;
            if (!name) return;
            const place = places.get(name);
            const atHome = nodes.filter(({ site }) => site === "home");
            const hasNoVm =
              atHome.length > 0 &&
              atHome.every(({ labels }) => labels[instanceTypeKey] === instanceTypes.nobody);
            if (place === undefined || (name === "proxmox" && hasNoVm)) {
              if (isCreated(name, inputs)) return;
              const actual = `claim '${claim}' has the storage class ${name}, which nothing creates`;
              const expected = [...places.keys()].filter((one) => one !== name).join(", ");
              report({ subject, actual, expected, urn });
              return;
            }
            if (place === "node") return;
            if (!nodes.some(({ site }) => site === place)) {
              const actual = `claim '${claim}' has the class ${name} of site ${place}, which has no node`;
              const others = [...places].filter(([, at]) => at !== place && at !== "node");
              report({ subject, actual, expected: others.map(([one]) => one).join(", "), urn });
              return;
            }
            if ((sites.get(workload) ?? place) !== place) {
              const actual = `claim '${claim}' of class ${name} is on another site than its other volumes`;
              report({ subject, actual, expected: "volumes of one site", urn });
              return;
            }
            sites.set(workload, place);
            const usable = toleratedNodes(podSpec, eligibleNodes(podSpec, nodes));
            const elsewhere = usable.filter(({ site }) => site !== place);
            if (elsewhere.length === 0) return;
            // The pods of a DaemonSet are not free to choose their node.
            const hasChoice = elsewhere.length < usable.length && workload.kind !== "DaemonSet";
            if (hasChoice && hasTopology(name, inputs)) return;
            const actual = `may run on ${nodeList(elsewhere)}, without its claim '${claim}' of class ${name}`;
            const fix = `set ${keyOf("nodeSelector")} {"hybrid.cluster/site": "${place}"}, or use a storage class of the other site.`;
            report({ subject, actual, expected: `site ${place} only`, fix, urn });
          });
        },
        () => {
          const drivers = new Map(
            inputs.map((resource) => {
              const provisioner = releaseOf(resource)?.chart?.storageClasses?.provisioner ?? "";
              return [resource.urn, provisionerPlaces[provisioner]] as const;
            }),
          );
          eachProgramWorkload({ inputs, resources }, (workload, _nodes, urn) => {
            const { subject, podSpec, placement, keyOf } = workload;
            const place = drivers.get(urn);
            if (place !== "home" || placement !== "home") return;
            const elsewhere = eligibleNodes(podSpec, nodes).filter(({ site }) => site !== place);
            if (elsewhere.length === 0) return;
            const actual = `may run on ${nodeList(elsewhere)}, which do not reach its API`;
            const fix = `set ${keyOf("nodeSelector")} {"hybrid.cluster/site": "${place}"}.`;
            report({ subject, actual, expected: `site ${place} only`, fix, urn });
          });
        },
      ]);
    });
  },
);
