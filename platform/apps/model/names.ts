/* Names that follow from the paths of an application. Volumes keep their data by them, so they never change. */

/** Claim and volume of a path: `/var/lib/gitea` is `var-lib-gitea`. */
export const volumeName = (path: string): string =>
  path
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, "-")
    .replaceAll(/^-|-$/g, "");

/** The ConfigMap with the files, and its volume. */
export const filesName = "files";

/** Key of a file in the ConfigMap. */
export const fileKey = (path: string): string => path.slice(1).replaceAll("/", "__");

/** Secret with the values that the program knows. Those of Vault are in a Secret named as the application. */
export const programSecret = "program";

/** The container that fills in `templates`, and the ConfigMap with its script. */
export const templatesName = "templates";

/** The container that writes the files with the private roots. */
export const rootsName = "private-roots";

/** The container that gives the new volumes of a root application to its other users. */
export const ownersName = "volume-owners";

/** The RuntimeClass of an application with `gpu`. */
export const gpuRuntimeName = (app: string): string => `nvidia-${app}`;
