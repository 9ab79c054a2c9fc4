import { EnforcementLevel } from "@pulumi/pulumi/proto/analyzer_pb";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { analyze, analyzeStack, applyInitialSettings, configureStack } from "../policies/packCalls";
import { type PackProcess, startPack } from "../policies/packProcess";
import { engineConfig, type Sections } from "../support/featureExamples";
import type { Request } from "../support/recordProgram";
import type { Subject } from "../support/violationsOf";

function named(id: string): Pick<Subject, "type" | "name"> {
  const [type = "", name = ""] = id.split("::");
  return { type, name };
}

/** The resources as the engine shows them to the pack. */
const subjectsOf = (requests: readonly Request[]): readonly Subject[] =>
  requests.flatMap(({ type, name, properties, dependsOn, options }) => {
    if (options === undefined) return [];
    const { protect, ignoreChanges, parent, sources } = options;
    const outputs = requests.find(
      (one) => one.kind === "outputs" && one.name === name && one.type.endsWith(type),
    );
    return {
      type,
      name,
      inputs: properties,
      outputs: (outputs ?? { properties }).properties,
      protect,
      ignoreChanges,
      ...(parent !== "::" && { parent: named(parent) }),
      dependencies: dependsOn.map(named),
      propertyDependencies: Object.fromEntries(
        Object.entries(sources).map(([key, ids]) => [key, ids.map(named)]),
      ),
    };
  });

/** One process serves all runs of a test file, one after the other. */
let pack: Promise<PackProcess> | undefined;
let lastRun: Promise<unknown> = Promise.resolve();

afterAll(async () => {
  await (await pack)?.stop();
});

async function findingsOf(sections: Sections, subjects: readonly Subject[]) {
  const { client } = await (pack ??= startPack({}, undefined, { isOffline: true }));
  await configureStack(client, engineConfig(sections));
  await applyInitialSettings(client);
  // The rules forget the previous run when they see a stack.
  const found = await analyze(client, { type: resourceType.stack, name: "hybrid-test" });
  for (const subject of subjects) {
    if (subject.type !== resourceType.stack) found.push(...(await analyze(client, subject)));
  }
  return [...found, ...(await analyzeStack(client, subjects))];
}

/** The violations of a recorded program. The pack runs as its own process, without the engine. */
export async function packViolations(
  sections: Sections,
  requests: readonly Request[],
  { withAdvice = false } = {},
): Promise<readonly string[]> {
  const run = lastRun.then(() => findingsOf(sections, subjectsOf(requests)));
  lastRun = Promise.allSettled([run]);
  return (await run)
    .filter(({ level }) => withAdvice || level === EnforcementLevel.MANDATORY)
    .map(({ rule, message }) => `${rule}: ${message}`);
}
