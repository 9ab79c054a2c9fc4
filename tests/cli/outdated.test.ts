import { createHash } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { lookUp, realRegistries } from "../../cli/deploy/versions/lookUp";
import { newestOf, releasesIn, successorsOf } from "../../cli/deploy/versions/newer";
import { pinsOf } from "../../cli/deploy/versions/pins";
import { contact } from "../../cli/deploy/versions/tagList";
import { repositoryOf } from "../../platform/apps/images/imageName";
import { resolveApps } from "../../platform/apps/model/resolve";
import { releaseOf } from "../../platform/apps/images/tags";
import type { AppSettings } from "../../platform/apps/section";
import { exampleText } from "../support/examples";
import { runHybrid } from "../support/runHybrid";

/* `tests/drills/tests/outdated.test.ts` has a real registry. */

it.each([
  ["1.9.0", "1.9.0 1.10.0 1.9.1 1.10 1 latest 1.11.0-rc1 1.12.0-alpine v1.13.0", "1.10.0", ""],
  ["1.9", "1.9.5 1.10 1.10.1 2.0 2.1 3.0", "1.10", "2.1 3.0"],
  ["3", "3 3.22 4 20260101", undefined, "4"],
  ["2.17-pg16", "2.18-pg16 2.19-pg17", "2.18-pg16", ""],
  ["2.8.5-r1", "2.8.5-r0 2.8.5-r2", "2.8.5-r2", ""],
  ["2026.8.29-d226b78bc", "2026.9.1-012345678 2026.10.2-b12345678", "2026.10.2-b12345678", ""],
  ["2026.8.3", "2026.9.0b1 2026.9.0.dev202608 2026.8.4", "2026.8.4", ""],
  ["2.0.0-rc1", "2.0.0-rc2 2.0.0", "2.0.0", ""],
  ["10.11.11", "10.11 10.12 12 12.0 12.0.20260901-123456", undefined, "12.0"],
])("after %s, among %s, finds %s and the major versions '%s'", (current, tags, newer, majors) => {
  const release = releaseOf(current);
  const found = release && newestOf(release, successorsOf(release, releasesIn(tags.split(" "))));
  expect({ newer: found?.newer?.tag, majors: found?.majors.map(({ tag }) => tag) }).toEqual({
    newer,
    majors: majors.split(" ").filter(Boolean),
  });
});

const pins = (...apps: readonly object[]) =>
  resolveApps({ apps: apps as AppSettings[] }).flatMap(pinsOf);

it("offers a version of a ready-made application once all of its images have it", async () => {
  const tags: Readonly<Record<string, readonly string[]>> = {
    "docker.gitea.com/gitea": ["1.28.0-rootless", "1.29.0"],
    "ghcr.io/immich-app/immich-server": ["v3.2.0", "v3.3.0", "v4.0.0"],
    "ghcr.io/immich-app/immich-machine-learning": ["v3.2.0", "v3.3.0-cuda", "v4.0.0"],
  };
  const results = await lookUp(
    pins(
      { name: "gitea", use: "gitea", version: "1.27.3" },
      { name: "immich", use: "immich", version: "3.1.0" },
      { name: "attic", use: "attic" },
      { name: "chart", workloads: "external" },
    ),
    {
      contact: () => Promise.resolve(),
      tags: (image) => Promise.resolve(tags[repositoryOf(image)] ?? []),
      build: () => Promise.resolve({ digest: "", time: 0, version: "" }),
    },
  );
  expect(results).toMatchObject([
    { path: "apps[0].version", version: "1.27.3", newer: "1.28.0", majors: [] },
    { path: "apps[1].version", version: "3.1.0", newer: "3.2.0", majors: ["4.0.0"] },
    { app: "attic", state: "unordered" },
  ]);
});

