import { instanceTypeKey, instanceTypes } from "../../../config/model/nodes/labels";
import { resourceRule } from "../../engine/rule";
import { formatJson, valueAt } from "../../../base/values";
import { machineOf } from "../../read/machines";

/** The installer erases the first disk that matches, and asks nothing. Servers and VMs never run it. */
export const machinesSelectTheirDisk = resourceRule(
  {
    name: "machines-select-their-disk",
    description:
      "An existing machine selects its system disk by WWID or serial number, without a wildcard.",
    severity: "critical",
    noAdmissionPolicy: "Machine configs are not Kubernetes objects.",
    remediationSteps:
      "set `machine.disk` of the node with `hybrid node add`, and remove each patch of `machine.install.diskSelector`.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    const machine = machineOf(resource);
    if (machine === undefined) return;
    const { subject, setting } = machine;
    const isOwn =
      setting(undefined, "machine", "nodeLabels", instanceTypeKey) === instanceTypes.nobody;
    if (!isOwn) return;
    const selector = setting(undefined, "machine", "install", "diskSelector");
    const identities = ["wwid", "serial"].flatMap((key) => valueAt(selector, key) ?? []);
    if (
      identities.length > 0 &&
      identities.every((identity) => typeof identity === "string" && /^[^*]+$/.test(identity))
    )
      return;
    report({
      subject,
      actual: `machine.install.diskSelector is ${formatJson(selector)}`,
      expected: "a wwid or a serial, without '*'",
    });
  },
);
