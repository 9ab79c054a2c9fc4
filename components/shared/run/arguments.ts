import { RunError } from "../../../base/pulumi/runError";
import { valueAt } from "../../../base/values";

/* A deployment checks no types, so the components check the names of their arguments. */

const page = "docs/pulumi/components.md#arguments";

/** @throws RunError if one of the arguments is missing */
export function requireArguments(type: string, args: object, names: readonly string[]): void {
  const missing = names.filter((name) => valueAt(args, name) === undefined);
  if (missing.length === 0) return;
  throw new RunError(
    `${type}: expected the argument ${missing.join(" and ")}, got { ${Object.keys(args).join(", ")} }. Fix: pass { ${names.join(", ")} } (${page})`,
  );
}

/** @throws RunError for an argument that would have no effect */
export function rejectOtherArguments(type: string, args: object, names: readonly string[]): void {
  const others = Object.keys(args).filter((name) => !names.includes(name));
  if (others.length === 0) return;
  throw new RunError(
    `${type}: expected no other arguments than ${names.join(", ")}, got ${others.join(", ")}. Fix: remove or rename what it does not take (${page})`,
  );
}
