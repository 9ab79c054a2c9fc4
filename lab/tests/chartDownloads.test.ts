import { hash } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { gzipSync } from "node:zlib";
import { createSync } from "tar";
import { stringify } from "yaml";
import { upgradeVariable } from "../../config/run/repairRun";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { offlinePreviewVariable } from "../../config/run/simulatedRun";
import { downloadsVariable } from "../../base/render/downloads";
import { toolDirectory } from "../../simulation/installation";
import { registryContent, sendContent } from "../../tests/support/chartRegistry";
import {
  chartFiles,
  claimText,
  componentWith,
  exactly,
  foundIn,
  releaseWith,
  writeFolder,
} from "../../tests/support/renderedClaims";
import type { Subject } from "../../tests/support/violationsOf";

/* How the pack gets charts, with the real Helm, and a repository and a registry on this machine. */

const directory = mkdtempSync(path.join(tmpdir(), "hybrid-test-"));
const requests: string[] = [];
/** The archives of the chart `notes`, by version. */
const published = new Map<string, Buffer>();
/** Answers a request in place of the repository, if it returns true. */
let fault: (request: IncomingMessage, response: ServerResponse) => boolean;
let host = "";

function archiveOf(files: Readonly<Record<string, string | Buffer>>): Buffer {
  const folder = writeFolder(directory, files);
  const file = `${folder}.tgz`;
  createSync({ file, cwd: directory, gzip: true }, [path.basename(folder)]);
  return readFileSync(file);
}

function publish(version: string, size: string): void {
  published.set(version, archiveOf(chartFiles(claimText("data", size), { version })));
}

function contentAt(pathname: string): Buffer | undefined {
  const file = path.basename(pathname);
  if (file === "list") return Buffer.from(JSON.stringify({ tags: [...published.keys()] }));
  if (pathname.startsWith("/v2/")) {
    const contents = [...published].map(([version, archive]) =>
      registryContent({ name: "notes", version }, archive, file),
    );
    return contents.find(Boolean);
  }
  if (file !== "index.yaml") return published.get(file.replaceAll(/^notes-|\.tgz$/g, ""));
  const notes = [...published].map(([version, archive]) => ({
    name: "notes",
    version,
    digest: hash("sha256", archive),
    urls: [`notes-${version}.tgz`],
  }));
  return Buffer.from(stringify({ apiVersion: "v1", entries: { notes } }));
}

const server = createServer((request, response) => {
  const { pathname } = new URL(request.url ?? "", "http://any");
  requests.push(pathname);
  if (!fault(request, response)) sendContent(response, contentAt(pathname));
});

/** @param times the number of requests that get this answer */
function answerWith(status: number, body: string | Buffer, pattern = /./, times = Infinity): void {
  let left = times;
  fault = ({ url = "" }, response) => {
    if (!pattern.test(url) || left === 0) return false;
    left -= 1;
    response.writeHead(status).end(body);
    return true;
  };
}

const archiveRequest = /\.tgz|\/blobs\//;
const downloads = (): number => requests.filter((url) => archiveRequest.test(url)).length;
const cacheFolder = (): string => path.join(process.env["HYBRID_CACHE"] ?? "", "charts");

const ofRepository = (version = "1.0.0", name = "notes"): Subject =>
  releaseWith({ chart: "notes", version, repositoryOpts: { repo: `http://${host}` } }, name);
const ofRegistry = (version = "1.0.0"): Subject =>
  releaseWith({ chart: `oci://${host}/notes`, version });

beforeAll(async () => {
  await once(server.listen(0, "127.0.0.1"), "listening");
  host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
});
beforeEach(() => {
  const HYBRID_CACHE = mkdtempSync(path.join(directory, "cache-"));
  const env = { PATH: toolDirectory, HOME: directory, HYBRID_CACHE, [downloadsVariable]: "local" };
  jest.replaceProperty(process, "env", env);
  fault = () => false;
  requests.length = 0;
  published.clear();
  publish("1.0.0", "10Gi");
});
afterAll(() => {
  jest.restoreAllMocks();
  server.close();
  rmSync(directory, { recursive: true });
});

