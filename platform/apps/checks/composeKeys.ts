/** The keys of a service in Compose, each with what takes its place in an entry of `hybrid:apps`. */
const ours: Readonly<Record<string, string>> = {
  environment: "env",
  env_file: "env",
  container_name: "name",
  entrypoint: "command",
  expose: "port",
  healthcheck: "healthCommand",
  mem_limit: "memoryLimitMiB",
  cpus: "cpuCores",
  cap_add: "capabilities",
  privileged: "podSecurity",
  shm_size: "shmMiB",
  tmpfs: "scratch",
  depends_on: "calls",
  links: "calls",
  networks: "calls",
  labels: "hostname",
  configs: "files",
  stop_grace_period: "stopSeconds",
};

/** Keys without a counterpart, each with the reason. */
const needless: Readonly<Record<string, string>> = {
  restart: "Kubernetes always restarts an application",
  logging: "'hybrid app logs' prints what it writes",
  build: "the cluster runs only images from a registry",
  network_mode: "an application opens ports with 'port' and 'ports'",
};

/** The edit for a key of Compose in an application; undefined for any other key. */
export function composeEdit(key: string, path: string): string | undefined {
  if (Object.hasOwn(ours, key))
    return `replace hybrid:${path} by '${ours[key] ?? ""}'. 'hybrid import' converts a whole compose file`;
  return Object.hasOwn(needless, key) ? `remove hybrid:${path}: ${needless[key] ?? ""}` : undefined;
}

/** The edit for `ports` or `volumes` of an application in the form of Compose. It publishes nothing. */
export function composeValueEdit(
  key: PropertyKey | undefined,
  written: unknown,
  path: string,
  access?: unknown,
): string | undefined {
  const [first] = [written].flat();
  if (typeof first !== "string") return undefined;
  const [, target = ""] = /^[^:]+:(\/[^:]*)/.exec(first) ?? [];
  if (key === "volumes" && target !== "")
    return `make hybrid:${path} a map of sizes in GiB, such as {"${target}": 10}. 'hybrid app copy' fills a volume`;
  const [, outer, port, protocol] = /^(?:[\d.]+:)?(\d+):(\d+)(?:\/(\w+))?$/.exec(first) ?? [];
  if (key !== "ports" || port === undefined) return undefined;
  const entry = `{"port":${port},${protocol === "udp" ? '"protocol":"udp",' : ""}"publish":${outer ?? ""}}`;
  const published = `write ${entry} in place of "${first}", which opens the port ${outer ?? ""} to ${access === "home" ? "the LAN" : "the whole internet"}`;
  return protocol === "udp" || access === "home"
    ? published
    : `for a web page, replace hybrid:${path} by 'port: ${port}' and a 'hostname', which gets HTTPS. For another protocol, ${published}`;
}
