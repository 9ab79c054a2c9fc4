import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { bucketVariables } from "../../../components/platform/bucketUpload";
import type { BucketSettings } from "../../../config/bucketSchema";
import { canonicalRoots } from "../../../config/certificates/roots";

/** Calls `use` with the environment in which rclone reaches the paths of `bucketFolder`, also with private roots. */
export async function withBucketAccess<Result>(
  settings: BucketSettings,
  keys: Parameters<typeof bucketVariables>[1],
  use: (variables: Readonly<Record<string, string>>) => Promise<Result>,
): Promise<Result> {
  const variables = bucketVariables(settings, keys);
  const roots = canonicalRoots(settings.ca);
  if (!roots) return use(variables);
  const folder = mkdtempSync(path.join(tmpdir(), "hybrid-bucket-"));
  const remove = (): void => {
    rmSync(folder, { recursive: true, force: true });
  };
  process.once("exit", remove);
  try {
    const file = path.join(folder, "ca.pem");
    writeFileSync(file, roots);
    return await use({ ...variables, RCLONE_CA_CERT: file });
  } finally {
    process.off("exit", remove);
    remove();
  }
}
