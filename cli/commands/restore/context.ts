import { mkdirSync } from "node:fs";
import path from "node:path";
import { ageKey, ageKeyPair } from "../../../config/backups/ageIdentity";
import { deriveKey } from "../../../config/keys/derive";
import { keyNumberOf } from "../../../config/keys/keyNumbers";
import { seedIn } from "../../../config/keys/seed";
import type { PulumiCli } from "../../../config/pulumi/cli";
import { withFix } from "../../../config/pulumi/error";
import { maximumTime, parseTime } from "../../base/time";
import type { Invocation } from "../../stack/command";
import { UsageError } from "../../base/command/exitCodes";
import type { Resource } from "../../stack/state/resources";
import { logFileOf } from "../../stack/state/runEngine";
import type { CheckContext } from "../../stack/checkContext";
import { type Stack, withStack } from "../../stack/cluster/administrator";
import { ensurePassphrase } from "../../stack/passphrase";
import { indented, type UpContext } from "../../deploy/up/context";
import type { BucketContext } from "../../backups/loss/loss";

export type RestoreInvocation = Invocation<{
  readonly stack: string | undefined;
  readonly lost: readonly string[];
  readonly into: string | undefined;
  readonly at: string | undefined;
  readonly skip: readonly string[];
  readonly proxmox: string | undefined;
  readonly proxmoxInsecure: boolean;
  readonly proxmoxTokenFile: string | undefined;
  readonly hcloudTokenFile: string | undefined;
  readonly backend: string | undefined;
  readonly replace: boolean;
  readonly planAgain?: boolean;
  readonly yes: boolean;
  readonly verbose: boolean;
}>;

/** What the steps of one `hybrid restore` share, for one stack. */
export interface RestoreRun extends UpContext, RestoreInvocation {
  readonly pulumi: PulumiCli;
  readonly doctor: CheckContext;
}

/** The value of `--at`. @throws UsageError */
export function timeOf({ options }: RestoreInvocation): Date {
  const at = parseTime(options.at);
  if (at instanceof Date) return at;
  throw new UsageError(at.problem);
}

export const timeLimitOf = (invocation: RestoreInvocation): string | undefined =>
  timeOf(invocation) === maximumTime ? undefined : timeOf(invocation).toISOString();

const variable = "PULUMI_CONFIG_PASSPHRASE";
const ofShell = process.env[variable];
const passphrases = new Map<string, string | undefined>();

/** Gives Pulumi the passphrase of this stack. A move alternates between two stacks. */
export async function usePassphrase({
  directory,
  stack,
  interruption,
}: RestoreInvocation): Promise<void> {
  const known = passphrases.get(stack) ?? ofShell;
  if (known === undefined) Reflect.deleteProperty(process.env, variable);
  else process.env[variable] = known;
  await ensurePassphrase(directory, stack, interruption);
  passphrases.set(stack, process.env[variable]);
}

/** Reads the stack file. Call it again after an edit, and after the use of another stack. */
export async function openStack(invocation: RestoreInvocation): Promise<RestoreRun> {
  const { directory, stack, args, options } = invocation;
  await usePassphrase(invocation);
  const opened = invocation.open({ directory, stack });
  const logFile = logFileOf(opened, "restore");
  mkdirSync(path.dirname(logFile), { recursive: true });
  return {
    ...opened,
    args,
    options,
    logFile,
    pulumi: opened.pulumi.with({ interrupts: "nobody", explain: withFix }),
    doctor: opened,
    consent: { yes: options.yes, otherwise: "the cluster was not changed" },
  };
}

/** @param resources of the decrypted state */
export function bucketContextOf(
  { directory, stack, settings, interruption, wait, doctor }: RestoreRun,
  resources: readonly Resource[],
): BucketContext {
  const seed = seedIn(resources);
  const key =
    seed && deriveKey(seed, ...ageKey, keyNumberOf(settings.keyNumbers, ...ageKey)).toString("hex");
  const identity = key && ageKeyPair(key).identity;
  return {
    directory,
    stack,
    settings,
    interruption,
    identity,
    secrets: doctor.secrets,
    run: doctor.run,
    bucket: doctor.bucket,
    pulumi: doctor.pulumi,
    wait,
  };
}

export const sayer =
  ({ progress }: RestoreRun) =>
  (line: string): void => {
    progress.say(line);
  };

/** Works with the credentials that the state gives. */
export const inCluster = <T>(run: RestoreRun, work: (cluster: Stack) => Promise<T>): Promise<T> =>
  withStack(
    {
      name: run.stack,
      settings: run.settings,
      command: `hybrid restore --stack ${run.stack}`,
      signal: run.interruption,
      log: sayer(run),
    },
    work,
  );

/** @throws Error with all problems, each of which has its fix */
export function refuse(problems: readonly string[]): void {
  if (problems.length === 0) return;
  throw new Error(
    ["The restore cannot start. The cluster was not changed.", ...problems.map(indented)].join(
      "\n",
    ),
  );
}
