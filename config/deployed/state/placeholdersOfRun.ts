import * as pulumi from "@pulumi/pulumi";
import { deployedVersions } from "./versions";
import { placeholderProblems } from "../../checks/input/placeholders";
import type { PartialSettings } from "../../checks/common/check";
import type { Problem } from "../../problems/problem";
import { isSimulated } from "../../base/pulumi/simulatedRun";
import { exportedResources } from "../../base/pulumi/stackState";

const isDeployed = (): boolean => deployedVersions(exportedResources()) !== undefined;

/** The placeholders in the stack that the engine runs. None with simulated vendors or with Pulumi's mocks. */
export const placeholdersOfRun = (settings: PartialSettings): readonly Problem[] =>
  pulumi.runtime.getEngine() === undefined || isSimulated()
    ? []
    : placeholderProblems(settings, isDeployed);
