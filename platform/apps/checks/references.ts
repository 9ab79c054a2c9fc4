import { containersOf } from "../model/containers";
import type { App } from "../model/apps";
import { isFromVault, secretsOf } from "../model/secrets";
import {
  builtInVariables,
  referencesIn,
  templateReference,
  variablesOf,
  visibleVariables,
} from "../model/variables";
import { formatValue, type Problem } from "../../../config/problems/problem";
import { appProblem, appsOf, appWarning, completeAppsOf, keyIn } from "./appEntries";
import type { AppEntry } from "../model/validEntries";
import type { Check } from "../../../config/checks/common/check";

/** bcrypt ignores the rest. */
const maximumHashedLength = 72;

const choice = (names: readonly string[], otherwise: string): string =>
  names.length === 0 ? otherwise : `choose from ${[...new Set(names)].join(", ")}`;

/** @param names of all applications, also of those that are not complete */
function secretProblems(
  { path, app }: AppEntry<App>,
  all: readonly AppEntry<App>[],
  names: readonly string[],
): readonly Problem[] {
  const secrets = secretsOf(app);
  const generated = secrets.flatMap(({ variable, source }) =>
    "generate" in source ? [{ variable, length: source.generate }] : [],
  );
  const lengthOf = (name: string) => generated.find(({ variable }) => variable === name)?.length;
  return secrets.flatMap(({ path: key, variable, source }): readonly Problem[] => {
    const refuse = (message: string, edit: string) => [appProblem(path, key, message, edit)];
    if ("vault" in source && /[/#]/.test(source.vault)) {
      return refuse(
        `expected a key, got a path; an application reads only its own entry in Vault, services/${app.name}`,
        "write {vault: <key of that entry>}, or {config: <key>} for a secret of several applications,",
      );
    }
    if ("generate" in source && source.generate !== lengthOf(variable)) {
      return refuse(
        `expected the length ${lengthOf(variable)}, got ${source.generate}; all containers get the same generated ${variable}`,
        "use the same length, or another name,",
      );
    }
    if ("bcrypt" in source && (lengthOf(source.bcrypt) ?? Infinity) > maximumHashedLength) {
      return refuse(
        `expected a generated secret of at most ${maximumHashedLength} characters, got ${formatValue(source.bcrypt)}`,
        `set 'secrets: {${source.bcrypt}: {generate: 32}}'`,
      );
    }
    if (!("app" in source)) return [];
    if (!names.includes(source.app)) {
      const message = `expected the name of an application, got ${formatValue(source.app)}`;
      return refuse(message, `choose from ${names.join(", ")}`);
    }
    const owner = all.find((other) => other.app.name === source.app)?.app;
    const offered = secretsOf(owner ?? {})
      .filter((secret) => !(isFromVault(secret.source) || "app" in secret.source))
      .map((secret) => secret.variable);
    if (owner === undefined || offered.includes(source.secret)) return [];
    return refuse(
      `expected a secret that '${source.app}' generates or reads with {config: <key>}, got ${formatValue(source.secret)}`,
      choice(offered, "give both applications the same {config: <key>}"),
    );
  });
}

/** The messages show no value, which may be a password. */
function variableProblems({ path, app }: AppEntry<App>): readonly Problem[] {
  const builtIn = builtInVariables(app).map(({ name }) => name);
  return containersOf(app).flatMap((container) => {
    const { env = {}, secrets = {} } = container;
    const key = keyIn(container, "env");
    const variables = variablesOf(app, container);
    const names = variables.map(({ name }) => name);
    const twice = Object.keys(env)
      .filter((name) => Object.hasOwn(secrets, name))
      .map((name) => {
        const message = `expected each variable once, got ${name} in 'secrets' too`;
        return appProblem(path, key, message, `remove ${name} from one of the two`);
      });
    const unresolved = variables.flatMap((variable, position) => {
      if (!("value" in variable) || !Object.hasOwn(env, variable.name)) return [];
      return referencesIn(variable.value).flatMap((name) => {
        const typed = `'$(${name})' reaches the container as typed`;
        const at = `${key}.${variable.name}`;
        if (names.indexOf(name) >= position) {
          const message = `${typed}, because ${name} depends on itself`;
          return appWarning(path, at, message, `write the value of ${name} in its place`);
        }
        if (names.includes(name) || !name.startsWith("HYBRID_")) return [];
        return appWarning(path, at, `${typed}; no such variable exists`, choice(builtIn, ""));
      });
    });
    return [...twice, ...unresolved];
  });
}

function fileProblems({ path, app }: AppEntry<App>): readonly Problem[] {
  const visible = visibleVariables(app).map(({ name }) => name);
  const referred = (files: App["templates"] = {}) =>
    Object.entries(files).flatMap(([file, text]) => {
      const matches = typeof text === "string" ? [...text.matchAll(templateReference)] : [];
      const names = matches.flatMap(([, escape, name = ""]) => (escape === "" ? name : []));
      return [...new Set(names)].map((name) => ({ file, name }));
    });
  return [
    ...referred(app.templates)
      // In a script, `$(date)` is a command.
      .filter(({ name }) => !visible.includes(name) && name === name.toUpperCase())
      .map(({ file, name }) => {
        const message = `'$(${name})' stays in ${file} as typed; the application has no such variable`;
        return appWarning(path, "templates", message, `add ${name} to 'env' or 'secrets'`);
      }),
    ...referred(app.files)
      .filter(({ name }) => name.startsWith("HYBRID_"))
      .map(({ file, name }) => {
        const message = `'$(${name})' stays in ${file} as typed; only templates are filled in`;
        return appWarning(path, "files", message, `move ${file} to 'templates'`);
      }),
  ];
}

const modelKeyProblems = ({ path, app }: AppEntry<App>): readonly Problem[] =>
  secretsOf(app)
    .filter(({ source }) => "inference" in source)
    .map(({ path: key }) =>
      appProblem(
        path,
        key,
        "expected hybrid:inference with a proxy that checks keys, got none",
        "set the key with {config: <key>}",
      ),
    );

/** Checks what secrets, variables and templates refer to. */
export const appReferences: Check = (settings) => {
  const entries = completeAppsOf(settings);
  const names = appsOf(settings).map(({ app }) => app.name);
  const { hostname, proxy } = settings.inference ?? {};
  const hasModelKeys = hostname !== undefined && proxy?.kind !== "oauth2-proxy";
  return entries.flatMap((entry) => [
    ...(hasModelKeys ? [] : modelKeyProblems(entry)),
    ...secretProblems(entry, entries, names),
    ...variableProblems(entry),
    ...fileProblems(entry),
  ]);
};
