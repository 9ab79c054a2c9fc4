import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { clientCredentials } from "../../../../platform/backups/components/credentials";
import { platformSecret } from "../../../../platform/backups/components/names";
import { repositoriesFolder } from "../../../../platform/backups/model/server";
import { backupNamespace } from "../../../../config/model/backups/volumeServers";
import { outputOf } from "../../../../base/processes";
import { programOf } from "../daemons/prerequisites";
import { type Owner, stack } from "../../harness/owner";
import type { DrillBucket } from "./bucket";
import { fieldOf } from "./estate";

/** Uploads a repository of restic with one snapshot of an application's volume `data`. */
export async function putRepository(
  bucket: DrillBucket,
  folder: string,
  password: string,
): Promise<void> {
  const directory = mkdtempSync(path.join(tmpdir(), "repository-"));
  const env = { RESTIC_REPOSITORY: directory, RESTIC_PASSWORD: password };
  const restic = (args: string): Promise<string> =>
    outputOf(programOf("../restic/bin/restic"), ["--no-cache", ...args.split(" ")], {
      env,
      input: "text",
    });
  try {
    await restic("init");
    await restic("backup --host app --stdin --stdin-filename /volumes/data/file");
    for (const entry of readdirSync(directory, { recursive: true, withFileTypes: true })) {
      const file = path.join(entry.parentPath, entry.name);
      if (entry.isFile())
        await bucket.request(
          "PUT",
          `${folder}/${path.relative(directory, file)}`,
          readFileSync(file),
        );
    }
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** Stands in for the backup of an application, with the key that the cluster has. No simulated pod takes one. */
export async function putBackup(bucket: DrillBucket, owner: Owner, app: string): Promise<void> {
  const secret = `${backupNamespace}/${platformSecret.name}`;
  const key = atob(await fieldOf(owner, "Secret", secret, "data", platformSecret.key));
  const folder = `${stack}/volumes/${repositoriesFolder}/${app}`;
  await putRepository(bucket, folder, clientCredentials(key, app).password);
}
