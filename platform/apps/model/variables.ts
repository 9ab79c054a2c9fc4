import { serviceOf } from "./external";
import { type AppContainer, cacheVariables, isSetupStep, mainContainerOf } from "./containers";
import { programSecret } from "./names";
import type { App } from "./apps";
import { secretKey } from "./secrets";
import { modelKeySecret } from "../../../config/model/cluster/modelKey";
import { scalesToZero } from "./scaleToZero";

/*
 * Kubernetes replaces `$(NAME)` in `env`, `command` and `args` when it starts a container, so a secret within a
 * text never leaves its Secret. It knows only the earlier variables of the same container.
 */

export type Variable =
  | { readonly name: string; readonly value: string }
  | { readonly name: string; readonly secret: { readonly name: string; readonly key: string } };

/** Kubernetes changes nothing between `$(` and the next `)`. */
export const dollarTokens = /\$\$\$\$|\$\$\(|\$\([^)]*\)|\$\$/g;

/** The names in each `$(NAME)` of a text. */
export const referencesIn = (text: string): readonly string[] =>
  (text.match(dollarTokens) ?? []).flatMap((token) => /^\$\((\w+)\)$/.exec(token)?.[1] ?? []);

const texts = (env: AppContainer["env"] = {}): readonly Variable[] =>
  Object.entries(env).map(([name, value]) => ({ name, value: String(value) }));

/** The variables that a container gets only if it refers to them. A setup step always has them. */
export function builtInVariables(app: App): readonly Variable[] {
  const { name, hostnames, clusterNetworks, lanUrl = `http://${serviceOf(app)}.${name}` } = app;
  const [hostname] = hostnames;
  return texts({
    HYBRID_URL: hostname === undefined ? lanUrl : `https://${hostname}`,
    HYBRID_HOSTNAME: hostname ?? lanUrl.replaceAll(/^http:\/\/|:\d+$/g, ""),
    // Knative's last proxy runs in the pod.
    HYBRID_PROXY_CIDR: scalesToZero(app) ? "127.0.0.1/32" : clusterNetworks.podCidr,
  });
}

/** The Secret that holds the value of a source. */
function secretNameOf(app: App, source: object): string {
  if ("vault" in source) return app.name;
  return "inference" in source ? modelKeySecret.name : programSecret;
}

const ownVariables = (app: App, { role, env, secrets = {} }: AppContainer): readonly Variable[] => [
  ...texts(env),
  ...Object.entries(secrets).map(([name, source]) => ({
    name,
    secret: {
      name: secretNameOf(app, source),
      key: secretKey(name, source, role === "main"),
    },
  })),
];

/** A later variable replaces an earlier one of its name. */
const merged = (...lists: readonly (readonly Variable[])[]): readonly Variable[] =>
  lists
    .flat()
    .filter(
      ({ name }, index, all) => all.findLastIndex((variable) => variable.name === name) === index,
    );

/** The variables of the main container. */
const appVariables = (app: App): readonly Variable[] =>
  merged(
    Object.entries(app.extension?.secrets ?? {}).map(([name, secret]) => ({ name, secret })),
    texts(app.extension?.env),
    texts(app.cache && cacheVariables),
    ownVariables(app, mainContainerOf(app)),
  );

/** All variables that a container can refer to. */
export function visibleVariables(app: App, container?: AppContainer): readonly Variable[] {
  const shared = merged(builtInVariables(app), appVariables(app));
  if (container === undefined || container.role === "main") return shared;
  // `NAME: $(NAME)` asks for the application's variable.
  const own = ownVariables(app, container).filter(
    (variable) =>
      !("value" in variable && variable.value === `$(${variable.name})`) ||
      !shared.some(({ name }) => name === variable.name),
  );
  return merged(shared, own);
}

/** The variables of these names, each after those that it refers to. Unknown names are skipped. */
export function withReferenced(
  names: readonly string[],
  visible: readonly Variable[],
): readonly Variable[] {
  const unused = new Map(visible.map((variable) => [variable.name, variable]));
  const take = (name: string): readonly Variable[] => {
    const variable = unused.get(name);
    if (variable === undefined) return [];
    unused.delete(name);
    return [...("value" in variable ? referencesIn(variable.value).flatMap(take) : []), variable];
  };
  return names.flatMap(take);
}

/** The variables of a container, in the order in which Kubernetes can replace their references. */
export function variablesOf(app: App, container: AppContainer): readonly Variable[] {
  const { role, inheritEnv, command = [], args = [] } = container;
  const listed = [
    ...(isSetupStep(container) ? builtInVariables(app) : []),
    ...(role === "main" || inheritEnv === true ? appVariables(app) : []),
    ...ownVariables(app, container),
  ];
  const names = [...listed.map(({ name }) => name), ...[...command, ...args].flatMap(referencesIn)];
  return withReferenced(names, visibleVariables(app, container));
}

/** A part of a template: a text, or the value of a variable. */
export type TemplatePart = string | { readonly name: string; readonly isJson: boolean };

/** `$(NAME)` or `$(NAME|json)`. One more `$` in front of it escapes it. */
export const templateReference = /(\$?)\$\((\w+)(\|json)?\)/g;

/** A reference to an unknown name stays text, as in a shell script. */
export function templateParts(text: string, visible: readonly Variable[]): readonly TemplatePart[] {
  const parts: TemplatePart[] = [];
  let end = 0;
  for (const match of text.matchAll(templateReference)) {
    const [whole, escape, name = "", filter] = match;
    if (!visible.some((variable) => variable.name === name)) continue;
    parts.push(
      text.slice(end, match.index),
      escape === "" ? { name, isJson: filter !== undefined } : whole.slice(1),
    );
    end = match.index + whole.length;
  }
  return [...parts, text.slice(end)].filter((part) => part !== "");
}
