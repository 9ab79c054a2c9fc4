import { withKeptVersions } from "../../../config/apps/keptVersions";
import { resolvedAppsOf } from "../../../config/apps/resolved";
import { stateReader } from "../../../config/deployedDatabases";
import { formatValue } from "../../../config/problem";
import { loadSettings, printWarning } from "../../../config/stackSettings";
import { features } from "../../../features";
import type { Invocation } from "../../stack/command";
import { exitCodes, UsageError } from "../../base/command/exitCodes";
import { Progress } from "../../base/terminal/progress";
import { loginsOf } from "./logins";
import { lookUp, OfflineError, realRegistries } from "./lookUp";
import { pinsOf } from "./pins";
import { outdatedReport } from "./report";

const withoutState =
  "the state cannot be read, so an entry without 'version' shows the version of this release. Fix: run 'pulumi login'";

export async function run(invocation: Invocation<{ readonly json: boolean }>): Promise<number> {
  const { directory, stack, args, options, interruption } = invocation;
  const settings = loadSettings(directory, stack, features);
  const deployed = withKeptVersions(settings.apps, stateReader(stack, directory));
  if (deployed.problems.some(({ isWarning }) => !isWarning)) printWarning(withoutState);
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
  const registries = realRegistries(loginsOf(invocation, settings), interruption);
  const progress = new Progress({ screen: process.stderr });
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
    console.log(options.json ? JSON.stringify(results, null, 2) : outdatedReport(results));
    const isComplete = results.every(({ state }) => state !== "unknown");
    return isComplete ? exitCodes.success : exitCodes.incomplete;
  } catch (error) {
    if (!(error instanceof OfflineError)) throw error;
    console.error(error.message);
    return exitCodes.incomplete;
  }
}
