import { messageOf } from "../../../../base/messageOf";
import { failedOf, ownersOf } from "../../../backups/data/each";
import { notDeployed } from "../../../backups/data/gaps";
import type { Holder } from "../../../backups/data/holder";
import { testBackups } from "../../../backups/data/take";
import { recordTest, type TestOutcome } from "../../../backups/data/testRecord";
import { titleOf } from "../../../backups/data/text";
import { readSealed } from "../../../backups/loss/files";
import { RestoreLease } from "../../../backups/loss/lease";
import type { BucketContext } from "../../../backups/loss/loss";
import { bucketContextOf } from "../../../backups/recovery/context";
import { sheetProblem } from "../../../backups/sheet/record";
import type { StackContext } from "../../../stack/context";
import { conclude } from "../commands";
import type { Scope } from "../scope";
import { compareWithLive } from "./live";
import { asPlanned, planTotalLoss, type TestPlan, untestedParts } from "./plan";
import { isKnownToFit, requireRoom } from "./room";
import { sheetTest } from "./sheet";
import { vaultTest } from "./vault";

interface Planning {
  readonly plan?: TestPlan;
  readonly keyed?: BucketContext;
  /** Why there is no plan. */
  readonly skipped?: string;
  readonly failure?: string;
}

/** A role in the cluster is enough for a test, but not for the plan. */
async function tryPlan(context: StackContext, names: readonly string[]): Promise<Planning> {
  const resources = await context.state
    .decrypted()
    .then(({ deployment }) => deployment.resources, messageOf);
  if (typeof resources === "string") return { skipped: resources };
  if (resources.length === 0) return { skipped: "the state is empty" };
  const keyed = bucketContextOf(context, resources);
  const lack =
    context.settings.appBackups &&
    (await context.prepare({ tools: ["restic"] }).then(() => "", messageOf));
  if (lack) return { skipped: lack };
  return context.progress
    .phase("planning a restore", () => planTotalLoss(keyed, resources, names))
    .then(
      (plan) => ({ plan, keyed }),
      (error: unknown) => ({ failure: messageOf(error) }),
    );
}

/** @returns the test of a part of the platform, or why it has none */
async function platformTest(
  context: StackContext,
  owner: string,
  { keyed }: Planning,
  isLatest: boolean,
): Promise<Partial<Holder> | string> {
  const { vault, dns } = context.settings;
  if (owner === "etcd") return "a restore of the whole cluster does not use its snapshot";
  if (owner === "vault") {
    const own = vaultTest(context);
    return own.test ? own : `a scratch Vault without egress cannot unseal by ${vault.unseal.by}`;
  }
  if (owner === "state") return isLatest ? sheetTest(context) : "--at is set";
  if (keyed?.identity === undefined) return "needs the plan of a restore, and its key";
  // The planner has read the objects.
  const test: Holder["test"] = async ({ id }) => {
    if (owner === "dns") await readSealed(keyed, dns.backup, id);
  };
  return { test, testResult: "decrypted, and not loaded" };
}

/** The test starts only with room, and never beside a restore of its data. */
const guarded = (context: StackContext, holder: Holder): Holder => ({
  ...holder,
  test: async (backup, log, owners) => {
    const work = async (): Promise<unknown> => {
      // A backup can be tested while its database is down.
      const wanted = await holder.testNeeds?.(backup, log).catch((error: unknown) => {
        context.interruption.throwIfAborted();
        context.progress.say(
          `  ${titleOf(holder)}: the needed room is unknown: ${messageOf(error)}`,
        );
        return [];
      });
      for (const needs of [wanted ?? []].flat()) {
        if (needs.read && !(await isKnownToFit(context, needs)))
          return needs.read().then(() => "read and verified, without room for a copy");
        for (const room of await requireRoom(context, needs))
          context.progress.say(`  ${titleOf(holder)}: needs ${room}; the free room is unknown`);
      }
      return holder.test?.(backup, log, owners);
    };
    return holder.owner === "state" ? work() : RestoreLease.during(context, holder.owner, work);
  },
});

