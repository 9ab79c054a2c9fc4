import type { ResourceValidationArgs } from "@pulumi/policy";
import { contentRule } from "../../engine/contentRule";
import type { Program, Report } from "../../engine/rule";
import { checkEach, collectUnknowns, known } from "../../engine/unknown";
import { isOfPlatform } from "../../read/ancestry";
import { clusterNodes, controlPlaneAddresses, nodeText } from "../../read/clusterNodes";
import { chartEssentials } from "../../read/essentials/chartEssentials";
import type { Fault, Probe } from "../../read/essentials/fault";
import { machineEssentials } from "../../read/essentials/machineEssentials";
import { machineOf } from "../../read/machines";
import { programNodes } from "../../read/placement";
import { programMachines } from "../../read/programMachines";
import { releaseOf } from "../../read/releases";

function chartChecks(program: Program, report: Report): readonly (() => void)[] {
  const cluster = {
    machines: programMachines(program),
    nodes: programNodes(program.inputs),
    apiServers: (controlPlaneAddresses(program.resources) ?? []).map(
      (address) => `${address}:6443`,
    ),
  };
  return program.inputs.filter(isOfPlatform).map((resource) => () => {
    const release = releaseOf(resource);
    if (release === undefined) return;
    checkEach(chartEssentials[release.name]?.(release, cluster) ?? [], (probe) => {
      const fault = probe();
      if (fault === false) return;
      const removed = [fault.path, fault.companion ?? []].flat().join(" and ");
      report({
        subject: `${release.subject} ${fault.path}`,
        actual: `is overridden so that ${fault.effect}`,
        expected: fault.expected,
        fix: `remove ${removed} from hybrid:helmValues.${release.chartName}. For a replacement of your own, exempt it.`,
        urn: resource.urn,
      });
    });
  });
}

interface MachineFault {
  readonly resource: ResourceValidationArgs;
  readonly fault: Fault;
}

/** One finding for all nodes with a fault, so that one exemption allows it. */
function reportMachines(found: readonly MachineFault[], report: Report): void {
  const lastByPath = new Map(found.map((entry) => [entry.fault.path, entry]));
  for (const [path, { fault, resource }] of lastByPath) {
    const names = found
      .filter((entry) => entry.fault.path === path)
      .map((entry) => entry.resource.name)
      .toSorted();
    report({
      subject: `machine config ${path}`,
      actual: `is patched on ${names.join(", ")} so that ${fault.effect}`,
      expected: fault.expected,
      fix: `remove ${path} from hybrid:talosPatches. For a replacement of your own, exempt it.`,
      urn: resource.urn,
    });
  }
}

function checkMachines({ inputs, resources }: Program, report: Report): void {
  const nodes = clusterNodes(resources);
  const needsTunnel = nodes.length > 1 && nodes.some((node) => nodeText(node, "site") === "vps");
  const probesOf = (resource: ResourceValidationArgs): readonly Probe[] => {
    const machine = machineOf(resource);
    const node = nodes.find(({ name }) => name === resource.name);
    const address = node && known(() => nodeText(node, "address"))?.value;
    return machine === undefined ? [] : machineEssentials(machine, { address, needsTunnel });
  };
  const found: MachineFault[] = [];
  const searches = inputs.map((resource) => () => {
    checkEach(probesOf(resource), (probe) => {
      const fault = probe();
      if (fault !== false) found.push({ resource, fault });
    });
  });
  // A node whose patches are unknown hides no fault of the others.
  collectUnknowns([
    ...searches,
    () => {
      reportMachines(found, report);
    },
  ]);
}

/** People paste whole files into the overrides. The plan names every value that they replace, and this rule the fatal ones. */
export const overridesKeepTheClusterWorking = contentRule(
  {
    name: "overrides-keep-the-cluster-working",
    description:
      "No override in `helmValues` or `talosPatches` breaks the network, name resolution, storage or the Gateway.",
    severity: "critical",
    noAdmissionPolicy: "The API server gets Helm values only compressed in a Secret.",
    remediationSteps: "remove the value from hybrid:helmValues or hybrid:talosPatches.",
    thresholds: {},
  },
  (program, _settings, report) => {
    collectUnknowns([
      ...chartChecks(program, report),
      () => {
        checkMachines(program, report);
      },
    ]);
  },
);
