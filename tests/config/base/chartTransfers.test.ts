import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import { withoutUrlCredentials } from "../../../base/render/credentials";
import { RenderFailure } from "../../../base/render/errors";
import { runRenderer } from "../../../base/render/renderer";
import { findInIndex } from "../../../base/render/repositoryIndex";
import { Transfers } from "../../../base/render/transfers";
import { run } from "../../../base/processes";

/* Downloads of charts as far as they need no Helm. `lab/tests/chartDownloads.test.ts` has the rest. */

let answer: RequestListener;
let requests = 0;
let origin = "";
const server = createServer((request, response) => {
  requests += 1;
  answer(request, response);
});
const options = { directory: tmpdir(), scratch: tmpdir(), timeoutSeconds: 1 };
const impatient = (): Transfers => new Transfers({ silentSeconds: 2, pauseSeconds: [0] });

function download(transfers = impatient()): Promise<string> {
  const url = new URL(origin);
  return transfers.retried("the index", url, async () => (await transfers.get(url)).toString());
}

beforeAll(async () => {
  await once(server.listen(0, "127.0.0.1"), "listening");
  origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
beforeEach(() => {
  requests = 0;
});
afterAll(() => {
  server.closeAllConnections();
  server.close();
});

describe("the limit of time of a download", () => {
  it("fails a silent host, which then gets no further request", async () => {
    answer = () => undefined;
    const transfers = impatient();

    await expect(download(transfers)).rejects.toThrow(/^2 downloads .* failed: no data for 2 s/);
    await expect(download(transfers)).rejects.toThrow(RenderFailure);
    expect(requests).toBe(2);
  });

  it("does not end a slow transfer", async () => {
    answer = (_request, response) => {
      for (const [index, part] of ["a", "b", "c", "d", "e"].entries())
        void sleep(600 * index).then(() => response.write(part));
      void sleep(2_700).then(() => response.end());
    };

    expect([await download(), requests]).toEqual(["abcde", 1]);
  });

  it("does not count the work of this process", async () => {
    answer = (_request, response) => {
      response.end("a");
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2_500);
    };

    expect([await download(), requests]).toEqual(["a", 1]);
  });
});

it("follows no redirect to a host that HYBRID_CHART_DOWNLOADS forbids", async () => {
  answer = (_request, response) =>
    response.writeHead(302, { location: origin.replace("127.0.0.1", "localhost") }).end();

  await expect(download()).rejects.toThrow('HYBRID_CHART_DOWNLOADS is "local"');
  expect(requests).toBe(1);
});

describe("an index", () => {
  const entry = { name: "notes", version: "1.10", digest: "ab", urls: ["../notes.tgz"] };
  const lines = "version: 1.10\n    digest: ab\n    urls:\n    - ../notes.tgz\n";
  const other = "  notes-old:\n  - version: 1.10\n    urls: &urls [../notes.tgz]\n";

  it.each([
    ["as Helm writes it", `entries:\n${other}  notes:\n  - ${lines}  other:\n  - {broken\n`],
    ["with CRLF", `entries:\n  notes:\n  - ${lines}generated: x\n`.replaceAll("\n", "\r\n")],
    ["with an alias", `entries:\n${other}  notes:\n  - {version: 1.10, digest: ab, urls: *urls}`],
    ["with another indentation", `entries:\n    notes:\n      - ${JSON.stringify(entry)}\n`],
    ["in JSON", JSON.stringify({ entries: { notes: [entry] } })],
  ])("is read %s", async (_, index) => {
    answer = (_request, response) =>
      response.writeHead(200, { "content-encoding": "gzip" }).end(gzipSync(index));
    const source = { chart: "notes", version: "1.10", repository: `${origin}/a/b?key=1` };
    const { url, digest } = await findInIndex(source, impatient(), options);

    expect([url.href, digest]).toEqual([`${origin}/a/notes.tgz?key=1`, "ab"]);
  });
});

it.each([
  ["does not end", "exec sleep 30", "has not ended within 1 s"],
  ["is killed", "kill -9 $$", "was ended by the signal 9"],
])("a renderer that %s is a failure", async (_, script, problem) => {
  const runScript: typeof run = (_program, _args, runOptions) =>
    run("sh", ["-c", script], runOptions);
  const rendering = runRenderer("helm", [], { ...options, run: runScript });

  await expect(rendering).rejects.toThrow(RenderFailure);
  await expect(rendering).rejects.toThrow(problem);
});

it.each([
  [
    'Get "https://a.example/index.yaml?token=quiet": EOF',
    'Get "https://a.example/index.yaml": EOF',
  ],
  ["fetch https://me:qu@/iet@a.example/ : 503", "fetch https://a.example/ : 503"],
  ["at https://a.example/quiet/b/c-1.0.0.tgz: 404", "at https://a.example/…/c-1.0.0.tgz: 404"],
  ["oci://a.example:5000/quiet.", "oci://a.example:5000/…."],
  ["http://a.example?quiet", "http://a.example"],
])("a message keeps only the host and the file of a URL: %s", (message, shown) => {
  expect(withoutUrlCredentials(message)).toBe(shown);
});
