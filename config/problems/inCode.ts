import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { ConfigError } from "./configError";
import { textFix } from "./fix";
import type { Problem } from "./problem";
import { wordForCode } from "./wording";

/* The problems of the arguments of a component. */

/** The Outputs and promises in a value that decides which resources exist. */
export function lateValues(value: unknown, path: readonly PropertyKey[]): readonly Problem[] {
  if (typeof value !== "object" || value === null) return [];
  const isOutput = pulumi.Output.isInstance(value);
  if (!isOutput && !("then" in value && typeof value.then === "function")) {
    return Object.entries(value).flatMap(([key, below]) =>
      lateValues(below, [...path, Array.isArray(value) ? Number(key) : key]),
    );
  }
  return [
    {
      path: z.core.toDotPath(path),
      label: z.core.toDotPath(path),
      message: `expected a plain value, got ${isOutput ? "an Output" : "a Promise"}; it decides which resources exist`,
      ...textFix(
        "read it with 'config.require(key)'. With Pulumi alone, you can also await it (docs/pulumi/components.md#outputs-as-arguments)",
      ),
    },
  ];
}

/** @throws ConfigError unless the list is empty */
export function throwProblems(problems: readonly Problem[]): void {
  if (problems.length === 0) return;
  wordForCode();
  throw new ConfigError(problems, pulumi.getStack());
}
