import { images } from "../../../../catalog/images";
import { objectsAt, textAt } from "../../../../base/json";
import type { Image } from "../../grounds/realNode/images";
import {
  becomesReady,
  type Context,
  type PodDrill,
  restartsIn,
  shellOf,
} from "../../grounds/realNode/pods/podDrill";
import { generatedSecret, password } from "../../grounds/secrets";
import { appImage, deploy, remove, rootImage } from "./sampleApp";
import { busyboxImage } from "../../grounds/realNode/pods/busyboxImage";

/* The keys of an application that real services need. */

/** For applications with `cache`. */
const valkeyImage: Image = { name: images.valkey, conda: ["valkey-server=9.1"] };

const tricky = "a \"b\" \\c 'd' $HOME `e` %s é\t\n\n";

export const references: PodDrill = {
  name: "service references",
  description: "variables and templates contain the URL and secrets, also those of Vault",
  images: [appImage, busyboxImage],
  run: async (context) => {
    const text = "it's 100% \\n `date` $HOME $(date) $$(TOKEN) $(HYBRID_URL) $(DSN) $(TOKEN)";
    await deploy(context, [
      { name: "store", stopSeconds: 10, secrets: { PASSWORD: { config: "store" } } },
      {
        name: "wiki",
        port: 8080,
        hostname: "wiki.example.org",
        stopSeconds: 10,
        env: { DSN: "db://$(KEY):$(TOKEN)@$(HYBRID_HOSTNAME)", TRICKY: tricky },
        secrets: { KEY: { app: "store", secret: "PASSWORD" }, TOKEN: { vault: "token" } },
        templates: { "/etc/wiki/plain": text, "/etc/wiki/a.json": '{"a": "$(TRICKY|json)"}\n' },
        containers: [{ name: "other", env: { PORT: 9000, VERSION: "$(DSN)" } }],
      },
    ]);
    await becomesReady(context, "wiki");
    const inWiki = shellOf(context, "wiki", "deployment/wiki", "wiki");
    const dsn = `db://${password}:from Vault@wiki.example.org`;
    context.check("a variable", await inWiki('echo "$DSN"'), dsn);
    const ofOther = () => inWiki("wget -qO- http://127.0.0.1:9000/0");
    await context.eventually("a variable of another container", dsn, ofOther);
    context.check(
      "a template",
      await inWiki("cat /etc/wiki/plain"),
      `it's 100% \\n \`date\` $HOME $(date) $(TOKEN) https://wiki.example.org ${dsn} from Vault`,
    );
    context.check("JSON", JSON.parse(await inWiki("cat /etc/wiki/a.json")), { a: tricky });
    const mount = await inWiki("awk '$2 == \"/etc/wiki/plain\" { print $3, $4 }' /proc/mounts");
    context.check("read-only, in memory", mount.split(",")[0], "tmpfs ro");
    const visible = await context.stage.kubectl("get", "-n=wiki", "configmap,pod", "-o=yaml");
    context.check("a secret outside of Secrets", /from Vault|drill:/.test(visible), false);
    await remove(context, "store", "wiki");
  },
};

const serveAfter = (seconds: number): string[] => ["sh", "-c", `sleep ${seconds}; exec server`];

