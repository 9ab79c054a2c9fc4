/* The code in the backup of an earlier release can import what today's lacks. No step rewrites an owner's code. */

/** An import that runs. An import of types alone stops no program. */
export interface CodeImport {
  /** As it is written. */
  readonly specifier: string;
  /** The module of hybrid that it means: `hybrid`, or `hybrid/<path>`. In a clone, also for a relative path. */
  readonly module: string;
  readonly exists: boolean;
  /** The exports that the file uses. */
  readonly names: readonly string[];
}

export interface RemovedImport {
  readonly problem: string;
  readonly fix: string;
}

/** Up to 0.8.0, a clone had an alias of each importable module below `released/`. */
export const withoutAliasFolder = (path: string): string => path.replace(/^released\//, "");

const ownProgram = "docs/pulumi/components.md";
const byCluster = `remove it: HybridCluster creates this (${ownProgram})`;

/** What takes the place of each value that `hybrid` exported up to 0.8.0. */
export const removedExports: Readonly<Record<string, string>> = {
  CertManager: byCluster,
  ClusterNetwork: byCluster,
  ClusterStorage: byCluster,
  createFeatures: "call hybridStack(), which creates the features of the stack file",
  features: 'import it from "hybrid/features"',
  gatewayApiChart: "remove it: HybridCluster finds the chart itself",
  vendorProviders: "remove it: HybridCluster creates the providers",
};

const byLoadConfig = 'use loadConfig of "hybrid", or pass plain settings to HybridCluster';

/** The inner modules whose functions a manual has named. */
const removedModules: Readonly<Record<string, string>> = {
  "hybrid/config/stackSettings": byLoadConfig,
  "hybrid/config/validate": byLoadConfig,
};

const innerModule =
  'this inner module is no longer public. Use an export of "hybrid" (docs/pulumi/custom-code.md), or copy the code that you need into custom/';

/** Up to 0.2.0, `index.ts` created each component itself, from inner modules. */
function isFormerIndex(file: string, imports: readonly CodeImport[]): boolean {
  const specifiers = imports.map(({ specifier }) => specifier);
  const marks = ["./config/load", "./components/etcdSnapshots"];
  return file === "index.ts" && marks.every((mark) => specifiers.includes(mark));
}

const formerIndex: RemovedImport = {
  problem: "is the program of hybrid 0.2.0 or earlier, whose modules are removed",
  fix: `move resources that you have added to custom/index.ts, and write only: import { hybridStack } from "./api"; export = hybridStack();`,
};

/**
 * @param file its path in the project
 * @param publicModules the names that an owner can import today
 */
export function removedImports(
  file: string,
  imports: readonly CodeImport[],
  publicModules: readonly string[],
): readonly RemovedImport[] {
  if (isFormerIndex(file, imports)) return [formerIndex];
  return imports.flatMap(({ specifier, module, exists, names }) => {
    if (!exists) {
      const fix = publicModules.includes(module)
        ? `import it from "${module}"`
        : (removedModules[module] ?? innerModule);
      return { problem: `imports "${specifier}", which is removed`, fix };
    }
    return Object.entries(module === "hybrid" ? removedExports : {})
      .filter(([name]) => names.includes(name))
      .map(([name, fix]) => ({
        problem: `imports ${name} from "${specifier}", which is removed`,
        fix,
      }));
  });
}
