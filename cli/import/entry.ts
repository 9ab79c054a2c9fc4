import { textOrEmpty, valueAt } from "../../config/values";
import type { Entries } from "./composeFile";
import {
  capabilitiesOf,
  mebibytes,
  memoryOf,
  probeOf,
  programOf,
  seconds,
  userOf,
} from "./container";
import type { Draft } from "./draft";
import { noteHiddenAddresses } from "./environment";
import { labelOf, membersOf, programsOf, takeName } from "./pods";
import { isPgvector, usualPortOf } from "./roles";
import type { Port, Service } from "./service";
import { type Storage, storageOf } from "./storage";

/** The standard `baseline` allows these, and a container that runs as root has most of them. */
const baselineCapability =
  /^(AUDIT_WRITE|CHOWN|DAC_OVERRIDE|FOWNER|FSETID|KILL|MKNOD|NET_BIND_SERVICE|SETFCAP|SETGID|SETPCAP|SETUID|SYS_CHROOT)$/;

/** No port is opened to the internet unasked: behind a router, a published port of Docker is not public. */
function portsOf(draft: Draft): readonly Entries[] {
  const { pod } = draft;
  const isHttp = ({ port, protocol }: Port): boolean => port === pod.port && protocol === "tcp";
  const running = [pod.main, ...pod.containers];
  for (const service of running) {
    const published = service.ports.filter((port) => port.published !== undefined && !isHttp(port));
    const names = published.map(({ port, protocol }) => `${port}/${protocol}`).join(", ");
    if (names === "") continue;
    const fix = "Add 'publish: true' for the internet, or for the LAN with 'access: home'";
    draft.note(service, "ports", `only other applications reach ${names}. ${fix}`);
  }
  const called = pod.calledPorts.map((port): Port => ({ port, protocol: "tcp" }));
  // Callers keep the number of the HTTP port, which also leads past the proxy of a login.
  const all = [...running.flatMap(({ ports }) => ports).filter((one) => !isHttp(one)), ...called];
  const unique = new Map(all.map((one) => [`${one.port}/${one.protocol}`, one]));
  if (pod.port !== undefined && unique.delete("80/tcp") && pod.port !== 80) {
    draft.note(
      pod.main,
      "ports",
      `80 is the port of the Service for ${pod.port}. If 80 serves the pages, set 'port: 80'`,
    );
  }
  const isCalled = draft.pods.some(({ callees }) => callees.includes(pod.main));
  if (isCalled && pod.port === undefined && unique.size === 0) {
    draft.note(pod.main, "ports", "it has no address until you list its port in 'ports'");
  }
  return [...unique.values()].map(({ port, to, protocol }) => ({
    port,
    to,
    protocol: protocol === "udp" ? protocol : undefined,
  }));
}

/** The containers of a pod share one address. */
function notePortClashes(draft: Draft): void {
  const users = new Map<number, Service>();
  for (const service of [draft.pod.main, ...draft.pod.containers]) {
    const own = service.ports.filter(({ protocol }) => protocol === "tcp").map(({ port }) => port);
    for (const port of new Set([...own, ...[usualPortOf(service) ?? []].flat()])) {
      const other = users.get(port);
      users.set(port, service);
      if (other === undefined) continue;
      draft.note(service, "ports", `${other.name} in the same pod has ${port} too. Change one`);
    }
  }
}

/** @returns undefined for the default, which is everything */
function mountsOf({ mounts }: Storage, service: Service): unknown {
  const own = Object.entries(mounts.get(service) ?? {});
  const all = new Set([...mounts.values()].flatMap((paths) => Object.values(paths)));
  if (own.some(([target, path]) => target !== path)) return Object.fromEntries(own);
  return own.length === all.size ? undefined : own.map(([target]) => target);
}

