import { registryCaches } from "../../../../catalog/registry";
import { isStopped } from "../../../../platform/apps/model/stopped";
import { registryOf } from "../../../../config/model/nodes/mirrors";
import { ok } from "../../checks/check";
import type { ClusterCheck } from "../check";
import { failed, noSocketPrograms } from "../diagnosis";
import { image } from "../pods";
import { download, onEachNode } from "../probes";

const manifestPath = image.replace("docker.io/", "").replace(":", "/manifests/");
const accept =
  "Accept: application/vnd.oci.image.index.v1+json, application/vnd.docker.distribution.manifest.list.v2+json";

/** The nodes fall back to the upstream without a message, so a pull proves nothing about a cache. */
export const registry: ClusterCheck = {
  title: "calling the registry's caches",
  lacking: ({ apps }) => {
    const entry = registryOf(apps);
    if (entry !== undefined && !isStopped(entry)) return undefined;
    return ["caches", entry ? "the registry is stopped" : "the stack has no registry"];
  },
  run: async ({ sandbox, settings, probes }) => {
    const { name = "registry" } = registryOf(settings.apps) ?? {};
    const logs = `hybrid app logs ${name}`;
    return onEachNode(await probes(), async ({ node, nodeAddress, hostPod }) => {
      const callsAt = (host: string, caches = registryCaches) =>
        caches.map(({ port }) => download(`http://${host}:${port}/v2/`));
      const outcomes = await sandbox.exec(hostPod, callsAt("127.0.0.1"));
      const silent = registryCaches.filter((_, index) => outcomes[index]?.isOk !== true);
      if (silent.length > 0) {
        const seen = `no cache of ${silent.map(({ upstream }) => upstream).join(", ")} on the loopback address`;
        const atNodeAddress = await sandbox.exec(hostPod, callsAt(nodeAddress, silent));
        const cause =
          "if the check 'services' passes, the cache does not run, or does not reach its upstream";
        const isServed = atNodeAddress.some(({ isOk }) => isOk);
        return [failed(node.name, seen, isServed ? noSocketPrograms : { cause, fix: logs })];
      }
      const { port } = registryCaches.find(({ upstream }) => upstream === "docker.io") ?? {};
      const url = `http://127.0.0.1:${String(port)}/v2/${manifestPath}`;
      const [manifest] = await sandbox.exec(hostPod, [[...download(url), "--header", accept]]);
      if (manifest?.isOk === true)
        return [ok(node.name, "the caches respond on the loopback address, and serve a manifest")];
      const cause = "the cache does not reach Docker Hub, or its volume is full";
      const seen = `the cache of docker.io serves no manifest: ${(manifest?.output ?? "") || "timeout"}`;
      return [failed(node.name, seen, { cause, fix: logs })];
    });
  },
};
