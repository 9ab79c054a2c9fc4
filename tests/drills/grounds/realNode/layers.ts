import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { run } from "../../../../base/processes";
import { root } from "../../../../base/root";

/** Packages with their dependencies. */
export interface Packages {
  readonly source: "debian" | "conda" | "pypi" | "model";
  /** Such as `socat`, or `postgresql=18` of conda-forge. */
  readonly names: readonly string[];
}

/** A tar file of an image. */
export interface Layer {
  readonly file: string;
  readonly sha256: string;
}

const scriptOf = (source: Packages["source"]): string =>
  source === "debian" || source === "conda"
    ? "tools/scripts/imageLayer.sh"
    : `tools/scripts/${source}Layer.sh`;

function directoryOf({ source, names }: Packages): string {
  const digest = createHash("sha256")
    .update(readFileSync(path.join(root, scriptOf(source))))
    .update(JSON.stringify([source, names]))
    .digest("hex");
  return path.join(root, ".tools", "layers", `${source}-${digest.slice(0, 12)}`);
}

export const isCached = (packages: Packages): boolean => existsSync(directoryOf(packages));

/** Downloads packages, and prints the progress or the failure. @returns whether their layer exists now */
export async function download(packages: Packages): Promise<boolean> {
  const { source, names } = packages;
  const directory = directoryOf(packages);
  const step = [
    path.basename(directory),
    `unpacking ${names.join(", ")} (once)`,
    source === "debian" ? "apt-get update, then start the drill again" : "start the drill again",
  ];
  const args = [...step, scriptOf(source), directory, source, ...names];
  return (await run("tools/scripts/step.sh", args, { cwd: root, stdio: "inherit" })).code === 0;
}

/** The layer of downloaded packages. */
export function layerOf(packages: Packages): Layer {
  const directory = directoryOf(packages);
  const sha256 = readFileSync(path.join(directory, "sha256"), "utf8").trim();
  return { file: path.join(directory, "layer.tar"), sha256 };
}
