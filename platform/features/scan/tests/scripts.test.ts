import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { run } from "../../../../base/processes";
import { nucleiFlags } from "../job";
import { scanSchema } from "../schema";
import { prepareScript, scanScript } from "../scripts";

/* The scripts run with a stand-in for Nuclei, which sends no request. The drill `scan` runs the real one. */

let home = "";
const at = (...names: readonly string[]): string => path.join(home, ...names);
const read = (...names: readonly string[]): string => readFileSync(at(...names), "utf8");

beforeEach(() => {
  home = mkdtempSync(path.join(tmpdir(), "scan-"));
  writeFileSync(at("targets"), "shop.test\nwiki.test\n");
});
afterEach(() => {
  rmSync(home, { recursive: true });
});

async function runScript(script: string, variables: object, args: readonly string[] = []) {
  const PATH = `${home}:${process.env["PATH"] ?? ""}`;
  const env = { PATH, HOME: home, TARGETS: at("targets"), ...variables };
  const { code, stdout, stderr } = await run("sh", ["-c", script, "scan", ...args], {
    cwd: home,
    env,
  });
  return { code, output: stdout + stderr };
}

describe("the scan", () => {
  const loaded = "[INF] Templates loaded for current scan: 7000";
  const finding = '[git-config] [http] [medium] https://shop.test/.git/config ["a-password"]';
  const standIn = `#!/bin/sh
arguments=$*
while [ "$1" != -output ]; do shift; done
if [ "$2" = answers ]; then
  echo '[answer] [http] [info] https://shop.test/ ["200 true"]' >answers
  [ -z "$WIKI" ] || echo "[answer] [http] [info] https://wiki.test/ [\\"$WIKI\\"]" >>answers
  exit
fi
echo "$arguments" $(cat urls) >arguments
echo "$LOG" >&2
printf %s "$FINDINGS" | tee "$2"
exit "$CODE"
`;
  /** `WIKI` is the status of the second target, and whether a pod has sent it. */
  const scan = (given: Partial<Record<"LOG" | "FINDINGS" | "CODE" | "WIKI", string>> = {}) => {
    writeFileSync(at("nuclei"), standIn, { mode: 0o755 });
    const variables = { SCHEME: "https", PORT: "443", NUCLEI_CONFIG_DIR: at("config") };
    const flags = nucleiFlags(scanSchema.parse({ severity: "high", ignore: ["a", "b"] }));
    const healthy = { LOG: loaded, CODE: "0", WIKI: "200 true" };
    return runScript(scanScript, { ...variables, ...healthy, ...given }, flags);
  };
  const skipped = (host: string): string =>
    `${loaded}\n[INF] Skipped ${host} from target list as found unresponsive 30 times`;

  it("passes without findings, and gives Nuclei its targets and flags", async () => {
    const { code, output } = await scan({ LOG: skipped("shop.test:8080") });
    expect([code, output]).toEqual([0, expect.stringContaining("no findings")]);
    expect(read("arguments")).toMatch(/ -no-interactsh -disable-update-check -auth=false /);
    expect(read("arguments")).toMatch(
      / -severity=high,critical -exclude-id=a,b .* https:..shop.test https:..wiki.test$/m,
    );
  });

  it("fails with a finding, and prints it without what was extracted", async () => {
    const { code, output } = await scan({ FINDINGS: `${finding}\n` });
    expect([code, output]).toEqual([1, expect.stringContaining("https://shop.test/.git/config\n")]);
    expect(output).not.toContain("a-password");
  });

  it.each(["302 false", "401 true", "403 true", "404 true", "500 true"])(
    "scans a target that answers %s",
    async (WIKI) => {
      expect((await scan({ WIKI })).code).toBe(0);
    },
  );

  it.each([
    ["no template was loaded", { LOG: "[INF] Scan completed in 1ms. No results found." }],
    ["Nuclei ended with code 137", { CODE: "137" }],
    ["wiki.test does not answer", { LOG: skipped("wiki.test:443") }],
    ["wiki.test does not answer", { WIKI: "" }],
    ["wiki.test does not answer, got status 503", { WIKI: "503 false" }],
    ["wiki.test does not answer, got status 502", { WIKI: "502 true" }],
    ["the Gateway itself answers 403 for wiki.test", { WIKI: "403 false" }],
    ["the Gateway itself answers 404 for wiki.test", { WIKI: "404 false" }],
  ])("fails with '%s'", async (reason, given) => {
    const { code, output } = await scan(given);
    expect([code, output.match(/^scan failed: .*/gm)]).toEqual([1, [`scan failed: ${reason}`]]);
  });

  it("starts no Nuclei without targets", async () => {
    writeFileSync(at("targets"), "");
    expect([(await scan()).code, existsSync(at("answers"))]).toEqual([0, false]);
  });
});

describe("the preparation", () => {
  const server = createServer((request, response) => {
    if (request.url === "/v1") response.end(readFileSync(at("release.tar.gz")));
    else response.writeHead(404).end();
  });
  beforeAll(() => new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve)));
  afterAll(() => new Promise((resolve) => server.close(resolve)));
  const prepare = (release: string) => {
    // Not every machine has the wget of the image.
    const wget = '#!/bin/sh\nexec curl -fsS --noproxy "*" -o "$5" "$6"\n';
    writeFileSync(at("wget"), wget, { mode: 0o755 });
    const TEMPLATES_URL = `http://127.0.0.1:${(server.address() as AddressInfo).port}/${release}`;
    return runScript(prepareScript, { TEMPLATES_URL, GATEWAY: "127.0.0.7" });
  };

  it("unpacks the templates, and leads each target to the Gateway", async () => {
    mkdirSync(at("release-1", "http"), { recursive: true });
    writeFileSync(at("release-1", "http", "one.yaml"), "id: one\n");
    await run("tar", ["-czf", "release.tar.gz", "release-1"], { cwd: home });
    expect((await prepare("v1")).code).toBe(0);
    expect(read("nuclei-templates", "http", "one.yaml")).toBe("id: one\n");
    expect(read("hosts")).toBe("127.0.0.1 localhost\n127.0.0.7 shop.test\n127.0.0.7 wiki.test\n");
  });

  it("fails for a release that does not exist", async () => {
    const { code, output } = await prepare("v2");
    expect([code, output]).toEqual([1, expect.stringContaining("hybrid:scan.templates")]);
  });
});
