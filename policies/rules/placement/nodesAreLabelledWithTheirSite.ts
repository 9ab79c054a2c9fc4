import { type NodeMachine, programMachines } from "../../read/programMachines";
import { programRule, type Report } from "../../engine/rule";
import { formatJson } from "../../../config/base/values";
import { checkEach } from "../../engine/unknown";

/** By site. The first one is named in messages. */
const instanceTypes = new Map([
  ["vps", ["vps"]],
  ["home", ["proxmox-vm", "machine"]],
]);

function checkLabels({ subject, urn, site, setting }: NodeMachine, report: Report): void {
  const labelOf = (key: string): unknown => setting(undefined, "machine", "nodeLabels", key);
  const expect = (key: string, expected: string, isRight: (value: string) => boolean): void => {
    const value = labelOf(key);
    if (typeof value === "string" && isRight(value)) return;
    report({ subject, actual: `label ${key} is ${formatJson(value)}`, expected, urn });
  };

  const sites = site === undefined ? [...instanceTypes.keys()] : [site];
  expect("hybrid.cluster/site", sites.join(" or "), (value) => sites.includes(value));
  expect("topology.kubernetes.io/region", "a region", (value) => value !== "");
  expect("topology.kubernetes.io/zone", "a zone", (value) => value !== "");

  const types = instanceTypes.get(site ?? String(labelOf("hybrid.cluster/site"))) ?? [];
  const [usualType] = types;
  if (usualType === undefined) return;
  expect("node.kubernetes.io/instance-type", usualType, (value) => types.includes(value));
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
