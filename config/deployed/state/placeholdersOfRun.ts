import * as pulumi from "@pulumi/pulumi";
import { judgeFindings, type Judging } from "../../checks/common/judgeFindings";
import { placeholderProblems } from "../../checks/input/placeholders";
import type { PartialSettings } from "../../checks/common/check";
import type { Problem } from "../../problems/problem";
import { isSimulated } from "../../run/simulatedRun";

/** The placeholders in the stack that the engine runs. None with simulated vendors or with Pulumi's mocks. */
export const placeholdersOfRun = (
  settings: PartialSettings,
  judging: Judging,
): readonly Problem[] =>
  pulumi.runtime.getEngine() === undefined || isSimulated()
    ? []
    : judgeFindings(placeholderProblems(settings), judging);
