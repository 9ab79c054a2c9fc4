import type { AppExtension } from "../../../config/model/plans/plan";
import type { Settings } from "../../../config/sections/settings";

/** What the enabled features add to an application of the stack file, each with the key of its feature. */
export const extensionsOf = (
  { features = [] }: Pick<Settings, "features">,
  name: string,
): readonly { readonly key: string; readonly extension: AppExtension }[] =>
  features.flatMap(({ key, appExtensions }) => {
    const extension = appExtensions?.find((ofApp) => ofApp.app === name)?.extension;
    return extension === undefined ? [] : [{ key, extension }];
  });

/**
 * All extensions of an application as one.
 *
 * @param ownVariables those of the stack file, which no feature overrides
 */
export function mergedExtension(
  extensions: readonly AppExtension[],
  ownVariables: readonly string[],
): AppExtension {
  const variables = <Value>(
    pick: (extension: AppExtension) => Readonly<Record<string, Value>> | undefined,
  ): Record<string, Value> =>
    Object.fromEntries(
      extensions
        .flatMap((extension) => Object.entries(pick(extension) ?? {}))
        .filter(([name]) => !ownVariables.includes(name)),
    );
  const hosts = extensions.flatMap((extension) => extension.hosts ?? []);
  const devices = extensions.flatMap((extension) => extension.devices ?? []);
  const internalPaths = extensions.flatMap((extension) => extension.internalPaths ?? []);
  const proxy = extensions.find((extension) => extension.proxy !== undefined)?.proxy;
  return {
    env: variables(({ env }) => env),
    secrets: variables(({ secrets }) => secrets),
    egress: extensions.flatMap(({ egress = [] }) => egress),
    ...(hosts.length > 0 && { hosts }),
    objects: extensions.flatMap(({ objects = [] }) => objects),
    ...(devices.length > 0 && { devices }),
    ...(internalPaths.length > 0 && { internalPaths }),
    ...(proxy && { proxy }),
  };
}
