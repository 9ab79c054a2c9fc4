import { readFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../../base/json";
import { root } from "../../../base/root";
import { toStrings } from "../../../base/values";

/* The jobs of docs/pulumi/ci as shell steps, with the variables that their CI system would set. */

export type Variables = Readonly<Record<string, string>>;

export interface Step {
  readonly script: string;
  readonly env: Variables;
  /** It also runs after a step has failed. */
  readonly isAlways: boolean;
}

export const pipelinesDirectory = path.join(root, "docs", "pulumi", "ci");

const head = "github.event.pull_request.head.repo.full_name";
const unlessCancelled = "${{ !cancelled() }}";

export const readPipeline = (file: string): JsonObject =>
  parse(readFileSync(path.resolve(pipelinesDirectory, file), "utf8")) as JsonObject;

function mapped(texts: JsonObject, change: (text: string) => string): Variables {
  return Object.fromEntries(Object.keys(texts).map((key) => [key, change(textAt(texts, key))]));
}

/**
 * The steps of the job of a workflow whose condition holds. Those with `uses` are left out.
 *
 * @param event `fork` is the pull request of a fork
 * @param contexts values by their expression, such as `secrets.TOKEN`
 * @throws Error for an expression or a condition that it does not know
 */
export function githubSteps(file: string, event: string, contexts: Variables): readonly Step[] {
  const workflow = readPipeline(file);
  const known = <Value>(table: Readonly<Record<string, Value>>, expression: string): Value => {
    const value = table[expression];
    if (value !== undefined) return value;
    throw new Error(`${file}: the drill does not know '${expression}'. Fix: add it to the drill`);
  };
  const conditions = {
    "": true,
    "always()": true,
    "github.event_name == 'push'": event === "push",
    [unlessCancelled]: true,
    [`${head} == github.repository && github.actor != 'dependabot[bot]'`]: event !== "fork",
    [`${head} != github.repository || github.actor == 'dependabot[bot]'`]: event === "fork",
  };
  const job = Object.values(objectAt(workflow, "jobs")).find((one) =>
    known(conditions, textAt(one, "if")),
  );
  const evaluated = (text: string): string =>
    text.replaceAll(/\$\{\{ (.*?) \}\}/g, (_all, name: string) => known(contexts, name));
  return objectsAt(job, "steps")
    .filter((step) => "run" in step && known(conditions, textAt(step, "if")))
    .map((step) => ({
      script: evaluated(textAt(step, "run")),
      env: mapped(
        {
          GITHUB_EVENT_NAME: event,
          GITHUB_BASE_REF: ["pull_request", "fork"].includes(event) ? "main" : "",
          ...objectAt(workflow, "env"),
          ...objectAt(job, "env"),
          ...objectAt(step, "env"),
        },
        evaluated,
      ),
      isAlways: ["always()", unlessCancelled].includes(textAt(step, "if")),
    }));
}

/** `before_script` and `script` share a shell. @param variables those of GitLab and of the project */
export function gitlabSteps(file: string, name: string, variables: Variables): readonly Step[] {
  const pipeline = readPipeline(file);
  const own = objectAt(pipeline, name);
  const job = { ...objectAt(pipeline, textAt(own, "extends")), ...own };
  const expanded = (text: string): string =>
    text.replaceAll(/\$(\w+)/g, (_all, key: string) => variables[key] ?? "");
  const written = { ...objectAt(pipeline, "variables"), ...objectAt(job, "variables") };
  const env = { ...mapped(written, expanded), ...variables };
  const scriptOf = (...keys: readonly string[]): string =>
    keys.flatMap((key) => toStrings(job[key])).join("\n");
  return [
    { script: scriptOf("before_script", "script"), env, isAlways: false },
    { script: scriptOf("after_script"), env, isAlways: true },
  ];
}

/** The paths that a job of GitHub or of GitLab restores from its caches. */
export const cachedPaths = (job: JsonObject): readonly string[] => [
  ...objectsAt(job, "steps")
    .filter((step) => textAt(step, "uses").startsWith("actions/cache"))
    .flatMap((step) => textAt(step, "with", "path").trim().split("\n")),
  ...toStrings(objectAt(job, "cache")["paths"]),
];
