import { once } from "node:events";
import { createServer, type IncomingHttpHeaders, type OutgoingHttpHeaders } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { getCACertificates, setDefaultCACertificates } from "node:tls";
import { checksumOf } from "../../cli/base/files/checksum";
import { RegistryClient } from "../../cli/base/http/registryClient";
import { readImage } from "../../cli/base/http/registryImage";
import { listTags } from "../../cli/deploy/versions/tagList";
import { imageNameOf } from "../../platform/apps/images/imageName";
import { selfSigned } from "../../simulation/certificates";

/* A registry without TLS, and three hosts with TLS. Each test gives them their answers. */

type Answer = readonly [status: number, headers?: OutgoingHttpHeaders, body?: string];
type Handler = (url: string, headers: IncomingHttpHeaders, method: string) => Answer;

class Host {
  public answer: Handler = () => [404];
  public origin = "";
  /** The header `Authorization` of each request that had one. */
  public authorizations: string[] = [];
  public close = (): void => undefined;

  public async listen(tls?: { cert: string; key: string }): Promise<void> {
    const server = tls ? createTlsServer(tls) : createServer();
    server.on("request", ({ url = "", headers, method = "" }, response) => {
      if (headers.authorization !== undefined) this.authorizations.push(headers.authorization);
      const [status, own, body] = this.answer(url, headers, method);
      response.writeHead(status, own).end(body);
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    this.origin = `${tls ? "https" : "http"}://127.0.0.1:${(server.address() as AddressInfo).port}`;
    this.close = () => {
      server.close().closeAllConnections();
    };
  }
}

const hosts = [new Host(), new Host(), new Host(), new Host()] as const;
const [registry, tokens, mirror, mirrorTokens] = hosts;
const authorities = getCACertificates();

beforeAll(async () => {
  const pair = await selfSigned({ subject: "CN=test", names: ["127.0.0.1"] });
  const tls = { cert: pair.certificatePem, key: pair.privateKeyPem };
  setDefaultCACertificates([tls.cert]);
  await Promise.all(hosts.map((host) => host.listen(host === registry ? undefined : tls)));
});
beforeEach(() => {
  for (const host of hosts) [host.answer, host.authorizations] = [() => [404], []];
  tokens.answer = () => [200, {}, '{"token": "own"}'];
  mirrorTokens.answer = () => [200, {}, '{"token": "", "access_token": "anonymous"}'];
});
afterAll(() => {
  setDefaultCACertificates(authorities);
  for (const host of hosts) host.close();
});

const { signal } = new AbortController();
const login = { username: "me", password: "secret" };
const basic = `Basic ${btoa("me:secret")}`;
const digestOf = (text: string): string => `sha256:${checksumOf(text)}`;
const indexOf = (text: string, platform?: object): string =>
  JSON.stringify({ manifests: [{ digest: digestOf(text), platform }] });

const configuration = { config: { User: "1234" } };
const blob = JSON.stringify(configuration);
const manifest = JSON.stringify({ config: { digest: digestOf(blob) } });
const index = indexOf(manifest, { os: "linux", architecture: "amd64" });
const nestedIndex = indexOf(index);
const armIndex = indexOf(manifest, { os: "linux", architecture: "arm64" });
const tags = new Map(Object.entries({ latest: index, nested: nestedIndex, arm: armIndex }));

/** As Distribution, it hides an OCI manifest from a client that does not accept its type. */
const content: Handler = (url, { accept = "" }) => {
  const name = url.replace(/.*\//, "");
  const text = tags.get(name) ?? [index, manifest, blob].find((own) => digestOf(own) === name);
  const isHidden = url.includes("/manifests/") && !accept.includes("vnd.oci.image.index");
  return text === undefined || isHidden ? [404] : [200, {}, text];
};

const redirectTo =
  (target: Host, status = 307): Handler =>
  (url) => [status, { location: target.origin + url }];

const behind =
  (expected: string, challenge: string | string[], handler: Handler): Handler =>
  (url, headers, method) =>
    headers.authorization === expected
      ? handler(url, headers, method)
      : [401, { "www-authenticate": challenge }];

const bearerOf = (service: Host): string => `Bearer realm="${service.origin}/token"`;
const image = (tag = "latest") => imageNameOf(`${new URL(registry.origin).host}/app:${tag}`);
const read = (tag?: string) => readImage(image(tag), () => signal, { login });
const found = { digest: digestOf(index), configuration };

describe("a redirect to another host", () => {
  it.each([301, 302, 303, 307, 308])("with status %i gets Accept, but no token", async (status) => {
    registry.answer = behind("Bearer own", bearerOf(tokens), redirectTo(mirror, status));
    mirror.answer = content;
    expect(await read()).toEqual(found);
    expect([tokens.authorizations, mirror.authorizations]).toEqual([[basic], []]);
  });

  it("gets an anonymous token of its own, and the registry keeps its token", async () => {
    registry.answer = behind("Bearer own", bearerOf(tokens), redirectTo(mirror));
    mirror.answer = behind("Bearer anonymous", bearerOf(mirrorTokens), content);
    expect(await read()).toEqual(found);
    expect(hosts.map((host) => [...new Set(host.authorizations)])).toEqual([
      ["Bearer own"],
      [basic],
      ["Bearer anonymous"],
      [],
    ]);
  });

  it("gets no login also by naming the token service of the registry", async () => {
    registry.answer = redirectTo(mirror);
    mirror.answer = behind("Bearer own", bearerOf(tokens), content);
    expect(await read()).toEqual(found);
    expect(tokens.authorizations).toEqual([]);
  });

  it("gets no password if it asks for one", async () => {
    registry.answer = behind(basic, 'Basic realm="a"', redirectTo(mirror));
    mirror.answer = behind(basic, 'Basic realm="b"', content);
    const { host } = new URL(mirror.origin);
    await expect(read()).rejects.toThrow(`it redirects to ${host}, which needs a login`);
    expect(mirror.authorizations).toEqual([]);
  });

  it("by the token service gets no login", async () => {
    registry.answer = behind("Bearer anonymous", bearerOf(tokens), content);
    tokens.answer = redirectTo(mirrorTokens);
    expect(await read()).toEqual(found);
    expect([tokens.authorizations, mirrorTokens.authorizations]).toEqual([[basic], []]);
  });

  it("is not followed from https to http", async () => {
    registry.answer = behind("Bearer own", bearerOf(tokens), content);
    tokens.answer = redirectTo(registry);
    await expect(read()).rejects.toThrow("expected a redirect to https");
    expect(registry.authorizations).toEqual([]);
  });

  it.each([
    ["relative", () => ""],
    ["absolute", () => mirror.origin],
  ])("serves all pages of tags with %s links", async (_kind, start) => {
    registry.answer = behind(basic, "Basic", redirectTo(mirror));
    const link = `<${start()}/v2/app/tags/list?last=1>; rel="next"`;
    mirror.answer = (url) =>
      url.includes("last") ? [200, {}, '{"tags": ["2"]}'] : [200, { link }, '{"tags": ["1"]}'];
    expect(await listTags(image(), login, signal)).toEqual(["1", "2"]);
    expect(mirror.authorizations).toEqual([]);
  });
});

it("follows the longest chain of containerd, with relative locations", async () => {
  registry.answer = redirectTo(mirror);
  mirror.answer = (url, ...rest) =>
    url.startsWith("/hop".repeat(8)) ? content(url, ...rest) : [302, { location: `/hop${url}` }];
  expect(await read()).toEqual(found);
});

it("reports a loop of redirects", async () => {
  registry.answer = redirectTo(registry);
  await expect(read()).rejects.toThrow("it redirects more than 10 times");
});

it("answers a challenge that also has a location", async () => {
  registry.answer = (url, headers, method) =>
    headers.authorization === basic
      ? content(url, headers, method)
      : [401, { "www-authenticate": "Basic", location: "/login" }];
  expect(await read()).toEqual(found);
});

it.each([
  [['Bearer realm="@"'], "scope=repository:app:pull"],
  [
    ['bearer Realm="@", Service=hub, scope="a:pull,push b"'],
    "service=hub&scope=a:pull,push&scope=b",
  ],
  [
    ['Basic realm="x, Bearer"', 'Bearer realm="@",service="a\\"b",scope="c"'],
    'service=a"b&scope=c',
  ],
  [['Bearer realm="@",scope="c"', 'Basic realm="x"'], "scope=c"],
])("answers the challenges %j with the query %s", async (challenges, query) => {
  const headers = challenges.map((text) => text.replace("@", `${tokens.origin}/token`));
  registry.answer = behind("Bearer own", headers, content);
  tokens.answer = (url) =>
    decodeURIComponent(url) === `/token?${query}` ? [200, {}, '{"token": "own"}'] : [400];
  expect(await read()).toEqual(found);
});

it.each(["{}", "token=secret", '{"token": "sec\\nret"}'])(
  "does not print the answer %s of a token service",
  async (body) => {
    registry.answer = behind("Bearer own", bearerOf(tokens), content);
    tokens.answer = () => [200, {}, body];
    await expect(read()).rejects.toThrow(/^its token service returned no token$/);
  },
);

it("uses GET if a registry has no HEAD", async () => {
  registry.answer = (_url, _headers, method) => (method === "HEAD" ? [405] : [200, {}, index]);
  const { text } = await new RegistryClient(image()).get("manifests/latest", signal, "HEAD");
  expect(text).toBe(index);
});

it("reads an index within an index, but no image of another platform", async () => {
  registry.answer = content;
  expect(await read("nested")).toEqual({ digest: digestOf(nestedIndex), configuration });
  await expect(read("arm")).rejects.toThrow("it has no image for linux/amd64");
});

it("takes index.docker.io for Docker Hub", () => {
  expect(imageNameOf("index.docker.io/nginx:1")).toEqual(imageNameOf("nginx:1"));
});
