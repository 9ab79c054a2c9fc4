import { withKeptVersions } from "../../../config/apps/keptVersions";
import { resolvedAppsOf } from "../../../config/apps/resolved";
import { formatValue } from "../../../config/problem";
import { exitCodes, UsageError } from "../../base/command/exitCodes";
import type { Invocation } from "../../stack/command";
import { registryLogins } from "./logins";
import { lookUp, OfflineError, realRegistries } from "./lookUp";
import { pinsOf } from "./pins";
import { outdatedReport } from "./report";

const withoutState =
  "the state cannot be read, so an entry without 'version' shows the version of this release. Fix: run 'pulumi login'";

export async function run(invocation: Invocation<{ readonly json: boolean }>): Promise<number> {
  const { settings, state, args, options, interruption, terminal, progress } = invocation;
  const deployed = withKeptVersions(settings.apps, state.resourcesNow);
  if (deployed.problems.some(({ isWarning }) => !isWarning)) terminal.warn(withoutState);
  const apps = resolvedAppsOf({ ...settings, apps: [...deployed.apps] });
  const names = apps.map(({ app }) => app.name);
  const unknown = args.find((name) => !names.includes(name));
  if (unknown !== undefined) {
    const fix = names.length === 0 ? "add it to hybrid:apps" : `choose from ${names.join(", ")}`;
    throw new UsageError(
      `[app...]: expected a name in hybrid:apps, got ${formatValue(unknown)}. Fix: ${fix}`,
    );
  }
  const pins = apps
    .filter(({ app }) => args.length === 0 || args.includes(app.name))
    .flatMap(pinsOf);
  const registries = realRegistries(registryLogins(invocation), interruption);
  try {
    const results = await progress
      .phase("asking the registries", () =>
        lookUp(pins, registries, (done) => {
          progress.status(`${done} of ${pins.length} images`);
        }),
      )
      .finally(() => {
        interruption.throwIfAborted();
      });
    if (options.json) terminal.json(results);
    else terminal.print(outdatedReport(results));
    const isComplete = results.every((one) => one.state !== "unknown");
    return isComplete ? exitCodes.success : exitCodes.incomplete;
  } catch (error) {
    if (!(error instanceof OfflineError)) throw error;
    terminal.note(error.message);
    return exitCodes.incomplete;
  }
}
