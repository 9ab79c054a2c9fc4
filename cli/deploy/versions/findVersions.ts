import type { ResolvedApp } from "../../../config/apps/app";
import { withKeptVersions } from "../../../config/apps/keptVersions";
import { resolvedAppsOf } from "../../../config/apps/resolved";
import { formatValue } from "../../../config/problem";
import { UsageError } from "../../base/command/exitCodes";
import type { StackContext } from "../../stack/context";
import { registryLogins } from "./logins";
import { lookUp, type PinResult, realRegistries } from "./lookUp";
import { type Pin, pinsOf } from "./pins";

export interface FoundVersions {
  readonly app: ResolvedApp;
  readonly pin: Pin;
  readonly result: PinResult;
  readonly tags: readonly string[];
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
  if (deployed.problems.some(({ isWarning }) => !isWarning)) terminal.warn(withoutState);
  const apps = resolvedAppsOf({ ...settings, apps: [...deployed.apps] });
  const names = apps.map(({ app }) => app.name);
  const unknown = wanted.find((name) => !names.includes(name));
  if (unknown !== undefined) {
    const fix = names.length === 0 ? "add it to hybrid:apps" : `choose from ${names.join(", ")}`;
    throw new UsageError(
      `[app...]: expected a name in hybrid:apps, got ${formatValue(unknown)}. Fix: ${fix}`,
    );
  }
  const subjects = apps
    .filter(({ app }) => wanted.length === 0 || wanted.includes(app.name))
    .flatMap((app) => pinsOf(app).map((pin) => ({ app, pin })));
  const pins = subjects.map(({ pin }) => pin);
  const tags = new Map<Pin, readonly string[]>();
  const results = await progress
    .phase("asking the registries", () =>
      lookUp(pins, realRegistries(registryLogins(context), interruption), (pin, found) => {
        progress.status(`${tags.set(pin, found).size} of ${pins.length} images`);
      }),
    )
    .finally(() => {
      interruption.throwIfAborted();
    });
  return subjects.flatMap((subject, index) => {
    const result = results[index];
    return result ? { ...subject, result, tags: tags.get(subject.pin) ?? [] } : [];
  });
}
