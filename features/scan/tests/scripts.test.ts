import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { run } from "../../../config/base/processes";
import { nucleiFlags } from "../job";
import { scanSchema } from "../schema";
import { prepareScript, scanScript } from "../scripts";

/* The scripts run with a stand-in for Nuclei, which sends no request. Its messages are those of Nuclei 3.10.0. */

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
echo "$@" >arguments
echo "$LOG" >&2
while [ "$1" != -output ]; do shift; done
printf %s "$FINDINGS" | tee "$2"
exit "$CODE"
`;
  /** Prints what BusyBox prints. A URL that matches `DENIED` gets 403, others a redirect to such a URL. */
  const wget = `#!/bin/sh
for url; do :; done
exec >&2
case $url in $DENIED) ;; *) echo "  HTTP/1.1 302 Found" ;; esac
echo "  HTTP/1.1 403 Forbidden"
echo "wget: server returned error: HTTP/1.1 403 Forbidden"
exit 1
`;
  const scan = (LOG: string, FINDINGS = "", CODE = "0", DENIED = "https://shop.test/") => {
    writeFileSync(at("nuclei"), standIn, { mode: 0o755 });
    writeFileSync(at("wget"), wget, { mode: 0o755 });
    const variables = { SCHEME: "https", PORT: "443", NUCLEI_CONFIG_DIR: at("config") };
    const flags = nucleiFlags(scanSchema.parse({ severity: "high", ignore: ["a", "b"] }));
    return runScript(scanScript, { ...variables, LOG, FINDINGS, CODE, DENIED }, flags);
  };
  const skipped = (host: string): string =>
    `${loaded}\n[INF] Skipped ${host} from target list as found unresponsive 30 times`;

  it("passes without findings, and gives Nuclei its targets and flags", async () => {
    const { code, output } = await scan(skipped("shop.test:8080"));
    expect([code, output]).toEqual([0, expect.stringContaining("no findings")]);
    expect(read("urls")).toBe("https://shop.test\nhttps://wiki.test\n");
    expect(read("arguments")).toMatch(/^-list urls .* -severity=high,critical -exclude-id=a,b /);
  });

  it("fails with a finding, and prints it without what was extracted", async () => {
    const { code, output } = await scan(loaded, `${finding}\n`);
    expect([code, output]).toEqual([1, expect.stringContaining("https://shop.test/.git/config\n")]);
    expect(output).not.toContain("a-password");
  });

  it.each([
    ["no template was loaded", "[INF] Scan completed in 1ms. No results found.", "0"],
    ["no template was loaded", "[FTL] Could not run nuclei: no templates provided for scan", "1"],
    ["Nuclei ended with code 137", loaded, "137"],
    ["wiki.test does not answer", skipped("wiki.test:443"), "0"],
  ])("fails if %s", async (reason, log, exitCode) => {
    const { code, output } = await scan(log, "", exitCode);
    expect([code, output]).toEqual([1, expect.stringContaining(`scan failed: ${reason}`)]);
  });

  it("fails if the Gateway denies each target", async () => {
    const { code, output } = await scan(loaded, "", "0", "*");
    expect([code, output]).toEqual([1, "scan failed: each host name answers 403\n"]);
  });

  it("starts no Nuclei without targets", async () => {
    writeFileSync(at("targets"), "");
    expect([(await scan(loaded)).code, existsSync(at("arguments"))]).toEqual([0, false]);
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
