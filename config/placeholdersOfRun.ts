import * as pulumi from "@pulumi/pulumi";
import { deployedVersions } from "./deployedVersions";
import { placeholderProblems } from "./checks/placeholders";
import type { PartialSettings } from "./checks/check";
import type { Problem } from "./problem";
import { simulatedVariable } from "./simulatedRun";
import { exportedResources } from "./stackState";

const isDeployed = (): boolean => deployedVersions(exportedResources()) !== undefined;

/** The placeholders in the stack that the engine runs. None with simulated vendors or with Pulumi's mocks. */
export const placeholdersOfRun = (settings: PartialSettings): readonly Problem[] =>
  pulumi.runtime.getEngine() === undefined || process.env[simulatedVariable] !== undefined
    ? []
    : placeholderProblems(settings, isDeployed);
