// @lazyImports
import { AsyncLocalStorage } from "node:async_hooks";
import { setImmediate } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { asGuardRefusal, guarded, guardRun, refuse } from "../../../config/problems/refusal";
import { hasEngine, isInline, ofRun } from "../../../base/pulumi/run";
import { RunError } from "../../../base/pulumi/runError";
import { warn } from "../../../config/problems/wording";
import { replacedNode } from "../../../config/run/replaceRun";
import { deployedResources } from "../../../base/pulumi/stackState";
import { providerComponents } from "../../shared/kubernetes/unregisteredObjects";
import { stopsForMigration, unreadableStateErrors } from "../../shared/run/migration";
import { driverRemovalErrors } from "./csiDriver";
import { hasInternals, watchDeclarations } from "./declarations";
import { detailsOf } from "./details";
import { runScope } from "./engineScope";
import { Comparison } from "./findings";
import { platformOfState } from "../../shared/run/platform";

/*
 * A rename is refused before the engine registers the new URN: with both in the state, undoing the edit would delete
 * the object. A removal is known only at the end of the program, which the SDK signals before the engine deletes.
 * The SDK has a hook for neither moment, so the guard wraps these two calls of the monitor.
 */

type Errors = readonly string[];
type Reply = (error: { readonly code: number } | null, response?: unknown) => void;

interface Monitor {
  registerResource: (request: { readonly getType: () => string }, reply: Reply) => void;
  signalAndWaitForShutdown: (request: unknown, reply: Reply) => void;
}

const grpcStatus = { cancelled: 1, unavailable: 14 };

const unknownSdk =
  "@pulumi/pulumi: the guard against renamed and removed resources does not work with this installation, so read the deletions in the preview. Fix: install one copy, in the version of hybrid's devDependencies (docs/pulumi/components.md#rename-or-remove)";

/** Without a comparison, an update can delete any resource. @throws RunError */
async function runUnguarded(): Promise<void> {
  await warn(unknownSdk);
  if (pulumi.runtime.isDryRun()) return;
  const [error] = unreadableStateErrors(Object.keys(await deployedResources()));
  if (error !== undefined) throw new RunError(error);
}

/** The databases on no volume that the run would end by a replacement. Only an application can have one. */
async function lostDatabasesAtStart(): Promise<Errors> {
  return platformOfState(await deployedResources())?.dumpErrorsAtStart(runScope) ?? [];
}

/** Those that it would end by a deletion. */
async function lostDatabasesAtEnd(comparison: Comparison): Promise<Errors> {
  const missing = comparison.missing().map(({ urn }) => urn);
  return platformOfState(await deployedResources())?.dumpErrors(missing) ?? [];
}

function startGuard(monitor: Monitor): void {
  // This also holds back what the owner has declared before the cluster.
  let isRefused = stopsForMigration();
  let [hasEngineStopped, hasEnded] = [false, false];
  let next: Promise<void> | undefined;
  const undecided = new Set<string>();
  const declared = watchDeclarations(undecided, () => checkRenames().then(() => !isRefused));
  const compared = deployedResources().then(
    (state) =>
      new Comparison(
        declared,
        state,
        ofRun(() => detailsOf(state)),
      ),
  );
  const check = AsyncLocalStorage.bind(
    async (errorsOf: (comparison: Comparison) => Errors | Promise<Errors>) => {
      try {
        const comparison = await compared;
        // Names and aliases that have just become known reach their declarations.
        await setImmediate();
        next = undefined;
        const canCompare = hasInternals(declared.size > 0);
        if (!canCompare) await runUnguarded();
        const errors = isRefused || !canCompare ? [] : await errorsOf(comparison);
        if (errors.length > 0) asGuardRefusal(new RunError(errors.join("\n")));
      } catch (error) {
        isRefused = true;
        // A refusal of the settings has priority, because it names the setting.
        void Promise.resolve(guarded().dependsOn).then(() => refuse(error));
        // That check may wait for a resource that is held back. The engine deletes after an exit with 0.
        if (!isInline())
          process.once("beforeExit", () => pulumi.log.hasErrors() || void refuse(error));
      }
    },
  );
  let atStart: Promise<Errors> | undefined;
  const checkRenames = (): Promise<void> =>
    (next ??= check(async (comparison) => [
      ...comparison.renames(false, undecided),
      ...(await (atStart ??= lostDatabasesAtStart())),
    ]));

  const [register, signal] = [
    monitor.registerResource.bind(monitor),
    monitor.signalAndWaitForShutdown.bind(monitor),
  ];
  const holdBack = (reply: Reply): void => {
    // With `parallel: 1`, all runs of the process would wait for the reply.
    if (isInline()) reply({ code: grpcStatus.cancelled });
  };
  monitor.registerResource = (request, reply) =>
    void checkRenames().then(() => {
      const type = request.getType();
      if (isRefused && type !== "hybrid:run:Refusal") {
        holdBack(reply);
        return;
      }
      register(request, (error, response) => {
        hasEngineStopped ||= Object.values(grpcStatus).includes(error?.code ?? 0);
        // The component fails with its refused object. The SDK would print that with a stack trace.
        if (error && isRefused && providerComponents.test(type)) holdBack(reply);
        else reply(error, response);
      });
    });
  monitor.signalAndWaitForShutdown = (request, reply) => {
    hasEnded = true;
    let warnings: readonly string[] = [];
    void check(async (comparison) => {
      // After a failure, an inline program ends without the resources that waited for it.
      if (hasEngineStopped) return [];
      warnings = comparison.machineWarnings();
      const renames = comparison.renames(true);
      return [
        ...renames,
        ...comparison.removals(pulumi.getStack()),
        ...unreadableStateErrors(comparison.missing().map(({ urn }) => urn)),
        // A renamed component needs only its alias.
        ...(renames.length > 0 ? [] : await driverRemovalErrors(comparison.missing())),
        ...(renames.length > 0 ? [] : await lostDatabasesAtEnd(comparison)),
      ];
    }).then(async () => {
      if (isRefused) return;
      for (const text of warnings) await warn(text);
      signal(request, reply);
    });
  };
  if (isInline()) return;
  // The SDK drops its monitor when the engine has stopped, and at the exit.
  let isConnected = false;
  process.on("beforeExit", () => (isConnected = Object.is(pulumi.runtime.getMonitor(), monitor)));
  process.once("exit", () => {
    const hasSucceeded = isConnected && !process.exitCode && !pulumi.log.hasErrors();
    if (hasSucceeded && !hasEnded) process.stderr.write(`warning: ${unknownSdk}\n`);
  });
}

/** Refuses a run that would delete a declared object, or fail at a protected resource of a component. */
export const guardDeletions: () => object = ofRun(() => {
  if (!hasEngine() || replacedNode() !== undefined) return {};
  const monitor = pulumi.runtime.getMonitor() as unknown as Partial<Monitor> | undefined;
  if (monitor?.registerResource && monitor.signalAndWaitForShutdown && hasInternals(false))
    startGuard(monitor as Monitor);
  else void guardRun(runUnguarded());
  return {};
});
