import { programMachines } from "../../read/programMachines";
import { programRule } from "../../engine/rule";
import { collectUnknowns } from "../../engine/unknown";
import { formatJson } from "../../../config/base/values";

const labels = ["machine", "nodeLabels"] as const;
const instanceTypes: Readonly<Record<string, string>> = { vps: "vps", home: "proxmox-vm" };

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
    collectUnknowns(
      programMachines(program).map(({ subject, urn, site, setting }) => () => {
        const of = (key: string): unknown => setting(undefined, ...labels, key);
        const expect = (key: string, expected: string, isRight: (value: string) => boolean) => {
          const value = of(key);
          if (typeof value === "string" && isRight(value)) return;
          report({ subject, actual: `label ${key} is ${formatJson(value)}`, expected, urn });
        };
        const labelled = String(of("hybrid.cluster/site"));
        const kind = instanceTypes[site ?? labelled];
        expect("hybrid.cluster/site", site ?? "vps or home", (value) =>
          site === undefined ? Object.hasOwn(instanceTypes, value) : value === site,
        );
        expect("topology.kubernetes.io/region", "a region", (value) => value !== "");
        expect("topology.kubernetes.io/zone", "a zone", (value) => value !== "");
        if (kind === undefined) return;
        const kinds = kind === "vps" ? [kind] : [kind, "machine"];
        expect("node.kubernetes.io/instance-type", kind, (value) => kinds.includes(value));
      }),
    );
  },
);
