import type { BucketSettings } from "../../../config/sections/bucket";
import { bucketFolder } from "../../../components/shared/uploads/bucketUpload";

/** The variables that configure a remote of rclone. */
export const remoteVariables = (
  remote: string,
  options: Readonly<Record<string, string>>,
): Record<string, string> =>
  Object.fromEntries(
    Object.entries(options).map(([option, value]) => [
      `RCLONE_CONFIG_${remote.toUpperCase()}_${option}`,
      value,
    ]),
  );

/** The whole bucket, for the variables of `bucketVariables`. */
export const bucketRoot = ({ bucket }: Pick<BucketSettings, "bucket">): string =>
  bucketFolder({ bucket, prefix: "" });

/** The remote of `encryptionVariables`. */
export const encryptedRoot = "encrypted:";

/** Takes the key in the form that `rclone obscure` prints. */
export const passwordVariable = "RCLONE_CONFIG_ENCRYPTED_PASSWORD";

/** Encrypts the content of the files below a location. Their names stay readable, so a listing needs no key. */
export const encryptionVariables = (location: string): Record<string, string> =>
  remoteVariables("encrypted", { TYPE: "crypt", REMOTE: location, FILENAME_ENCRYPTION: "off" });
