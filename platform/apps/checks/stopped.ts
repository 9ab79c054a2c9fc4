import { isStopped } from "../model/stopped";
import { containersOf } from "../model/containers";
import { appWarning, completeAppsOf } from "./appEntries";
import type { Check } from "../../../config/checks/common/check";

/** Warns of running applications that need a stopped one. */
export const stoppedApps: Check = (settings) => {
  const entries = completeAppsOf(settings);
  return entries
    .filter(({ app }) => isStopped(app))
    .flatMap(({ path, entry, app: { name, hostnames } }) => {
      const registries = entry.use === "registry" ? hostnames : [];
      const users = entries
        .map(({ app }) => app)
        .filter(
          (app) =>
            !isStopped(app) &&
            (app.calls.includes(name) ||
              containersOf(app).some(({ image }) =>
                registries.some((host) => image.startsWith(`${host}/`)),
              )),
        )
        .map((app) => `'${app.name}'`);
      if (users.length === 0) return [];
      const message = `'${name}' is stopped, and needed by ${users.join(", ")}`;
      return appWarning(
        path,
        "stopped",
        message,
        `stop ${users.join(", ")} too, or remove 'stopped'`,
      );
    });
};
