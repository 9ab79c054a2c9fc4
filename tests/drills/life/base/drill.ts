import { parse, stringify } from "yaml";
import { type JsonObject, objectAt } from "../../../../base/json";
import { type Declaration, ownerTools } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { requireEnd } from "../../harness/hybrid";
import { type Owner, stack } from "../../harness/owner";
import { baseSections, type Change, generatedChanges, refusedChanges } from "./changes";

/* `hybrid preview --base` against the plan of `hybrid up`, on a cluster that runs the base. No plan is deployed. */

/** The lines that only one side can print, and what takes their place. */
const knownDifferences: readonly (readonly [RegExp, string])[] = [
  // The simulation has no real address of a server.
  [/\b127\.\d+\.\d+\.\d+\b|<[^>]*address[^>]*>/g, "<address>"],
  // The value is the time at which the API server has stored another object. The object changes on both sides.
  [/metadata\.annotations\["hybrid\.cluster\/attempt"\], /g, ""],
  // A rejected deployment has no edited keys, and words the updates without them. The section "Resources" has them all.
  [/(?<=REJECTED, see below): +[^ +-].*/g, ""],
];

/** The report and the plan guard, as lines that each start with the title of their section. */
function planLines(output: string): readonly string[] {
  const report = output.slice(Math.max(0, output.search(new RegExp(`^${stack}: (\\d|REJ)`, "m"))));
  const sections = report.split(/\n(?=\S)/).map((section) => section.trim().split("\n"));
  return sections
    .filter(([title = "", ...lines]) => lines.length > 0 || title.startsWith("Plan guard"))
    .filter(([title = ""]) => !/^(warning|error|Not compared)/.test(title))
    .flatMap(([title = "", ...lines]) => [title, ...lines.map((line) => `${title}: ${line}`)])
    .map((line) => knownDifferences.reduce((text, [known, by]) => text.replace(known, by), line))
    .map((line) => line.replaceAll(/\s+/g, " "));
}

async function compare(context: DrillContext, owner: Owner, change: Change): Promise<void> {
  const undo = owner.edit(change.edit);
  // Without --yes and a terminal, the deployment stops after its plan.
  const [planned, previewed] = await Promise.all([
    owner.hybrid(["up", "--verbose"]),
    owner.hybrid(["preview", "--base", "HEAD", "--verbose"]),
  ]).finally(undo);
  const [ofUp, ofBase] = [new Set(planLines(planned.stdout)), new Set(planLines(previewed.stdout))];
  const isRefused = /REJECTED|REFUSED/.test(planned.output);
  context.measure("lines of the plan", `${ofUp.size}${isRefused ? ", refused" : ""}`);
  context.check(
    "what a side does not show",
    change.shows.filter(
      (text) => ![planned, previewed].every(({ stdout }) => stdout.includes(text)),
    ),
    [],
  );
  context.check("lines that only 'hybrid up' has", [...ofUp.difference(ofBase)], []);
  context.check("lines that only --base has", [...ofBase.difference(ofUp)], []);
  context.check("exit code of the preview", previewed.code, isRefused ? 1 : 0);
}

export const base: Declaration = {
  name: "base",
  description:
    "hybrid preview --base names the changes and refusals that hybrid up plans: SEED=<number>, ROUNDS=<number>",
  tools: ownerTools,
  run: async (context) => {
    const { stage } = context;
    const config = { ...objectAt(parse(stage.stackFile) as JsonObject, "config"), ...baseSections };
    await context.step("the base is deployed", () => stage.cluster(stringify({ config })));
    const owner = await stage.owner();
    const author = "-c user.name=drill -c user.email=drill@example.org -c commit.gpgsign=false";
    const commit = `git init --quiet && git add --all && git ${author} commit --quiet -m base`;
    requireEnd(context, await owner.shell(commit, {}), 0);
    await context.step("no change", async () => {
      const end = await owner.hybrid(["preview", "--base", "HEAD"]);
      requireEnd(context, end, 0, `${stack}: no changes`, "(+0.00 EUR)");
    });
    const [seed, rounds] = [Number(process.env["SEED"] ?? 1), Number(process.env["ROUNDS"] ?? 3)];
    for (const change of [...generatedChanges(seed, rounds), ...refusedChanges])
      await context.step(change.name, () => compare(context, owner, change));
  },
};
