/* Constants of the Pulumi engine. */

/** Key that marks an object as a secret or another special value. */
export const signatureKey = "4dabf18193072939515e22adb298388d";
export const secretSignature = "1b47061264138c4ac30d75fd1eb44270";

/** Stands for a value that is unknown before the deployment. */
export const unknownValue = "04da6b54-80e4-46f7-96ec-b56ff0331ba9";

/** Stands for a secret in a preview. */
export const maskedSecret = "[secret]";