function noteReplaced(draft: Draft): void {
  const { database, cache, hostnames, port, main } = draft.pod;
  if (database?.mounts.some(({ target }) => target.startsWith("/docker-entrypoint-initdb.d"))) {
    const fix = "Name extensions in 'database', and run SQL in a 'setup' step";
    draft.note(database, "volumes", `its initialization scripts do not run. ${fix}`);
  }
  if (database !== undefined && database.command.length > 0) {
    draft.note(database, "command", "the settings of hybrid:postgres apply (docs/postgres.md)");
  }
  if (cache?.mounts.some(({ target }) => /^\/(data|bitnami)/.test(target))) {
    draft.note(cache, "volumes", "'cache' is empty in each new pod, so queued jobs are lost");
  }
  if (port !== undefined && hostnames.length === 0) {
    draft.note(main, "ports", "it has no host name. Add 'hostname', or import with --domain");
  }
}

function databaseOf({ pod: { database } }: Draft, site: string): unknown {
  if (database === undefined) return undefined;
  const options = database.env.get("POSTGRES_INITDB_ARGS") ?? "";
  const locale = /--(?:locale|lc-collate)[= ]['"]?(C|[a-z]{2}_[A-Z]{2}\.UTF-8)(?![\w.])/.exec(
    options,
  )?.[1];
  const extensions = isPgvector(database) ? ["pgvector"] : undefined;
  // The shared cluster may be on a VPS.
  if (site === "home") return { site, extensions, locale };
  return (locale ?? extensions) === undefined ? "postgres" : { extensions, locale };
}

/** The entry of `hybrid:apps` for a pod. Its keys without a value are undefined or empty. */
export function entryOf(draft: Draft, site: string): Entries {
  const { pod } = draft;
  const { main } = pod;
  const programs = programsOf(pod);
  const { image, ...program } = programOf(draft, main);
  const storage = storageOf(draft);
  const users = new Map(programs.map((service) => [service, userOf(draft, service)]));
  const names = new Set([pod.name]);
  const helper = (service: Service): Entries => ({
    name: takeName(labelOf(service.name), names),
    ...programOf(draft, service),
    user: users.get(service) === users.get(main) ? undefined : users.get(service),
    mounts: mountsOf(storage, service),
  });
  const containers = pod.containers.map((service) => ({
    ...helper(service),
    capabilities: capabilitiesOf(service),
    ...memoryOf(service),
    memoryMiB: memoryOf(service)["memoryMiB"] ?? 256,
    ...probeOf(draft, service, undefined),
    sidecar: main.dependsOn.has(service.name) || undefined,
  }));
  const setup = pod.steps.map(helper);
  const probe = probeOf(draft, main, pod.port);
  noteHiddenAddresses(draft, programs);
  notePortClashes(draft);
  noteReplaced(draft);

  const isPrivileged = programs
    .flatMap(capabilitiesOf)
    .some((one) => !baselineCapability.test(one));
  const hasRoot = [...users.values()].includes(0);
  const startSeconds = seconds(valueAt(main.written, "healthcheck", "start_period"));
  const stopSeconds = seconds(main.written["stop_grace_period"]);
  const replicas = Number(textOrEmpty(valueAt(main.written, "deploy", "replicas")) || 1);
  const callees = draft.pods.filter((other) =>
    membersOf(other).some((one) => pod.callees.includes(one)),
  );
  return {
    name: pod.name,
    image,
    site,
    port: pod.port,
    hostname: pod.hostnames.length === 1 ? pod.hostnames[0] : pod.hostnames,
    ports: portsOf(draft),
    database: databaseOf(draft, site),
    cache: pod.cache && "valkey",
    calls: callees.map(({ name }) => name),
    ...program,
    secrets: Object.fromEntries(draft.secrets.of(pod)),
    volumes: storage.volumes,
    scratch: storage.scratch,
    files: storage.files,
    templates: storage.templates,
    mounts: mountsOf(storage, main),
    user: users.get(main),
    podSecurity: isPrivileged ? "privileged" : hasRoot ? "baseline" : undefined,
    capabilities: capabilitiesOf(main),
    replicas: replicas > 1 ? replicas : undefined,
    stopped: replicas === 0 ? true : undefined,
    ...memoryOf(main),
    shmMiB: mebibytes(main.written["shm_size"]),
    ...probe,
    startSeconds: startSeconds > 300 ? Math.min(startSeconds, 3_600) : undefined,
    stopSeconds: stopSeconds > 30 ? Math.min(stopSeconds, 600) : undefined,
    containers,
    setup,
  };
}
