import type { ResolvedApp } from "../model/app";
import { editFix } from "../../../config/problems/fix";
import { portsOf } from "../../../config/model/network/ports";
import type { Problem } from "../../../config/problems/problem";
import { appProblem, completeAppsOf } from "./appEntries";
import { duplicates } from "../../../base/lists";
import type { Check } from "../../../config/checks/common/check";

function proxyProblems({ path, app, extensions }: ResolvedApp): readonly Problem[] {
  const [first, second] = extensions.flatMap(({ key, extension }) =>
    extension.proxy === undefined ? [] : [{ key, port: extension.proxy.port }],
  );
  if (first === undefined) return [];
  const proxy = `the proxy of hybrid:${first.key}`;
  if (second !== undefined) {
    const message = `expected one proxy, got ${proxy} and that of hybrid:${second.key}`;
    return [{ path, message, ...editFix(`remove the key of one of them at hybrid:${path}`) }];
  }
  if (app.port === undefined) {
    const message = `is missing, expected the port to which ${proxy} forwards requests`;
    return [{ ...appProblem(path, "port", message, "add 'port'"), cause: "missing" }];
  }
  const isInPorts = portsOf(app).some(
    ({ port, protocol }) => protocol === "tcp" && port === first.port,
  );
  if (app.port !== first.port && !isInPorts) return [];
  const message = `expected another port, got ${first.port}, on which ${proxy} listens`;
  return [
    appProblem(
      path,
      isInPorts ? "ports" : "port",
      message,
      "let the application listen on another port",
    ),
  ];
}

function repeatedVariables({ path, app, extensions }: ResolvedApp): readonly Problem[] {
  const own = Object.keys({ ...app.env, ...app.secrets });
  const variables = extensions.flatMap(({ key, extension }) =>
    Object.keys({ ...extension.env, ...extension.secrets })
      .filter((name) => !own.includes(name))
      .map((name) => ({ key, name })),
  );
  return duplicates(variables, ({ name }) => name).map(([{ key, name }, earlier]) => {
    const message = `expected one value of ${name}, got those of hybrid:${earlier.key} and hybrid:${key}`;
    return appProblem(path, "env", message, `set ${name} in 'env' or 'secrets'`);
  });
}

/** Checks what features add to applications against each other, and against the application. */
export const appExtensions: Check = (settings) =>
  completeAppsOf(settings).flatMap((entry) => [
    ...proxyProblems(entry),
    ...repeatedVariables(entry),
  ]);