describe.each([
  ["a repository", ofRepository],
  ["a registry", ofRegistry],
])("a chart of %s", (_, release) => {
  it("is downloaded again after one failure", async () => {
    answerWith(503, "", /./, 1);
    expect(await foundIn(release())).toEqual(exactly("data 10Gi"));
  });

  it("fails the preview after three failures", async () => {
    answerWith(500, "");

    expect((await foundIn(release())).failures).toEqual([
      expect.stringMatching(/^release 'notes': .*3 downloads of .* failed: HTTP status 500.*Fix: /),
    ]);
    expect(requests).toHaveLength(3);
  });

  it("comes from the cache until its version is published again", async () => {
    await foundIn(release());
    expect([await foundIn(release()), downloads()]).toEqual([exactly("data 10Gi"), 1]);

    publish("1.0.0", "500Gi");
    expect(await foundIn(release())).toEqual(exactly("data 500Gi"));
  });

  it("stays unchecked if the server demands a login", async () => {
    answerWith(401, "");
    const doubts = ["it is not rendered (its repository needs credentials)"];
    expect(await foundIn(release())).toEqual({ ...exactly(), doubts });
  });

  it("has the version that Helm selects for a range", async () => {
    for (const [version, size] of Object.entries({ "1.9.0": 19, "1.10.0": 20, "2.0.0-rc.1": 30 }))
      publish(version, `${size}Gi`);
    const claims = [];
    for (const range of ["", ">=1.0.0, !=1.10.0", ">0.0.0-0"])
      claims.push(...(await foundIn(release(range))).claims);

    expect(claims).toEqual(["data 20Gi", "data 19Gi", "data 30Gi"]);
    expect((await foundIn(release("^3"))).failures.join()).toContain("name or version");
  });
});

it("reads an index once for all charts of a repository", async () => {
  const versions = ["1.0.0", "1.1.0", "1.2.0"];
  for (const version of versions) publish(version, "10Gi");
  const { claims } = await foundIn(
    ...versions.map((version) => ofRepository(version, `a${version}`)),
  );

  expect(claims).toHaveLength(3);
  expect(requests.filter((url) => url === "/index.yaml")).toHaveLength(1);
});

it("treats the chart of a HelmRelease alike, and reads no index again for it", async () => {
  const metadata = { name: "notes", namespace: "default" };
  const sourceRef = { kind: "HelmRepository", name: "notes" };
  const flux = (version: string): readonly Subject[] => [
    {
      type: "kubernetes:source.toolkit.fluxcd.io/v1:HelmRepository",
      name: "notes",
      inputs: { metadata, spec: { url: `http://${host}` } },
    },
    {
      type: "kubernetes:helm.toolkit.fluxcd.io/v2:HelmRelease",
      name: "notes",
      inputs: { metadata, spec: { chart: { spec: { chart: "notes", version, sourceRef } } } },
    },
  ];

  expect((await foundIn(ofRepository(), ...flux("1.0.0"))).claims).toHaveLength(2);
  expect(requests).toEqual(["/index.yaml", "/notes-1.0.0.tgz"]);
  expect((await foundIn(...flux("2.0.0"))).failures).toEqual([
    expect.stringMatching(/^HelmRelease 'default\/notes': .*lacks the chart notes 2.0.0/),
  ]);
  answerWith(503, "");
  expect((await foundIn(...flux("1.0.0"))).failures).toEqual([
    expect.stringMatching(/^HelmRelease 'default\/notes': .*3 downloads of the index .* 503/),
  ]);
});

it("gets the token of a registry, and keeps it from the host of its blobs", async () => {
  const storage = createServer(({ url = "", headers }, response) => {
    sendContent(response, headers.authorization ? undefined : contentAt(url));
  });
  await once(storage.listen(0, "127.0.0.1"), "listening");
  const { port } = storage.address() as AddressInfo;
  fault = ({ url = "", headers }, response) => {
    const challenge = { "www-authenticate": `Bearer realm="http://${host}/token",service="a"` };
    if (url.startsWith("/token")) response.end('{"token":"anyone"}');
    else if (headers.authorization !== "Bearer anyone") response.writeHead(401, challenge).end();
    else if (!url.includes("/blobs/")) return false;
    else response.writeHead(307, { location: `http://127.0.0.1:${port}${url}` }).end();
    return true;
  };
  const found = await foundIn(ofRegistry()).finally(() => storage.close());

  expect(found).toEqual(exactly("data 10Gi"));
});

