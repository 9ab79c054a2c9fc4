import { appendFileSync, writeFileSync } from "node:fs";
import { skippable } from "../../cli/deploy/up/skippableChecks";
import type { RunOptions } from "../../base/processes";
import { factsVariable, type RunFact } from "../../config/run/runFacts";
import type { StateResource } from "../../base/pulumi/state";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { migratesVariable } from "../../migrations/steps";
import { exampleText } from "../support/examples";
import { closeFakes, FakeCluster, fakeProject } from "../support/fakeCluster";
import { stateText } from "../support/fakePulumi";
import { type CommandResult, runHybrid } from "../support/runHybrid";
import { StoredObjects } from "./backups/storedObjects";
import { planText } from "./planGuard/plans";

/* `hybrid up` with answers in place of the engine. The drill `life` runs it with the real one. */

interface Engine {
  readonly warnings?: readonly string[];
  readonly cost?: string;
  readonly facts?: readonly RunFact[];
  /** With it, the preview fails. */
  readonly ownError?: string;
  /** The state after the preview has another resource. */
  readonly changesState?: true;
  readonly answer?: string;
  /** With it, the plan has no change. */
  readonly resources?: readonly StateResource[];
  /** With it, the plan has a change. */
  readonly state?: readonly StateResource[];
  /** Further lines of the stack file. With them, the bucket is checked. */
  readonly sections?: string;
}

let s3 = new StoredObjects();

const deployed = [{ urn: "secrets", type: resourceType.machineSecrets }];
const secrets = Object.fromEntries(
  [
    "proxmoxApiToken",
    "sealingCertificate",
    "sealingPrivateKey",
    "backupAccessKeyId",
    "backupSecretKey",
  ].map((key) => [`hybrid:${key}`, { value: "set-by-the-owner", secret: true }]),
);
const added = { type: "kubernetes:core/v1:ConfigMap", name: "new", action: "create" } as const;

function preview(args: readonly string[], { env, stdio }: RunOptions, engine: Engine): void {
  const fileOf = (option: string): string => args[args.indexOf(option) + 1] ?? "";
  const lines = (values: readonly object[]): string =>
    values.map((value) => `${JSON.stringify(value)}\n`).join("");
  const diagnostics = (engine.warnings ?? []).map((message) => ({ severity: "warning", message }));
  const cost = {
    policyPackName: "hybrid-cluster",
    policyName: "monthly-cost-is-shown",
    message: `Cost.\n${engine.cost ?? ""}`,
  };
  const events = [
    { resourcePreEvent: { metadata: { op: "create", type: added.type, urn: "a::b::c::new" } } },
    { policyEvent: cost },
    ...diagnostics.map((diagnosticEvent) => ({ diagnosticEvent })),
  ];
  writeFileSync(fileOf("--event-log"), lines(events));
  writeFileSync(fileOf("--save-plan"), "{}");
  writeFileSync(
    stdio?.[1] as number,
    planText([{ ...added, action: engine.resources ? "same" : "create" }], { diagnostics }),
  );
  const facts = env?.[factsVariable];
  if (facts !== undefined) appendFileSync(facts, lines(engine.facts ?? []));
}

async function up(
  engine: Engine,
  env: NodeJS.ProcessEnv = {},
  ...more: string[]
): Promise<CommandResult> {
  const stackFile = exampleText("one-vm")
    .replace("192.168.1.2:8006", "127.0.0.1:1")
    .replace("ops@example.org", "ops@up.test")
    .replace(
      /^config:\n/m,
      `config:\n  hybrid:apps: [{ use: gitea, hostname: git.example.org }]\n${engine.sections ?? ""}`,
    );
  const directory = fakeProject({ "Pulumi.main.yaml": stackFile });
  let { resources = engine.state ?? deployed } = engine;
  const pulumi = (args: readonly string[], options: RunOptions) => {
    if (args[0] === "config") return { stdout: JSON.stringify(secrets) };
    if (args[0] === "whoami") return { stdout: '{"url": "https://api.pulumi.com"}' };
    if (args[1] === "ls") return { stdout: "[]" };
    if (args[0] === "up")
      return {
        code: 255,
        stderr: `error: the update has started, with the migration ${options.env?.[migratesVariable]}`,
      };
    if (args[0] !== "preview") return { stdout: stateText(resources) };
    preview(args, options, engine);
    if (engine.changesState) resources = [...deployed, ...deployed];
    return engine.ownError === undefined ? {} : { code: 255, stderr: engine.ownError };
  };
  const skipped = skippable.filter((check) => check !== "bucket" || !engine.sections);
  const words = ["up", ...skipped.flatMap((check) => ["--skip-check", check]), ...more];
  const input = `${engine.answer ?? "no"}\n`;
  return runHybrid(words, { directory, input, env, programs: { pulumi, rclone: s3.rclone } });
}

