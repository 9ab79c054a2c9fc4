import { appendFileSync, writeFileSync } from "node:fs";
import { skippable } from "../../cli/deploy/up/skippableChecks";
import type { RunOptions } from "../../config/processes";
import { factsVariable, type RunFact } from "../../config/pulumi/runFacts";
import type { StateResource } from "../../config/pulumi/state";
import { resourceType } from "../../config/resourceTypes";
import { exampleText } from "../support/examples";
import { closeFakes, FakeCluster, fakeProject } from "../support/fakeCluster";
import { stateText } from "../support/fakePulumi";
import { type CommandResult, runHybrid } from "../support/runHybrid";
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
}

const deployed = [{ urn: "secrets", type: resourceType.machineSecrets }];
const secrets = Object.fromEntries(
  ["proxmoxApiToken", "sealingCertificate", "sealingPrivateKey"].map((key) => [
    `hybrid:${key}`,
    { value: "set-by-the-owner", secret: true },
  ]),
);
const added = { type: "kubernetes:core/v1:ConfigMap", name: "new", action: "create" } as const;

function preview(args: readonly string[], { env, stdio }: RunOptions, engine: Engine): void {
  const fileOf = (option: string): string => args[args.indexOf(option) + 1] ?? "";
  const lines = (values: readonly object[]): string =>
    values.map((value) => `${JSON.stringify(value)}\n`).join("");
  const diagnostics = (engine.warnings ?? []).map((message) => ({ severity: "warning", message }));
  const cost = { policyName: "monthly-cost-is-shown", message: `Cost.\n${engine.cost ?? ""}` };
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

async function up(engine: Engine, env: NodeJS.ProcessEnv = {}): Promise<CommandResult> {
  const stackFile = exampleText("one-vm")
    .replace("192.168.1.2:8006", "127.0.0.1:1")
    .replace(
      /^config:\n/m,
      "config:\n  hybrid:apps: [{ use: gitea, hostname: git.example.org }]\n",
    );
  const directory = fakeProject({ "Pulumi.main.yaml": stackFile });
  let { resources = deployed } = engine;
  const pulumi = (args: readonly string[], options: RunOptions) => {
    if (args[0] === "config") return { stdout: JSON.stringify(secrets) };
    if (args[0] === "whoami") return { stdout: '{"url": "https://api.pulumi.com"}' };
    if (args[1] === "ls") return { stdout: "[]" };
    if (args[0] !== "preview") return { stdout: stateText(resources) };
    preview(args, options, engine);
    if (engine.changesState) resources = [...deployed, ...deployed];
    return engine.ownError === undefined ? {} : { code: 255, stderr: engine.ownError };
  };
  const words = ["up", ...skippable.flatMap((check) => ["--skip-check", check])];
  const input = `${engine.answer ?? "no"}\n`;
  return runHybrid(words, { directory, input, env, programs: { pulumi } });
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

it("exports the state once before its question, also for an application that depends on it", async () => {
  const result = await up({});
  expect(result.stdout).toContain("Deploy this to the stack main? [yes/no]");
  expect(started(result, "stack")).toEqual([expect.stringMatching(/export .*--show-secrets/)]);
  // The result screen names the missing bucket.
  expect(result.stdout).not.toMatch(/warning: (copies|app-backups)/);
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