export const helpers: PodDrill = {
  name: "service containers",
  description: "sidecars start in order, with their own user, secrets and mounts; the cache works",
  images: [appImage, valkeyImage],
  run: async (context) => {
    const ask = (port: number): string => `wget -qO- http://127.0.0.1:${port}/0`;
    await deploy(context, [
      {
        name: "shop",
        port: 8080,
        health: "/host",
        healthHost: "shop.example.org",
        user: 1_000,
        stopSeconds: 10,
        volumes: { "/data": 1 },
        scratch: ["/var/cache/shop"],
        shmMiB: 128,
        cache: "valkey",
        env: { HOST_HEADER: "shop.example.org" },
        secrets: { MAIN: { generate: 16 } },
        containers: [
          {
            name: "first",
            sidecar: true,
            command: serveAfter(4),
            env: { PORT: 9001, VERSION: "first" },
            port: 9001,
            user: 2_000,
            secrets: { OWN: { vault: "token" } },
            mounts: { "/var/lib/first": "/data/first" },
          },
          {
            name: "second",
            sidecar: true,
            command: ["sh", "-ec", `${ask(9001)}; exec server`],
            env: { PORT: 9002, VERSION: "second" },
            port: 9002,
            mounts: [],
          },
        ],
        setup: [{ name: "seed", script: `echo "$(${ask(9002)}) $MAIN $$" >/data/seed` }],
      },
    ]);
    await becomesReady(context, "shop");
    context.check("restarts, so each found the earlier ones", await restartsIn(context, "shop"), 0);
    const shell = (name: string) => shellOf(context, "shop", "deployment/shop", name);
    const [inShop, inFirst] = [shell("shop"), shell("first")];
    const seed = `second ${generatedSecret("shop", "MAIN", 16)} 1`;
    context.check("the setup step", await inShop("cat /data/seed"), seed);
    const first = 'echo $(id -u) "$OWN" $MAIN $(ls /data 2>/dev/null); echo a >/var/lib/first/a';
    context.check("user, secret and mounts of a sidecar", await inFirst(first), "2000 from Vault");
    context.check("its directory in the volume", await inShop("cat /data/first/a"), "a");
    context.check("a scratch directory", await inShop("touch /var/cache/shop/a"), "");
    context.check("/dev/shm", await inShop("df -m /dev/shm | awk 'END { print $2 }'"), "128");
    const ping = (host: string) => inShop(`printf 'PING\\r\\nQUIT\\r\\n' | nc ${host} $REDIS_PORT`);
    context.check("the cache", (await ping("$REDIS_HOST")).split("\r")[0], "+PONG");
    context.check("outside the pod", (await ping("$(hostname -i)")).includes("refused"), true);
    const bare = await inShop("wget -qO- http://127.0.0.1:8080/host");
    context.check("the health path without its Host header", bare.includes("503"), true);
    await remove(context, "shop");
  },
};

export const queue: PodDrill = {
  name: "service queue",
  description: "with cacheDirectory, a new pod has the data of the cache",
  images: [appImage, valkeyImage],
  run: async (context) => {
    const cache = { cache: "valkey", cacheMiB: 64, cacheDirectory: "/data/valkey" } as const;
    await deploy(context, [
      { name: "jobs", port: 8080, user: 1_000, volumes: { "/data": 1 }, ...cache },
    ]);
    await becomesReady(context, "jobs");
    const inValkey = shellOf(context, "jobs", "deployment/jobs", "valkey");
    context.check("a waiting job", await inValkey("valkey-cli rpush jobs photo"), "1");
    // As an update does it: the successor of a deleted pod would start before the last snapshot.
    await context.stage.kubectl("rollout", "restart", "deployment/jobs", "-n", "jobs");
    await context.stage.kubectl(
      "rollout",
      "status",
      "deployment/jobs",
      "-n",
      "jobs",
      "--timeout=5m",
    );
    await context.eventually("in a new pod", "photo", () => inValkey("valkey-cli lindex jobs 0"));
    await remove(context, "jobs");
  },
};

/** The names of the containers that run, and of those that have passed their startup probe. */
async function containersIn({ stage }: Context, namespace: string) {
  const statuses = (await stage.pods(namespace)).flatMap((pod) =>
    ["initContainerStatuses", "containerStatuses"].flatMap((key) => objectsAt(pod, "status", key)),
  );
  const names = (list: typeof statuses): string[] => list.map((one) => textAt(one, "name")).sort();
  return {
    running: names(statuses.filter((one) => textAt(one, "state", "running", "startedAt") !== "")),
    started: names(statuses.filter((one) => one["started"] === true)),
  };
}