afterEach(closeFakes);

const started = ({ calls }: CommandResult, command: string): readonly string[] =>
  calls.filter((call) => call.startsWith(`pulumi ${command} `));

it("asks with the price of the pack, whatever the words of its report", async () => {
  const result = await up({ cost: "Each month: twelve euros", facts: [{ monthlyEuros: 12.5 }] });
  expect(result.stdout).toContain("Deploy this to the stack main, for 12.50 EUR a month? [yes/no]");
  expect(result.stderr).toContain("not confirmed: nothing was deployed");
  expect(result.code).toBe(1);
  expect(started(result, "up")).toEqual([]);
});

// `runHybrid` exports PULUMI_SKIP_CHECKPOINTS, and its machine starts only a preview with it.
it("deploys with checkpoints after a preview without them", async () => {
  const result = await up({ answer: "yes" });
  expect(started(result, "preview")).toHaveLength(1);
  expect(result.output).toContain("error: the update has started");
});

it("exports the state once before its question, also for an application that depends on it", async () => {
  const result = await up({});
  expect(result.stdout).toContain("Deploy this to the stack main? [yes/no]");
  expect(started(result, "stack")).toEqual([expect.stringMatching(/export .*--show-secrets/)]);
  // The result screen names the missing bucket.
  expect(result.stdout).not.toMatch(/warning: (copies|app-backups)/);
});

it("announces a migration of the state, and runs it between a yes and the deployment", async () => {
  const type = "kubernetes:core/v1:Namespace";
  const state = [
    ...deployed,
    { urn: `urn:pulumi:main::hybrid::${resourceType.app}$${type}::a`, type },
  ];
  const changing = ({ calls }: CommandResult): readonly string[] =>
    calls.flatMap((call) => /^pulumi (stack import|up) /.exec(call)?.[1] ?? []);
  const declined = await up({ state });
  expect(declined.stdout).toMatch(/The state is first migrated, to keep.*\[yes\/no\]/s);
  expect(changing(declined)).toEqual([]);
  expect(changing(await up({ state, answer: "yes" }))).toEqual(["stack import", "up"]);
});

it("starts no Pulumi for the migration of a current state, and spares the program its export", async () => {
  const { calls, stderr, stdout } = await up({ answer: "yes" });
  const untilUp = calls.slice(
    0,
    calls.findIndex((call) => call.startsWith("pulumi up ")),
  );
  // Before the question, and to compare after it.
  expect(untilUp.filter((call) => call.startsWith("pulumi stack "))).toHaveLength(2);
  expect(stdout + stderr).toContain("the update has started, with the migration true");
});

it("skips the check of the guests' IDs together with that of Proxmox", async () => {
  const { output } = await up({});
  expect(output).toContain("Deploy this to the stack main?");
  expect(output).not.toContain("guest-id");
});

it("refreshes the VM that the program reports as moved, whatever the words of its warning", async () => {
  const result = await up({ warnings: ["home-0 is elsewhere"], facts: [{ movedVm: "home-0" }] });
  expect(started(result, "refresh")).toEqual([expect.stringMatching(/ \*\*:VmLegacy::home-0$/)]);
  expect(started(result, "preview")).toHaveLength(2);
});

it("refreshes no VM for a message that only quotes the command", async () => {
  const warnings = ["see pulumi refresh --stack main --yes --target '**:VmLegacy::home-0'"];
  const result = await up({ warnings });
  expect(result.stdout).toContain("[yes/no]");
  expect(started(result, "refresh")).toEqual([]);
});

it("shows the engine's own error, also if a warning has the word of a rejection", async () => {
  const result = await up({ warnings: ["status REJECTED"], ownError: "error: no such plugin" });
  expect(result.stdout).toContain("error: no such plugin");
  expect(result.stderr).toContain("The preview failed");
});

it("reads the state afresh after the answer, and deploys nothing if it has changed", async () => {
  const result = await up({ changesState: true, answer: "yes" });
  expect(result.stderr).toContain("the state: changed during this run");
  expect(started(result, "up")).toEqual([]);
});

