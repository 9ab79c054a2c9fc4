import type { Finding } from "../../../cli/health/checks/check";
import type { CheckContext, RunProgram } from "../../../cli/stack/checkContext";
import { checks } from "../../../cli/health/doctor";
import { type CheckResult, runChecks } from "../../../cli/health/checks/runChecks";
import { pulumiOfChecks, runProgram } from "../../../cli/stack/runProgram";
import { type Answer, fakePulumi } from "../../support/fakePulumi";
import { type Overrides, settings, type SettingsInput } from "../../support/settings";

export const secrets = {
  hcloudToken: "w".repeat(64),
  hcloudCsiToken: "c".repeat(64),
  proxmoxApiToken: "hybrid@pve!pulumi=11111111-2222-3333-4444-555555555555",
  backupAccessKeyId: "AKIDHUNTER2",
  backupSecretKey: "hunter2hunter2",
};

export interface ContextInput {
  /** URL of the stub for all APIs. */
  readonly origin: string;
  readonly settings?: Overrides<SettingsInput>;
  readonly secrets?: Readonly<Record<string, string>>;
  readonly outputs?: Readonly<Record<string, unknown>>;
  readonly run?: RunProgram;
  readonly pulumi?: Answer;
  readonly now?: Date;
}

/** A context whose APIs use plain HTTP, which a stack file does not allow. */
export function checkContext(input: ContextInput): CheckContext {
  const stackSettings = structuredClone(settings(input.settings ?? {}));
  const { cluster, dns, vault, sites } = stackSettings;
  sites.home.proxmox.endpoint = `${input.origin}/`;
  for (const bucket of [cluster.etcd.snapshots, dns.backup, vault.snapshots]) {
    if (bucket !== undefined) bucket.endpoint = input.origin;
  }
  return {
    directory: "/nowhere",
    project: "hybrid",
    stack: "test",
    settings: stackSettings,
    now: input.now ?? new Date(),
    secrets: () => Promise.resolve(input.secrets ?? secrets),
    outputs: () => Promise.resolve(input.outputs ?? {}),
    run: input.run ?? runProgram,
    pulumi: fakePulumi(input.pulumi ?? (() => ({ code: 255 })), pulumiOfChecks("test")),
    endpoints: { hetzner: `${input.origin}/v1` },
  };
}

/** Runs one check. */
export const runCheck = (context: CheckContext, name: string): Promise<readonly CheckResult[]> =>
  runChecks(
    context,
    checks.filter((check) => check.name === name),
  );

/** Findings as `problem hcloudToken`. */
export const outcomes = (findings: readonly Finding[]): readonly string[] =>
  findings.map(({ outcome, subject }) => `${outcome} ${subject}`);
