import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { gzipSync } from "node:zlib";
import { inspectImage } from "../../../cli/commands/import/registry";
import { imported, problemsOf } from "./imported";

const digestOf = (text: string): string =>
  `sha256:${createHash("sha256").update(text).digest("hex")}`;
const config = JSON.stringify({
  config: {
    User: "1001",
    ExposedPorts: { "22/tcp": {}, "3000/tcp": {} },
    Volumes: { "/data": {} },
  },
});
const manifest = JSON.stringify({ config: { digest: digestOf(config) } });
const index = JSON.stringify({
  manifests: [
    { digest: digestOf("other"), platform: { os: "linux", architecture: "arm64" } },
    { digest: digestOf(manifest), platform: { os: "linux", architecture: "amd64" } },
  ],
});
const resources = new Map([
  ["/v2/me/web/manifests/latest", index],
  ["/v2/me/web/manifests/stable", index],
  ["/v2/me/web/manifests/1.2", index],
  [`/v2/me/web/manifests/${digestOf(manifest)}`, manifest],
  [`/v2/me/web/blobs/${digestOf(config)}`, config],
]);

let requests = 0;
const server = createServer(({ url = "", headers }, response) => {
  requests += 1;
  if (url.includes("reset")) {
    response.destroy();
  } else if (url.includes("/packed/")) {
    response.writeHead(200, { "content-encoding": "gzip" }).end(gzipSync(Buffer.alloc(9 << 20)));
  } else if (url.includes("/moved/")) {
    response.writeHead(307, { location: url.replace("/moved/", "/me/") }).end();
  } else if (url.includes("/plain/")) {
    const location = `http://${headers.host?.replace("127.0.0.1", "localhost")}${url.replace("/plain/", "/me/")}`;
    response.writeHead(307, { location }).end();
  } else if (url.startsWith("/token?service=test&scope=pull")) {
    response.end('{"token": "anonymous"}');
  } else if (headers.authorization === "Bearer anonymous") {
    response.writeHead(resources.has(url) ? 200 : 404).end(resources.get(url));
  } else {
    const challenge = `Bearer realm="http://${headers.host}/token",service="test",scope="pull"`;
    response.writeHead(401, { "www-authenticate": challenge }).end();
  }
});
const registry = (): string => `127.0.0.1:${(server.address() as AddressInfo).port}`;
const compose = (image: string) => ({ "compose.yaml": `services: { web: { image: "${image}" } }` });

beforeAll(() => once(server.listen(0, "127.0.0.1"), "listening"));
afterAll(() => {
  server.close().closeAllConnections();
});

it("pins 'latest', and takes the user, the port and the volumes of the image", async () => {
  const result = await imported(compose(`${registry()}/me/web`), { offline: false });
  const image = `${registry()}/me/web:latest@${digestOf(index)}`;
  expect(result.apps).toEqual([
    {
      name: "shop",
      image,
      site: "home",
      port: 3000,
      volumes: { "/data": 10 },
      user: 1001,
      memoryMiB: 256,
      memoryLimitMiB: 2048,
    },
  ]);
  expect(problemsOf(result)).toEqual([]);
});

it.each([
  ["stable", `@${digestOf(index)}`],
  ["1.2", ""],
])("pins the tag %s only if it is no version", async (tag, digest) => {
  const image = `${registry()}/me/web:${tag}`;
  expect((await imported(compose(image), { offline: false })).apps).toMatchObject([
    { image: image + digest },
  ]);
});

it.each([
  [() => `${registry()}/me/none`, "it returned the status 404"],
  [() => `${registry()}/me/reset`, "it is unreachable"],
])("prints the entry and the cause if the registry fails (%#)", async (image, cause) => {
  const { text, apps } = await imported(compose(image()), { offline: false });
  expect(text).toContain(cause);
  expect(text).toContain("Write a version as the tag");
  expect(apps).toMatchObject([{ podSecurity: "baseline" }]);
  expect(apps[0]).not.toHaveProperty("user");
});

it("follows a redirect, but not to another host without TLS", async () => {
  expect(await inspectImage(`${registry()}/moved/web`)).toEqual(
    await inspectImage(`${registry()}/me/web`),
  );
  await expect(inspectImage(`${registry()}/plain/web`)).rejects.toThrow(
    "expected a redirect to https",
  );
});

it("contacts no registry with --offline", async () => {
  const before = requests;
  await imported(compose(`${registry()}/me/web`), { offline: true });
  expect(requests).toBe(before);
});

it("refuses an answer that unpacks to more than the limit", async () => {
  await expect(inspectImage(`${registry()}/packed/web:1.2`)).rejects.toThrow(
    "its answer has more than 8 MiB",
  );
});
