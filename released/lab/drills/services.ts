import { type Declaration, programDrill as declare } from "../../../drills/harness/declaration";

/** The guides up to 0.5.0 name it for a drill on real nodes. */
export const programDrill = (
  name: string,
  description: string,
  file: string,
  ...args: readonly string[]
): Declaration =>
  declare({ name, description, tools: ["real-node"], programs: [[file, ...args].join(" ")] });
