import { run } from "../../grounds/daemons/command";
import { containerCommands } from "../../grounds/daemons/container";
import type { Needs } from "../../grounds/daemons/prerequisites";
import type { Drill } from "../../harness/drill";
import { type HomeStage, sources } from "./stage";

export const needs: Needs = {
  commands: { ...containerCommands, caddy: "caddy", curl: "curl", nsenter: "util-linux" },
};

const wiki = "wiki.home.example.org";
const headersFor = (address: string): readonly string[] =>
  [`X-Forwarded-For: ${address}`, `X-Real-IP: ${address}`, `Forwarded: for=${address}`].flatMap(
    (header) => ["--header", header],
  );

const start: Drill<HomeStage> = {
  name: "start",
  description: "without the internet, Caddy starts before its first certificate, and then loads it",
  run: async (context) => {
    const { log, container, request, issue, store } = context.stage;
    context.check(
      "the node has no default route",
      await run("ip", ["route", "list", "default"]),
      "",
    );
    await context.eventually("Caddy runs", true, () => {
      if (container.exitCode !== null) throw new Error(`Caddy has exited:\n${log()}`);
      return Promise.resolve(log().includes("serving initial configuration"));
    });
    const early = await request(sources.lan, wiki, "--insecure");
    context.check("it presents no certificate of its own", early.status, 0);
    const { combined, serial } = await issue();
    store(combined);
    await context.eventually(
      "the LAN is served with the certificate",
      { status: 200, body: "wiki", serial },
      () => request(sources.lan, wiki),
    );
  },
};

const served: Drill<HomeStage> = {
  name: "served",
  description: "each host name leads to its application, which gets the address of the client",
  run: async (context) => {
    const { request, received } = context.stage;
    for (const [source, host, app, version] of [
      [sources.lan, "notes.example.org", "wiki", "--http2"],
      [sources.lan, "photos.home.example.org", "photos", "--http1.1"],
      [sources.vpn, wiki, "wiki", "--http2"],
    ] as const) {
      const { status, body } = await request(source, host, version, ...headersFor("10.2.9.99"));
      context.check(`${host} from ${source}`, [status, body], [200, app]);
      const headers = received.at(-1)?.headers ?? {};
      const names = ["host", "x-forwarded-proto", "x-forwarded-for", "x-real-ip", "forwarded"];
      context.check(
        "the application sees the client, and not the address in its headers",
        names.map((name) => headers[name] ?? "none"),
        [host, "https", source, source, "none"],
      );
    }
  },
};

const refused: Drill<HomeStage> = {
  name: "refused",
  description: "other networks, pods, nodes, forged headers and other host names reach nothing",
  run: async (context) => {
    const { request, received } = context.stage;
    const { length } = received;
    for (const kind of ["internet", "guest", "pod", "node"] as const) {
      const plain = await request(sources[kind], wiki);
      const forged = await request(sources[kind], wiki, ...headersFor(sources.lan));
      context.check(
        `${kind}, also with a LAN address in its headers`,
        [plain.status, forged.status],
        [403, 403],
      );
    }
    for (const [what, host, options, status] of [
      ["an unknown name below the wildcard", "other.home.example.org", [], 404],
      ["a public application", "blog.example.org", [], 404],
      ["the Service of an application as Host", wiki, ["--header", "Host: blog.blog.svc"], 404],
      ["a name outside the certificate", "other.example.net", ["--insecure"], 0],
    ] as const) {
      context.check(what, (await request(sources.lan, host, ...options)).status, status);
    }
    for (const path of ["/metrics", "/METRICS/", "//metrics", "/%6detrics", "/a/../metrics"]) {
      const { status } = await request(sources.lan, wiki + path, "--path-as-is");
      context.check(`the metrics at ${path}`, status, 404);
    }
    context.check("requests that reached an application", received.slice(length), []);
    for (const url of [`${wiki}/metrics2`, "photos.home.example.org/metrics"]) {
      context.check(`${url} stays open`, (await request(sources.lan, url)).status, 200);
    }
  },
};

const renewal: Drill<HomeStage> = {
  name: "renewal",
  description: "a corrupted certificate is ignored, and a renewed one is served without a restart",
  run: async (context) => {
    const { request, issue, store, log } = context.stage;
    const before = await request(sources.lan, wiki);
    const { combined, serial } = await issue();
    const logged = log().length;
    store(combined.slice(0, 200));
    await context.eventually("Caddy rejects the corrupted file", true, () =>
      Promise.resolve(log().slice(logged).includes("loading new config")),
    );
    context.check("it keeps the old certificate", await request(sources.lan, wiki), before);
    store(combined);
    await context.eventually("it serves the new one", { ...before, serial }, () =>
      request(sources.lan, wiki),
    );
    const { status } = await request(sources.guest, wiki);
    context.check("it still refuses other networks", status, 403);
    context.check("starts of Caddy", log().match(/serving initial configuration/g)?.length, 1);
  },
};

/** They run in this order, on one proxy. */
export const drills: readonly Drill<HomeStage>[] = [start, served, refused, renewal];
