import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { Connection } from "../../../../components/kubernetes/connection";
import { PulumiCli } from "../../../../config/pulumi/cli";
import type { Invocation } from "../../../stack/command";
import { createContext } from "../../../stack/createContext";
import { confirm } from "../../../base/terminal/confirm";
import { Progress } from "../../../base/terminal/progress";
import { settingsOf } from "../../../stack/settings";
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
  const { directory, stack, args, options, interruption } = invocation;
  const [name = ""] = args;
  const settings = settingsOf(directory, stack);
  requireAbsentFromStackFile(name, settings, stack);
  if (!options.keepBackups) requireOwnBackups(name, directory, stack);
  const pulumi = new PulumiCli({ stack });
  const [state, outputs] = await Promise.all([pulumi.state(), pulumi.outputs()]);
  requireAbsentFromState(name, state, stack);
  // $KUBECONFIG can be that of another stack, in which the application runs.
  const { kubeconfig: text } = outputs;
  if (typeof text !== "string") {
    throw new Error(`${stack}: has no cluster. Fix: name another stack with --stack`);
  }
  const cluster = Connection.fromKubeconfig(text);
  const folder = mkdtempSync(path.join(tmpdir(), "hybrid-credentials-"));
  try {
    const kubeconfig = path.join(folder, "kubeconfig");
    writeFileSync(kubeconfig, text, { mode: 0o600 });
    const doctor = createContext(directory, stack, settings);
    const context = { ...doctor, name, cluster, kubeconfig, interruption };
    await requireUnusedNamespace(context);
    return await purge(context, {
      searches: searches(),
      keepsBackups: options.keepBackups,
      progress: new Progress(),
      requireConsent: async (question) => {
        if (!(await confirm(question, interruption))) {
          throw new Error("not confirmed: nothing was deleted");
        }
        // Another run can have deployed it again during the question.
        requireAbsentFromState(name, await pulumi.state(), stack);
      },
    });
  } finally {
    cluster.close();
    rmSync(folder, { recursive: true, force: true });
  }
}
