import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { readPlan } from "../../cli/deploy/guard/readPlan";
import { stopsDeployment } from "../../cli/deploy/up/checks";
import { guardPlan } from "../../cli/deploy/up/guard";
import { changedInputs, projectInputs } from "../../cli/deploy/up/inputs";
import { type UpResult, resultScreen } from "../../cli/deploy/up/result";
import type { CheckResult } from "../../cli/health/checks/runChecks";
import { statusThrough } from "../../cli/health/status/clusterStatus";
import { statusScreen } from "../../cli/health/status/screen";
import { parseSettings } from "../../config/stackSettings";
import { exampleText } from "../support/examples";
import { conditions, StatusCluster } from "../support/statusCluster";
import { planText } from "./planGuard/plans";

/* `make drill NAME=first-cluster` runs the whole command. */

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), "hybrid-up-test-"));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

function write(name: string, text: string): void {
  mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
  writeFileSync(path.join(directory, name), text);
}

describe("the doctor's checks", () => {
  it.each<[string, CheckResult["outcome"], boolean]>([
    ["hetzner", "problem", true],
    ["proxmox", "unknown", true],
    ["lock", "problem", true],
    ["lock", "unknown", false],
    ["nodes", "problem", false],
    ["copies", "problem", false],
  ])("%s with the outcome %s stops a deployment: %s", (check, outcome, stops) => {
    expect(stopsDeployment({ check, outcome, subject: "", seen: "" })).toBe(stops);
  });
});

describe("the plan guard", () => {
  const today = "2027-01-01T00:00:00Z";
  const plan = readPlan(
    planText([{ type: "hcloud:index/volume:Volume", name: "data", action: "delete" }]),
  );

  it("refuses a lost volume, and accepts it with the entry that it prints", () => {
    const { isRefused, text } = guardPlan(directory, plan, today);
    expect(isRefused).toBe(true);
    const entry = text.slice(text.indexOf("  - resource"));
    write("plan-guard.yaml", entry.replace('""', "nobody needs the data"));
    expect(guardPlan(directory, plan, today)).toMatchObject({
      isRefused: false,
      text: expect.stringContaining("volume, overridden until 2027-01-01: data") as string,
    });
    expect(guardPlan(directory, plan, "2027-01-02T00:00:00Z").text).toContain("expired after");
  });

  it("names a faulty file of overrides", () => {
    write("plan-guard.yaml", "- rule: volume\n");
    expect(() => guardPlan(directory, plan, today)).toThrow(/^plan-guard\.yaml: 3 problems/);
  });
});

it("notices changes of the program's inputs, and no other file", () => {
  const acme = "    acme: { directory: 'https://ca.test/', caFile: root.crt }\n";
  write("Pulumi.main.yaml", exampleText("one-vps").replace("    email:", `${acme}$&`));
  write("root.crt", "one");
  const before = projectInputs(directory, "main");
  const inputs = ["custom/page.html", "index.ts", "package-lock.json", "root.crt"];
  const others = ["up.log", "kubeconfig", ".tools/a.yaml", "dist/a.yaml", "node_modules/a.js"];
  for (const name of [...inputs, ...others]) write(name, "two");
  expect(changedInputs(before, projectInputs(directory, "main")).toSorted()).toEqual(inputs);
});

describe("the result", () => {
  const statusOf = (stackFile: string, change?: (api: StatusCluster) => void) => {
    const settings = parseSettings(stackFile);
    const api = new StatusCluster(settings);
    change?.(api);
    return statusThrough(api, { stack: "main", settings, isDeployed: true });
  };
  const screen = (stackFile: string, more: Partial<UpResult> = {}): string =>
    resultScreen({
      directory,
      stack: "main",
      settings: parseSettings(stackFile),
      outputs: {
        nodes: [{ name: "vps-0", role: "controlplane", site: "vps", address: "192.0.2.1" }],
      },
      status: "the Kubernetes API does not respond",
      backup: { remote: "s3:state" },
      findings: [],
      ...more,
    });

  it("lists the records, the certificates and the keys of a new cluster", () => {
    write("keys/main.passphrase", "");
    const text = screen(exampleText("one-vps"));
    expect(text).toMatch(
      /1\. Create these DNS records:\n +www\.example\.org\. {2}A {2}192\.0\.2\.1\n/,
    );
    expect(text).toMatch(
      /2\. .*cert-manager[^]*3\. .*staging[^]*4\. Copy keys\/main\.passphrase to/,
    );
  });

  it("lists the router's names and the staging certificate of a cluster without public names", () => {
    const stackFile = exampleText("home")
      .replace(/ {4}hostnames: .*\n/, "")
      .concat(
        "  hybrid:dns: { provider: { name: cloudflare, zones: [example.org] } }\n",
        "  hybrid:apps: [{ use: jellyfin, hostname: media.example.org, access: home }]\n",
      );
    expect(screen(stackFile)).toMatch(
      /1\. Create these names in your router:\n +media\.example\.org\. {2}A {2}10\.0\.3\.16\n[^]*2\. .*staging/,
    );
  });

  it("leaves nothing to the owner once production certificates are issued", async () => {
    const stackFile = exampleText("one-vps").replace(
      "    email:",
      "    environment: production\n$&",
    );
    const status = await statusOf(stackFile, (api) => {
      const spec = { issuerRef: { kind: "ClusterIssuer" } };
      api.set("certificates", "gateway/www", conditions("Ready", "True"), { spec });
    });
    expect(screen(stackFile, { status })).not.toContain("Left to you");
    expect(screen(stackFile, { status: await statusOf(stackFile) })).toContain("Left to you");
  });

  it("starts with the screen of 'hybrid status', or with the reason why there is none", async () => {
    const stackFile = exampleText("one-vps");
    const status = await statusOf(stackFile, (api) => {
      api.set("nodes", "vps-0", conditions("Ready", "Unknown"));
    });
    expect(statusScreen(status.report)).toContain("vps-0  DOWN");
    expect(screen(stackFile, { status })).toContain(statusScreen(status.report));
    expect(screen(stackFile)).toContain(": unknown\n  the Kubernetes API does not respond");
  });
});