export const setup: PodDrill = {
  name: "service setup",
  description: "an application gets no request until its setup steps have succeeded, in each pod",
  images: [appImage],
  run: async (context) => {
    const claim = "echo try >>/task/log; test -e /task/go; wget -qO- http://127.0.0.1:8080/0";
    await deploy(context, [
      {
        name: "photos",
        port: 8080,
        env: { VERSION: "up" },
        scratch: ["/task"],
        setup: [
          { name: "claim", when: "beforeRoute", script: claim },
          { name: "close", when: "beforeRoute", script: "echo close >>/task/log" },
        ],
      },
    ]);
    const inPhotos = shellOf(context, "photos", "deployment/photos", "photos");
    const page = async () =>
      (await inPhotos("timeout 3 wget -qO- http://photos.photos/0")) === "up";
    const waiting = { running: ["claim", "close", "photos"], started: ["photos"] };
    await context.eventually("while a step fails", waiting, () => containersIn(context, "photos"));
    await context.eventually("it is repeated", "try", () => inPhotos("sed -n 2p /task/log"));
    context.check("its Service answers", await page(), false);
    await inPhotos("touch /task/go");
    await context.eventually("after the steps, its Service answers", true, page);
    context.check("their order", await inPhotos("uniq /task/log"), "try\nclose");
    await context.stage.kubectl("delete", "pod", "-n=photos", "--all");
    await context.eventually("a new pod waits again", waiting, () =>
      containersIn(context, "photos"),
    );
    context.check("its Service answers", await page(), false);
    await remove(context, "photos");
  },
};

/** In place of Gluetun, which needs a provider: it changes a route, and is healthy once `/tmp/up` exists. */
const tunnelImage: Image = {
  name: images.gluetun,
  texts: {
    "/gluetun-entrypoint": `#!/bin/sh -e
[ "$1" != healthcheck ] || exec test -e /tmp/up
ip route add blackhole 192.0.2.0/24
trap 'exit 0' TERM
sleep 9999 & wait
`,
  },
  entrypoint: ["/gluetun-entrypoint"],
};

export const privileges: PodDrill = {
  name: "service privileges",
  description: "an application waits for its VPN and cannot change it; a device needs privileges",
  images: [appImage, rootImage, tunnelImage],
  run: async (context) => {
    await deploy(context, [
      { name: "fetch", port: 8080, stopSeconds: 10, vpn: { provider: "protonvpn" } },
      {
        name: "meter",
        image: rootImage.name,
        stopSeconds: 10,
        podSecurity: "privileged",
        devices: ["/dev/full"],
        containers: [{ name: "other" }],
      },
    ]);
    await context.eventually("before the tunnel works", { running: ["vpn"], started: [] }, () =>
      containersIn(context, "fetch"),
    );
    const inVpn = shellOf(context, "fetch", "deployment/fetch", "vpn");
    context.check("its key", await inVpn('touch /tmp/up; echo "$WIREGUARD_PRIVATE_KEY"'), password);
    await becomesReady(context, "fetch");
    const inFetch = shellOf(context, "fetch", "deployment/fetch", "fetch");
    const own = "echo $(id -u) $WIREGUARD_PRIVATE_KEY $(ip route | grep -c blackhole)";
    context.check("the application has the route, and no key", await inFetch(own), "1234 1");
    const change = await inFetch("ip route del 192.0.2.0/24");
    context.check("it cannot change the route", change.includes("not permitted"), true);

    await becomesReady(context, "meter");
    const inBoth = (script: string) =>
      Promise.all(
        ["meter", "other"].map((name) =>
          shellOf(context, "meter", "deployment/meter", name)(script),
        ),
      );
    // In a user namespace, the runtime mounts this device too.
    const [ofMain, ofOther] = await inBoth("grep -c ' /dev/full ' /proc/mounts");
    context.check("only the main container mounts the device", Number(ofMain) - Number(ofOther), 1);
    const filters = await inBoth("awk '/^Seccomp:/ { print $2 }' /proc/1/status");
    context.check("only it is privileged", filters, ["0", "2"]);
    await remove(context, "fetch", "meter");
  },
};
