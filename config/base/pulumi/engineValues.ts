/* Constants of the Pulumi engine in previews. */

/** Stands for a value that is unknown before the deployment. */
export const unknownValue = "04da6b54-80e4-46f7-96ec-b56ff0331ba9";

/** Stands for a secret in a preview. */
export const maskedSecret = "[secret]";
