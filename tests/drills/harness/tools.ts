import { run, type RunOptions, runSync } from "../../../base/processes";
import { root } from "../../../base/root";
import { downloadOfficialPlugins } from "./pluginChoice";
import { type Declaration, ownerTools } from "./declaration";
import { CannotRunError } from "./cannotRunError";
import { missingForOwner } from "../grounds/daemons/prerequisites";

/** The tools that are Talos nodes, each with its group in `tools/scripts/packages.sh`. */
export const talosNodes: Readonly<Record<string, string>> = {
  "talos-vm": "talos",
  "talos-container": "talos-cluster",
};

/** The files that make builds for these tools in a new clone. @param variables of make, as `NAME=value` */
export function targetsOf(tools: readonly string[], ...variables: readonly string[]): string[] {
  const goal = ["drill-tools", `TOOLS=${tools.join(" ")}`, ...variables];
  const { code, stdout, stderr } = runSync(
    "make",
    ["--dry-run", "--always-make", "--trace", ...goal],
    { cwd: root, env: { ...process.env, LC_ALL: "C" } },
  );
  if (code !== 0) throw new Error(`make ${goal.join(" ")}: exit code ${code}\n${stderr.trim()}`);
  return [...stdout.matchAll(/target '([^']+)'/g)].map(([, target = ""]) => target);
}

/** @param again the command that a failed build names */
export async function buildTools(
  tools: readonly string[],
  again: string,
  signal: AbortSignal,
): Promise<boolean> {
  const goal = ["drill-tools", `TOOLS=${tools.join(" ")}`, `AGAIN=${again}`];
  const options: RunOptions = {
    cwd: root,
    stdio: ["ignore", "inherit", "inherit"],
    interrupts: "group",
    signal,
  };
  return (await run("make", ["--silent", "--no-print-directory", ...goal], options)).code === 0;
}

/** @throws CannotRunError if this machine lacks something, or cannot build or download a tool */
export async function prepareTools(
  { name, tools, missing }: Declaration,
  signal: AbortSignal,
): Promise<void> {
  for (const group of tools.flatMap((tool) => talosNodes[tool] ?? [])) {
    await run("tools/scripts/packages.sh", [group], { cwd: root, stdio: "inherit", signal });
  }
  const hasOwner = ownerTools.every((tool) => tools.includes(tool));
  const lacking = [...(missing?.() ?? []), ...(hasOwner ? missingForOwner() : [])];
  if (lacking.length > 0) throw new CannotRunError(lacking.join("\n"));
  if (!(await buildTools(tools, `make drill NAME=${name}`, signal))) {
    throw new CannotRunError("the drill's tools cannot be built, for the reason above");
  }
  await downloadOfficialPlugins(signal);
}
