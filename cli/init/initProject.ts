import { readFileSync } from "node:fs";
import path from "node:path";
import { settingsSchema, type Site } from "../../config/schema";
import { parseSettings } from "../../config/stackSettings";
import { features } from "../../features";
import { UsageError } from "../commandLine/exitCodes";
import { labStack } from "../commandLine/selectStack";
import { proxmoxHosts } from "../doctor/checks/proxmoxHosts";
import { createContext } from "../doctor/createContext";
import { runChecks } from "../doctor/runChecks";
import { InvalidAnswer, parseAnswer } from "./answers";
import { askBackend, Stacks } from "./backend";
import { Draft, unfinishedStacks } from "./draft";
import { askHomeSite } from "./homeSite";
import { Interview, type Setting } from "./interview";
import { askNames, nameCluster } from "./names";
import { createFile, isTaken } from "./newFile";
import { writeBackupSettings, writeProject } from "./project";
import { showSetup } from "./proxmoxAccount";
import { flagOf, type QuestionKey, questions, shapes } from "./questions";
import { generateSealingKeys } from "./sealingKeys";
import { StackDocument } from "./stackDocument";
import { summaryOf, trialSummaryOf } from "./summary";
import { askTrialVps, askVpsSite } from "./vpsSite";

export interface InitRequest extends Setting {
  readonly directory: string;
  /** Installs the Pulumi CLI. @returns the environment that finds it */
  readonly installPulumi: () => Promise<NodeJS.ProcessEnv>;
}

const stackFileOf = (stack: string): string => `Pulumi.${stack}.yaml`;

const givenKeys = ({ options }: Setting): readonly QuestionKey[] =>
  (Object.keys(questions) as QuestionKey[]).filter((key) => options[key]);

const hasSite = (document: StackDocument, site: Site): boolean => document.nodesAt(site).length > 0;

function refuseIdleOptions(setting: Setting, document: StackDocument, isTrial: boolean): void {
  for (const key of givenKeys(setting)) {
    const { site, inTrial } = questions[key];
    const isIdle = site !== undefined && !hasSite(document, site);
    if (!isIdle && (inTrial || !isTrial)) continue;
    const where = isIdle ? `in a shape without ${site === "vps" ? "a VPS" : "a VM"}` : "in a trial";
    throw new UsageError(`${flagOf(key)}: has no effect ${where}. Fix: remove it`);
  }
}

const askShape = (interview: Interview): Promise<string> =>
  interview.choice(
    "shape",
    Object.entries(shapes).map(([value, [label, hint]]) => ({ value, label, hint })),
  );

const askIsTrial = async (interview: Interview): Promise<boolean> =>
  (await interview.choice(
    "trial",
    [
      {
        value: "no",
        label: "Deploy it",
        hint: "nothing is created or paid for before 'hybrid up'",
      },
      {
        value: "yes",
        label: "Only try it",
        hint: "example values for 'hybrid preview' and 'hybrid lab'",
      },
    ],
    { offered: "no" },
  )) === "yes";

function askStack(interview: Interview, directory: string, usual: string): Promise<string> {
  const exists = (stack: string): boolean => isTaken(path.join(directory, stackFileOf(stack)));
  const offered = exists(usual) && interview.setting.dialog.prompts ? undefined : usual;
  return interview.text("stack", { offered }, (answer) => {
    const expected = "1 to 30 lower-case letters, digits and '-', a letter first";
    const stack = parseAnswer(settingsSchema.shape.cluster.shape.name, answer, expected);
    if (stack === labStack) throw new InvalidAnswer(`'${labStack}' is the stack of 'hybrid lab'`);
    if (!exists(stack)) return stack;
    throw new InvalidAnswer(
      `${stackFileOf(stack)} exists, and no file is overwritten`,
      `give another name, or go on with 'hybrid preview --stack ${stack}'`,
    );
  });
}

async function writeTrial(request: InitRequest, shape: string, stack: string): Promise<void> {
  const { directory, dialog, options } = request;
  const document = new StackDocument(shape);
  // The values of the example are not worth a question or a line.
  const quiet = { ...dialog, prompts: undefined, say: () => undefined };
  const interview = new Interview({ ...request, dialog: quiet, options });
  nameCluster(document, stack);
  if (hasSite(document, "vps")) await askTrialVps(interview, document);
  await askNames(interview, document, true);
  const text = document.text(directory);
  parseSettings(text, stack, dialog.warn, directory, features);
  const { todos } = writeProject(directory);
  createFile(path.join(directory, stackFileOf(stack)), text);
  dialog.show(trialSummaryOf(stack, todos));
}

