import { splitWords } from "../../../base/splitWords";
import { isRecord, ownValue, textOrEmpty, valueAt } from "../../../base/values";
import { asMap, type ComposeFile, type Entries } from "./composeFile";
import { capabilitiesOf, seconds } from "./container";
import type { AppDraft } from "./draft";
import { sidecarsOf } from "./entry";
import { isOfHost, servicesOfPod } from "./pods";
import {
  asList,
  envFilesOf,
  grantsOf,
  hasFileName,
  restartsAlways,
  type Service,
  textIn,
} from "./service";
import { unsetIn, withTilde } from "./variables";
import { hasProxyRules } from "./web";

/* Every key is carried over, has a counterpart that needs no setting, or is reported here. */

const carried = splitWords(`
  cap_add command configs container_name depends_on entrypoint env_file environment expose healthcheck
  image links mem_limit mem_reservation ports profiles secrets shm_size stop_grace_period user volumes
  deploy.replicas deploy.resources.limits.memory deploy.resources.reservations.memory`);

const restarts =
  "the cluster restarts it whenever it ends. If it should end, make it a step in 'setup', or give it a 'schedule'";

const reasons: Readonly<Record<string, string>> = {
  build: "the nodes build nothing, so its image must be in a registry",
  cap_add: "a step gets no capabilities",
  cap_drop: "with this 'podSecurity', it keeps the default capabilities",
  cpus: "applications have no CPU limit. 'cpuCores' reserves a share",
  "deploy.replicas": "'replicas' applies to all containers of the application",
  "deploy.restart_policy": restarts,
  "deploy.update_config": "'hybrid up' replaces the pods in its own way (docs/operate/updates.md)",
  "deploy.resources.limits.cpus": "applications have no CPU limit",
  "deploy.resources.reservations.cpus": "set 'cpuCores'",
  "deploy.resources.reservations.devices": "set 'gpu: true' if a node has a GPU",
  devices: "only the main container of an application gets devices",
  dns: "pods use the DNS of the cluster",
  extends: "it is in another file. Import the output of 'docker compose config'",
  extra_hosts: "use the address itself, and list it in 'egress'",
  gpus: "set 'gpu: true' if a node has a GPU",
  healthcheck: "a probe has 5 seconds for each answer, and 'startSeconds' for its first success",
  hostname: "the pod has another host name, which changes with each new pod",
  init: "no init process forwards signals and reaps processes. If the image has one, start it in 'command'",
  labels: "only host names and ports are imported from them",
  links: "its aliases do not resolve. Use the name of the service, and import again",
  logging: "the node rotates the log of 'hybrid app logs', and no driver or option applies",
  networks:
    "a pod has no fixed address or alias, joins no network of Docker, and reaches the internet. See 'calls' and 'egress'",
  network_mode:
    "a pod has its own network. List its ports in 'port' and 'ports', and the hosts of your LAN that it calls in 'egress'. It gets no broadcasts, and reaches the internet unless you set 'egress: none'",
  platform: "the nodes run only images for linux/amd64",
  pull_policy:
    "a node pulls a missing image from its registry. 'hybrid app update' gets a newer one",
  privileged: "set the 'capabilities' or 'devices' that it needs, with 'podSecurity: privileged'",
  read_only: "the root file system stays writable",
  restart: restarts,
  runtime: "set 'gpu: true' if a node has a GPU",
  scale: "set 'replicas'",
  security_opt: "the Pod Security Standard of 'podSecurity' applies",
  stdin_open: "its input is closed, so a shell or a console ends at once",
  stop_grace_period: "'stopSeconds' of the application applies",
  tmpfs: "'scratch' is on the disk of the node, and has no options",
  tty: "it gets no terminal",
  sysctls: "kernel settings belong to the node: see hybrid:talosPatches",
  ulimits: "the limits of the node apply",
  volumes:
    "a volume is writable in each container, and has no options. For 'subpath', use 'mounts'",
  volumes_from: "name the volumes in each service, and import again",
  working_dir: "the directory of the image applies. Change it in 'command'",
};

const keysOf = (value: unknown, prefix = ""): readonly string[] =>
  Object.entries(isRecord(value) ? value : {}).flatMap(([name, child]) => {
    const key = prefix + name;
    if (name.startsWith("x-")) return [];
    return !Object.hasOwn(reasons, key) && key.startsWith("deploy") && isRecord(child)
      ? keysOf(child, `${key}.`)
      : key;
  });

/** Without one of its variables, a path leads to another file. */
function notePaths(draft: AppDraft, service: Service): void {
  const { compose } = draft;
  const filesOf = (key: "configs" | "secrets"): readonly string[] =>
    grantsOf(service, key).map(({ source }) => textIn(compose.content, key, source, "file"));
  const paths = {
    env_file: envFilesOf(compose, service.written).map(({ file }) => file),
    volumes: service.mounts.map(({ source }) => source),
    configs: filesOf("configs"),
    secrets: filesOf("secrets"),
  };
  for (const [key, files] of Object.entries(paths)) {
    for (const file of files) {
      const [name] = unsetIn(withTilde(file));
      if (name !== undefined) {
        draft.note(
          service,
          key,
          `${name} has no value in ${file}. Set it in .env, and import again`,
        );
      } else if (key === "env_file" && service.missingEnvFiles.includes(file)) {
        draft.note(service, key, `${file} does not exist. Create it, and import again`);
      }
    }
  }
}

/** Whether a network has an effect besides connecting the services of the file. */
const specialNetwork =
  /"(ex|in)ternal":(?!"false")|"driver":"(?!bridge)|"(aliases|subnet|\w+_(address|opts|ips|ipv6|name))":/;

