import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type IncomingMessage, request } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { run } from "../../../../../base/processes";
import { proxyScript, setupScript } from "../../mirror";

/* The scripts of the mirror with real nginx and curl, against a model of the API of Harbor 2.15. */

type Body = Readonly<Record<string, unknown>>;

const secret = "0123456789abcdef";
const registries: Body[] = [];
const projects = new Map<unknown, Body>([["library", { metadata: { public: "true" } }]]);
const unreachable = new Set<unknown>();
const received: string[] = [];
let schedule: Body | undefined;

function answer(call: string, body: Body): readonly [number, unknown?] {
  const [, name = ""] = /(?:projects\/|name%3D)(.+)$/.exec(call) ?? [];
  switch (call.replace("/api/v2.0/", "").replace(name, "")) {
    case "GET projects/":
      return projects.has(name) ? [200, projects.get(name)] : [404];
    case "PUT projects/":
      projects.set(name, body);
      return [200];
    case "POST projects":
      if (projects.has(body["project_name"])) return [409];
      if (!registries.some(({ id }) => id === body["registry_id"])) return [500];
      projects.set(body["project_name"], body);
      return [201];
    case "GET registries?q=name%3D":
      return [200, registries.filter((one) => one["name"] === name)];
    case "POST registries":
      if (unreachable.has(body["url"])) return [400];
      if (registries.some((one) => one["name"] === body["name"])) return [409];
      registries.push({ credential: {}, id: registries.length + 11, ...body });
      return [201];
    case "GET system/gc/schedule":
      return [200, schedule];
    case "POST system/gc/schedule":
      schedule = body;
      return [201];
    default:
      return [/^(GET|HEAD) \/v2\//.test(call) ? 200 : 404];
  }
}

const core = createServer((incoming, response) => {
  void text(incoming).then((body) => {
    const call = `${incoming.method ?? ""} ${incoming.url ?? ""}`;
    received.push(call);
    const isKnown = incoming.headers.authorization === `Harbor-Secret ${secret}`;
    const [status, value] = isKnown ? answer(call, JSON.parse(body || "{}") as Body) : [401];
    response.writeHead(status).end(JSON.stringify(value));
  });
});

async function listen(server: ReturnType<typeof createServer>): Promise<string> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

let env: NodeJS.ProcessEnv;
beforeAll(async () => {
  const PATH = `${process.env["PATH"] ?? ""}:/usr/sbin`;
  env = { PATH, CORE: await listen(core), SECRET: secret, QUOTA: "5000" };
});
afterAll(() => void core.close());

it("the setup creates private proxy projects, also after a failure, and then changes nothing", async () => {
  const setup = async (more = {}) =>
    (await run("sh", ["-c", setupScript], { env: { ...env, ...more } })).code;
  expect([await setup({ SECRET: "wrong" }), projects.size]).toEqual([1, 1]);
  unreachable.add("https://ghcr.io");
  expect([await setup(), projects.size]).toEqual([1, 4]);
  unreachable.clear();
  expect(await setup()).toBe(0);
  expect(projects.get("ghcr-io")).toMatchObject({ registry_id: 14, storage_limit: 5_000 });
  expect([...projects.values()].map((one) => one["metadata"])).toEqual(
    Array.from({ length: 5 }, () => ({ public: "false" })),
  );
  expect(schedule).toMatchObject({ schedule: { type: "Custom" } });
  received.length = 0;
  expect(await setup()).toBe(0);
  expect(received.filter((call) => !call.startsWith("GET"))).toEqual([]);
});

it("the proxy forwards reads of the proxy projects, and nothing else", async () => {
  const free = createServer();
  const PORT = await listen(free);
  await once(free.close(), "close");
  const TMPDIR = mkdtempSync(path.join(tmpdir(), "hybrid-mirror-"));
  const proxy = spawn("sh", ["-c", proxyScript], {
    env: { ...env, PORT, TMPDIR },
    stdio: "inherit",
  });
  const exit = once(proxy, "exit");
  const status = async (method: string, target: string) => {
    const sent = request(`http://${PORT}`, { method, path: target, agent: false }).end();
    const [response] = (await once(sent, "response")) as [IncomingMessage];
    return response.resume().statusCode;
  };
  try {
    while (proxy.exitCode === null && !(await status("GET", "/").catch(() => false)))
      await sleep(50);
    received.length = 0;
    const manifest = "/v2/docker-io/library/nginx/manifests/1?ns=docker.io";
    expect([await status("HEAD", manifest), await status("GET", manifest)]).toEqual([200, 200]);
    expect([await status("PUT", manifest), await status("DELETE", manifest)]).toEqual([403, 403]);
    for (const other of [
      "/v2/library/a/tags/list",
      "/api/v2.0/users",
      "/v2/quay-io/../library/a",
    ]) {
      expect([other, await status("GET", other)]).toEqual([other, 404]);
    }
    expect(received).toEqual([`HEAD ${manifest}`, `GET ${manifest}`]);
  } finally {
    proxy.kill();
    await exit;
    rmSync(TMPDIR, { recursive: true });
  }
});
