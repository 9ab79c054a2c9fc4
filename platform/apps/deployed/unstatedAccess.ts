import { portText, publishedPortsOf } from "../../../config/model/network/ports";
import type { Problem } from "../../../config/problems/problem";
import { appProblem } from "../checks/appEntries";
import type { ResolvedApp } from "../model/app";

/** For a run that moves the entry to a VPS. At home, the router decided who reaches an application without `access`. */
export const unstatedAccess = (apps: readonly ResolvedApp[]): readonly Problem[] =>
  apps.flatMap(({ path, app }): readonly Problem[] => {
    const opened = [...app.hostnames, ...publishedPortsOf(app).map(portText)];
    if (app.access !== undefined || opened.length === 0) return [];
    const message = `is missing, expected "home" or "public"; the entry moves to a VPS, where the internet reaches ${opened.join(", ")}`;
    const edit = "add 'access: home' to keep it in the LAN, or 'access: public' to publish it,";
    const finding = { name: "applications-state-their-access" };
    return [{ ...appProblem(path, "access", message, edit), finding }];
  });
