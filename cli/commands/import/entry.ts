import { marked } from "../../../platform/apps/checks/markedValues";
import { valueAt } from "../../../base/values";
import type { Entries } from "./composeFile";
import {
  capabilitiesOf,
  entryImage,
  mebibytes,
  memoryOf,
  probeOf,
  programOf,
  seconds,
  userOf,
  writtenLimitOf,
} from "./container";
import { devicesOf } from "./devices";
import type { AppDraft } from "./draft";
import { environmentOf } from "./environment";
import { fillStepOf, handedOverBy } from "./imageFiles";
import {
  toDnsLabel,
  membersOf,
  servicesOfPod,
  takeName,
  waitsForEnd,
  withDependencies,
} from "./pods";
import { clashesOf, portsOf, routesOf } from "./ports";
import { isBackend, isPgvector, tunnelPortsOf } from "./roles";
import { type Service, textIn } from "./service";
import { type StorageKeys, storageOf } from "./storage";

/** The standard `baseline` allows these, and a container that runs as root has most of them. */
const baselineCapability =
  /^(AUDIT_WRITE|CHOWN|DAC_OVERRIDE|FOWNER|FSETID|KILL|MKNOD|NET_BIND_SERVICE|SETFCAP|SETGID|SETPCAP|SETUID|SYS_CHROOT)$/;

/** @returns undefined for the default, which is everything */
function mountsOf({ mounts }: StorageKeys, service: Service): unknown {
  const own = Object.entries(mounts.get(service) ?? {});
  const all = new Set([...mounts.values()].flatMap((paths) => Object.values(paths)));
  if (own.some(([target, path]) => target !== path)) return Object.fromEntries(own);
  return own.length === all.size ? undefined : own.map(([target]) => target);
}

/** The containers that the main one or a step waits for. Sidecars start first, so none may wait for a later one. */
export function sidecarsOf(draft: AppDraft): readonly Service[] {
  const { main, steps, containers } = draft.pod;
  return containers.reduce<Service[]>((earlier, service) => {
    const needs = (dependent: Service): boolean =>
      withDependencies(dependent, containers).has(service);
    // A server may wait for the migration of its image without `depends_on`.
    const waits = (member: Service): boolean =>
      service.dependsOn.has(member.name) ||
      (steps.includes(member) && member.image === service.image && !steps.some(needs));
    const isFirst = servicesOfPod(draft.pod).every(
      (member) => earlier.includes(member) || !waits(member),
    );
    // A sidecar would start before its volumes are filled.
    const isFilled = handedOverBy(draft, service).length === 0;
    return isFirst && isFilled && [main, ...steps].some(needs) ? [...earlier, service] : earlier;
  }, []);
}

/** Undefined for a step that certainly ends before the main container starts. */
function whenOf({ pod }: AppDraft, step: Service): string | undefined {
  const isLate = withDependencies(step, servicesOfPod(pod)).has(pod.main);
  if (!isLate && servicesOfPod(pod).some((member) => waitsForEnd(member, step))) return undefined;
  const when = isLate ? "beforeRoute, and its command as 'script'" : "beforeStart";
  return marked(`if it ends, write ${when}. Otherwise move it to 'containers', without this key`);
}

function noteReplaced(draft: AppDraft): void {
  const { database, cache, hostnames, port, main, callees, containers, vpn } = draft.pod;
  if (database?.mounts.some(({ target }) => target.startsWith("/docker-entrypoint-initdb.d"))) {
    const fix = "Name extensions in 'database', and run SQL in a 'setup' step";
    draft.note(database, "volumes", `its initialization scripts do not run. ${fix}`);
  }
  if (database !== undefined) {
    const fix = "If the program needs one, such as for extensions, import with --keep-postgres";
    draft.note(database, "", `unlike POSTGRES_USER, the new user is no superuser. ${fix}`);
  }
  if (containers.length > 0) {
    const names = [main, ...containers].map(({ name }) => name).join(", ");
    const fix = "Where a program has one as its default, configure 127.0.0.1";
    draft.note(main, "", `the names ${names} no longer resolve. ${fix}`);
  }
  if (cache?.mounts.some(({ target }) => /^\/(data|bitnami)/.test(target))) {
    draft.note(cache, "volumes", "'cache' is empty in each new pod, so queued jobs are lost");
  }
  const creator = servicesOfPod(draft.pod).find(({ entrypoint, command }) =>
    /create[-_ ]?(db|database)|\bdb[: _-]create/i.test([...entrypoint, ...command].join(" ")),
  );
  if (database !== undefined && creator !== undefined) {
    const reason = "its database exists, and it cannot connect to the database 'postgres'";
    const others = [...callees, ...containers.filter(isBackend)].map(({ name }) => name);
    const caveat =
      others.length === 0
        ? ""
        : `. If that step also creates a database in ${others.join(" or ")}, create that one in a 'setup' step, or with a variable of its server`;
    draft.note(creator, "command", `${reason}. Remove the step that creates one${caveat}`);
  }
  const unused =
    vpn &&
    tunnelPortsOf(vpn, main).filter((own) => vpn.ports.some((vpnPort) => vpnPort.port === own));
  if (vpn !== undefined && unused?.length) {
    draft.note(vpn, "ports", `Gluetun's own servers are not published: ${unused.join(", ")}`);
  }
  if (port !== undefined && hostnames.length === 0) {
    const isPublished = main.ports.some((mapping) => mapping.port === port && mapping.isPublished);
    const fix = isPublished
      ? "Add 'hostname', or import with --domain"
      : "Docker did not publish it either";
    draft.note(main, "ports", `it has no host name. ${fix}`);
  }
}

