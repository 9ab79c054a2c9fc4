import { featureKeyOf } from "../../../config/deployed/state/features";
import { featureFile } from "../../../platform/plans/featureFile";
import type { Plan } from "../guard/plan";
import type { UpContext } from "./context";

type NotesContext = Pick<UpContext, "stack" | "administrator" | "wait" | "interruption">;

/**
 * The default export of a feature's `up.ts`: lines before the question of `hybrid up`.
 *
 * @throws Error to stop the deployment, also with `--yes`
 */
export type UpNotes = (
  plan: Plan,
  context: NotesContext,
) => readonly string[] | Promise<readonly string[]>;

/** Also those of a feature that the plan switches off. */
export async function featureNotes(plan: Plan, context: NotesContext): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const key of new Set(plan.resources.flatMap(({ urn }) => featureKeyOf(urn) ?? []))) {
    const notes = featureFile(key, "up") as UpNotes | undefined;
    lines.push(...((await notes?.(plan, context)) ?? []));
  }
  return lines;
}
