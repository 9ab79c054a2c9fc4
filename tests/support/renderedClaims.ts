import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import path from "node:path";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { valueAt } from "../../base/values";
import { contentRule } from "../../policies/engine/contentRule";
import { insideOf } from "../../policies/read/contents/inside";
import { objectsOf } from "../../policies/read/kubernetesObjects";
import { rules } from "../../policies/rules";
import { type Subject, violationsOf } from "./violationsOf";

/* Charts of a few claims, and what the pack finds in them. */

export const claimText = (name: string, size: string, annotations = "{}"): string => `---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: "${name}", annotations: ${annotations} }
spec: { storageClassName: hcloud-volumes, accessModes: [ReadWriteOnce], resources: { requests: { storage: "${size}" } } }
`;

/** @returns the path of a new folder below `parent` */
export function writeFolder(
  parent: string,
  files: Readonly<Record<string, string | Buffer>>,
): string {
  const folder = mkdtempSync(path.join(parent, "folder-"));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), content);
  }
  return folder;
}

/** @param metadata further keys of `Chart.yaml` */
export const chartFiles = (template: string, metadata: object = {}): Record<string, string> => ({
  "Chart.yaml": JSON.stringify({ apiVersion: "v2", name: "notes", version: "1.0.0", ...metadata }),
  "templates/all.yaml": template,
});

export const releaseWith = (inputs: object, name = "notes"): Subject => ({
  type: resourceType.release,
  name,
  inputs: { name, ...inputs },
});

/** A component of the provider, with the child that carries its arguments. */
export function componentWith(type: string, inputs: object): readonly Subject[] {
  const parent = { type, name: "notes" };
  const carrier = { ...parent, type: resourceType.unregisteredObjects, parent };
  return [parent, { ...carrier, inputs: { ...inputs } }];
}

export interface Found {
  /** Such as `data 10Gi`, sorted. */
  readonly claims: readonly string[];
  readonly doubts: readonly string[];
  /** The messages of `charts-are-rendered`. */
  readonly failures: readonly string[];
}

/** Renders a program once. */
export async function foundIn(...subjects: readonly Subject[]): Promise<Found> {
  const claims: string[] = [];
  const doubts: string[] = [];
  const texts = { name: "probe", description: "", remediationSteps: "", thresholds: {} };
  const probe = contentRule({ ...texts, severity: "low" }, ({ inputs }) => {
    for (const resource of inputs) {
      const { doubt } = insideOf(resource) ?? {};
      if (doubt !== undefined) doubts.push(doubt);
      for (const { name, object } of objectsOf(resource, ["PersistentVolumeClaim"]))
        claims.push(
          `${name} ${String(valueAt(object, "spec", "resources", "requests", "storage"))}`,
        );
    }
  });
  const rule = rules.find(({ name }) => name === "charts-are-rendered");
  const both: typeof probe = {
    ...probe,
    validateStack: async (stack, report) => {
      if (rule && "validateStack" in rule) await rule.validateStack(stack, report);
      await probe.validateStack(stack, report);
    },
  };
  const { violations } = await violationsOf(both, subjects);
  return { claims: claims.toSorted(), doubts, failures: violations };
}

/** The result for a program that is rendered without a doubt. */
export const exactly = (...claims: readonly string[]): Found => ({
  claims,
  doubts: [],
  failures: [],
});
