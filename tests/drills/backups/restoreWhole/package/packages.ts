import { cpSync, globSync, mkdirSync } from "node:fs";
import path from "node:path";
import { tryReadJson } from "../../../../../cli/base/files/tryRead";
import { textAt } from "../../../../../base/json";
import { outputOf } from "../../../../../base/processes";
import { root } from "../../../../../base/root";
import { copyCheckout, withChosenNpm } from "../../../harness/npmUser";
import type { Owner } from "../../../harness/owner";
import { checkOutRelease, releaseCommits } from "../../../harness/releaseSources";

export const formerRelease = "0.5.0";

/** Of the owner's code. Its range admits later versions, so only the lock file gives this one. */
export const ownPackage = { name: "dayjs", version: "1.11.0" } as const;

type Release = "former" | "current";

/** Packs a release, and installs it into the folder of its name. It needs npm's registry. @param others further packages */
export async function packAndInstall(
  directory: string,
  release: Release,
  others: readonly string[] = [],
): Promise<void> {
  const [cwd, sources] = [
    path.join(directory, release),
    path.join(directory, `${release}-sources`),
  ];
  if (release === "current") await copyCheckout(sources);
  else checkOutRelease(root, sources, releaseCommits[formerRelease]);
  const tarball = await outputOf("npm", ["pack", "--silent", "--pack-destination", ".."], {
    cwd: sources,
  });
  const sdk = textAt(
    tryReadJson(path.join(sources, "package.json")),
    "devDependencies",
    "@pulumi/pulumi",
  );
  const own = release === "former" ? [`${ownPackage.name}@${ownPackage.version}`] : others;
  // Without its URL in the lock file, npm does not find a package in the cache.
  const install = "install --prefix . --ignore-scripts --no-omit-lockfile-registry-resolved".split(
    " ",
  );
  mkdirSync(cwd);
  await outputOf("npm", [...install, `../${tarball.trim()}`, `@pulumi/pulumi@${sdk}`, ...own], {
    cwd,
  });
}

/** Makes that folder the owner's project. The drill has no network, so its npm reads the cache. */
export async function useInstalled(
  owner: Owner,
  directory: string,
  release: Release,
): Promise<void> {
  owner.install(path.join(owner.project, "node_modules", ".bin"));
  await outputOf("mount", ["--bind", path.join(directory, release), owner.project]);
  for (const name of globSync("*.tgz", { cwd: directory }))
    cpSync(path.join(directory, name), path.join(owner.project, "..", name));
  for (const key of ["cache", "userconfig"])
    owner.env[`npm_config_${key}`] = (await outputOf("npm", ["config", "get", key])).trim();
  owner.env["PATH"] = withChosenNpm(directory, owner.env["PATH"]);
  Object.assign(owner.env, { npm_config_offline: "true", npm_config_ignore_scripts: "true" });
}
