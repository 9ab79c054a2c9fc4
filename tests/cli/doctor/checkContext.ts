import { type RunProgram, thisMachine } from "../../../cli/base/machine";
import type { CheckContext, Finding } from "../../../cli/health/checks/check";
import { type CheckResult, runChecks } from "../../../cli/health/checks/runChecks";
import { coreChecks } from "../../../cli/health/doctor";
import { extended, type StackContext } from "../../../cli/stack/context";
import { StackState } from "../../../cli/stack/state/stackState";
import { root } from "../../../base/root";
import { type Answer, fakePulumi } from "../../support/fakePulumi";
import { fakeContext, fakeMachine, hetznerAt } from "../../support/runHybrid";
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
export function checkContext(input: ContextInput): StackContext {
  const stackSettings = structuredClone(settings(input.settings ?? {}));
  const { cluster, dns, vault, sites } = stackSettings;
  sites.home.proxmox.endpoint = `${input.origin}/`;
  for (const bucket of [cluster.etcd.snapshots, dns.backup, vault.snapshots]) {
    if (bucket !== undefined) bucket.endpoint = input.origin;
  }
  const real = fakeContext({}, { ...fakeMachine(), run: thisMachine.run });
  const pulumi = fakePulumi(input.pulumi ?? (() => ({ code: 255 })), real.pulumi);
  const state = new StackState(() => pulumi, real);
  state.outputs = () => Promise.resolve(input.outputs ?? {});
  const context = fakeContext({
    directory: root,
    settings: stackSettings,
    now: input.now ?? new Date(),
    secrets: () => Promise.resolve(input.secrets ?? secrets),
    state,
    run: input.run ?? real.run,
    pulumi,
  });
  return extended(context, {
    get hetzner() {
      return hetznerAt(`${input.origin}/v1`, undefined, this as StackContext);
    },
  });
}

/** Runs one check. */
export const runCheck = (context: CheckContext, name: string): Promise<readonly CheckResult[]> =>
  runChecks(
    context,
    coreChecks().filter((check) => check.name === name),
  );

/** Findings as `problem hcloudToken`. */
export const outcomes = (findings: readonly Finding[]): readonly string[] =>
  findings.map(({ outcome, subject }) => `${outcome} ${subject}`);
