import { stringify } from "yaml";
import { siteLabelKey } from "../../../../config/names/siteLabel";
import { archiveOf, chartVersion, folderOf } from "../../grounds/ownCode/charts";
import { expression, plainResource, resource, writeIn } from "../../grounds/ownCode/program";
import {
  claimOf,
  type Names,
  objectsOf,
  valuesOf,
  type Workload,
} from "../../grounds/ownCode/workloads";
import type { Owner } from "../../harness/owner";

/* The ways in which a program writes the same workloads. */

export const chartName = "workload";

export interface Place {
  readonly owner: Owner;
  /** Of the repository and the registry. */
  readonly host: string;
}

export interface Spelling {
  readonly name: string;
  /** Writes the files of the workloads. @returns the statements of the program */
  readonly write: (workloads: readonly Workload[], place: Place) => readonly string[];
}

/** The statements of one workload. @param index selects the source of its chart */
type Writer = (workload: Workload, names: Names, index: number, place: Place) => readonly string[];

const plain: Writer = (workload, names) =>
  objectsOf(workload, names).map((object) => plainResource(workload.name, object));

/** The arguments for each source of the chart. A `helm.v3.Chart` has other keys than the rest. */
const sourcesAt = (host: string, localKey: string, optionsKey: string): readonly object[] => [
  { [localKey]: folderOf(chartName) },
  { [localKey]: archiveOf(chartName) },
  { chart: chartName, version: chartVersion, [optionsKey]: { repo: `http://${host}` } },
  { chart: `oci://${host}/${chartName}`, version: chartVersion },
];

const chart =
  (type: string, localKey = "chart", optionsKey = "repositoryOpts"): Writer =>
  (workload, names, index, { host }) => {
    const sources = sourcesAt(host, localKey, optionsKey);
    // Without a name, a Release gets a generated one.
    const name = type === "helm.v3.Release" ? { name: workload.name } : {};
    const args = { ...sources[index % sources.length], ...name, namespace: "default" };
    return [resource(`k8s.${type}`, workload.name, { ...args, values: valuesOf(workload, names) })];
  };

/** The objects have the pods at the other site. */
const patched: Writer = (workload, names, index, place) => {
  const { name, kind, podSite } = workload;
  const elsewhere: Workload = { ...workload, podSite: podSite === "vps" ? "home" : "vps" };
  const spec = { template: { spec: { nodeSelector: { [siteLabelKey]: podSite } } } };
  const patch = { metadata: { name, namespace: "default" }, spec };
  return [
    ...plain(elsewhere, names, index, place),
    resource(`k8s.apps.v1.${kind}Patch`, name, patch),
  ];
};

/** The values are in a ConfigMap, except for the names, which can be Outputs. */
const helmRelease: Writer = (workload, names, index, { host }) => {
  const { name } = workload;
  const metadata = { name, namespace: "default" };
  const flux = (apiVersion: string, kind: string, spec: object): string =>
    resource("k8s.apiextensions.CustomResource", name, { apiVersion, kind, metadata, spec });
  const source = (kind: string, spec: object): string =>
    flux("source.toolkit.fluxcd.io/v1", kind, spec);
  const release = (spec: object): string =>
    flux("helm.toolkit.fluxcd.io/v2", "HelmRelease", {
      ...spec,
      valuesFrom: [{ kind: "ConfigMap", name }],
      values: names,
    });
  const data = { "values.yaml": stringify(valuesOf(workload)) };
  const values = resource("k8s.core.v1.ConfigMap", name, { metadata, data });
  if (index % 2 === 0) {
    const sourceRef = { kind: "HelmRepository", name };
    return [
      values,
      source("HelmRepository", { url: `http://${host}` }),
      release({ chart: { spec: { chart: chartName, version: chartVersion, sourceRef } } }),
    ];
  }
  return [
    values,
    source("OCIRepository", { url: `oci://${host}/${chartName}`, ref: { tag: chartVersion } }),
    release({ chartRef: { kind: "OCIRepository", name } }),
  ];
};

/**
 * A workload at home gets a class, and a Deployment gets a claim. Their names are unknown in the preview.
 * A class of Hetzner cannot have a generated name.
 */
const withOutputs =
  (writer: Writer): Writer =>
  (workload, _names, index, place) => {
    const { name, kind, volumeSite } = workload;
    const variable = name.replaceAll("-", "_");
    const ownClass = resource("k8s.storage.v1.StorageClass", name, {
      provisioner: "csi.proxmox.sinextra.dev",
      reclaimPolicy: "Retain",
      volumeBindingMode: "WaitForFirstConsumer",
    });
    const isAtHome = volumeSite === "home";
    const statements = isAtHome ? [`const ${variable}_class = ${ownClass}`] : [];
    const ofClass = isAtHome ? { storageClass: expression(`${variable}_class.metadata.name`) } : {};
    if (kind === "StatefulSet") return [...statements, ...writer(workload, ofClass, index, place)];
    const claim = plainResource(name, claimOf(workload, ofClass));
    const ofClaim = { existingClaim: expression(`${variable}_claim.metadata.name`) };
    return [
      ...statements,
      `const ${variable}_claim = ${claim}`,
      ...writer(workload, ofClaim, index, place),
    ];
  };

const writers: readonly (readonly [string, Writer])[] = [
  ["plain resources", plain],
  ["helm.v3.Release", chart("helm.v3.Release")],
  ["helm.v4.Chart", chart("helm.v4.Chart")],
  ["helm.v3.Chart", chart("helm.v3.Chart", "path", "fetchOpts")],
  ["helm.toolkit.fluxcd.io HelmRelease", helmRelease],
  ["patches", patched],
];

const inCode: readonly Spelling[] = writers
  .flatMap(([name, writer]) => [
    [name, writer] as const,
    [`${name} with Outputs`, withOutputs(writer)] as const,
  ])
  .map(([name, writer], offset) => ({
    name,
    write: (workloads, place) =>
      workloads.flatMap((workload, index) => writer(workload, {}, offset + index, place)),
  }));

/** One file for each workload, in a folder of the spelling. */
const inFiles = (type: string, argsOf: (folder: string) => object): Spelling => ({
  name: type,
  write: (workloads, { owner }) => {
    const name = `${type}-${workloads[0]?.name}`;
    const folder = `custom/${name}`;
    const resources = workloads.map((workload) => {
      const documents = objectsOf(workload).map((object) => stringify(object));
      writeIn(owner, `${folder}/${workload.name}.yaml`, documents.join("---\n"));
      return `${workload.name}.yaml`;
    });
    // The pattern does not match this name.
    writeIn(owner, `${folder}/Kustomization`, stringify({ resources }));
    return [resource(`k8s.${type}`, name, argsOf(folder))];
  },
});

const asDirectory = (directory: string): object => ({ directory });
const asPattern = (folder: string): object => ({ files: [`${folder}/*.yaml`] });

export const spellings: readonly Spelling[] = [
  ...inCode,
  inFiles("kustomize.v2.Directory", asDirectory),
  inFiles("kustomize.Directory", asDirectory),
  inFiles("yaml.v2.ConfigGroup", asPattern),
  inFiles("yaml.ConfigGroup", asPattern),
];
