// @lazyImports
import { takeFailedConnections } from "../../../components/shared/kubernetes/failedConnections";
import { appendToError } from "../../../base/fixableError";
import type { StackContext } from "../../stack/context";
import { selectStack } from "../../stack/selectStack";
import { wantedOf } from "../../stack/wantedSettings";
import { explainFailures } from "./diagnosis";

type Command = Pick<StackContext, "directory" | "stack" | "interruption" | "terminal">;

/** What a command adds if connections to the nodes have failed, and the firewall refuses this machine. */
export async function addressNote({
  directory,
  stack,
  interruption,
}: Command): Promise<string | undefined> {
  const failed = takeFailedConnections();
  if (failed.length === 0 || interruption.aborted) return undefined;
  try {
    // Some commands need only a kubeconfig, and have no --stack.
    const name = stack || selectStack(directory);
    return await explainFailures(name, wantedOf(directory, name).settings, failed, interruption);
  } catch {
    // A missing or invalid stack file must not hide the result of the command.
    return undefined;
  }
}

/** Runs a command, and ends its error or its output with the note. */
export async function withAddressNote(
  command: Command,
  run: () => Promise<number> | number,
): Promise<number> {
  try {
    const code = await run();
    const note = await addressNote(command);
    if (note !== undefined) command.terminal.note(`\n${note}`);
    return code;
  } catch (error) {
    const note = await addressNote(command);
    if (note !== undefined && error instanceof Error) appendToError(error, `\n\n${note}`);
    throw error;
  }
}