/** Asks the remaining questions. @returns the text of the stack file */
async function askStackFile(
  interview: Interview,
  { directory, dialog }: InitRequest,
  document: StackDocument,
  stack: string,
  { cipher }: Draft,
): Promise<string> {
  const secrets = {
    ...(hasSite(document, "vps") && (await askVpsSite(interview, document))),
    ...(hasSite(document, "home") && (await askHomeSite(interview, document, stack))),
  };
  await askNames(interview, document, false);
  const values = { ...secrets, ...(await generateSealingKeys()) };
  const text = document.text(directory, { values, cipher });
  const settings = parseSettings(text, stack, dialog.warn, directory, features);
  const context = {
    ...createContext(directory, stack, settings),
    secrets: () => Promise.resolve(values),
  };
  for (const { subject, seen, fix } of await runChecks(context, [proxmoxHosts])) {
    if (fix !== undefined) dialog.warn(`${subject}: ${seen}. Fix: ${fix}`);
  }
  return text;
}

function requireValues(interview: Interview, document: StackDocument): void {
  const hasHome = hasSite(document, "home");
  if (hasHome && !interview.has("proxmoxTokenFile") && !interview.setting.dialog.prompts) {
    showSetup(interview);
  }
  interview.require([
    ...(hasSite(document, "vps") ? (["hcloudTokenFile"] as const) : []),
    ...(hasHome ? (["proxmox", "proxmoxTokenFile"] as const) : []),
    "email",
  ]);
}

/** Each step can run again, and the draft is removed last. */
async function writeStack(request: InitRequest, stack: string, draft: Draft): Promise<void> {
  const { directory, dialog, interruption } = request;
  const interview = new Interview(request, draft);
  const file = path.join(directory, stackFileOf(stack));
  const isWritten = isTaken(file);
  if (isWritten && !readFileSync(file, "utf8").includes(draft.cipher.encryptionSalt)) {
    throw new UsageError(
      `${stackFileOf(stack)}: exists, and no file is overwritten. Fix: move it away, or keep it and run 'rm ${draft.name}'`,
    );
  }
  const document = new StackDocument(await askShape(interview));
  refuseIdleOptions(request, document, false);
  if (!isWritten) requireValues(interview, document);
  const project = writeProject(directory);
  const backend = await askBackend(interview, directory);
  const stacks = new Stacks(backend, directory, await request.installPulumi(), interruption);
  if (!isWritten) {
    if (await stacks.has(stack)) {
      throw new UsageError(
        `--stack: the backend already has a stack ${stack} of another folder. Fix: 'rm ${draft.name}', then 'hybrid init --stack <another name>'`,
      );
    }
    nameCluster(document, stack);
    const text = await askStackFile(interview, request, document, stack, draft);
    interruption.throwIfAborted();
    createFile(file, text);
  }
  const backups = await writeBackupSettings(directory);
  await stacks.create(stack, draft.passphrase.text);
  draft.remove();
  const todos = [...project.todos, ...backups.todos];
  dialog.show(
    summaryOf({ directory, stack, backend, passphraseSource: draft.passphrase.source, todos }),
  );
}

/** For a stack file that was copied into a new project. Its state exists elsewhere, so no stack is created. */
function completeProject({ directory, dialog }: InitRequest, stack: string): void {
  const { created, todos } = writeProject(directory);
  const wrote = created.length === 0 ? "No file is missing." : `Wrote ${created.join(", ")}.`;
  dialog.show([`${stackFileOf(stack)} exists, and was kept. ${wrote}`, ...todos]);
}

/** Writes a project and creates its stack, or goes on where an earlier run has stopped. */
export async function initProject(request: InitRequest): Promise<void> {
  const { directory, dialog, options, env } = request;
  const named = typeof options.stack === "string" ? options.stack : undefined;
  const unfinished = unfinishedStacks(directory).filter((one) => (named ?? one) === one);
  const [resumed] = options.trial ? [] : unfinished;
  if (resumed !== undefined) {
    const draft = new Draft(directory, resumed, env);
    dialog.say(
      `Going on with ${resumed}. An option replaces an answer; 'rm ${draft.name}' drops all.`,
    );
    return writeStack(request, resumed, draft);
  }
  const isOnlyNamed = named !== undefined && givenKeys(request).length === 1;
  if (isOnlyNamed && isTaken(path.join(directory, stackFileOf(named)))) {
    completeProject(request, named);
    return;
  }
  const interview = new Interview(request);
  const shape = await askShape(interview);
  const isTrial = await askIsTrial(interview);
  const document = new StackDocument(shape);
  refuseIdleOptions(request, document, isTrial);
  const stack = await askStack(interview, directory, isTrial ? "trial" : "main");
  if (isTrial) return writeTrial(request, shape, stack);
  requireValues(interview, document);
  const draft = new Draft(directory, stack, env);
  draft.remember("shape", shape);
  return writeStack({ ...request, options: { ...options, shape } }, stack, draft);
}
