import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { provideSnapshot } from "../../../../cli/commands/preview/simulatedSnapshot";
import { type Json, type JsonObject, objectAt, objectsAt, textAt } from "../../../../base/json";
import { runPulumi } from "../../../../base/pulumi/process";
import { root } from "../../../../base/root";
import { features } from "../../../../platform/features";
import {
  dummyStackFile,
  encryptionSaltOf,
  stackFileYaml,
} from "../../../../simulation/engine/dummyStack";
import { makeStack } from "../../../../simulation/engine/makeStack";
import { offlineEnvironment } from "../../../../simulation/engine/offlineEnvironment";
import { installPlugins } from "../../../../simulation/plugins/install";
import { Store } from "../../../../simulation/store";
import { type ApiObject, hasKubernetesContent } from "../../../../lab/kubernetes/apiObject";

/** A Helm release that the program declares. */
export interface DeclaredRelease {
  readonly name: string;
  readonly namespace: string;
  readonly values: JsonObject;
}

/** What the program declares in Kubernetes. */
export interface Declared {
  readonly releases: readonly DeclaredRelease[];
  readonly objects: readonly ApiObject[];
}

const stack = "conformance";

/** The messages in the output of `pulumi preview --json`. */
const diagnosticsOf = (text: string): string =>
  objectsAt(text.startsWith("{") ? (JSON.parse(text) as Json) : null, "diagnostics")
    .map((diagnostic) => textAt(diagnostic, "message").trim())
    .join("\n");

/** Previews a stack with the real engine and dummy secrets. Returns the type and inputs of each resource. */
async function resourcesOf(
  config: JsonObject,
  directory: string,
  signal: AbortSignal,
): Promise<readonly JsonObject[]> {
  const directories = { home: path.join(directory, "home"), state: path.join(directory, "state") };
  mkdirSync(directories.state, { recursive: true });
  const world = new Store(installPlugins(directories));
  provideSnapshot(world, stackFileYaml({ config }));
  world.close();
  const env = offlineEnvironment(root, directories, process.env);
  const outputOf = async (args: readonly string[], cwd: string): Promise<string> => {
    signal.throwIfAborted();
    const { code, stdout, stderr } = await runPulumi(args, { cwd, env, interrupts: "program" });
    signal.throwIfAborted();
    if (code === 0) return stdout;
    throw new Error(
      `an example stack fails: ${diagnosticsOf(stdout) || stderr.trim()}\n` +
        "Fix: correct the example of the feature, or tests/drills/conformance/charts/stacks.ts",
    );
  };
  const pulumi = async (args: readonly string[]): Promise<void> => {
    await outputOf(args, directory);
  };
  const file = await makeStack({ root, directory, stack, pulumi });
  const salt = encryptionSaltOf(readFileSync(file, "utf8"));
  writeFileSync(file, dummyStackFile(stackFileYaml({ config }), salt, features));
  const args = ["preview", "--json", "--stack", stack, "--config-file", file];
  const plan = JSON.parse(await outputOf(args, root)) as Json;
  return objectsAt(plan, "steps").map((step) => objectAt(step, "newState"));
}

const distinct = <T>(all: readonly T[]): readonly T[] => [
  ...new Map(all.map((one) => [JSON.stringify(one), one])).values(),
];

/** The releases and objects of stacks, without duplicates. */
export async function declaredBy(
  stacks: readonly JsonObject[],
  directory: string,
  signal: AbortSignal,
): Promise<Declared> {
  const [releases, objects]: [DeclaredRelease[], ApiObject[]] = [[], []];
  for (const [index, config] of stacks.entries()) {
    for (const resource of await resourcesOf(config, path.join(directory, `${index}`), signal)) {
      const [type, inputs] = [textAt(resource, "type"), objectAt(resource, "inputs")];
      if (type === "kubernetes:helm.sh/v3:Release") {
        const [name, namespace] = [textAt(inputs, "name"), textAt(inputs, "namespace")];
        releases.push({ name, namespace, values: objectAt(inputs, "values") });
      } else if (hasKubernetesContent(type) && "kind" in inputs) {
        objects.push(inputs as ApiObject);
      }
    }
  }
  return { releases: distinct(releases), objects: distinct(objects) };
}
