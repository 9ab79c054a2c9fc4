import { mkdirSync, readFileSync, symlinkSync, unlinkSync, writeFileSync } from "node:fs";
import { chartsByName } from "../../../../catalog";
import { run } from "../../grounds/daemons/command";
import { drillAddress } from "../../grounds/realNode/network";
import { newImage } from "../../grounds/daemons/registry/image";
import { serveRegistry } from "../talos/registry";
import { workDirectory } from "./node";

const modelled = "lab.hybrid.cluster";

/** The nodes pull the images of these registries from the drill. The registry becomes the start of the repository. */
export const mirrorDocuments: readonly object[] = [
  "docker.io",
  "ghcr.io",
  "quay.io",
  "registry.k8s.io",
  modelled,
].map((name) => ({
  apiVersion: "v1alpha1",
  kind: "RegistryMirrorConfig",
  name,
  endpoints: [{ url: `http://${drillAddress}/v2/${name}`, overridePath: true }],
  skipFallback: true,
}));

/** The registry answers each request for this image with the status. */
export const refusedImage = (status: number): string => `docker.io/refused/${status}:1`;

/** `tools/go/talos-node/runc.sh` mounts the node's `/usr` into each container. */
const links = {
  bin: "usr/bin",
  sbin: "usr/bin",
  lib: "usr/lib",
  lib64: "usr/lib64",
  talosctl: "usr/local/bin/talosctl",
  "var/run": "/run",
};

/** The containers of modelled charts that must end. */
const tasks: readonly string[] = [...chartsByName.values()]
  .flatMap(({ workloads }) => workloads)
  .flatMap(({ kind, containers }) => containers.filter(({ isInit }) => kind === "Job" || isInit))
  .map(({ name }) => `${modelled}/${name}`);

const idle = ["/usr/bin/catatonit", "-P"];
/** Answers the two probes of CoreDNS. */
const probes =
  "cd /dev/shm; touch health ready; busybox httpd -p 8080; exec busybox httpd -f -p 8181";
/** No Vault runs. Its Job and its probes succeed, and its sidecar idles. */
const vaultShell = `#!/usr/bin/sh\ncase $2 in "trap "*) exec ${idle.join(" ")} ;; esac\n`;

/** Starts a registry that has every image. */
export async function serveImages(): Promise<void> {
  const tree = `${workDirectory}/image`;
  for (const name of ["run", "usr", "var"]) mkdirSync(`${tree}/${name}`, { recursive: true });
  for (const [file, target] of Object.entries(links)) symlinkSync(target, `${tree}/${file}`);
  const pack = async (): Promise<Buffer> => {
    await run("tar", ["-cf", `${tree}.tar`, "-C", tree, "."]);
    return readFileSync(`${tree}.tar`);
  };
  // For the pods of `hybrid verify`.
  mkdirSync(`${tree}/applets`);
  for (const name of ["httpd", "ip", "ping", "wget"])
    symlinkSync("/usr/bin/busybox", `${tree}/applets/${name}`);
  const layer = await pack();
  unlinkSync(`${tree}/bin`);
  mkdirSync(`${tree}/bin`);
  writeFileSync(`${tree}/bin/sh`, vaultShell, { mode: 0o755 });
  const vault = newImage(await pack(), { Env: ["PATH=/bin"] });
  const Env = ["PATH=/usr/local/bin:/usr/bin:/applets"];
  await serveRegistry(drillAddress, (repository) => {
    const status = /\/refused\/(\d+)$/.exec(repository)?.[1];
    if (status !== undefined) return Number(status);
    if (repository.startsWith("quay.io/openbao/")) return vault;
    if (repository.endsWith("/coredns")) {
      return newImage(layer, { Env, Entrypoint: ["catatonit", "--", "sh", "-c", probes] });
    }
    return newImage(layer, {
      Env,
      Entrypoint: tasks.includes(repository) ? ["true"] : idle,
      ...(repository.startsWith(modelled) && { User: "65534" }),
    });
  });
}
