import type { AppSettings } from "../section";
import type { App } from "./app";
import { type ClusterFacts, missingKeys, resolveApp, withOnlySite } from "./resolve";
import { queueProxy, scalesToZero } from "./scaleToZero";

export type { App };

/** @throws RangeError without an image or a site, which the checks of the stack file refuse */
export function completeAppIn(cluster: ClusterFacts, settings: AppSettings): App {
  if (missingKeys(withOnlySite(settings, cluster)).length === 0)
    return resolveApp(settings, cluster).app;
  throw new RangeError(`apps: ${settings.name}: expected an image and a site`);
}

/** The port of the pod that gets the HTTP requests: that of a feature's proxy, or the application's own. */
export const frontPort = ({ port, extension }: App): number | undefined =>
  extension?.proxy?.port ?? port;

/** The containers beside the main one: those of the stack file, a feature's proxy, and that of Knative. */
export const sidecarsOf = (
  app: Pick<App, "containers" | "extension">,
): readonly { readonly name: string; readonly memoryMiB: number }[] => [
  ...app.containers,
  ...(app.extension?.proxy === undefined ? [] : [app.extension.proxy]),
  ...(scalesToZero(app) ? [{ name: queueProxy.name, memoryMiB: queueProxy.size.requestMiB }] : []),
];
