import { FixableError } from "../../../base/fixableError";

/** The state no longer has the content of the cluster, so a deployment would bootstrap nodes that still run. */
export const unfinishedDestruction = (stack: string): Error =>
  new FixableError(
    `${stack}: its destruction has not ended. Nothing was deployed`,
    `hybrid destroy --stack ${stack}. ` +
      "To keep the cluster instead: docs/runbooks/leave.md#after-an-interruption",
  );
