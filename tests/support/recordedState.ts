import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { provideSnapshot } from "../../cli/commands/preview/simulatedSnapshot";
import { dueChanges } from "../../migrations/steps";
import { isProperties, type Properties, type Value } from "../../simulation/plugins/values";
import { EngineProject, type Finished, root } from "./engine";

/*
 * Previews the current program against the migrated states in `tests/compatibility`, which earlier commits deployed.
 */

const directory = path.join(root, "tests", "compatibility");
const stack = "prod";
const passphrase = { PULUMI_CONFIG_PASSPHRASE: "recorded" };

/** The commits of which a file is recorded. */
export const releasesWith = (file: string): readonly string[] =>
  readdirSync(directory).filter((name) => existsSync(path.join(directory, name, file)));

/** The commits that have the recorded state of a whole cluster. */
export const recordedReleases: readonly string[] = releasesWith("outputs.json");

export const recordedFile = (release: string, name: string): string =>
  path.join(directory, release, name);

/** A stack file has the edit that the changelog requires: its tenant shares the domain of an application. */
export const recordedText = (release: string, name: string): string =>
  readFileSync(recordedFile(release, name), "utf8").replace(
    /^ {6}hostnames:\n {8}- alice\.example\.net\n/m,
    "$&      sharesCookies: true\n",
  );

/** As `pulumi stack output --json` printed them; a secret is the text `[secret]`. */
export const recordedOutputs = (release: string): Properties =>
  JSON.parse(recordedText(release, "outputs.json")) as Properties;

interface RecordedState {
  readonly deployment: {
    readonly resources: readonly {
      readonly urn: string;
      readonly protect?: boolean;
      readonly outputs?: Properties;
    }[];
  };
}

/** What the engine plans for one resource. */
export interface Step {
  readonly op: string;
  readonly urn: string;
  readonly type: string;
  readonly old: {
    readonly urn: string;
    readonly retainOnDelete?: boolean;
    readonly inputs: Properties;
  } | null;
  readonly new: {
    readonly protect?: boolean;
    readonly inputs: Properties;
    readonly outputs: Properties;
  } | null;
  /** Top-level properties that change. */
  readonly diffs?: readonly string[];
  /** Top-level properties that require a replacement. */
  readonly keys?: readonly string[];
  readonly detailedDiff: Readonly<Record<string, { readonly diffKind: string }>> | null;
}

interface EngineEvent {
  readonly resourcePreEvent?: { readonly metadata: Step };
  readonly resOutputsEvent?: { readonly metadata: Step };
}

/** The preview of the current program against a recorded state. */
export interface RecordedPreview extends Finished {
  readonly steps: readonly Step[];
  /** URNs of the resources that the recorded state protects. */
  readonly protectedUrns: ReadonlySet<string>;
  /** The stack outputs as the program would write them; unknown values are the engine's placeholders. */
  readonly outputs: Properties;
}

/** The engine writes a secret output as an object with this text in it. */
const hiddenSecret = "[secret]";

const isHiddenSecret = (value: Value): boolean =>
  isProperties(value) && value["ciphertext"] === hiddenSecret;

/** Stack outputs as `pulumi stack output --json` prints them. */
const printed = (outputs: Properties): Properties =>
  Object.fromEntries(
    Object.entries(outputs).map(([name, value]) => {
      if (isHiddenSecret(value)) return [name, hiddenSecret];
      return [name, isProperties(value) ? printed(value) : value];
    }),
  );

function eventsOf(log: string): readonly EngineEvent[] {
  const lines = readFileSync(log, "utf8").split("\n");
  return lines.filter((line) => line !== "").map((line) => JSON.parse(line) as EngineEvent);
}

/**
 * Previews the program with the recorded stack file and state of a commit.
 *
 * @param edit changes the text of the stack file first
 * @param moreOutputs stack outputs that a later update would have added
 */
export const previewRecorded = (
  release: string,
  edit: (stackFile: string) => string = (stackFile) => stackFile,
  moreOutputs: Properties = {},
  options: readonly string[] = [],
): Promise<RecordedPreview> =>
  previewIn(EngineProject.ofProgram(), release, { edit, moreOutputs, options });

/**
 * Previews other sources with the recorded stack file and state of a commit.
 *
 * @param sources `index.ts` and the files of `custom/`, by path
 * @param options of `pulumi preview`
 */
export const previewRecordedWith = (
  release: string,
  sources: Readonly<Record<string, string>>,
  options: readonly string[] = [],
): Promise<RecordedPreview> => previewIn(EngineProject.ofSources(sources), release, { options });

interface PreviewChanges {
  readonly edit?: (stackFile: string) => string;
  readonly moreOutputs?: Properties;
  readonly options?: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
}

/** Disposes the project. */
export async function previewIn(
  project: EngineProject,
  release: string,
  { edit = (stackFile) => stackFile, moreOutputs = {}, options = [], env }: PreviewChanges,
): Promise<RecordedPreview> {
  const temporary = mkdtempSync(path.join(tmpdir(), "hybrid-recorded-"));
  const log = path.join(temporary, "events.json");
  try {
    const state = JSON.parse(recordedText(release, "state.json")) as RecordedState;
    const { resources } = state.deployment;
    const migrated = dueChanges(resources);
    // Remove all protections: the engine would stop at the first protected resource that it must delete.
    const unprotected = resources.map((resource) => ({
      ...resource,
      ...migrated.get(resource.urn),
      protect: false,
      ...(resource.urn.includes("::pulumi:pulumi:Stack::") && {
        outputs: { ...resource.outputs, ...moreOutputs },
      }),
    }));
    const deployment = { ...state.deployment, resources: unprotected };
    project.writeState(stack, deployment);
    const recorded = recordedText(release, `Pulumi.${stack}.yaml`);
    for (const text of [recorded, edit(recorded)]) provideSnapshot(project.world, text);
    project.writeStackFile(stack, edit(recorded));
    const finished = await project.pulumi(
      ["preview", "--stack", stack, "--event-log", log, ...options],
      {
        ...passphrase,
        ...env,
        PULUMI_DEBUG_COMMANDS: "true",
      },
    );
    const events = eventsOf(log);
    const outputs = events.flatMap(({ resOutputsEvent }) => resOutputsEvent?.metadata ?? []);
    return {
      ...finished,
      steps: events.flatMap(({ resourcePreEvent }) => resourcePreEvent?.metadata ?? []),
      protectedUrns: new Set(
        resources.filter(({ protect }) => protect === true).map(({ urn }) => urn),
      ),
      outputs: printed(
        outputs.findLast(({ type }) => type === "pulumi:pulumi:Stack")?.new?.outputs ?? {},
      ),
    };
  } finally {
    project.dispose();
    rmSync(temporary, { recursive: true, force: true });
  }
}
