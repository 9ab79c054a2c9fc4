import { ownValue } from "../../../config/json";
import { isRecord, textOrEmpty, valueAt } from "../../../config/values";
import type { ComposeFile } from "./composeFile";
import type { AppDraft } from "./draft";
import { asList, envFilesOf, grantsOf, type Service, textIn } from "./service";
import { unsetIn, withTilde } from "./variables";
import { hasProxyRules } from "./web";

/* Every key is carried over, has a counterpart that needs no setting, or is reported here. */

const words = (text: string): readonly string[] => text.trim().split(/\s+/);

const carried = words(`
  cap_add command configs container_name depends_on entrypoint env_file environment expose healthcheck hostname
  image links mem_limit mem_reservation ports profiles secrets shm_size stop_grace_period tmpfs user volumes
  deploy.replicas deploy.resources.limits.memory deploy.resources.reservations.memory`);

/** The cluster restarts, isolates and confines each pod, and keeps its log. */
const managed = words(`
  build cap_drop deploy.mode deploy.restart_policy deploy.update_config init labels logging networks platform
  pull_policy restart stdin_open tty`);

const reasons: Readonly<Record<string, string>> = {
  cpus: "applications have no CPU limit. 'cpuCores' reserves a share",
  "deploy.resources.limits.cpus": "applications have no CPU limit",
  "deploy.resources.reservations.cpus": "set 'cpuCores'",
  "deploy.resources.reservations.devices": "set 'gpu: true' if a node has a GPU",
  devices: "only the main container of an application gets devices",
  dns: "pods use the DNS of the cluster",
  extends: "it is in another file. Import the output of 'docker compose config'",
  extra_hosts: "use the address itself, and list it in 'egress'",
  gpus: "set 'gpu: true' if a node has a GPU",
  network_mode:
    "a pod has its own network. List its ports in 'port' and 'ports', and the hosts of your LAN that it calls in 'egress'. It gets no broadcasts",
  privileged: "set the 'capabilities' or 'devices' that it needs, with 'podSecurity: privileged'",
  read_only: "the root file system stays writable",
  runtime: "set 'gpu: true' if a node has a GPU",
  security_opt: "the Pod Security Standard of 'podSecurity' applies",
  sysctls: "kernel settings belong to the node: see hybrid:talosPatches",
  ulimits: "the limits of the node apply",
  volumes_from: "name the volumes in each service, and import again",
  working_dir: "the directory of the image applies. Change it in 'command'",
};

const isKnown = (key: string): boolean =>
  carried.includes(key) || managed.includes(key) || Object.hasOwn(reasons, key);

const keysOf = (value: unknown, prefix = ""): readonly string[] =>
  Object.entries(isRecord(value) ? value : {}).flatMap(([name, child]) => {
    const key = prefix + name;
    if (name.startsWith("x-")) return [];
    return !isKnown(key) && key.startsWith("deploy") && isRecord(child)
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

/** @returns the keys that the cluster makes unnecessary */
export function noteLeftOver(draft: AppDraft, service: Service): readonly string[] {
  const { written } = service;
  const isInPod = /^(service:|bridge$)/.test(textOrEmpty(written["network_mode"]));
  const isConfined = asList(written["security_opt"]).every((option) =>
    textOrEmpty(option).startsWith("no-new-privileges"),
  );
  const isManaged = (key: string): boolean =>
    managed.includes(key) ||
    (key === "network_mode" && isInPod) ||
    (key === "security_opt" && isConfined) ||
    (key === "privileged" && valueAt(written, key) === "false");
  const keys = keysOf(written);
  const isCarried = (key: string): boolean =>
    carried.includes(key) || (key === "devices" && service === draft.pod.main);
  for (const key of keys.filter((one) => !isCarried(one) && !isManaged(one))) {
    draft.note(service, key, ownValue(reasons, key) ?? "an application has no such setting");
  }
  notePaths(draft, service);
  if (hasProxyRules(service)) {
    const fix = "For a login, set 'login: proxy'; for the LAN only, 'access: home'";
    draft.note(service, "labels", `the rules of the proxy do not apply. ${fix}`);
  }
  return keys.filter(isManaged);
}

/** What the compose file has besides its services. */
export function leftOverOfFile({ content }: ComposeFile): readonly string[] {
  const read = words("configs name networks secrets services version volumes");
  return Object.keys(content)
    .filter((key) => !read.includes(key) && !key.startsWith("x-"))
    .map((key) =>
      key === "include"
        ? "include: other files are not read. Import the output of 'docker compose config'"
        : `${key}: the stack file has no such setting`,
    );
}