const specialMount = /"(subpath|propagation|tmpfs|image)"|[:,]r?(shared|slave)\b/;

/** Whether the entry has the effect of a key, for the keys where that depends on the value or the service. */
function keptEffects(
  { compose, pod }: AppDraft,
  service: Service,
  entry: Entries,
): Readonly<Record<string, boolean>> {
  const { written, mounts } = service;
  const text = (key: string): string => textIn(written, ...key.split("."));
  const fits = (key: string, limit: unknown): boolean => seconds(text(key)) <= Number(limit);
  const isStep = pod.steps.includes(service);
  const networks = Object.entries(asMap(written["networks"] ?? ["default"])).map(([name, own]) => [
    own,
    valueAt(compose.content, "networks", name),
  ]);
  const switches = splitWords("init privileged read_only stdin_open tty");
  return {
    ...Object.fromEntries(switches.map((key) => [key, /^(false|no|off)$/i.test(text(key))])),
    cap_add: !isStep,
    cap_drop: entry["podSecurity"] === undefined,
    "deploy.mode": text("deploy.mode") === "replicated",
    "deploy.replicas": service === pod.main,
    "deploy.restart_policy":
      restartsAlways(service) &&
      !text("deploy.restart_policy.max_attempts") &&
      !text("deploy.restart_policy.delay"),
    healthcheck:
      fits("healthcheck.timeout", 5) &&
      fits("healthcheck.start_period", entry["startSeconds"] ?? 300),
    links: asList(written["links"]).every(
      (link) => new Set(textOrEmpty(link).split(":")).size === 1,
    ),
    logging:
      valueAt(written, "logging", "options") === undefined &&
      /^(json-file|local)?$/.test(text("logging.driver")),
    network_mode: /^(service:|bridge$)/.test(text("network_mode")),
    networks: !specialNetwork.test(JSON.stringify(networks)),
    platform: /^linux(\/(amd64|x86_64))?$/.test(text("platform")),
    pull_policy: /^(missing|if_not_present)$/.test(text("pull_policy")),
    restart: restartsAlways(service),
    security_opt:
      !capabilitiesOf(service).includes("SYS_ADMIN") &&
      asList(written["security_opt"]).every((option) =>
        /^no-new-privileges(.true)?$/.test(textOrEmpty(option)),
      ),
    stop_grace_period: fits("stop_grace_period", entry["stopSeconds"] ?? 30),
    volumes:
      !specialMount.test(JSON.stringify([written["volumes"]])) &&
      !mounts.some((mount) => mount.isReadOnly && !hasFileName(mount.target) && !isOfHost(mount)),
  };
}

/** Only sidecars and steps start in an order. */
function noteOrder(draft: AppDraft, service: Service): void {
  const order = [...sidecarsOf(draft), ...draft.pod.steps, service];
  const earlier = order.slice(0, order.indexOf(service));
  for (const otherService of draft.pods.flatMap(servicesOfPod)) {
    if (!service.dependsOn.has(otherService.name) || earlier.includes(otherService)) continue;
    draft.note(service, "depends_on", `it may start before ${otherService.name}`);
  }
}

/** @returns each key that is not carried over, and whether the cluster makes it unnecessary */
export function noteLeftOver(
  draft: AppDraft,
  service: Service,
  entry: Entries,
): ReadonlyMap<string, boolean> {
  const { pod, pods } = draft;
  const kept = keptEffects(draft, service, entry);
  const keys = new Set(keysOf(service.written));
  const verdicts = new Map(
    [...keys].filter((key) => !carried.includes(key)).map((key) => [key, kept[key] === true]),
  );
  if (!servicesOfPod(pod).includes(service)) {
    const read = splitWords(
      "container_name depends_on env_file environment expose healthcheck restart secrets volumes",
    );
    if (service === pod.vpn) read.push("cap_add", "devices", "labels", "ports");
    const lost = [...keys].filter((key) => !read.includes(key) && !verdicts.get(key));
    if (lost.length > 0)
      draft.note(service, "", `the cluster's own settings replace its ${lost.join(", ")}`);
    return new Map(lost.map((key) => [key, false]));
  }
  // These have an effect also where the service omits them.
  keys.add("networks");
  if (pods.flatMap(servicesOfPod).some(restartsAlways)) keys.add("restart");
  if (pod.steps.includes(service))
    for (const key of ["restart", "deploy.restart_policy"]) keys.delete(key);
  if (service === pod.main) keys.delete("devices");
  for (const key of keys) {
    if (ownValue(kept, key) ?? carried.includes(key)) continue;
    draft.note(service, key, ownValue(reasons, key) ?? "an application has no such setting");
  }
  for (const key of ["configs", "env_file", "secrets"]) {
    const option = /"(uid|gid|mode|format)":/.exec(JSON.stringify([service.written[key]]))?.[1];
    if (option) draft.note(service, key, `options such as '${option}' do not apply`);
  }
  noteOrder(draft, service);
  notePaths(draft, service);
  if (hasProxyRules(service)) {
    const fix = "For a login, set 'login: proxy'; for the LAN only, 'access: home'";
    draft.note(service, "labels", `the rules of the proxy do not apply. ${fix}`);
  }
  return verdicts;
}

/** What the compose file has besides its services. */
export function leftOverOfFile({ content }: ComposeFile): readonly string[] {
  const read = splitWords("configs name networks secrets services version volumes");
  return Object.keys(content)
    .filter((key) => !read.includes(key) && !key.startsWith("x-"))
    .map((key) =>
      key === "include"
        ? "include: other files are not read. Import the output of 'docker compose config'"
        : `${key}: the stack file has no such setting`,
    );
}
