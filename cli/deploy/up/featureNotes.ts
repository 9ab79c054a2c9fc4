import { featureKeyOf } from "../../../config/deployed/state/features";
import { featureFile } from "../../../config/model/features/featureFile";
import type { Plan } from "../guard/plan";

/** The default export of a feature's `up.ts`: lines before the question of `hybrid up`. */
export type UpNotes = (plan: Plan) => readonly string[];

/** Also those of a feature that the plan switches off. */
export const featureNotes: UpNotes = (plan) =>
  [...new Set(plan.resources.flatMap(({ urn }) => featureKeyOf(urn) ?? []))].flatMap(
    (key) => (featureFile(key, "up") as UpNotes | undefined)?.(plan) ?? [],
  );
