export interface ImageName {
  readonly registry: string;
  readonly repository: string;
  /** A digest or a tag. */
  readonly version: string;
}

export function imageNameOf(image: string): ImageName {
  const [, host = "docker.io", name = image, tag = "latest", digest] =
    /^(?:([^/]*[.:][^/]*|localhost)\/)?([^:@]+)(?::([^@]*))?(?:@(.*))?$/.exec(image) ?? [];
  // containerd reads this old name as Docker Hub's.
  const registry = host === "index.docker.io" ? "docker.io" : host;
  const isOfficial = registry === "docker.io" && !name.includes("/");
  return { registry, repository: isOfficial ? `library/${name}` : name, version: digest ?? tag };
}

/** An image with its registry, and without tag and digest: `docker.io/library/nginx` for `nginx:1.29`. */
export function repositoryOf(image: string): string {
  const { registry, repository } = imageNameOf(image);
  return `${registry}/${repository}`;
}
