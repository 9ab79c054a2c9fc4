import { FixableError } from "../../base/fixableError";
import { settingsPlace } from "../../config/problems/wording";
import type { Invocation, Run } from "./command";
import { extended } from "./context";
import { refuseLab } from "./refuseLab";

/** The argument of a function in a feature's `command.ts`. `own` is the validated section of the feature. */
export type FeatureInvocation<Own = unknown, Values = object> = Invocation<Values> & {
  readonly own: Own;
};

/** @throws Error if the feature is off */
function sectionOf(
  { settings, stack }: Pick<Invocation, "settings" | "stack">,
  key: string,
): unknown {
  const feature = settings.features?.find((candidate) => candidate.key === key);
  if (feature !== undefined) return feature.own;
  throw new FixableError(
    `hybrid:${key}: is missing in ${settingsPlace(stack)}`,
    "add the section, and run 'hybrid up'",
  );
}

/** The module of a command that needs the section of a feature. */
export const withSection = <Own, Values>(
  key: string,
  run: (invocation: FeatureInvocation<Own, Values>) => ReturnType<Run<Values>>,
): { readonly run: Run<Values> } => ({
  run: (invocation) => {
    refuseLab(invocation.stack);
    return run(extended(invocation, { own: sectionOf(invocation, key) as Own }));
  },
});
