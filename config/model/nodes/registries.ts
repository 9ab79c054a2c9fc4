/** API hosts of registries that differ from the host in image references. */
const upstreamHosts: Readonly<Record<string, string>> = { "docker.io": "registry-1.docker.io" };

/** The URL of the registry itself, which is the last endpoint of its mirrors. */
export const upstreamUrlOf = (registry: string): string =>
  `https://${upstreamHosts[registry] ?? registry}`;
