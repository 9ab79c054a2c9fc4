import * as pulumi from "@pulumi/pulumi";
import { withDeployedVersions } from "./deployedVersions";
import { placeholderProblems } from "./checks/placeholders";
import type { PartialSettings } from "./checks/check";
import type { Problem } from "./problem";
import { simulatedVariable } from "./simulatedRun";
import { valueAt } from "./values";

function isDeployed(): boolean {
  const name = [pulumi.getOrganization(), pulumi.getProject(), pulumi.getStack()].join("/");
  return valueAt(withDeployedVersions({}, name), "talosVersion") !== undefined;
}

/** The placeholders in the stack that the engine runs. None with simulated vendors or with Pulumi's mocks. */
export const placeholdersOfRun = (settings: PartialSettings): readonly Problem[] =>
  pulumi.runtime.getEngine() === undefined || process.env[simulatedVariable] !== undefined
    ? []
    : placeholderProblems(settings, isDeployed);
