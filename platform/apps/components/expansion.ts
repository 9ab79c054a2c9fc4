import type { JsonObject } from "../../../base/json";
import type { PodSpec } from "../../../base/kubernetes/kinds/builtIn";
import type { App } from "../model/apps";
import { containersOf } from "../model/containers";
import { dollarTokens as tokens, variablesOf } from "../model/variables";

/*
 * In `env`, `command` and `args`, Kubernetes turns `$$` into `$`, and replaces `$(NAME)` if that variable is
 * defined. An owner's `$$` is escaped here. Stack files rely on references and on two escapes, which stay:
 * `$$(` for `$(`, and `$$$$` for `$$`.
 */

/** The text for a pod's spec. Only a text with `$$` changes. */
export const escapeDollars = (text: string): string =>
  text.replaceAll(tokens, (token) => (token === "$$" ? "$$$$" : token));

/** A text of a container, such as `env.TOKEN` or `args[0]`. */
export interface ContainerText {
  readonly container: string;
  readonly path: string;
  readonly text: string;
}

const listTexts = (container: string, key: string, list: readonly unknown[] = []) =>
  list.map((text, index) => ({ container, path: `${key}[${index}]`, text: String(text) }));

/** The texts that Kubernetes expands in the containers of a pod's spec. */
export function textsOfPod(pod: JsonObject): readonly ContainerText[] {
  const { containers }: PodSpec = pod;
  return (containers ?? []).flatMap(({ name, command, args, env }) => {
    const container = name ?? "";
    return [
      ...listTexts(container, "command", command ?? []),
      ...listTexts(container, "args", args ?? []),
      ...(env ?? []).map((variable) => ({
        container,
        path: `env.${variable.name ?? ""}`,
        text: variable.value ?? "",
      })),
    ];
  });
}

/** What the owner must know of a text. The messages leave out the text, which can be a password. */
function notes(text: string, variables: readonly string[], wasUnescaped: boolean): Set<string> {
  const found = new Set<string>();
  for (const { 0: token, index } of text.matchAll(tokens)) {
    const isReference = variables.some((name) => text.startsWith(`$$(${name})`, index));
    if (token === "$$$$") {
      found.add(
        "'$$$$' reaches the container as '$$'. Fix: write '$$' for the same result; for four, use 'secrets' or 'files'",
      );
    } else if (token === "$$(" && !isReference) {
      found.add(
        "'$$(' reaches the container as '$('. Fix: write '$(' for the same result; for '$$(', use 'secrets' or 'files'",
      );
    } else if (token === "$$" && wasUnescaped) {
      found.add(
        "'$$' will reach the container as '$$', but the deployed container gets '$'. Fix: write '$' if the application needs the deployed value",
      );
    }
  }
  return found;
}

/**
 * Warnings for texts that do not reach their container as typed, and for those that reach it differently than
 * in the deployed pods.
 */
export function dollarWarnings(app: App, deployed: readonly ContainerText[]): readonly string[] {
  return containersOf(app).flatMap((container) => {
    const { key: owner, name, command, args, env = {} } = container;
    const variables = variablesOf(app, container).map((variable) => variable.name);
    const texts = [
      ...listTexts(name, "command", command),
      ...listTexts(name, "args", args),
      ...Object.entries(env).map(([key, value]) => ({ path: `env.${key}`, text: String(value) })),
    ];
    const prefix = owner === "" ? "" : `${owner}.`;
    const changed = texts.flatMap(({ path, text }) => {
      const wasUnescaped = deployed.some(
        (before) => before.container === name && before.path === path && before.text === text,
      );
      return [...notes(text, variables, wasUnescaped)].map((note) => `${path}: ${note}`);
    });
    return changed.map((note) => `Application '${app.name}', ${prefix}${note}`);
  });
}
