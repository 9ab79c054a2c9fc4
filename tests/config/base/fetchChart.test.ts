import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { gzipSync } from "node:zlib";
import type { RunResult } from "../../../config/base/processes";
import { fetchChart } from "../../../config/base/render/fetchChart";
import type { RenderOptions } from "../../../config/base/render/renderer";

const directory = mkdtempSync(path.join(tmpdir(), "hybrid-test-"));
const source = { chart: "notes", repository: "http://127.0.0.1/charts", version: "1.0.0" };
const archive = gzipSync("a chart");

/** Like `helm pull`, which saves any answer. Without an answer, it times out. */
function helmWith(...answers: readonly Buffer[]): RenderOptions & { readonly run: jest.Mock } {
  const waiting = [...answers];
  const run = jest.fn((_program: string, args: readonly string[]) => {
    const answer = waiting.shift();
    const folder = args.find((arg) => arg.startsWith("--destination="))?.split("=")[1] ?? "";
    if (answer) writeFileSync(path.join(folder, "notes-1.0.0.tgz"), answer);
    const result = { code: answer ? 0 : 137, isTimedOut: !answer, stdout: "", stderr: "" };
    return Promise.resolve(result as RunResult);
  });
  return { directory, scratch: directory, timeoutSeconds: 15, silentHosts: new Map(), run };
}

beforeEach(() => {
  const HYBRID_CACHE = mkdtempSync(path.join(directory, "cache-"));
  jest.replaceProperty(process, "env", { HYBRID_CACHE });
});
afterAll(() => {
  jest.restoreAllMocks();
  rmSync(directory, { recursive: true });
});

it.each([
  ["the page of a proxy", Buffer.from("<html>")],
  ["a part of an archive", archive.subarray(0, -4)],
])("does not cache %s", async (_, answer) => {
  const helm = helmWith(answer, archive);

  await expect(fetchChart(source, helm)).rejects.toThrow("its download is no archive");
  expect(readFileSync(await fetchChart(source, helm))).toEqual(archive);
});

it("replaces a damaged entry of the cache", async () => {
  const helm = helmWith(archive, archive);
  await fetchChart(source, helm);
  const entry = await fetchChart(source, helm);
  writeFileSync(entry, "");
  await fetchChart(source, helm);

  expect(readFileSync(entry)).toEqual(archive);
});

it("waits only once for a host that does not answer", async () => {
  const helm = helmWith();
  for (const other of [{}, { chart: "second" }, { repository: "http://127.0.0.2" }])
    await expect(fetchChart({ ...source, ...other }, helm)).rejects.toThrow("within 15 s");

  expect(helm.run).toHaveBeenCalledTimes(2);
});
