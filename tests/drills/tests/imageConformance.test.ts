import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { readyMadeEntries } from "../../../platform/readyMade/entries";
import { defaultVersions, images } from "../../../catalog/images";
import { images as monitoring } from "../../../platform/features/monitoring/images";
import { hangSeconds } from "../../support/hang";
import { everyEntrySettings } from "../../support/readyMade";
import { checkImages } from "../conformance/images";
import { pinnedImages } from "../conformance/pinnedImages";

const index = "application/vnd.oci.image.index.v1+json";
const digest = `sha256:${"a".repeat(64)}`;

let host: string;
let baseStatus: number;
/** Those for manifests, with a token. */
let requests: string[];

/** A registry with anonymous tokens. A tag of three digits is the status of its answer. */
const server = createServer(({ url = "", method, headers }, response) => {
  const [, repository, version = ""] = /^\/v2\/(.+)\/manifests\/(.+)$/.exec(url) ?? [];
  const scope = `repository:${repository}:pull`;
  const challenge = { "www-authenticate": `Bearer realm="http://${host}/token",scope="${scope}"` };
  if (url.startsWith("/token")) {
    const token = new URL(url, "http://localhost").searchParams.get("scope");
    response.writeHead(token?.includes("denied") ? 403 : 200).end(JSON.stringify({ token }));
  } else if (repository === undefined) response.writeHead(baseStatus).end();
  else if (headers.authorization !== `Bearer ${scope}`) response.writeHead(401, challenge).end();
  else {
    requests.push(`${method} ${repository} ${version}`);
    if (version === "silent") return;
    const status = headers.accept?.includes(index) ? Number(version) || 200 : 404;
    response.writeHead(status, { "content-type": version === "page" ? "text/html" : index }).end();
  }
});

beforeAll(async () => {
  await once(server.listen(0, "127.0.0.1"), "listening");
  host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
});
beforeEach(() => {
  [baseStatus, requests] = [401, []];
});
afterAll(() => {
  server.close().closeAllConnections();
});

async function check(
  names: readonly string[],
  { imageSeconds = hangSeconds, signal = new AbortController().signal } = {},
): Promise<readonly (number | string)[]> {
  const all = names.map((name) => (name.startsWith("127.") ? name : `${host}/${name}`));
  const limits = { contactSeconds: hangSeconds, imageSeconds };
  const { code, report } = await checkImages(all, signal, () => undefined, limits);
  // In Jest, an error of Node is no instance of `Error`, so its message has its name.
  return [
    code,
    ...report
      .replaceAll(new RegExp(`${host}/|\\w*Error: `, "g"), "")
      .replace(/\. Fix: .*/, "")
      .trim()
      .split("\n"),
  ];
}

it("asks once for each image, by its digest if it has one, and pulls nothing", async () => {
  expect(await check(["a/b:v1", `c:404@${digest}`, "a/b:v1"])).toEqual([
    0,
    "images: 2 exist, 0 missing, 0 not checked",
  ]);
  expect(requests).toEqual(["HEAD a/b v1", `HEAD c ${digest}`]);
});

it("fails for a missing tag and a denied repository, also beside an unknown result", async () => {
  expect(await check(["a:404", "b:401", "c:503", "denied:v1", "e:v1"])).toEqual([
    1,
    "a:404: MISSING: it returned the status 404",
    "b:401: MISSING: it returned the status 401",
    "c:503: NOT CHECKED: it returned the status 503",
    "denied:v1: MISSING: it needs a login",
    "images: 1 exist, 3 missing, 1 not checked",
  ]);
});

it.each([
  ["429", hangSeconds, "it returned the status 429"],
  ["page", hangSeconds, "its answer is no manifest"],
  ["silent", 1, "The operation was aborted due to timeout"],
])("stops asking a registry after the answer %s", async (tag, imageSeconds, reason) => {
  expect(await check([`a:${tag}`, "b:v1", "c:404"], { imageSeconds })).toEqual([
    2,
    `a:${tag} and 2 more of its registry: NOT CHECKED: ${reason}`,
    "images: 0 exist, 0 missing, 3 not checked",
  ]);
  expect(requests.filter((one) => !one.startsWith("HEAD a "))).toEqual([]);
});

it("reports no image as missing if a proxy denies all requests", async () => {
  baseStatus = 403;
  expect(await check(["a:403"])).toEqual([
    2,
    "a:403: NOT CHECKED: it returned the status 403",
    "images: 0 exist, 0 missing, 1 not checked",
  ]);
});

it("asks the other registries if one is unreachable", async () => {
  const closed = createServer().listen(0, "127.0.0.1");
  await once(closed, "listening");
  const address = `127.0.0.1:${(closed.address() as AddressInfo).port}`;
  await once(closed.close(), "close");
  expect(await check([`${address}/a:v1`, "b:v1"])).toEqual([
    2,
    `${address}/a:v1: NOT CHECKED: connect ECONNREFUSED ${address}`,
    "images: 1 exist, 0 missing, 1 not checked",
  ]);
});

it("gives no result after an interruption", async () => {
  await expect(check(["a:v1"], { signal: AbortSignal.abort() })).rejects.toThrow("aborted");
});

it("lists the images of the catalogue, the applications, the features and Talos, but no made-up one", () => {
  const ofApps = JSON.stringify(everyEntrySettings()).match(/(?<="image":")[^"]+/g) ?? [];
  expect(new Set(ofApps).size).toBeGreaterThan(Object.keys(readyMadeEntries).length);
  const pinned = pinnedImages();
  expect(pinned).toEqual(
    expect.arrayContaining([
      ...ofApps,
      ...Object.values({ ...images, ...monitoring }),
      `registry.k8s.io/kube-apiserver:${defaultVersions.kubernetes}`,
      `factory.talos.dev/metal-installer/376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba:${defaultVersions.talos}`,
    ]),
  );
  expect(pinned.filter((image) => /example\.|\.cluster\/|\/me\/|\/charts\//.test(image))).toEqual(
    [],
  );
});