/** The key `vpn` for Gluetun. Its secrets leave those of the application. */
function vpnOf(draft: AppDraft, tunnel: Service) {
  const set = /^(VPN_SERVICE_PROVIDER|FIREWALL_(INPUT_PORTS|OUTBOUND_SUBNETS))$/;
  const variables = Object.entries(environmentOf(draft, tunnel)).filter(
    ([name]) => !set.test(name),
  );
  const all = draft.secrets.of(draft.pod);
  const secretOf = (value: string): string => /^\$\((\w+)\)$/.exec(value)?.[1] ?? "";
  const secret = variables.filter(([, value]) => all.has(secretOf(value)));
  return {
    vpn: {
      provider: tunnel.env.get("VPN_SERVICE_PROVIDER") ?? marked("write the provider of the VPN"),
      // The default of Gluetun, which `vpn` does not have.
      env: {
        VPN_TYPE: "openvpn",
        ...Object.fromEntries(variables.filter((variable) => !secret.includes(variable))),
      },
      secrets: Object.fromEntries(secret.map(([name, value]) => [name, all.get(secretOf(value))])),
    },
    moved: secret.map(([, value]) => secretOf(value)),
  };
}

function databaseOf({ pod: { database }, site }: AppDraft): unknown {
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

/** The key `podSecurity`; undefined if the default is enough. */
function podSecurityFor(needs: {
  readonly isPrivileged: boolean;
  readonly hasRoot: boolean;
}): string | undefined {
  if (needs.isPrivileged) return "privileged";
  return needs.hasRoot ? "baseline" : undefined;
}

/** The entry of `hybrid:apps` for a pod. Its keys without a value are undefined or empty. */
export function entryOf(draft: AppDraft): Entries {
  const { pod, site } = draft;
  const { main } = pod;
  const programs = servicesOfPod(pod);
  const { image, ...program } = programOf(draft, main);
  const storage = storageOf(draft);
  // Volumes need the user of the application, which is the default of its other containers.
  const user = userOf(draft, main, Object.keys(storage.volumes).length > 0);
  const users = new Map(
    programs.map((service) => [
      service,
      service === main ? user : userOf(draft, service, user !== undefined),
    ]),
  );
  const clashes = clashesOf(draft);
  const names = new Set([pod.name]);
  const otherUserOf = (service: Service): unknown =>
    users.get(service) === user ? undefined : users.get(service);
  const helper = (service: Service): Entries => ({
    name: takeName(toDnsLabel(service.name), names),
    ...programOf(draft, service),
    user: otherUserOf(service),
    mounts: mountsOf(storage, service),
  });
  const sidecars = sidecarsOf(draft);
  const containers = pod.containers.map((service) => ({
    ...helper(service),
    capabilities: capabilitiesOf(service),
    ...memoryOf(draft, service),
    port: clashes.get(service),
    ...probeOf(draft, service, undefined),
    sidecar: sidecars.includes(service) || undefined,
  }));
  const fillSteps = [main, ...pod.containers].flatMap((service) => {
    const step = fillStepOf(draft, storage, service, users.get(service) === 0);
    if (step === undefined) return [];
    const name = takeName(`${toDnsLabel(service.name)}-files`, names);
    return { name, image: entryImage(draft, service), user: otherUserOf(service), ...step };
  });
  const steps = pod.steps.map((service) => ({
    ...helper(service),
    memoryLimitMiB: writtenLimitOf(service),
    when: whenOf(draft, service),
  }));
  const probe = probeOf(draft, main, pod.port);
  const { vpn, moved = [] } = pod.vpn === undefined ? {} : vpnOf(draft, pod.vpn);
  noteReplaced(draft);

  const isPrivileged = programs
    .flatMap(capabilitiesOf)
    .some((capability) => !baselineCapability.test(capability));
  const hasRoot = [...users.values()].some((runsAs) => typeof runsAs !== "number" || runsAs === 0);
  const startSeconds = seconds(valueAt(main.written, "healthcheck", "start_period"));
  const stopSeconds = seconds(main.written["stop_grace_period"]);
  const replicas = Number(textIn(main.written, "deploy", "replicas") || 1);
  const callees = draft.pods.filter((otherPod) =>
    membersOf(otherPod).some((member) => pod.callees.includes(member)),
  );
  const hostname = pod.hostnames.length === 1 ? pod.hostnames[0] : pod.hostnames;
  return {
    name: pod.name,
    image,
    site,
    port: pod.portQuestion === undefined ? pod.port : marked(pod.portQuestion),
    hostname: pod.hostnameQuestion === undefined ? hostname : marked(pod.hostnameQuestion),
    routes: routesOf(draft),
    ports: portsOf(draft),
    database: databaseOf(draft),
    cache: pod.cache && "valkey",
    calls: callees.map(({ name }) => name),
    ...program,
    secrets: Object.fromEntries(
      [...draft.secrets.of(pod)].filter(([name]) => !moved.includes(name)),
    ),
    vpn,
    volumes: storage.volumes,
    scratch: storage.scratch,
    files: storage.files,
    templates: storage.templates,
    mounts: mountsOf(storage, main),
    user: users.get(main),
    podSecurity: podSecurityFor({ isPrivileged, hasRoot }),
    capabilities: capabilitiesOf(main),
    ...devicesOf(draft),
    replicas: replicas > 1 ? replicas : undefined,
    stopped: replicas === 0 ? true : undefined,
    ...memoryOf(draft, main),
    shmMiB:
      Math.max(...programs.map(({ written }) => mebibytes(written["shm_size"]) ?? 0)) || undefined,
    ...probe,
    startSeconds: startSeconds > 300 ? Math.min(startSeconds, 3_600) : undefined,
    stopSeconds: stopSeconds > 30 ? Math.min(stopSeconds, 600) : undefined,
    containers,
    setup: [...fillSteps, ...steps],
  };
}
