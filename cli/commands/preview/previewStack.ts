import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { formatProblem } from "../../../config/configError";
import { notesWithoutState } from "../../../config/deployedDatabases";
import { decryptSettings } from "../../../config/encryptedSettings";
import { checkWithEngine } from "../../../config/engineParser";
import { type Json, objectAt } from "../../../config/json";
import { refuseMisreadValues } from "../../../config/rewriteGuard";
import type { Settings } from "../../../config/schema";
import { StackFileError, readStackFile } from "../../../config/stackFile";
import { parseSection, parseStackFile } from "../../../config/stackText";
import { features } from "../../../features";
import { policyKey } from "../../../policies/engine/stackFileLine";
import {
  dummyStackFile,
  encryptionSaltOf,
  refuseSecretsInClear,
} from "../../../simulation/engine/dummyStack";
import { makeStack } from "../../../simulation/engine/makeStack";
import { offlineEnvironment } from "../../../simulation/engine/offlineEnvironment";
import { installPlugins } from "../../../simulation/plugins/install";
import { withTemporaryFolder } from "../../base/files/temporaryFolder";
import { Progress } from "../../base/terminal/progress";
import { shellWord } from "../../base/terminal/shell";
import { readEvents } from "../../deploy/preview/events";
import { previewReport } from "../../deploy/preview/report";
import type { StackContext } from "../../stack/context";
import { checkBeforePreview } from "./checks";

type Context = Pick<
  StackContext,
  "directory" | "stack" | "interruption" | "terminal" | "pulumi" | "state" | "progress"
>;

/** Options with an output of their own. */
const outputOptions = ["--diff", "--json", "-j", "--help", "-h", "--event-log"];

/**
 * Runs `pulumi preview` with the policy pack, and prints a summary in place of the engine's output.
 *
 * @param options those of `pulumi preview` that the owner gave
 * @returns the exit code of `pulumi preview`
 */
async function runPreview(
  { directory: root, stack, interruption, terminal, pulumi, progress }: Context,
  options: readonly string[],
  settings: Settings | undefined,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<number> {
  interruption.throwIfAborted();
  const command = ["preview", ...args, "--policy-pack", path.join(root, "policies"), ...options];
  const engine = pulumi.with({ env, interrupts: "program" });
  if (options.some((option) => outputOptions.includes(option))) {
    return (await engine.with({ stdio: ["ignore", "inherit", "inherit"] }).run(command)).code;
  }
  const { config, problems } = parseStackFile(readStackFile(root, path.basename(stack)));
  const policy = parseSection(config[policyKey]) as Json | undefined;
  // Standard output has only the result.
  const display = new Progress({ screen: terminal.streams.stderr });
  return withTemporaryFolder("preview", async (folder) => {
    const log = path.join(folder, "events.json");
    const { code, output } = await display.phase(`previewing ${stack}`, () =>
      engine
        .with({ env: { ...env, PULUMI_DEBUG_COMMANDS: "true" } })
        .run([...command, "--event-log", log]),
    );
    const report = existsSync(log)
      ? previewReport(
          stack,
          readEvents(readFileSync(log, "utf8")),
          objectAt(policy),
          settings?.features,
          settings,
          progress.isVerbose,
        )
      : "";
    // Without any event, the engine has explained why it did not start.
    terminal.show(report || output.trim());
    // The size of secrets is an estimate. The program, which prints this warning, has not started.
    const size = problems.find(({ label }) => label === "config");
    if (size && output.includes("argument list too long"))
      terminal.warn(formatProblem(size, stack));
    return code;
  });
}

/**
 * Previews the changes to the running stack, with the accounts, the backend and the passphrase of the user.
 *
 * @returns the exit code of `pulumi preview`
 */
export async function previewRunningStack(
  context: Context,
  options: readonly string[],
): Promise<number> {
  const { directory: root, terminal, state } = context;
  const stack = path.basename(context.stack);
  const written = readStackFile(root, stack);
  // The engine writes a stack file that has no salt. The program prints the warnings.
  refuseMisreadValues(path.join(root, `Pulumi.${stack}.yaml`), stack, () => undefined, features);
  const settings = await checkBeforePreview(
    decryptSettings(root, stack, written, features),
    { stack, terminal },
    { isLive: true, readState: state.resourcesNow },
  );
  return runPreview(context, options, settings, [], process.env);
}

/**
 * Previews a stack with the real engine and the policy pack, but with dummy secrets and simulated providers.
 * It needs no account and no network.
 *
 * @returns the exit code of `pulumi preview`
 */
export async function offlinePreview(
  context: Context,
  options: readonly string[],
): Promise<number> {
  const { directory: root, stack, terminal, pulumi } = context;
  const written = readStackFile(root, stack);
  // The preview itself gets a copy with dummies, in which all values are written anew.
  checkWithEngine(stack, written);
  const text = decryptSettings(root, stack, written, features);
  refuseSecretsInClear(text, stack, features);
  const settings = await checkBeforePreview(text, context, { isLive: false });
  const work = path.join(root, ".lab", "preview");
  const directories = { home: path.join(work, "home"), state: path.join(work, "state") };
  mkdirSync(directories.state, { recursive: true });
  installPlugins(directories);
  const env = offlineEnvironment(root, directories, process.env);

  const configFile = path.join(work, `${stack}.config.yaml`);
  const stackFile = await makeStack({
    root,
    directory: work,
    stack,
    pulumi: async (init) => {
      const { code, stderr } = await pulumi
        .with({ stack: undefined, cwd: work, env, interrupts: "program" })
        .run(init);
      if (code !== 0) {
        terminal.streams.stderr.write(stderr);
        throw new StackFileError(
          `'pulumi stack init' failed. Fix: rm -r ${shellWord(work)}, then run the command again`,
        );
      }
    },
  });
  const salt = encryptionSaltOf(readFileSync(stackFile, "utf8"));
  writeFileSync(configFile, dummyStackFile(text, salt, features));
  const code = await runPreview(context, options, settings, ["--config-file", configFile], env);
  const notes = code === 0 ? [] : notesWithoutState(parseStackFile(text, features).sections);
  for (const note of notes) terminal.note(`note: ${note}`);
  return code;
}
