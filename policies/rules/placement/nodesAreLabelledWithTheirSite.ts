import { siteLabelKey } from "../../../config/names/siteLabel";
import { instanceTypeKey, instanceTypes } from "../../../config/model/nodes/labels";
import { type NodeMachine, programMachines } from "../../read/programMachines";
import { programRule, type Report } from "../../engine/rule";
import { formatJson } from "../../../base/values";
import { checkEach } from "../../engine/unknown";

/** The first one is named in messages. */
const typesBySite = new Map<string, readonly string[]>([
  ["vps", [instanceTypes.hetzner]],
  ["home", [instanceTypes.proxmox, instanceTypes.nobody]],
]);

function checkLabels({ subject, urn, site, setting }: NodeMachine, report: Report): void {
  const labelOf = (key: string): unknown => setting(undefined, "machine", "nodeLabels", key);
  const expect = (key: string, expected: string, isRight: (value: string) => boolean): void => {
    const value = labelOf(key);
    if (typeof value === "string" && isRight(value)) return;
    report({ subject, actual: `label ${key} is ${formatJson(value)}`, expected, urn });
  };

  const sites = site === undefined ? [...typesBySite.keys()] : [site];
  expect(siteLabelKey, sites.join(" or "), (value) => sites.includes(value));
  expect("topology.kubernetes.io/region", "a region", (value) => value !== "");
  expect("topology.kubernetes.io/zone", "a zone", (value) => value !== "");

  const types = typesBySite.get(site ?? String(labelOf(siteLabelKey))) ?? [];
  const [usualType] = types;
  if (usualType === undefined) return;
  expect(instanceTypeKey, usualType, (value) => types.includes(value));
}

/**
 * Placement uses the site label. The storage drivers use region and zone, and at home the zone is the
 * Proxmox node.
 */
export const nodesAreLabelledWithTheirSite = programRule(
  {
    name: "nodes-are-labelled-with-their-site",
    description: "Every node has labels for its site, region, zone and machine type.",
    severity: "critical",
    noAdmissionPolicy: "Machine configs are not Kubernetes objects.",
    remediationSteps:
      "set `hybrid.cluster/site`, `topology.kubernetes.io/region`, `topology.kubernetes.io/zone` and `node.kubernetes.io/instance-type` in `machine.nodeLabels`.",
    thresholds: {},
  },
  (program, _settings, report) => {
    checkEach(programMachines(program), (machine) => {
      checkLabels(machine, report);
    });
  },
);
