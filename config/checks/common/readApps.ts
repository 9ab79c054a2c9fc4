import type { Site } from "../../sections/settings";
import type { AppPod, AppReader, PartialSettings } from "./check";

/* The applications, for the checks of the core. */

/** @throws Error for applications without a reader, which would count as none */
function readerOf({ apps = [], appReader }: PartialSettings): AppReader | undefined {
  if (appReader !== undefined || apps.length === 0) return appReader;
  throw new Error(
    "settings: expected a reader of the applications. Fix: run the check with checksWith",
  );
}

export const listedApps = (settings: PartialSettings): ReturnType<AppReader["entries"]> =>
  readerOf(settings)?.entries(settings) ?? [];

export const placedApps = (settings: PartialSettings): ReturnType<AppReader["resolved"]> =>
  readerOf(settings)?.resolved(settings) ?? [];

export const appPods = (settings: PartialSettings, site: Site): readonly AppPod[] =>
  readerOf(settings)?.pods(settings, site) ?? [];
