import { z } from "zod";
import { tryParseJson } from "../../../base/json";
import { actionOf, type Plan } from "../../deploy/guard/plan";
import { PlanError } from "../../deploy/guard/planError";

const savedPlanSchema = z.object({
  manifest: z.object({ version: z.string() }),
  resourcePlans: z.record(z.string(), z.object({ steps: z.array(z.string()) })),
});

const command = "pulumi preview … --json --show-sames --save-plan <file> > plan.json";

/**
 * Checks that the file for `pulumi up --plan` belongs to the same preview as the plan. Otherwise another plan
 * would be applied than was checked.
 *
 * @throws PlanError
 */
export function requireSamePreview(text: string, { resources }: Plan): void {
  const result = savedPlanSchema.safeParse(tryParseJson(text));
  if (!result.success) {
    throw new PlanError("is not a file that '--save-plan' wrote", command);
  }
  const saved = new Map(
    Object.entries(result.data.resourcePlans).map(([urn, { steps }]) => [urn, actionOf(steps)]),
  );
  const planned = new Map(resources.map(({ urn, action }) => [urn, action]));
  const different = [...new Set([...saved.keys(), ...planned.keys()])].filter(
    (urn) => (saved.get(urn) ?? "same") !== (planned.get(urn) ?? "same"),
  );
  const [first] = different;
  if (first === undefined) return;
  throw new PlanError(
    `belongs to another preview: ${different.length} resources differ, such as ${first}`,
    `create both files with one command: ${command}`,
  );
}