export interface TestRequest {
  readonly names: readonly string[];
  readonly at?: string | undefined;
  readonly hasCluster: boolean;
}

/** `hybrid backup --test`. @returns the exit code */
export async function rehearse(
  context: StackContext,
  scope: Scope,
  { names, at = "latest", hasCluster }: TestRequest,
): Promise<number> {
  const { progress, interruption } = context;
  const [owners, isLatest] = [ownersOf(scope.holders), at === "latest"];
  const planned = owners.filter((owner) => !["state", "etcd"].includes(owner));
  let planning: Planning = {};
  if (planned.length > 0)
    planning = isLatest ? await tryPlan(context, names) : { skipped: "--at is set" };
  interruption.throwIfAborted();
  const { plan, failure } = planning;
  const results = new Map<string, TestOutcome>(owners.map((owner) => [owner, "passed"]));
  const skipped: string[] = [];
  const skip = (line: string, ...affected: readonly string[]): void => {
    skipped.push(`  ${line}`);
    for (const owner of affected) results.set(owner, "partial");
  };
  if (planning.skipped) skip(`the plan of a restore: ${planning.skipped}`, ...planned);
  const tested: Holder[] = [];
  for (const found of scope.holders) {
    const ofHolder = found.test ? {} : "no test exists";
    const own =
      found.kind === "snapshot"
        ? await platformTest(context, found.owner, planning, isLatest)
        : ofHolder;
    if (typeof own === "string") skip(`${titleOf(found)}: ${own}`, found.owner);
    else {
      const holder = guarded(context, { ...found, ...own });
      const chosen =
        plan && planned.includes(holder.owner) ? asPlanned(plan, holder, owners) : holder;
      const sharing = scope.holders.filter(
        ({ sharedAs }) => sharedAs && sharedAs === found.sharedAs,
      );
      const test: Holder["test"] = async (backup, log) => {
        const doubt = isLatest && (await compareWithLive(context, holder, backup, log));
        if (doubt)
          skip(
            `${titleOf(found)}: the end of its backups: ${doubt}`,
            ...ownersOf([found, ...sharing]),
          );
        return chosen.test?.(backup, log);
      };
      tested.push({ ...chosen, test });
    }
  }
  for (const { owner, line } of plan ? untestedParts(plan, scope.holders, names) : [])
    skip(line, owner);
  const ofSheet = owners.includes("state") && (await sheetProblem(context).catch(messageOf));
  if (ofSheet) skip(`the printed sheet: ${ofSheet}. Fix: hybrid sheet`, "state");

  const outcomes = await testBackups(tested, at, progress, interruption);
  if (skipped.length > 0) progress.say(["", "Not tested", ...skipped].join("\n"));
  for (const { owner, reason } of scope.gaps)
    if (owner && reason === notDeployed) results.set(owner, "partial");
  const failures = [
    ...scope.failures,
    ...(failure ? [`the backups of a restore: ${failure}`] : []),
  ];
  const failed = ownersOf(failedOf(outcomes));
  // One damaged backup also fails the plan of all others.
  const isExplained = failed.length > 0 && scope.failures.length === 0;
  for (const owner of failures.length > 0 ? planned : [])
    results.set(owner, isExplained ? "partial" : "failed");
  for (const owner of failed) results.set(owner, "failed");
  results.delete("etcd");
  // Only the plan finds a gap, or a failure at the time of the files.
  const untested = owners.filter(
    (owner) => !ownersOf(tested).includes(owner) || (!plan && planned.includes(owner)),
  );
  if (isLatest && hasCluster && context.settings.appBackups)
    await recordTest(context, results, names.length === 0 && failures.length === 0, untested).catch(
      (error: unknown) => {
        progress.say(`warning: the test is not recorded for 'hybrid status': ${messageOf(error)}`);
      },
    );
  return conclude({ ...scope, failures }, { args: names, progress, interruption }, outcomes, [
    "verified",
    "hybrid backup --test",
  ]);
}
