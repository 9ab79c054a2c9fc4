import * as pulumi from "@pulumi/pulumi";
import { appsIn } from "../model/resolved";
import type { App } from "../model/apps";
import { isHomeOnly } from "../../../config/model/network/appAccess";
import { type HomeAccess, homeAccessOf, neededAtHome } from "../../homeAccess/model";
import type { Settings } from "../../../config/sections/settings";
import { declarationsOf } from "../../../components/shared/routing/declarations";

type ClusterSettings = Pick<Settings, "apps" | "gateway"> & Parameters<typeof homeAccessOf>[0];

/** @throws RunError if the cluster has no node for an application with `access: home` */
export function homeOf({ name, home }: Pick<App, "name" | "home">): HomeAccess {
  if (home !== undefined) return home;
  throw new pulumi.RunError(
    `Application '${name}', access: expected "public", got "home"; no node at home runs workloads. Fix: add a worker at home to hybrid:nodes`,
  );
}

/**
 * What an application needs to run without the internet, if it has `access: home` or serves one that has.
 *
 * @throws RunError if the cluster or the program cannot serve it
 */
export function homePartOf(app: App, settings: ClusterSettings): Pick<App, "home"> {
  const isNeeded = app.site === "home" && neededAtHome(appsIn(settings)).has(app.name);
  if (!isHomeOnly(app) && !isNeeded) return {};
  const found = homeAccessOf(settings);
  const home = homeOf({ name: app.name, ...(found && { home: found }) });
  // No home resolver runs on a node with a GPU.
  const own = app.gpu === true ? { ...home, resolver: undefined } : home;
  if (declarationsOf(settings).homeResolver !== undefined) return { home: own };
  throw new pulumi.RunError(
    "hybrid:apps: 'access: home' needs the home proxy, which your index.ts does not create. " +
      'Fix: call homeAccess of "hybrid" before the first application (docs/pulumi/components.md#applications)',
  );
}
