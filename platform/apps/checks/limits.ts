import { containersOf } from "../model/containers";
import type { App } from "../model/apps";
import { formatValue, type Problem } from "../../../config/problems/problem";
import { appProblem, completeAppsOf } from "./appEntries";
import type { AppEntry } from "../model/validEntries";
import type { Check } from "../../../config/checks/common/check";

/** Size of the values of a ConfigMap. The script that contains the templates can be four times their size. */
const maximumFileBytes = { files: 1_048_576, templates: 262_144 - 4_096 };
/** Host names of an HTTPRoute. */
const maximumHostnames = 16;
/** Linux starts no program with a longer argument, or a longer `NAME=value`. */
const maximumArgumentBytes = 131_071;

function fileProblems(
  { path, app }: AppEntry<App>,
  key: keyof typeof maximumFileBytes,
): readonly Problem[] {
  const maximum = maximumFileBytes[key];
  const sizes = Object.entries(app[key] ?? {})
    .map(([file, text]) => ({
      file,
      bytes: typeof text === "string" ? Buffer.byteLength(text) : 0,
    }))
    .toSorted((left, right) => right.bytes - left.bytes);
  const total = sizes.reduce((sum, { bytes }) => sum + bytes, 0);
  if (total <= maximum) return [];
  const largest = sizes.slice(0, 3).map(({ file, bytes }) => `${file} has ${bytes}`);
  const message = `expected at most ${maximum} bytes together, got ${total} (${largest.join(", ")}); a ConfigMap holds no more`;
  return [appProblem(path, key, message, "move large files to the image or to a volume")];
}

function hostnameProblems({ path, app: { hostnames } }: AppEntry<App>): readonly Problem[] {
  if (hostnames.length <= maximumHostnames) return [];
  const message = `expected at most ${maximumHostnames} host names, got ${hostnames.length}; a route has no more`;
  return [
    appProblem(
      path,
      "hostname",
      message,
      "remove host names, or give them to a second application,",
    ),
  ];
}

/** The messages show no value, which may be a password. */
function processProblems({ path, app }: AppEntry<App>): readonly Problem[] {
  return containersOf(app).flatMap(
    ({ key: owner, name, command = [], args = [], env = {}, script = "" }) => {
      const variables = Object.entries(env).map(
        ([variable, value]) => `${variable}=${String(value)}`,
      );
      const refuse = (key: string, message: string, edit: string): Problem =>
        owner === ""
          ? appProblem(path, key, message, edit)
          : appProblem(
              path,
              owner.replace(/\[.*/, ""),
              `${key} of ${formatValue(name)}: ${message}`,
              edit,
            );
      const problems = Object.entries({ command, args, env: variables, script: [script] }).flatMap(
        ([key, texts]) => {
          if (texts.some((text) => text.includes("\0"))) {
            return refuse(
              key,
              "expected text, got a NUL character",
              String.raw`remove \0 from '${key}'`,
            );
          }
          const bytes = texts.reduce((most, text) => Math.max(most, Buffer.byteLength(text)), 0);
          const message = `expected entries of at most ${maximumArgumentBytes} bytes, got one of ${bytes}`;
          return bytes > maximumArgumentBytes
            ? refuse(key, message, "move the text to 'files'")
            : [];
        },
      );
      if (command[0] !== "") return problems;
      return [
        ...problems,
        refuse(
          "command",
          'expected a program first, got ""',
          "name the program, or remove 'command'",
        ),
      ];
    },
  );
}

/** Rejects applications that exceed a limit of the API server or of Linux. */
export const appLimits: Check = (settings) =>
  completeAppsOf(settings).flatMap((entry) => [
    ...fileProblems(entry, "files"),
    ...fileProblems(entry, "templates"),
    ...hostnameProblems(entry),
    ...processProblems(entry),
  ]);
