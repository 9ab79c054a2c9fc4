import { nameFindings } from "../../../stack/findings";
import type { Invocation } from "../../../stack/command";
import { extended } from "../../../stack/context";
import { purge, searches } from "./purge";
import {
  requireAbsentFromStackFile,
  requireAbsentFromState,
  requireOwnBackups,
  requireUnusedNamespace,
} from "./refusals";

export async function run(
  invocation: Invocation<{ readonly keepBackups: boolean }>,
): Promise<number> {
  const { directory, stack, settings, state, options } = invocation;
  const [name = ""] = invocation.args;
  nameFindings(invocation);
  requireAbsentFromStackFile(name, settings, stack);
  if (!options.keepBackups) requireOwnBackups(name, directory, stack);
  requireAbsentFromState(name, await state.decrypted(), stack);
  // $KUBECONFIG can be that of another stack, in which the application runs.
  const { cluster } = await invocation.administrator();
  const context = extended(invocation, { name, cluster });
  await cluster.announce();
  await requireUnusedNamespace(context);
  return purge(context, {
    searches: searches(),
    keepsBackups: options.keepBackups,
    requireConsent: async (question) => {
      if (!(await invocation.terminal.confirm(question)))
        throw new Error("not confirmed: nothing was deleted");
      // Another run can have deployed it again during the question.
      requireAbsentFromState(name, await invocation.pulumi.state(), stack);
    },
  });
}
