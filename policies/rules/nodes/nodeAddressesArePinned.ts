import type { NodeMachine } from "../../read/programMachines";
import { programMachines } from "../../read/programMachines";
import { programRule, type Report } from "../../engine/rule";
import { collectUnknowns } from "../../engine/unknown";
import { elementReaders, isRecord, formatJson, toStrings, valueAt } from "../../../base/values";

/** Whether a value contains `dhcp: true`, as interfaces and VLANs may. */
function asksDhcp(value: unknown): boolean {
  if (Array.isArray(value)) return value.some(asksDhcp);
  if (!isRecord(value)) return false;
  return Object.entries(value).some(
    ([key, child]) => (key === "dhcp" && child === true) || asksDhcp(child),
  );
}

function checkHome({ subject, urn, setting, ofKind }: NodeMachine, report: Report): void {
  const kinds = ["DHCPv4Config", "DHCPv6Config"].filter((kind) => ofKind(kind).length > 0);
  if (kinds.length > 0 || asksDhcp(setting(undefined, "machine", "network"))) {
    report({ subject, actual: "uses DHCP", expected: "static addresses only", urn });
  }
  const isStatic = ofKind("LinkConfig").some(
    (link) => elementReaders(valueAt(link, "addresses")).length > 0,
  );
  if (isStatic) return;
  setting("LinkConfig", "addresses");
  report({ subject, actual: "has no static address", expected: "LinkConfig.addresses", urn });
}

/** With several addresses, the kubelet and etcd may announce one that the other nodes do not reach. */
export const nodeAddressesArePinned = programRule(
  {
    name: "node-addresses-are-pinned",
    description: "The kubelet and etcd announce one fixed address, and home nodes do not use DHCP.",
    severity: "high",
    noAdmissionPolicy: "Machine configs are not Kubernetes objects.",
    remediationSteps:
      "set `machine.kubelet.nodeIP.validSubnets` and on control planes `cluster.etcd.advertisedSubnets` to the node's own /32, and a `LinkConfig` with addresses at home.",
    thresholds: {},
  },
  (program, _settings, report) => {
    collectUnknowns(
      programMachines(program).flatMap((machine) => {
        const { subject, urn, site, role, setting } = machine;
        const expectOwn =
          (...path: readonly string[]) =>
          () => {
            const subnets = setting(undefined, ...path);
            const listed = toStrings(subnets);
            if (listed.length > 0 && listed.every((text) => /\/(?:32|128)$/.test(text))) return;
            const actual = `${path.join(".")} is ${formatJson(subnets)}`;
            report({ subject, actual, expected: "the node's own address", urn });
          };
        return [
          expectOwn("machine", "kubelet", "nodeIP", "validSubnets"),
          ...(role === "controlplane" ? [expectOwn("cluster", "etcd", "advertisedSubnets")] : []),
          ...(site === "home"
            ? [
                () => {
                  checkHome(machine, report);
                },
              ]
            : []),
        ];
      }),
    );
  },
);
