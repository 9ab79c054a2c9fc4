import { type App, completeAppIn } from "../../../../platform/apps/model/apps";
import { features } from "../../../../platform/features";
import { settingsWith } from "../../../support/plannedFeatures";
import { entries, nodes, safe, sharedStorage } from "../../../support/readyMade";

function resolved(own: object): readonly App[] {
  const apps = [{ hostname: "app.example.org", ...own }];
  const settings = settingsWith(features, { nodes, sharedStorage, apps });
  return settings.apps.map((app) => completeAppIn(settings, app));
}

const emptiesQueue = ({ setup = [] }: App): boolean =>
  setup.some(({ when, script = "" }) => when !== "beforeRoute" && script.includes("FLUSHALL"));

const hasUnsavedQueue = ({ cacheDirectory = "", skipBackup = [] }: App): boolean =>
  skipBackup.some((volume) => `${cacheDirectory}/`.startsWith(`${volume}/`));

it.each(entries)("%s empties its queue exactly if a restore leaves it out", (use, entry) => {
  const apps = resolved(safe(use, entry, false));
  expect(apps.map(emptiesQueue)).toEqual(apps.map(hasUnsavedQueue));
});

it.each(["REDIS_HOSTNAME", "DB_URL"])("Immich with the owner's %s empties no queue", (name) => {
  const apps = resolved({ use: "immich", secrets: { [name]: { config: "own" } } });
  expect(apps.map(emptiesQueue)).toEqual([false]);
});
