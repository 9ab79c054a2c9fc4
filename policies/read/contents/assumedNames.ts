import type { PolicyResource } from "@pulumi/policy";
import { unknownValue } from "../../../base/pulumi/engineValues";
import { textOrEmpty, valueAt } from "../../../base/values";
import {
  isSecret,
  mapChildren,
  type RawInputs,
  rawInputsOf,
  revealed,
} from "../../engine/rawInputs";

/*
 * Until the cluster exists, `claim.metadata.name` is unknown. The engine only tells on which resources an input such
 * as `spec` depends.
 */

interface Reference {
  /** Matches the path of a name. */
  readonly path: RegExp;
  /** Matches the type of the resource with that name. */
  readonly type: RegExp;
  /** Whether the verdict is the same whichever name belongs to which resource. */
  readonly isUnordered?: true;
}

/** The names that decide a site or a price. */
const references: readonly Reference[] = [
  { path: /\.(claimName|existingClaim)$/, type: /:PersistentVolumeClaim$/, isUnordered: true },
  { path: /\.storageClass(Name)?$/, type: /:StorageClass$/ },
  { path: /\.volumeName$/, type: /:PersistentVolume$/ },
  { path: /^(metadata\.)?namespace$/, type: /:Namespace$/ },
  { path: /^spec\.targetNamespace$/, type: /:Namespace$/ },
  { path: /\.sourceRef\.name$/, type: /:HelmRepository$/ },
  { path: /^spec\.chartRef\.name$/, type: /:(OCIRepository|HelmChart)$/ },
  { path: /^spec\.valuesFrom\.\d+\.name$/, type: /:(ConfigMap|Secret)$/ },
  { path: /\.runtimeClassName$/, type: /:RuntimeClass$/ },
  { path: /\.scaleTargetRef\.name$/, type: /:(StatefulSet|Deployment)$/ },
];

/** A patch has the name of its target. */
function referencesOf(type: string): readonly Reference[] {
  if (!type.endsWith("Patch")) return references;
  const targetKind = type.split(":")[2]?.replace(/Patch$/, "");
  return [...references, { path: /^metadata\.name$/, type: RegExp(`:${targetKind}$`) }];
}

export interface Assumption {
  /** Such as `spec.template.spec.volumes.0.persistentVolumeClaim.claimName`. */
  readonly path: string;
  readonly target: PolicyResource;
  readonly name: string;
}

/** Replaces each unknown value. */
function mapUnknowns(value: unknown, path: string, map: (path: string) => unknown): unknown {
  if (value === unknownValue) return map(path);
  if (isSecret(value)) return { ...value, value: mapUnknowns(value["value"], path, map) };
  return mapChildren(value, (child, key) => mapUnknowns(child, path ? `${path}.${key}` : key, map));
}

function unknownPaths(value: unknown, path: string): readonly string[] {
  const paths: string[] = [];
  mapUnknowns(value, path, (found) => paths.push(found));
  return paths;
}

/** The rules know an object without a name by its Pulumi name. */
function nameOf({ urn, name }: PolicyResource): string {
  const metadata = revealed(rawInputsOf(urn)["metadata"]);
  return textOrEmpty(metadata) || textOrEmpty(valueAt(metadata, "name")) || name;
}

/** Takes the unknown names in an input for those of its dependencies, if it has as many of each. */
export function assumptionsOf(resource: PolicyResource): readonly Assumption[] {
  return Object.entries(resource.propertyDependencies).flatMap(([input, dependencies]) =>
    referencesOf(resource.type).flatMap((reference) => {
      const targets = [...new Set(dependencies)].filter(({ type }) => reference.type.test(type));
      const isAmbiguous = targets.length > 1 && !reference.isUnordered;
      if (targets.length === 0 || isAmbiguous) return [];
      const paths = unknownPaths(rawInputsOf(resource.urn)[input], input).filter((path) =>
        reference.path.test(path),
      );
      if (paths.length !== targets.length) return [];
      return targets
        .toSorted((first, second) => first.urn.localeCompare(second.urn))
        .map((target, index) => ({ path: paths[index] ?? "", target, name: nameOf(target) }))
        .filter(({ name }) => name !== unknownValue);
    }),
  );
}

export const withAssumptions = (inputs: RawInputs, assumptions: readonly Assumption[]): RawInputs =>
  mapUnknowns(
    inputs,
    "",
    (unknown) => assumptions.find(({ path }) => path === unknown)?.name ?? unknownValue,
  ) as RawInputs;
