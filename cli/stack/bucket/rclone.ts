import type { BucketSettings } from "../../../config/bucketSchema";
import { MissingProgramError, run, type RunResult } from "../../../config/processes";
import { BackupError } from "./backupError";

/** Exit codes of rclone. */
export const rcloneCodes = { directoryNotFound: 3 } as const;

/** In S3, a folder without files is an empty list. So `directoryNotFound` is a 404 for the bucket itself. */
export const missingBucket = ({ bucket, endpoint }: BucketSettings): string =>
  `${bucket} at ${endpoint} was not found. Fix: check its name and endpoint. If it is lost for good, create an empty one`;

const flags = ["--ask-password=false", "--stats=0", "--log-level=ERROR"];

/**
 * The environment for rclone. Some versions exit if `AWS_CA_BUNDLE` is set, so its value is passed in
 * rclone's own variable.
 */
export function rcloneEnvironment(): NodeJS.ProcessEnv {
  const { AWS_CA_BUNDLE: authorities, ...rest } = process.env;
  return authorities === undefined ? rest : { RCLONE_CA_CERT: authorities, ...rest };
}

/** Runs rclone with the user's configuration, whatever its exit code. */
export const rclone = (
  args: readonly string[],
  input?: Buffer,
  signal?: AbortSignal,
  variables: NodeJS.ProcessEnv = {},
): Promise<RunResult> =>
  run("rclone", [...flags, ...args], {
    input,
    env: { ...rcloneEnvironment(), ...variables },
    ...(signal && { signal }),
  }).catch((error: unknown) => {
    throw error instanceof MissingProgramError ? new BackupError(error.message) : error;
  });
