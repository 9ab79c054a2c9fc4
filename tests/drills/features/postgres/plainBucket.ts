import type { StackContext } from "../../../../cli/stack/context";
import { plainEndpoint } from "../../grounds/daemons/volumes/bucket";

/** Leads rclone to the S3 server: only pods resolve the name of the bucket. */
export const withPlainBucket =
  (run: StackContext["run"]): StackContext["run"] =>
  (name, args, options) =>
    run(name, args, {
      ...options,
      variables: { ...options?.variables, RCLONE_CONFIG_STORE_ENDPOINT: plainEndpoint },
    });