describe("the cache", () => {
  const page = gzipSync("<html>Maintenance</html>");

  it("gets no answer that Helm cannot load", async () => {
    answerWith(200, page, archiveRequest, 1);
    expect(await foundIn(ofRepository())).toEqual(exactly("data 10Gi"));
  });

  it("gets no archive that unpacks to more than Helm accepts", async () => {
    published.set("1.0.0", archiveOf({ ...chartFiles(""), large: Buffer.alloc(6 * 2 ** 20) }));

    expect((await foundIn(ofRepository())).failures.join()).toContain("larger than the maximum");
    expect([downloads(), readdirSync(path.dirname(cacheFolder()))]).toEqual([1, []]);
  });

  it("drops an entry that Helm cannot load, also without downloads", async () => {
    await foundIn(ofRepository());
    for (const name of readdirSync(cacheFolder()))
      writeFileSync(path.join(cacheFolder(), name), page);
    process.env[downloadsVariable] = "off";
    const doubts = [expect.stringContaining("it is not in the cache")];

    expect(await foundIn(ofRepository())).toEqual({ ...exactly(), doubts });
    expect(readdirSync(cacheFolder())).toEqual([]);
  });

  it("replaces a repository that is down only in an offline preview and in a repair", async () => {
    await foundIn(ofRepository());
    answerWith(503, "");
    expect((await foundIn(ofRepository())).failures).toHaveLength(1);

    process.env[offlinePreviewVariable] = "true";
    const doubts = [expect.stringContaining("cached chart is not compared")];
    expect(await foundIn(ofRepository())).toEqual({ ...exactly("data 10Gi"), doubts });

    process.env[upgradeVariable] = "{}";
    requests.length = 0;
    expect([await foundIn(ofRepository()), requests]).toEqual([exactly("data 10Gi"), []]);
  });
});

it("prints no token of a repository's URL", async () => {
  answerWith(500, "");
  const repositoryOpts = { repo: `http://${host}/quiet-path?token=quiet-query` };
  const found = await foundIn(releaseWith({ chart: "notes", repositoryOpts }));

  expect(found.failures).toHaveLength(1);
  expect(JSON.stringify(found)).not.toContain("quiet");
});

describe("a folder that lacks its dependencies", () => {
  const remote = (version: string): object => ({
    name: "notes",
    version,
    repository: `http://${host}`,
  });
  const wrapperOf = (dependencies: readonly object[], files: object = {}): string =>
    writeFolder(directory, { ...chartFiles("", { name: "wrapper", dependencies }), ...files });

  it("gets them with dependencyUpdate, and stays unchanged", async () => {
    const local = writeFolder(directory, chartFiles(claimText("db", "102Gi"), { name: "db" }));
    const file = { name: "db", version: "1.0.0", repository: `file://../${path.basename(local)}` };
    const chart = wrapperOf([file, { ...remote("1.x"), repository: `oci://${host}` }]);

    expect(await foundIn(releaseWith({ chart, dependencyUpdate: true }))).toEqual(
      exactly("data 10Gi", "db 102Gi"),
    );
    expect(readdirSync(chart)).toEqual(["Chart.yaml", "templates"]);
  });

  it("gets those of its lock file as a helm.v4.Chart, but not as a Release", async () => {
    publish("1.1.0", "11Gi");
    const lock = JSON.stringify({ dependencies: [remote("1.0.0")] });
    const chart = wrapperOf([remote("1.x")], { "Chart.lock": lock });
    const asChart = (inputs: object): readonly Subject[] =>
      componentWith(resourceType.chart, { chart, ...inputs });

    expect(await foundIn(...asChart({}))).toEqual(exactly("data 10Gi"));
    expect(await foundIn(...asChart({ dependencyUpdate: true }))).toEqual(exactly("data 11Gi"));
    expect((await foundIn(releaseWith({ chart }))).doubts.join()).toContain("missing in charts/");
  });

  it("gets none that HYBRID_CHART_DOWNLOADS forbids", async () => {
    process.env[downloadsVariable] = "off";
    const chart = wrapperOf([remote("1.0.0")]);
    const { doubts, failures } = await foundIn(releaseWith({ chart, dependencyUpdate: true }));

    expect([doubts.join(), failures, requests]).toEqual([expect.stringContaining('"off"'), [], []]);
  });
});
