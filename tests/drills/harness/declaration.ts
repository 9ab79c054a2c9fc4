import { run } from "../../../base/processes";
import { program } from "../../../base/root";
import { stepsLeftTo } from "./runbooks/page";
import { cannotRun, type Drill } from "./drill";
import { CannotRunError } from "./cannotRunError";
import { missingForProgram } from "./missing";

/** Everything that `make drill` and the runner know of a drill. */
export interface Declaration extends Drill {
  /** What make builds first: programs of `.tools/bin`, and sets that a makefile defines as `TOOLS_<name>`. It sees no other. */
  readonly tools: readonly string[];
  /** The drill whose cluster it takes over if both run. Alone, it deploys its own. */
  readonly follows?: string | undefined;
  /** A name that selects it together with others. */
  readonly group?: string;
  /** Puts it into the second tier, which `make drills` and a release leave out. It is due after a change of this. */
  readonly dueAfter?: string | undefined;
  /** `make soak` does not repeat it, because it takes too long. */
  readonly isLong?: true;
  /** It runs only by its name, because it uses the internet. */
  readonly needsInternet?: true;
  /** What this machine lacks, each with its fix. It is asked before any build or download. */
  readonly missing?: () => readonly string[];
  /** Set if it runs as programs with namespaces of their own: the path of each in the project, and its arguments. */
  readonly programs?: readonly string[];
}

/** The simulated cluster, a bucket, and the clients that `hybrid` and the runbooks start. */
export const ownerTools: readonly string[] = ["cluster", "kubectl", "helm", "talosctl", "gofakes3"];

/** The same with backups of volumes. */
export const backupTools: readonly string[] = [...ownerTools, "restic"];

export const programDrill = (
  declared: Omit<Declaration, "run"> & Required<Pick<Declaration, "programs">>,
): Declaration => ({
  ...declared,
  missing: () => [
    ...new Set([...(declared.missing?.() ?? []), ...declared.programs.flatMap(missingForProgram)]),
  ],
  run: async (context) => {
    for (const command of declared.programs) {
      const [file = "", ...args] = command.split(" ");
      const { code } = await run(process.execPath, [...program(file), ...args], {
        cwd: context.stage.options.root,
        stdio: "inherit",
        signal: context.stage.signal,
      });
      if (code === cannotRun) {
        throw new CannotRunError("cannot run here, for the reasons above");
      }
      context.check("exit code of the scenarios above", code, 0);
    }
    // The programs run the steps of the runbooks themselves.
    for (const step of stepsLeftTo(declared.name)) context.runSteps.add(step);
  },
});
