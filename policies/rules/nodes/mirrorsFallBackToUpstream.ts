import { upstreamUrlOf } from "../../../config/model/nodes/registries";
import { machineOf } from "../../read/machines";
import { resourceRule } from "../../engine/rule";
import { collectUnknowns } from "../../engine/unknown";
import { elementReaders, isRecord, formatJson, valueAt } from "../../../base/values";

/** Endpoints of a mirror as texts. */
const endpointsOf = (mirror: unknown): readonly string[] =>
  elementReaders(valueAt(mirror, "endpoints")).map((read) => {
    const endpoint = read();
    return String(isRecord(endpoint) ? endpoint["url"] : endpoint);
  });

/** A mirror inside the cluster cannot start without the images that it serves. */
export const mirrorsFallBackToUpstream = resourceRule(
  {
    name: "mirrors-fall-back-to-upstream",
    description: "Every registry mirror has its upstream as the last endpoint.",
    severity: "high",
    noAdmissionPolicy: "Machine configs are not Kubernetes objects.",
    remediationSteps:
      "add the URL of the upstream as the last of `endpoints`, and remove `skipFallback`.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    const machine = machineOf(resource);
    if (machine === undefined) return;
    const check = (registry: string, mirror: unknown): void => {
      const upstream = upstreamUrlOf(registry);
      const endpoints = endpointsOf(mirror);
      const subject = `${machine.subject} mirror of ${registry}`;
      const last = endpoints.at(-1)?.replace(/\/(?:v2\/?)?$/, "");
      // "*" is every registry and has no upstream.
      if (last !== upstream && registry !== "*") {
        report({
          subject,
          actual: `ends with ${formatJson(endpoints.at(-1))}`,
          expected: upstream,
        });
      }
      if (valueAt(mirror, "skipFallback") === true) {
        report({
          subject,
          actual: "never uses its upstream",
          expected: "a fallback to the upstream",
        });
      }
    };
    collectUnknowns([
      () => {
        for (const document of machine.ofKind("RegistryMirrorConfig")) {
          check(String(document["name"]), document);
        }
      },
      () => {
        const mirrors = machine.setting(undefined, "machine", "registries", "mirrors");
        if (!isRecord(mirrors)) return;
        for (const [registry, mirror] of Object.entries(mirrors)) check(registry, mirror);
      },
      machine.requireAll,
    ]);
  },
);
