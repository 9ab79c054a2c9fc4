import type { ResolvedApp } from "../../../platform/apps/model/app";
import { withKeptVersions } from "../../../platform/apps/deployed/keptVersions";
import { resolvedAppsOf } from "../../../platform/apps/model/resolved";
import { formatValue } from "../../../config/problems/problem";
import { UsageError } from "../../base/command/exitCodes";
import type { StackContext } from "../../stack/context";
import { registryLogins } from "./logins";
import { lookUp, type PinResult, realRegistries } from "./lookUp";
import { type Pin, pinsOf } from "./pins";

export interface FoundVersions {
  readonly app: ResolvedApp;
  readonly pin: Pin;
  readonly result: PinResult;
}

const withoutState =
  "the state cannot be read, so an application without 'version' shows the version of this release. Fix: run 'pulumi login'";

/**
 * Asks the registries for the tags of each image of some applications.
 *
 * @param wanted their names; none stands for all
 * @throws OfflineError
 */
export async function findVersions(
  context: StackContext,
  wanted: readonly string[],
): Promise<readonly FoundVersions[]> {
  const { settings, state, interruption, terminal, progress } = context;
  const deployed = withKeptVersions(settings.apps, state.resourcesNow);
  const isBlind = deployed.problems.some(({ isWarning }) => !isWarning);
  if (isBlind) terminal.warn(withoutState);
  const apps = resolvedAppsOf({ ...settings, apps: [...deployed.apps] });
  const names = apps.map(({ app }) => app.name);
  const unknown = wanted.find((name) => !names.includes(name));
  if (unknown !== undefined) {
    const fix = names.length === 0 ? "add it to hybrid:apps" : `choose from ${names.join(", ")}`;
    throw new UsageError(
      `[app...]: expected a name in hybrid:apps, got ${formatValue(unknown)}`,
      fix,
    );
  }
  const subjects = apps
    .filter(({ app }) => wanted.length === 0 || wanted.includes(app.name))
    .flatMap((app) => pinsOf(app).map((pin) => ({ app, pin })));
  const pins = subjects.map(({ pin }) => pin);
  let count = 0;
  const results = await progress
    .phase("asking the registries", () =>
      lookUp(pins, realRegistries(registryLogins(context), interruption), () => {
        count += 1;
        progress.status(`${count} of ${pins.length} images`);
      }),
    )
    .finally(() => {
      interruption.throwIfAborted();
    });
  return subjects.flatMap((subject, index) => {
    const result = results[index];
    const { app, pin } = subject;
    const isGuess = isBlind && pin.path.endsWith(".version") && app.entry.version === undefined;
    if (isGuess && result?.state === "current") {
      const reason = "its deployed version is unknown";
      return { app, pin, result: { ...result, state: "unordered" as const, reason } };
    }
    return result ? { app, pin, result } : [];
  });
}
