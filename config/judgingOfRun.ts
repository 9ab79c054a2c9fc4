import * as pulumi from "@pulumi/pulumi";
import type { ReadState } from "../base/pulumi/cli";
import { handOver } from "./run/handOver";
import { goesOnAfterFindings } from "./run/repairRun";
import { isOfflineRun, isSimulated } from "./run/simulatedRun";
import { exportedResources } from "../base/pulumi/stackState";
import type { Judging } from "./checks/common/judgeFindings";
import { namespace, parseSection } from "./file/configKeys";
import { exemptionsIn } from "./sections/policy";

/** The empty state of an offline preview says nothing about the real stack. */
const readState: ReadState = () => {
  const resources = exportedResources();
  const isOffline = isSimulated() && pulumi.runtime.isDryRun() && resources?.length === 0;
  return isOffline ? undefined : resources;
};

/** For the program. `hybrid:policy` is in the stack's configuration, also if the settings are in code. */
export const judgingOfRun = (): Judging => ({
  // A command that asks for the settings judges them itself. A change can be the fix of a finding in its base.
  goesOn: goesOnAfterFindings() || handOver() !== undefined || isOfflineRun("base"),
  readState,
  exemptions: exemptionsIn(parseSection(new pulumi.Config(namespace).get("policy"))),
});
