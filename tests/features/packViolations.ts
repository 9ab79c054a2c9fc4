import { EnforcementLevel } from "@pulumi/pulumi/proto/analyzer_pb";
import { analyze, analyzeStack, applyInitialSettings } from "../policies/packCalls";
import { startPack } from "../policies/packProcess";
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

/** The violations of a recorded program. The pack runs as its own process, without the engine. */
export async function packViolations(
  sections: Sections,
  requests: readonly Request[],
  { withAdvice = false } = {},
): Promise<readonly string[]> {
  const subjects = subjectsOf(requests);
  const { client, stop } = await startPack(engineConfig(sections), undefined, { isOffline: true });
  try {
    await applyInitialSettings(client);
    const found = [];
    for (const subject of subjects) found.push(...(await analyze(client, subject)));
    found.push(...(await analyzeStack(client, subjects)));
    return found
      .filter(({ level }) => withAdvice || level === EnforcementLevel.MANDATORY)
      .map(({ rule, message }) => `${rule}: ${message}`);
  } finally {
    await stop();
  }
}
