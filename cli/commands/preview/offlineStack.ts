import { existsSync, mkdirSync, readFileSync, renameSync } from "node:fs";
import path from "node:path";
import { withTemporaryFolder } from "../../../base/temporaryFolder";
import { StackFileError } from "../../../platform/stackFile/stackFile";
import { encryptionSaltOf } from "../../../simulation/engine/dummyStack";
import { makeStack } from "../../../simulation/engine/makeStack";
import {
  type OfflineDirectories,
  offlineEnvironment,
} from "../../../simulation/engine/offlineEnvironment";
import type { StackContext } from "../../stack/context";

type Context = Pick<StackContext, "directory" | "stack" | "pulumi">;

/** Creates the stack in a folder that is also its backend. */
async function createIn(folder: string, home: string, context: Context): Promise<void> {
  const { directory: root, stack, pulumi } = context;
  const env = offlineEnvironment(root, { home, state: folder }, process.env);
  const explain = ({ message }: Error): Error =>
    new StackFileError(message, "correct this error, then run the command again");
  const engine = pulumi.with({
    stack: undefined,
    cwd: folder,
    env,
    interrupts: "program",
    explain,
  });
  await makeStack({
    root,
    directory: folder,
    stack,
    pulumi: async (init) => {
      await engine.runOrFail(init);
    },
  });
}

/**
 * The salt of the empty stack of offline previews. The first preview creates that stack. Its folder `state` appears
 * only when it is complete, so neither another preview nor a killed one leaves half a stack.
 */
export async function offlineStackSalt(
  context: Context,
  { home, state }: OfflineDirectories,
): Promise<string | undefined> {
  const create = async (folder: string): Promise<void> => {
    await createIn(folder, home, context);
    mkdirSync(path.dirname(state), { recursive: true });
    try {
      renameSync(folder, state);
    } catch (error) {
      // Another preview can have been faster.
      if (!existsSync(state)) throw error;
    }
  };
  if (!existsSync(state)) await withTemporaryFolder("stack", create, home);
  return encryptionSaltOf(readFileSync(path.join(state, `Pulumi.${context.stack}.yaml`), "utf8"));
}
