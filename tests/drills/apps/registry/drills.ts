import { existsSync, readFileSync, statfsSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { containerCommands, podDirectory } from "../../grounds/daemons/container";
import type { Needs } from "../../grounds/daemons/prerequisites";
import type { Drill, DrillContext } from "../../harness/drill";
import type { Image } from "../../grounds/daemons/registry/image";
import { password } from "../../grounds/secrets";
import { cacheVolume, hostname, hostsOption, type RegistryStage, statusAt } from "./stage";

export const registryNeeds: Needs = {
  commands: { ...containerCommands, containerd: "containerd", ctr: "containerd" },
  files: { "/usr/bin/docker-registry": "docker-registry" },
};

type Context = DrillContext<RegistryStage>;

const login = `--user=admin:${password}`;
const cacheOf = (upstream: string): string => `${cacheVolume}/${upstream}`;

function isCached(upstream: string, digest: string): boolean {
  const hex = digest.slice("sha256:".length);
  return existsSync(
    `${cacheOf(upstream)}/docker/registry/v2/blobs/sha256/${hex.slice(0, 2)}/${hex}/data`,
  );
}

/** The clients that have downloaded the layer from the upstream since the last call. */
const clientsOf = ({ internet }: RegistryStage, { layerDigest }: Image): readonly string[] => [
  ...new Set(
    internet.downloads
      .splice(0)
      .flatMap(({ digest, client }) => (digest === layerDigest ? [client] : [])),
  ),
];

const cachesAnswer = (context: Context): Promise<void> =>
  context.eventually("the caches answer", [200, 200, 200, 200], () =>
    Promise.all(context.stage.cachePorts.map((port) => statusAt(port, "/v2/"))),
  );

async function restart(context: Context): Promise<void> {
  await context.stage.startPod();
  await cachesAnswer(context);
}

/** Publishes an image, and pulls it into the cache. */
async function cached(context: Context, upstream: string, name: string): Promise<Image> {
  const { stage } = context;
  const image = stage.internet.publish(`${upstream}/${name}`);
  context.check(`${upstream}: pull`, await stage.pull(`${upstream}/${name}:1`), image.digest);
  context.check("clients of the upstream", clientsOf(stage, image), ["cache"]);
  await context.eventually("the image is on the volume", true, () =>
    [...image.parts.keys()].every((digest) => isCached(upstream, digest)),
  );
  return image;
}

export const drills: readonly Drill<RegistryStage>[] = [
  {
    name: "cold start",
    description: "a node pulls from the upstream while the registry does not run",
    run: async (context) => {
      const { stage } = context;
      const image = stage.internet.publish("docker.io/library/registry");
      context.check("pull", await stage.pull("docker.io/library/registry:3"), image.digest);
      context.check("clients of the upstream", clientsOf(stage, image), ["node"]);
    },
  },
  {
    name: "caches",
    description: "a second node needs no upstream; moved tags and private images still work",
    run: async (context) => {
      const { stage } = context;
      await restart(context);
      for (const upstream of stage.upstreams) {
        const { digest } = await cached(context, upstream, "team/app");
        stage.internet.isUp = false;
        context.check("pull without it", await stage.pull(`${upstream}/team/app:1`), digest);
        stage.internet.isUp = true;
      }
      await context.step("a moved tag", () => cached(context, "ghcr.io", "team/app"));
      const image = stage.internet.publish("ghcr.io/private");
      context.check("private image", await stage.pull("ghcr.io/private:1", login), image.digest);
      context.check("clients of the upstream", clientsOf(stage, image), ["node"]);
      for (const port of stage.cachePorts) {
        context.check(`push to ${port}`, await statusAt(port, "/v2/a/blobs/uploads/", "POST"), 405);
      }
    },
  },
  {
    name: "login",
    description: "the host name needs the login for pushes and pulls, and is no proxy",
    run: async (context) => {
      const { stage } = context;
      await restart(context);
      const { digest } = await cached(context, "docker.io", "library/base");
      const own = `${hostname}/api:1`;
      const push = async (...options: string[]): Promise<string> =>
        (
          await stage.ctr(
            "images",
            "push",
            hostsOption,
            ...options,
            own,
            "docker.io/library/base:1",
          )
        ).stderr;
      const isRejected = (error: string): boolean =>
        /401|no basic auth|authorization failed/.test(error);
      context.check("anonymous push is rejected", isRejected(await push()), true);
      context.check("wrong password is rejected", isRejected(await push("--user=admin:no")), true);
      context.check("errors of the push with the login", await push(login), "");
      await restart(context);
      context.check("anonymous pull is rejected", isRejected(await stage.pull(own)), true);
      context.check("pull with the login, after a restart", await stage.pull(own, login), digest);
      const proxied = await stage.pull(`${hostname}/library/base:1`, login);
      context.check("a cached image is not found", proxied.includes("not found"), true);
    },
  },
  {
    name: "expiry",
    description: "a cache deletes a layer after seven days",
    run: async (context) => {
      await restart(context);
      const { layerDigest } = await cached(context, "quay.io", "team/old");
      const file = `${cacheOf("quay.io")}/scheduler-state.json`;
      const expiry = new RegExp(`(?<=${layerDigest}","ExpiryData":")[^"]+`);
      await context.eventually("days until its expiry", 7, () => {
        const [time = ""] = expiry.exec(readFileSync(file, "utf8")) ?? [];
        return Math.round((Date.parse(time) - Date.now()) / 86_400_000);
      });
      await context.stage.stopPod();
      writeFileSync(file, readFileSync(file, "utf8").replace(expiry, new Date().toISOString()));
      await restart(context);
      await context.eventually("it is deleted", false, () => isCached("quay.io", layerDigest));
    },
  },
  {
    name: "full volume",
    description: "the caches are emptied before their volume is full, and then fill again",
    run: async (context) => {
      await restart(context);
      await cached(context, "ghcr.io", "team/large");
      const { blocks, bsize } = statfsSync(cacheVolume);
      const filler = `${cacheOf("ghcr.io")}/docker/filler`;
      writeFileSync(filler, Buffer.alloc(Math.round(0.8 * blocks) * bsize));
      await context.eventually("the cache is empty", false, () => existsSync(dirname(filler)));
      await cached(context, "ghcr.io", "team/large");
    },
  },
  {
    name: "start without upstreams",
    description: "the pod becomes ready without the upstreams, and its caches start later",
    run: async (context) => {
      const { stage } = context;
      stage.internet.isUp = false;
      await stage.startPod();
      await context.eventually("a cache has failed", true, () =>
        readFileSync(`${podDirectory}/quay-io.log`, "utf8").includes("panic"),
      );
      stage.internet.isUp = true;
      await cachesAnswer(context);
      context.check("containers that have exited", stage.exitedCount, 0);
    },
  },
];
