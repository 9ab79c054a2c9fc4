import { eachObject } from "../../read/kubernetesObjects";
import { resourceRule } from "../../engine/rule";
import { toText, valueAt } from "../../../base/values";

/** Flux needs the network. After a failed update of Cilium, it cannot repair it. */
export const ciliumIsNotManagedByFlux = resourceRule(
  {
    name: "cilium-is-not-managed-by-flux",
    description: "Flux does not manage Cilium.",
    severity: "critical",
    remediationSteps: "change Cilium in `hybrid:helmValues`.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    eachObject(resource, (manifest) => {
      if (!manifest.group.endsWith("fluxcd.io")) return;
      const { subject, name, object } = manifest;
      const places = [
        name,
        valueAt(object, "spec", "chart", "spec", "chart"),
        valueAt(object, "spec", "chartRef", "name"),
        valueAt(object, "spec", "releaseName"),
        valueAt(object, "spec", "url"),
        valueAt(object, "spec", "path"),
      ];
      const found = places.find((place) => /(?:^|[/.-])cilium(?:$|[/.-])/i.test(String(place)));
      if (found === undefined) return;
      report({ subject, actual: `manages ${toText(found)}`, expected: "anything but Cilium" });
    });
  },
);
