import { machineOf } from "../../read/machines";
import { nameList } from "../../engine/nameList";
import { resourceRule } from "../../engine/rule";
import { collectUnknowns } from "../../engine/unknown";

/** MTU probing hides a wrong MTU from TCP, while all other traffic is lost. */
export const nodeLeftoversAreAbsent = resourceRule(
  {
    name: "node-leftovers-are-absent",
    description: "No node has a kernel setting that hides a wrong MTU.",
    severity: "medium",
    enforcementLevel: "advisory",
    remediationSteps: "remove the setting.",
    thresholds: {
      sysctls: nameList("Kernel settings that no node may have.", "net.ipv4.tcp_mtu_probing"),
    },
  },
  (resource, { sysctls }, report) => {
    const machine = machineOf(resource);
    if (machine === undefined) return;
    collectUnknowns([
      ...sysctls.map((sysctl) => () => {
        const value = machine.setting(undefined, "machine", "sysctls", sysctl);
        if (value === undefined) return;
        const actual = `sets ${sysctl}`;
        report({ subject: machine.subject, actual, expected: "the kernel's own" });
      }),
      machine.requireAll,
    ]);
  },
);
