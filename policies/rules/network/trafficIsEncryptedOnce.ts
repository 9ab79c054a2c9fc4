import { programMachines } from "../../read/programMachines";
import { releaseOf } from "../../read/releases";
import { programRule } from "../../engine/rule";
import { checkEach } from "../../engine/unknown";

/** A second encryption needs 80 bytes of every packet, which the MTU does not include. */
export const trafficIsEncryptedOnce = programRule(
  {
    name: "traffic-is-encrypted-once",
    description: "KubeSpan encrypts the traffic between nodes, and Cilium does not.",
    severity: "high",
    noAdmissionPolicy: "The API server gets Helm values only compressed in a Secret.",
    remediationSteps:
      "set `encryption.enabled: false` in the values of Cilium, and enable KubeSpan on every node.",
    thresholds: {},
  },
  (program, _settings, report) => {
    const machines = programMachines(program);
    checkEach(program.inputs, (resource) => {
      const release = releaseOf(resource);
      if (release?.chartName !== "cilium") return;
      const isCilium = release.value("encryption.enabled") === true;
      const meshed = machines.filter(
        ({ setting }) => setting("KubeSpanConfig", "enabled") === true,
      );
      const { subject } = release;
      const { urn } = resource;
      if (isCilium && meshed.length > 0) {
        const actual = "encrypts traffic that KubeSpan encrypts already";
        report({ subject, actual, expected: "encryption.enabled: false", urn });
      }
      if (!isCilium && meshed.length < machines.length) {
        const actual = `leaves ${machines.length - meshed.length} nodes without encryption`;
        report({ subject, actual, expected: "KubeSpan on every node", urn });
      }
    });
  },
);
