import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { readPlan } from "../../cli/deploy/guard/readPlan";
import { repeatRequests, resolvingNames } from "../../cli/deploy/up/certificateRequests";
import { stopsDeployment } from "../../cli/deploy/up/checks";
import { guardPlan } from "../../cli/deploy/up/guard";
import { changedInputs, projectInputs } from "../../cli/deploy/up/inputs";
import { type UpResult, resultScreen } from "../../cli/deploy/up/result";
import type { CheckResult } from "../../cli/health/checks/runChecks";
import { statusThrough } from "../../cli/health/status/clusterStatus";
import { statusScreen } from "../../cli/health/status/screen";
import type { JsonObject } from "../../base/json";
import { parseSettings } from "../../platform/stackFile/stackSettings";
import { exampleText } from "../support/examples";
import { ago, conditions, StatusCluster } from "../support/statusCluster";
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
  const outputs = {
    nodes: [{ name: "vps-0", role: "controlplane", site: "vps", address: "192.0.2.1" }],
  };
  const screen = (stackFile: string, more: Partial<UpResult> = {}): string =>
    resultScreen({
      stack: "main",
      settings: parseSettings(stackFile),
      outputs,
      status: "the Kubernetes API does not respond",
      backup: { remote: "s3:state" },
      isFirst: true,
      resolving: [],
      changesZones: false,
      needsVaultSetup: false,
      ...more,
    });
  const www = "www.example.org";
  const certificate =
    (name: string, isIssued: boolean, more: JsonObject = {}) =>
    (api: StatusCluster) => {
      const ownerReferences = [{ controller: true, kind: "Gateway" }];
      const spec = { issuerRef: { kind: "ClusterIssuer" }, dnsNames: [name] };
      const ready = conditions("Ready", isIssued ? "True" : "False");
      api.set(
        "certificates",
        `gateway/${name}`,
        ready,
        { spec, metadata: { ownerReferences } },
        more,
      );
    };

  it("lists the records and the certificates of a new cluster, and no kubectl command", () => {
    const text = screen(
      exampleText("one-vps").replace("    email:", "    environment: staging\n$&"),
    );
    expect(text).toMatch(
      /1\. Create these DNS records:\n +www\.example\.org\. {2}A {2}192\.0\.2\.1\n/,
    );
    expect(text).toMatch(/2\. .*at once: hybrid up --stack main\n.*3\. .*staging/);
    expect(text).not.toContain("kubectl -");
  });

  it("lists the router's names until they resolve", () => {
    const stackFile = exampleText("home")
      .replace(/ {4}hostnames: .*\n/, "")
      .concat(
        "  hybrid:dns: { provider: { name: cloudflare, zones: [example.org] } }\n",
        "  hybrid:apps: [{ use: jellyfin, hostname: media.example.org, access: home }]\n",
      );
    expect(screen(stackFile)).toMatch(
      /1\. Create these names in your router:\n +media\.example\.org\. {2}A {2}10\.0\.3\.16\n(?![^]*staging)/,
    );
    expect(screen(stackFile, { resolving: ["media.example.org"] })).not.toContain("router");
  });

  it("has three lines once production certificates are issued, and all has a backup", async () => {
    const stackFile = exampleText("one-vps").concat(
      '  hybrid:backup: { bucket: backups, endpoint: "https://s3.example.net" }\n',
    );
    const status = await statusOf(stackFile, certificate(www, true));
    const resolving = await resolvingNames(parseSettings(stackFile), outputs, status.cluster);
    expect(screen(stackFile, { status, resolving, isFirst: false }).split("\n")).toEqual([
      expect.stringMatching(/^Cluster \S+: healthy$/),
      "The state is backed up in s3:state",
      expect.stringMatching(/^Nobody is told when/),
    ]);
    const own = { alerts: { ntfy: true } };
    const features = [{ key: "monitoring", title: "", own, plan: {} }];
    const settings = { ...parseSettings(stackFile), features };
    expect(screen(stackFile, { settings, status, resolving, isFirst: false })).not.toContain(
      "Nobody",
    );
    expect(screen(stackFile, { status: await statusOf(stackFile) })).toContain("Left to you");
  });

  it.each([true, false])(
    "names a missing bucket once in a later run, with a local state: %s",
    async (isLocal) => {
      const stackFile = exampleText("one-vps");
      const backup = { remote: "backups", isLocal };
      const text = screen(stackFile, { status: await statusOf(stackFile), backup, isFirst: false });
      expect(text.match(/hybrid:backup/g)).toHaveLength(1);
      expect(text).toMatch(/^(.+\n){3}\nLeft to you\n[^]*data without backups/);
      expect(text.includes("folder of this machine")).toBe(isLocal);
    },
  );

  const issuing = (status: string, seconds: number, message = ""): JsonObject => ({
    status: {
      conditions: [{ type: "Issuing", status, lastTransitionTime: ago(seconds), message }],
      ...(status === "False" && { lastFailureTime: ago(seconds) }),
    },
  });

  it.each<[string, string, JsonObject, boolean]>([
    ["a failed request", "192.0.2.1", issuing("False", 5), true],
    ["an old request", "192.0.2.1", issuing("True", 900), true],
    ["a new request of an old Certificate", "192.0.2.1", issuing("True", 9), false],
    [
      "a limit",
      "192.0.2.1",
      issuing("False", 5, "429 urn:ietf:params:acme:error:rateLimited"),
      false,
    ],
    ["a name that leads elsewhere", "192.0.2.9", issuing("False", 5), false],
    [
      "a Certificate that nothing creates again",
      "192.0.2.1",
      { ...issuing("False", 5), metadata: { ownerReferences: null } },
      false,
    ],
  ])("with %s at %s, repeats the request: case %#", async (_, address, more, isRepeated) => {
    const stackFile = exampleText("one-vps");
    const { cluster } = await statusOf(stackFile, certificate(www, false, more));
    const resolve = () => Promise.resolve([address]);
    const resolving = await resolvingNames(parseSettings(stackFile), outputs, cluster, resolve);
    const remove = jest.fn(() => Promise.resolve());
    await repeatRequests({ remove }, cluster, resolving);
    expect(remove.mock.calls).toEqual(
      isRepeated ? [[`/apis/cert-manager.io/v1/namespaces/gateway/certificates/${www}`]] : [],
    );
  });

  it("starts with the screen of 'hybrid status', or with the reason why there is none", async () => {
    const stackFile = exampleText("one-vps");
    const status = await statusOf(stackFile, (api) => {
      api.set("nodes", "vps-0", conditions("Ready", "Unknown"));
    });
    expect(statusScreen(status.report)).toContain("vps-0  DOWN");
    expect(screen(stackFile, { status })).toContain(statusScreen(status.report));
    expect(screen(stackFile, { status, isFirst: false })).toContain("vps-0: it does not respond");
    expect(screen(stackFile)).toContain(": unknown\n  the Kubernetes API does not respond");
  });
});
