import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { pulumiHome } from "../../base/pulumi/home";

interface Workspace {
  /** Written by older versions of Pulumi. */
  readonly stack?: string;
  /** By the URL of the backend. */
  readonly stacks?: Readonly<Record<string, string>>;
}

/** The files of `pulumi stack select`. Asking Pulumi would need its CLI and the backend. */
function workspacesOf(directory: string, env: NodeJS.ProcessEnv): readonly Workspace[] {
  const folder = path.join(pulumiHome(env), "workspaces");
  const hash = createHash("sha1").update(path.join(directory, "Pulumi.yaml")).digest("hex");
  try {
    return readdirSync(folder)
      .filter((file) => file.endsWith(`-${hash}-workspace.json`))
      .map((file) => JSON.parse(readFileSync(path.join(folder, file), "utf8")) as Workspace);
  } catch {
    return [];
  }
}

/** The stack that Pulumi has selected. None if the backends of this project have different ones. */
export function selectedStack(directory: string, env: NodeJS.ProcessEnv): string | undefined {
  const { PULUMI_STACK = "", PULUMI_BACKEND_URL = "" } = env;
  if (PULUMI_STACK !== "") return path.posix.basename(PULUMI_STACK);
  const selections = workspacesOf(directory, env).flatMap(({ stack, stacks = {} }) => {
    if (PULUMI_BACKEND_URL !== "") return stacks[PULUMI_BACKEND_URL] ?? stack ?? [];
    return Object.keys(stacks).length > 0 ? Object.values(stacks) : (stack ?? []);
  });
  const names = new Set(selections.map((name) => path.posix.basename(name)));
  return names.size === 1 ? [...names][0] : undefined;
}