describe("with a registry", () => {
  const tags = ["1.0.0", "1.1.0", "1.2.0", "1.3.0\u001b[2J", "2.0.0", "2.0.1", "3.0.0"];
  const requests: string[] = [];
  let tokenCount = 0;
  let isSilent = false;
  const digestOf = (text: string): string =>
    `sha256:${createHash("sha256").update(text).digest("hex")}`;
  const documents = new Map<string, string>();
  /** Stores an image with an index, whose first entry has no manifest. */
  function push(created: string, ...names: readonly string[]): string {
    const store = (kind: string, document: object): string => {
      const text = JSON.stringify(document);
      documents.set(`${kind}/${digestOf(text)}`, text);
      return digestOf(text);
    };
    const digest = store("manifests", { config: { digest: store("blobs", { created }) } });
    const index = {
      manifests: [
        { digest: digestOf(""), platform: { architecture: "arm64" } },
        { digest, platform: { architecture: "amd64" } },
      ],
    };
    for (const name of names) documents.set(`manifests/${name}`, JSON.stringify(index));
    return store("manifests", index);
  }
  const former = push("2026-01-01T00:00:00Z", "1.0.0", "old");
  const latest = push("2026-06-01T00:00:00.123456789Z", "1.2.0", "2.0.1", "3.0.0", "latest");
  /** Its pages have two tags, and a token is valid for one request. */
  const server = createServer(({ url = "", headers }, response) => {
    if (isSilent) return;
    const [, resource] = /^\/v2\/\w+\/((?:manifests|blobs)\/.*)/.exec(url) ?? [];
    if (resource !== undefined) {
      response.writeHead(documents.has(resource) ? 200 : 404).end(documents.get(resource));
      return;
    }
    requests.push(`${url} ${headers.authorization}`);
    const { pathname, searchParams } = new URL(url, `http://${headers.host}`);
    const name = pathname.split("/")[2];
    if (pathname === "/token") {
      response.end(JSON.stringify({ token: `t${tokenCount}` }));
    } else if (name === "web" && headers.authorization === `Bearer t${tokenCount}`) {
      tokenCount += 1;
      const start = tags.indexOf(searchParams.get("last") ?? "") + 1;
      const page = tags.slice(start, start + 2);
      const next = `</v2/web/tags/list?n=2&last=${encodeURIComponent(page.at(-1) ?? "")}>; rel="next"`;
      response.writeHead(200, start + 2 < tags.length ? { link: next } : {});
      response.end(JSON.stringify({ tags: page }));
    } else if (name === "portal") {
      response.end("<html>");
    } else if (name === "away") {
      const link = `<http://localhost:${port()}/v2/web/tags/list>; rel="next"`;
      response.writeHead(200, { link }).end('{"tags": []}');
    } else if (name === "busy") {
      response.writeHead(429).end();
    } else {
      const challenge = `Bearer realm="http://${headers.host}/token",service="test",scope="pull"`;
      response.writeHead(401, { "www-authenticate": challenge }).end();
    }
  });
  const port = (): number => (server.address() as AddressInfo).port;
  const host = (): string => `127.0.0.1:${port()}`;
  const directory = mkdtempSync(path.join(tmpdir(), "hybrid-outdated-"));
  const { signal } = new AbortController();
  let closedHost = "";

  beforeAll(async () => {
    for (const name of ["Pulumi.yaml", "package.json"])
      writeFileSync(path.join(directory, name), "{}");
    await once(server.listen(0, "127.0.0.1"), "listening");
    const closed = createServer().listen(0, "127.0.0.1");
    await once(closed, "listening");
    closedHost = `127.0.0.1:${(closed.address() as AddressInfo).port}`;
    await once(closed.close(), "close");
  });
  afterEach(() => {
    jest.restoreAllMocks();
    requests.length = 0;
    isSilent = false;
  });
  afterAll(() => {
    server.close().closeAllConnections();
    rmSync(directory, { recursive: true });
  });

  async function outdated(images: Readonly<Record<string, string>>, args: readonly string[] = []) {
    const apps = Object.entries(images).map(([name, image]) => ({ name, image, site: "vps" }));
    const text = `${exampleText("one-vps")}  hybrid:apps: ${JSON.stringify(apps)}\n`;
    writeFileSync(path.join(directory, "Pulumi.main.yaml"), text);
    const { code, stdout, stderr } = await runHybrid(["outdated", ...args], { directory });
    return { code, text: (stdout || stderr.replace("asking the registries …", "")).trim() };
  }

  it("reads all pages once, renews the token, and separates major versions", async () => {
    const web = `${host()}/web`;
    expect(
      await outdated({ blog: `${web}:1.0.0`, shop: `${web}:3.0.0`, wiki: `${web}:stable` }),
    ).toEqual({
      code: 0,
      text: `Newer versions
  blog  1.0.0 → 1.2.0  hybrid:apps[0].image

New major versions: read their release notes first
  blog  1.0.0 → 2.0.1, then 3.0.0  hybrid:apps[0].image

Not compared
  wiki  its tag is no version

Up to date: shop

To update: hybrid app update (docs/operate/updates.md)`,
    });
    expect(requests.filter((line) => line.startsWith("/token"))).toHaveLength(4);
  });

  it("compares a moving tag by its digest", async () => {
    const images = {
      moved: `${host()}/web:latest@${former}`,
      same: `${host()}/web:latest@${latest}`,
      back: `${host()}/web:old@${latest}`,
      db: `${host()}/postgres:latest@${former}`,
    };
    expect(await outdated(images)).toEqual({
      code: 0,
      text: `New digests, which can be major versions: read their release notes first
  moved  latest  hybrid:apps[0].image
  db     latest  hybrid:apps[3].image

Limits of the update
  db  a database server gets no new digest. Fix: write its version as the tag, without a digest

Not compared
  back  its tag has moved to an older image

Up to date: same

To update: hybrid app update <app> (docs/operate/updates.md)`,
    });
    expect(JSON.parse((await outdated(images, ["moved", "--json"])).text)).toMatchObject([
      { state: "outdated", next: `${host()}/web:latest@${latest}` },
    ]);
  });

  it("does not call a moving tag up to date that the registry lacks", async () => {
    const { code, text } = await outdated({ a: `${host()}/web:gone@${former}` });
    expect([code, text]).toEqual([3, expect.stringMatching(/^Not checked\n.*status 404/)]);
  });

  it.each([
    ["private", "it returned the status 401. Fix: check the image's name; a private image needs"],
    ["portal", "its answer is no list of tags"],
    ["away", "it links to another host"],
    ["busy", "it returned the status 429"],
  ])("does not call the image '%s' up to date", async (name, reason) => {
    const { code, text } = await outdated({ a: `${host()}/${name}:1`, b: `${host()}/web:3.0.0` });
    expect(code).toBe(3);
    expect(text).toContain(`Not checked\n  a  ${host()}/${name}: ${reason}`);
    expect(text).toMatch(/^Up to date: b$/m);
  });

  it("names one registry that is down, and says in one line that all are", async () => {
    const images = { a: `${closedHost}/a:1`, b: `${closedHost}/b:1`, c: `${host()}/web:3.0.0` };
    expect((await outdated(images)).text).toContain(
      `b  ${closedHost}: no connection (ECONNREFUSED)`,
    );
    expect(await outdated(images, ["a", "b"])).toEqual({
      code: 3,
      text: `no registry is reachable: ${closedHost}: no connection (ECONNREFUSED). Fix: check the network of this machine, and the names of the images`,
    });
  });

  it("gives up on a registry that never answers, and asks it for no tags", async () => {
    isSilent = true;
    const registries = {
      contact: (name: string) => contact(name, 0.05, signal),
      tags: jest.fn(),
      build: jest.fn(),
    };
    await expect(lookUp(pins({ name: "a", image: `${host()}/web:1` }), registries)).rejects.toThrow(
      `${host()}: no answer in time`,
    );
    expect(registries.tags).not.toHaveBeenCalled();
  });

  it("sends a password only for an image of the registry in pullSecret", async () => {
    const registries = realRegistries(
      () => Promise.resolve({ username: "me", password: "p" }),
      signal,
    );
    const hasSent = async (registry: string): Promise<boolean> => {
      const pullSecret = { registry, username: "me", config: "key" };
      await lookUp(pins({ name: "a", image: `${host()}/web:1.0.0`, pullSecret }), registries);
      return requests.some((line) => line.endsWith(`Basic ${btoa("me:p")}`));
    };
    expect([await hasSent(closedHost), await hasSent(host())]).toEqual([false, true]);
  });

  it("rejects an unknown application", async () => {
    expect(await outdated({ blog: `${host()}/web:1` }, ["blok"])).toEqual({
      code: 2,
      text: expect.stringContaining("choose from blog") as string,
    });
  });

  it("exports the state once, for the databases and for the versions", async () => {
    const script = `#!/bin/sh\necho "$@" >>calls\necho '{"version":3,"deployment":{"resources":[]}}'\n`;
    writeFileSync(path.join(directory, "pulumi"), script, { mode: 0o755 });
    const own = { name: "a", image: `${host()}/web:1.0.0`, site: "vps" };
    const apps = [{ use: "gitea", hostname: "git.example.org", site: "vps" }, own];
    const text = `${exampleText("one-vps")}  hybrid:postgres: {}\n  hybrid:apps: ${JSON.stringify(apps)}\n`;
    writeFileSync(path.join(directory, "Pulumi.main.yaml"), text);
    const { stdout } = await runHybrid("outdated a", { directory, env: { PATH: directory } });
    expect(stdout).toContain("a  1.0.0 → 1.2.0");
    expect(readFileSync(path.join(directory, "calls"), "utf8")).toMatch(/^stack export .*\n$/);
  });
});
