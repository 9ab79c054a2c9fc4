import type { Stage } from "../../grounds/cluster/stage";
import type { Finished } from "../../../lab/lab";
import { withHetznerApi } from "../../../lab/hetznerApi";
import { runCommand } from "../upgrade/command";

/**
 * Runs the command of `hybrid replace-node` in a drill, and confirms its plan.
 *
 * @param switches such as `LOST=1`
 */
export function runReplaceNode(
  stage: Stage,
  node: string,
  switches: readonly string[] = [],
): Promise<Finished> {
  const options = ["STACK=lab", `NODE=${node}`, ...switches];
  return withHetznerApi(stage.lab, (HCLOUD_ENDPOINT) =>
    runCommand(stage, "cli/replaceNode/main.ts", { options }, { HCLOUD_ENDPOINT }),
  );
}
