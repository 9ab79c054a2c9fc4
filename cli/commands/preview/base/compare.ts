import {
  cpSync,
  existsSync,
  globSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import path from "node:path";
import { messageOf } from "../../../../base/messageOf";
import type { DecryptedConfig } from "../../../../base/pulumi/cli";
import { withTemporaryFolder } from "../../../../base/temporaryFolder";
import { parseSection } from "../../../../config/file/configKeys";
import { programKey } from "../../../../config/file/programFacts";
import { isEncrypted } from "../../../../config/names/coreSecrets";
import { offlinePreviewVariable, offlineRuns } from "../../../../config/run/simulatedRun";
import type { Settings } from "../../../../config/sections/settings";
import { features } from "../../../../platform/features";
import { parseSettings } from "../../../../platform/stackFile/stackSettings";
import { setUpComparison, withPreload } from "../../../../simulation/engine/comparison";
import {
  configOf,
  dummyStackFile,
  stackFileYaml,
  withoutProgramSettings,
} from "../../../../simulation/engine/dummyStack";
import { offlineEnvironment } from "../../../../simulation/engine/offlineEnvironment";
import { hostPlugins } from "../../../../simulation/plugins/host";
import { installPlugins, pluginHostVariable } from "../../../../simulation/plugins/install";
import { setUpVendors } from "../../../../simulation/setUpVendors";
import { Store } from "../../../../simulation/store";
import { Progress } from "../../../base/terminal/progress";
import { editsBetween } from "../../../deploy/preview/editedKeys";
import type { StackContext } from "../../../stack/context";
import { projectFile, stackFileOf } from "../../../stack/project/pulumiFiles";
import { readStack } from "../../../stack/readStack";
import { provideSnapshot } from "../simulatedSnapshot";
import { deployBase, restrictProject } from "./deployBase";
import { changedEncryptedKeys, encryptedPathsIn, withSettingsOf } from "./encryptedValues";
import { checkOut, type Revision } from "./revision";
import type { Base } from "./verdict";

export type ComparisonContext = Pick<
  StackContext,
  "directory" | "stack" | "interruption" | "terminal" | "pulumi" | "run"
>;

/** The stack of a project at one revision. */
interface Side {
  /** Its stack file, with the settings decrypted. */
  readonly text: string;
  /** Undefined if they have problems. */
  readonly settings: Settings | undefined;
}

/** The work tree, and the empty stack of offline previews. */
interface Head extends Side {
  readonly salt: string | undefined;
  /** The directory of that stack's backend. */
  readonly emptyState: string;
}

/** The engine's files of one comparison. No other run shares them. */
interface Place {
  readonly folder: string;
  readonly world: string;
  readonly state: string;
  readonly env: NodeJS.ProcessEnv;
}

function provide({ world }: Place, { text, settings }: Side): void {
  const store = new Store(world);
  store.transaction(() => {
    setUpComparison(store);
    if (settings) setUpVendors(store, settings);
    provideSnapshot(store, text);
  });
  store.close();
}

function writeConfig(
  { folder }: Place,
  name: string,
  { text, settings }: Side,
  { salt }: Head,
): string {
  const file = path.join(folder, `${name}.yaml`);
  writeFileSync(file, withoutProgramSettings(dummyStackFile(text, salt, features, settings)));
  return file;
}

/** As the history of a backend has it, but without the secrets. @param written the same with its encrypted values */
function deployedConfig({ text }: Side, written: unknown): DecryptedConfig {
  const encrypted = new Set(encryptedPathsIn(written).map(([key]) => key));
  return Object.fromEntries(
    Object.entries(configOf(text))
      .filter(([key, value]) => key !== programKey && !isEncrypted(value))
      .map(([key, value]) => [
        key,
        { objectValue: parseSection(value), secret: encrypted.has(key) },
      ]),
  );
}

/** An input with the path of a file of the copy must equal that of the same file in the work tree. */
function movePaths(state: string, from: string, to: string): void {
  const inJson = (text: string): string => JSON.stringify(text).slice(1, -1);
  for (const name of globSync(".pulumi/stacks/*/*.json", { cwd: state })) {
    const file = path.join(state, name);
    const text = readFileSync(file, "utf8");
    if (text.includes(inJson(from))) writeFileSync(file, text.split(inJson(from)).join(inJson(to)));
  }
}

/** A program that has no value to store needs no file for its stack. */
function hasStack(project: string, { directory, stack }: ComparisonContext): boolean {
  const hasFile = (root: string): boolean => existsSync(path.join(root, stackFileOf(root, stack)));
  const isProject = existsSync(path.join(project, projectFile(project)));
  return isProject && (hasFile(project) || !hasFile(directory));
}

/** Gives the place the state that the revision would have deployed, or else an empty one. */
async function createBase(
  context: ComparisonContext,
  revision: Revision,
  head: Head,
  place: Place,
): Promise<Base> {
  const { directory, stack, terminal, interruption } = context;
  const { tree, project, updated } = await checkOut(context, revision, place.folder);
  const emptyState = (): void => {
    rmSync(place.state, { recursive: true, force: true });
    cpSync(head.emptyState, place.state, { recursive: true });
  };
  emptyState();
  if (!hasStack(project, context)) {
    terminal.warn(`the base has no stack ${stack}`);
    return { revision, absence: "has no such stack" };
  }
  try {
    restrictProject(project);
    const env = {
      ...withPreload(place.env, "isolation"),
      [offlinePreviewVariable]: offlineRuns.base,
    };
    const ofBase = configOf(readStack(project, stack, undefined, env).text);
    const ofHead = configOf(readStack(directory, stack).text);
    const text = stackFileYaml({ config: withSettingsOf(configOf(head.text), ofBase) });
    const noState = (): undefined => undefined;
    const settings = parseSettings(text, stack, noState, project, features, noState, {
      goesOn: true,
    });
    const base = { text, settings };
    provide(place, base);
    const configFile = writeConfig(place, "base", base, head);
    const facts = await deployBase(context, { ...place, env, project, configFile });
    movePaths(place.state, tree, revision.repository);
    return {
      revision,
      deployed: {
        facts,
        updated,
        encryptedKeys: changedEncryptedKeys(ofBase, ofHead),
        edits: editsBetween(deployedConfig(base, ofBase), deployedConfig(head, ofHead)),
      },
    };
  } catch (error) {
    interruption.throwIfAborted();
    terminal.warn(`the base does not load:\n${messageOf(error).replaceAll(`${tree}/`, "")}`);
    emptyState();
    return { revision, absence: "does not load" };
  }
}

/** What the preview of the work tree needs to compare with a base. */
export interface Comparison {
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly base: Base;
}

/** Deploys a revision into a temporary state, which exists while `preview` runs. */
export function withBase<T>(
  context: ComparisonContext,
  revision: Revision,
  head: Head,
  preview: (comparison: Comparison) => Promise<T>,
): Promise<T> {
  return withTemporaryFolder("base", async (temporary) => {
    const folder = realpathSync(temporary);
    const directories = { home: path.join(folder, "home"), state: path.join(folder, "state") };
    using plugins = await hostPlugins();
    const env = {
      ...offlineEnvironment(context.directory, directories, process.env),
      [pluginHostVariable]: plugins.address,
    };
    const place = { folder, env, state: directories.state, world: installPlugins(directories) };
    const base = await new Progress({ screen: context.terminal.streams.stderr }).phase(
      `simulating ${context.stack} at ${revision.name}`,
      () => createBase(context, revision, head, place),
    );
    provide(place, head);
    const kind = "deployed" in base ? offlineRuns.change : offlineRuns.empty;
    return await preview({
      args: ["--config-file", writeConfig(place, "head", head, head)],
      env: { ...withPreload(env, "standIns"), [offlinePreviewVariable]: kind },
      base,
    });
  });
}