it("without a change, reads its own cluster although $KUBECONFIG is of another one", async () => {
  const own = await FakeCluster.start({ controlPlanes: ["home-0"] });
  const other = await FakeCluster.start({ stack: "other", controlPlanes: ["home-0"] });
  const KUBECONFIG = `${fakeProject({ kubeconfig: other.kubeconfig })}/kubeconfig`;
  const provider = "urn:pulumi:main::hybrid::a$pulumi:providers:kubernetes::one-vm::1";
  const object = { urn: "object", type: added.type, provider };
  const result = await up({ resources: [...own.resources, object] }, { KUBECONFIG });
  expect(result.stdout).toContain("main: no changes");
  expect(result.stdout).not.toMatch(/Cluster one-vm: unknown|cannot look for/);
  expect(own.requests).toEqual(expect.arrayContaining(["GET /api/v1", "GET /api/v1/nodes"]));
  expect([own.changes, other.requests]).toEqual([[], []]);
  expect(result.calls.filter((call) => call.includes(" export "))).toHaveLength(1);
});

describe("for a new cluster", () => {
  const question = "Deploy this to the stack main";
  const hoursAgo = (hours: number): Date => new Date(Date.now() - hours * 3_600_000);
  const seed = {
    urn: `urn:pulumi:main::hybrid::${resourceType.persistentAuth}$random:index/randomBytes:RandomBytes::auth-seed`,
    type: "random:index/randomBytes:RandomBytes",
    outputs: { base64: "c2VlZA==" },
  };
  const destroyed = [...deployed, seed];
  const bootstrap = { urn: "bootstrap", type: "talos:machine/bootstrap:Bootstrap" };
  const vm = { urn: "vm", type: resourceType.homeVm };
  const unfinished = [...destroyed, vm, { ...bootstrap, created: hoursAgo(2).toISOString() }];
  const snapshot = "main/volumes/_repositories/git/snapshots/1";
  const bucket = (setting: string, prefix = "main"): string =>
    `  hybrid:${setting}: { bucket: backups, endpoint: "http://127.0.0.1:1", prefix: ${prefix} }\n`;
  /** The answer to the question is no, and the plan creates an object. */
  const upOn = (state: readonly StateResource[], sections = bucket("backup"), ...more: string[]) =>
    up({ state, sections }, {}, ...more);

  beforeEach(() => {
    s3 = new StoredObjects();
  });

  it.each([
    ["backup", snapshot],
    ["appBackups", "main/git/snapshots/1"],
  ])(
    "stops at the backups in hybrid:%s, and goes on with the printed prefix",
    async (setting, key) => {
      s3.objects[key] = hoursAgo(3);
      const result = await upOn(destroyed, bucket(setting));
      expect(result.stderr).toMatch(/git +3 h ago[^]*Fix: .*, hybrid restore --stack main\n/);
      expect([result.code, started(result, "preview")]).toEqual([1, []]);
      const command = `pulumi config set --stack main --path hybrid:${setting}.prefix (.*)`;
      const [, prefix] = new RegExp(command).exec(result.stderr) ?? [];
      expect((await upOn(destroyed, bucket(setting, prefix))).stdout).toContain(question);
    },
  );

  it.each([
    ["without the keys", [], "in an empty folder, with the sheet"],
    ["with machines", unfinished, "hybrid destroy --stack main && hybrid restore --stack main"],
  ])("offers the restore that works in a state %s", async (_, state, fix) => {
    s3.objects["main/vault/2026-11-21T02-47-00Z.snap"] = hoursAgo(3);
    expect((await upOn(state)).stderr).toContain(fix);
  });

  it.each([
    ["backups of the state", destroyed, "main/state/hybrid/main/1.age", 3],
    ["its own backups after a failure", unfinished, snapshot, 1],
    ["a state that 'hybrid recover' has rebuilt", [...destroyed, bootstrap], snapshot, 3],
  ])("does not stop at %s", async (_, state, key, hours) => {
    s3.objects[key] = hoursAgo(hours);
    expect((await upOn(state)).stdout).toContain(question);
  });

  it("does not take an unreadable bucket for an empty one, unless the owner says so", async () => {
    s3.isReadable = false;
    const { stderr } = await upOn(destroyed, bucket("appBackups"));
    expect(stderr).toMatch(/hybrid:appBackups: .*cannot be listed[^]*--skip-check bucket/);
    const skipped = await upOn(destroyed, bucket("appBackups"), "--skip-check", "bucket");
    expect(skipped.stdout).toContain(question);
  });

  it("lists no snapshots for a complete cluster", async () => {
    s3.objects[snapshot] = hoursAgo(3);
    const gateway = { urn: "gateway", type: "kubernetes:gateway.networking.k8s.io/v1:Gateway" };
    const { stdout, calls } = await upOn([...unfinished, gateway]);
    expect([stdout, calls.filter((call) => call.includes("/snapshots/"))]).toEqual([
      expect.stringContaining(question),
      [],
    ]);
  });
});
