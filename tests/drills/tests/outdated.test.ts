import { type ChildProcess, spawn } from "node:child_process";
import { createHash, createPrivateKey, randomUUID, sign, X509Certificate } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { lookUp, realRegistries } from "../../../cli/deploy/versions/lookUp";
import { pinsOf } from "../../../cli/deploy/versions/pins";
import { resolveApps } from "../../../platform/apps/model/resolve";
import type { AppSettings } from "../../../platform/apps/section";
import { runSync } from "../../../base/processes";
import { waitFor } from "../grounds/daemons/command";

/* `hybrid outdated` against Debian's registry, which verifies the signature and the scope of each token. */

const isInstalled =
  runSync("sh", ["-c", "command -v docker-registry && command -v openssl"]).code === 0;
const directory = mkdtempSync(path.join(tmpdir(), "hybrid-outdated-"));
const file = (name: string): string => path.join(directory, name);
const login = { username: "me", password: "correct" };
const hostOf = (server: Server): string => `127.0.0.1:${(server.address() as AddressInfo).port}`;

function token(repository: string, actions: readonly string[]): string {
  const now = Math.floor(Date.now() / 1_000);
  const certificate = new X509Certificate(readFileSync(file("token.crt")));
  const claims = { iss: "test", aud: "test", nbf: now - 60, exp: now + 600, jti: randomUUID() };
  const text = [
    { alg: "RS256", x5c: [certificate.raw.toString("base64")] },
    { ...claims, access: [{ type: "repository", name: repository, actions }] },
  ]
    .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
    .join(".");
  const key = createPrivateKey(readFileSync(file("token.key")));
  return `${text}.${sign("sha256", Buffer.from(text), key).toString("base64url")}`;
}

/** As at Docker Hub, a stranger gets a token without rights for a private repository. */
const tokens = createServer(({ url = "", headers: { authorization } }, response) => {
  const [, repository = ""] = /repository:(.*):/.exec(decodeURIComponent(url)) ?? [];
  const isOwner = authorization === `Basic ${btoa(`${login.username}:${login.password}`)}`;
  const actions = isOwner || repository !== "me/private" ? ["pull"] : [];
  response.writeHead(isOwner || authorization === undefined ? 200 : 401);
  response.end(JSON.stringify({ token: token(repository, actions) }));
});

/** Stores an image of `me/private` as `latest`. @returns the digest of its index */
function push(created: string): string {
  const write = (name: string, text: string): void => {
    const target = file(`docker/registry/v2/${name}`);
    mkdirSync(path.dirname(target), { recursive: true });
    writeFileSync(target, text);
  };
  const store = (kind: string, type: string, document: object) => {
    const mediaType = `application/vnd.oci.image.${type}.v1+json`;
    const text = JSON.stringify({ schemaVersion: 2, mediaType, ...document });
    const hex = createHash("sha256").update(text).digest("hex");
    write(`blobs/sha256/${hex.slice(0, 2)}/${hex}/data`, text);
    write(`repositories/me/private/${kind}/sha256/${hex}/link`, `sha256:${hex}`);
    return { mediaType, digest: `sha256:${hex}`, size: text.length };
  };
  const config = store("_layers", "config", { created });
  const manifest = store("_manifests/revisions", "manifest", { config, layers: [] });
  const manifests = [{ ...manifest, platform: { os: "linux", architecture: "amd64" } }];
  const { digest } = store("_manifests/revisions", "index", { manifests });
  write("repositories/me/private/_manifests/tags/latest/current/link", digest);
  return digest;
}

let registry: ChildProcess | undefined;
let host = "";

async function start(): Promise<void> {
  const key = ["-newkey", "rsa:2048", "-nodes", "-keyout", file("token.key")];
  runSync("openssl", ["req", "-x509", ...key, "-subj", "/CN=test", "-out", file("token.crt")]);
  await once(tokens.listen(0, "127.0.0.1"), "listening");
  // The registry lists the directories of its storage as tags.
  const many = Array.from({ length: 1_200 }, (_, index) => `1.${index}.0`);
  for (const [name, tags] of [
    ["web", [...many, "2.0.0"]],
    ["private", ["1.0.0", "1.0.1"]],
  ] as const) {
    for (const tag of tags) {
      const repository = `docker/registry/v2/repositories/me/${name}`;
      mkdirSync(file(`${repository}/_manifests/tags/${tag}`), { recursive: true });
    }
  }
  const realm = `http://${hostOf(tokens)}/token`;
  const configuration = {
    version: "0.1",
    storage: { filesystem: { rootdirectory: directory } },
    http: { addr: "127.0.0.1:0" },
    auth: { token: { realm, service: "test", issuer: "test", rootcertbundle: file("token.crt") } },
  };
  writeFileSync(file("config.yml"), JSON.stringify(configuration));
  registry = spawn("docker-registry", ["serve", file("config.yml")], {
    stdio: ["ignore", "ignore", "pipe"],
    env: { ...process.env, OTEL_TRACES_EXPORTER: "none" },
  });
  let log = "";
  registry.stderr?.on("data", (text) => (log += String(text)));
  await waitFor(
    () => Promise.resolve((host = /listening on ([\d.:]+)/.exec(log)?.[1] ?? "") !== ""),
    () => `the registry does not start: ${log}`,
  );
}

afterAll(() => {
  registry?.kill();
  tokens.close().closeAllConnections();
  rmSync(directory, { recursive: true });
});

(isInstalled ? describe : describe.skip)("a real registry with a token login", () => {
  beforeAll(start);

  async function resultOf(name: string, password?: string, tag = "1.0.0") {
    const pullSecret = { registry: host, username: login.username, config: "key" };
    const app = {
      name: "app",
      image: `${host}/me/${name}:${tag}`,
      ...(password && { pullSecret }),
    };
    const logins = () => Promise.resolve({ ...login, password: password ?? "" });
    const pins = resolveApps({ apps: [app as AppSettings] }).flatMap(pinsOf);
    return (await lookUp(pins, realRegistries(logins, new AbortController().signal)))[0];
  }

  it("gives a stranger all of 1,201 tags", async () => {
    expect(await resultOf("web")).toMatchObject({ newer: "1.1199.0", majors: ["2.0.0"] });
  });

  it("gives the tags of a private image only with its password", async () => {
    expect(await resultOf("private", login.password)).toMatchObject({ newer: "1.0.1" });
    expect((await resultOf("private"))?.reason).toContain("a private image needs 'pullSecret'");
    expect((await resultOf("private", "wrong"))?.reason).toContain("the login in 'pullSecret'");
  });

  it("follows a private moving tag to a later build, and not to an earlier one", async () => {
    const tag = `latest@${push("2026-02-01T00:00:00Z")}`;
    expect(await resultOf("private", login.password, tag)).toMatchObject({ state: "current" });
    const next = `${host}/me/private:latest@${push("2026-03-01T00:00:00Z")}`;
    expect(await resultOf("private", login.password, tag)).toMatchObject({ next });
    push("2026-01-01T00:00:00Z");
    expect((await resultOf("private", login.password, tag))?.reason).toContain("an older image");
  });

  it("has no tags for a misspelt image", async () => {
    expect((await resultOf("wep"))?.reason).toContain("status 404. Fix: check the image's name");
  });
});
