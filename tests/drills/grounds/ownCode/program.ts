import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { Owner } from "../../harness/owner";
import type { Manifest } from "./workloads";

/* Writes an owner's `custom/index.ts`, and the files that it names. */

export function writeIn({ project }: Owner, file: string, text: string): void {
  mkdirSync(path.dirname(path.join(project, file)), { recursive: true });
  writeFileSync(path.join(project, file), text);
}

/** A string among the arguments of `resource` that becomes code, such as `claim.metadata.name`. */
export const expression = (code: string): string => `<<${code}>>`;

/** The call of a constructor, such as `k8s.helm.v3.Release`. */
export function resource(type: string, name: string, args: object, options = "inCluster"): string {
  const code = JSON.stringify(args).replaceAll(/"<<(.*?)>>"/g, "$1");
  return `new ${type}("${name}", ${code}, ${options})`;
}

export function plainResource(name: string, { apiVersion, kind, ...args }: Manifest): string {
  const module = apiVersion === "v1" ? "core.v1" : apiVersion.replace("/", ".");
  return resource(`k8s.${module}.${kind}`, name, args);
}

export function writeProgram(owner: Owner, statements: readonly string[]): void {
  const lines = [
    'import * as hcloud from "@pulumi/hcloud";',
    'import * as k8s from "@pulumi/kubernetes";',
    "export default function ({ inCluster, providers }) {",
    ...statements.map((statement) => `  ${statement};`),
    "}\n",
  ];
  writeIn(owner, "custom/index.ts", lines.join("\n"));
}
