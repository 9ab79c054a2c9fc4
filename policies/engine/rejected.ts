import type { ResourceValidationArgs } from "@pulumi/policy";
import { repositoryOf } from "../read/images";
import { eachObject } from "../read/kubernetesObjects";
import { machineOf } from "../read/machines";
import { releaseOf } from "../read/releases";
import type { Report } from "./rule";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { collectUnknowns } from "./unknown";
import { toText, valueAt } from "../../base/values";
import { eachContainer, eachWorkload } from "../read/workloads";

/** Software that this cluster does not use. */
export interface Rejected {
  readonly name: string;
  readonly why: string;
  /** Pattern for names of charts, repositories, images, provisioners, API groups and extensions. */
  readonly trace: RegExp;
}

/** Calls `visit` for every name in a resource that can belong to software. */
function eachTrace(
  resource: ResourceValidationArgs,
  visit: (trace: string, place: string, subject: () => string) => void,
): void {
  const { type, name, props } = resource;
  const release = releaseOf(resource);
  const machine = machineOf(resource);
  const own = () => `'${name}' (${type})`;
  collectUnknowns([
    () => {
      if (release === undefined) return;
      visit(String(props["chart"]), "chart", () => release.subject);
      const repository = valueAt(props["repositoryOpts"], "repo");
      if (repository !== undefined) visit(toText(repository), "repository", () => release.subject);
    },
    ...(release?.chart?.images ?? []).map((path) => () => {
      const repository = valueAt(release?.value(path), "repository");
      if (repository !== undefined) visit(toText(repository), path, () => release?.subject ?? "");
    }),
    () => {
      eachWorkload(resource, ({ subject, podSpec }) => {
        eachContainer(podSpec, ({ container }) => {
          const image = valueAt(container, "image");
          if (image === undefined) return;
          visit(repositoryOf(toText(image)), "image", () => subject);
          visit(toText(image), "image", () => subject);
        });
      });
    },
    () => {
      eachObject(resource, (manifest) => {
        const { kind, group, object } = manifest;
        const subject = () => manifest.subject;
        visit(group, "API group", subject);
        if (kind === "StorageClass")
          visit(String(valueAt(object, "provisioner")), "provisioner", subject);
      });
    },
    () => {
      if (type === resourceType.schematic) visit(String(props["schematic"]), "extension", own);
    },
    () => {
      if (machine === undefined) return;
      for (const service of machine.ofKind("ExtensionServiceConfig")) {
        visit(String(service["name"]), "extension", () => machine.subject);
      }
    },
  ]);
}

/** Reports each software of a resource once for each place. */
export function checkRejected(
  resource: ResourceValidationArgs,
  rejected: readonly Rejected[],
  report: Report,
): void {
  const reported = new Set<string>();
  eachTrace(resource, (trace, place, subjectOf) => {
    for (const { name, why, trace: pattern } of rejected) {
      if (!pattern.test(trace)) continue;
      const subject = subjectOf();
      const key = `${subject} ${place} ${name}`;
      if (reported.has(key)) continue;
      reported.add(key);
      report({ subject, actual: `has ${name} as ${place}`, expected: why });
    }
  });
}
