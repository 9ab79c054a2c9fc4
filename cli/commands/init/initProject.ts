import { readFileSync } from "node:fs";
import path from "node:path";
import { FixableError } from "../../../base/fixableError";
import { settingsSchema } from "../../../platform/settings/schema";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { features } from "../../../platform/features";
import { UsageError } from "../../base/command/exitCodes";
import { createFile, isTaken, rewriteFile } from "../../base/files/newFile";
import { NotInstalledError } from "../../base/unavailableError";
import { InvalidAnswer, parseAnswer } from "../../deploy/interview/answers";
import { askBackend, Stacks } from "../../deploy/interview/backend";
import { Interview, type Setting } from "../../deploy/interview/interview";
import { bootSteps } from "../../deploy/interview/machine";
import { writeBackupSettings, writeProjectFiles } from "../../deploy/interview/project";
import { showSetup } from "../../deploy/interview/proxmoxAccount";
import { flagOf, type QuestionKey, questions, shapes } from "../../deploy/interview/questions";
import type { Check } from "../../health/checks/check";
import { runChecks } from "../../health/checks/runChecks";
import { folderFindings } from "../../health/doctor/bucket";
import { proxmoxHosts } from "../../health/doctor/proxmoxHosts";
import { extended, type StackContext } from "../../stack/context";
import { generateSealingKeys } from "../../stack/project/sealingKeys";
import { labStack, mayBeDeployed } from "../../stack/selectStack";
import { readLossy } from "../../../base/text";
import { secretQuestions, withSecrets } from "./adopt";
import { askAlerts } from "./alerts";
import { applyTrialOptions, askCluster } from "./askCluster";
import { askBackup } from "./backup";
import { Draft, unfinishedStacks } from "./draft";
import { askFirstApp } from "./firstApp";
import { StackDocument } from "./stackDocument";
import { summaryOf, trialSummaryOf } from "./summary";

export type InitRequest = Setting &
  Pick<StackContext, "directory" | "open" | "prepare" | "keyMaker">;

const stackFileOf = (stack: string): string => `Pulumi.${stack}.yaml`;

const stackPath = (directory: string, stack: string): string =>
  path.join(directory, stackFileOf(stack));

const givenKeys = ({ options }: Setting): readonly QuestionKey[] =>
  (Object.keys(questions) as QuestionKey[]).filter((key) => options[key]);

function refuseIdleOptions(setting: Setting, document: StackDocument, isTrial: boolean): void {
  for (const key of givenKeys(setting)) {
    const { site, inTrial } = questions[key];
    const isIdle = site !== undefined && !document.hasSite(site);
    if (!isIdle && (inTrial || !isTrial)) continue;
    const where = isIdle
      ? `in a shape without ${{ vps: "a VPS", home: "a VM", machine: "a machine of your own" }[site]}`
      : "in a trial";
    throw new UsageError(`${flagOf(key)}: has no effect ${where}`, "remove it");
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

/** @param inBackend the stacks of all projects named hybrid */
function stackIn(answer: string, directory: string, inBackend: readonly string[] = []): string {
  const expected = "1 to 30 lower-case letters, digits and '-', a letter first";
  const stack = parseAnswer(settingsSchema.shape.cluster.shape.name, answer, expected);
  if (stack === labStack) throw new InvalidAnswer(`'${labStack}' is the stack of 'hybrid lab'`);
  if (isTaken(stackPath(directory, stack))) {
    throw new InvalidAnswer(
      `${stackFileOf(stack)} exists, and no file is overwritten`,
      `give another name, or go on with 'hybrid preview --stack ${stack}'`,
    );
  }
  if (!inBackend.includes(stack)) return stack;
  throw new InvalidAnswer(`the backend already has a stack ${stack}`, "give another name");
}

function askStack(
  interview: Interview,
  directory: string,
  usual: string,
  inBackend: readonly string[] = [],
): Promise<string> {
  const isUsed = inBackend.includes(usual) || isTaken(stackPath(directory, usual));
  // A script that runs twice must fail, and not create a second cluster.
  const offered = isUsed && interview.setting.dialog.prompts ? undefined : usual;
  return interview.text("stack", { offered }, (answer) => stackIn(answer, directory, inBackend));
}

async function writeTrial(
  request: InitRequest,
  document: StackDocument,
  stack: string,
): Promise<void> {
  const { directory, dialog } = request;
  // The values of the example are not worth a question or a line.
  const quiet = { ...dialog, prompts: undefined, say: () => undefined };
  const interview = new Interview({ ...request, dialog: quiet });
  await applyTrialOptions(interview, document, stack);
  await askFirstApp(interview, document);
  const text = document.text(directory);
  parseSettings(text, stack, dialog.warn, directory, features);
  const { todos } = writeProjectFiles(directory);
  createFile(stackPath(directory, stack), text);
  dialog.show(trialSummaryOf(directory, stack, todos));
}

/** Asks the remaining questions. @returns the text of the stack file */
async function askStackFile(
  request: InitRequest,
  document: StackDocument,
  draft: Draft,
): Promise<string> {
  const { directory, dialog } = request;
  const { stack, cipher } = draft;
  const interview = new Interview(request, draft);
  const opened = request.open({ directory, stack });
  const secrets = {
    ...(await askCluster(interview, document, stack, opened)),
    ...(await askBackup(interview, document, directory)),
    ...(await askAlerts(interview, document)),
  };
  // Last, because it must fit beside all else.
  await askFirstApp(interview, document);
  const values = { ...secrets, ...(await generateSealingKeys(request.keyMaker)) };
  const text = document.text(directory, { values, cipher });
  const settings = parseSettings(text, stack, dialog.warn, directory, features);
  const context = extended(opened, { settings, secrets: () => Promise.resolve(values) });
  for (const { subject, seen, fix } of await runChecks(context, [proxmoxHosts, firstBucketCheck])) {
    if (fix !== undefined) dialog.warn(`${subject}: ${seen}. Fix: ${fix}`);
  }
  return text;
}

/** The check of the bucket for a stack that has no state yet. */
const firstBucketCheck: Check = {
  name: "bucket",
  run: async (context) => {
    try {
      return await folderFindings(context, () => Promise.resolve(undefined));
    } catch (error) {
      // 'hybrid up' installs rclone, and checks the bucket again.
      if (error instanceof NotInstalledError && error.program === "rclone") return [];
      throw error;
    }
  },
};

function requireValues(interview: Interview, document: StackDocument): void {
  const hasHome = document.hasSite("home");
  if (hasHome && !interview.has("proxmoxTokenFile") && !interview.setting.dialog.prompts) {
    showSetup(interview);
  }
  const hasMachine = document.hasSite("machine");
  if (hasMachine && !interview.has("machine")) interview.setting.dialog.show(bootSteps());
  interview.require([
    ...(hasMachine ? (["machine"] as const) : []),
    ...(document.hasSite("vps") ? (["hcloudTokenFile"] as const) : []),
    ...(hasHome ? (["proxmox", "proxmoxTokenFile"] as const) : []),
    "email",
  ]);
}

interface Project {
  readonly stacks: Stacks;
  readonly todos: readonly string[];
}

/** Writes the files without which Pulumi does not run, and chooses the backend. */
async function openProject(interview: Interview, request: InitRequest): Promise<Project> {
  const { directory } = request;
  const { todos } = writeProjectFiles(directory);
  const backend = await askBackend(interview, directory);
  await request.prepare({ tools: ["pulumi"] });
  return { todos, stacks: new Stacks(backend, request.open({ directory })) };
}

/** Each step can run again, and the draft is removed last. */
async function writeStack(
  request: InitRequest,
  project: Project,
  document: StackDocument,
  draft: Draft,
): Promise<void> {
  const { directory, interruption } = request;
  const { stack } = draft;
  const file = stackPath(directory, stack);
  if (!isTaken(file)) {
    const text = await askStackFile(request, document, draft);
    interruption.throwIfAborted();
    createFile(file, text);
  }
  if (!readFileSync(file, "utf8").includes(draft.cipher.encryptionSalt)) {
    throw new UsageError(
      `${stackFileOf(stack)}: exists, and no file is overwritten`,
      `move it away, or keep it and run 'rm ${draft.name}'`,
    );
  }
  return createStack(request, project, draft);
}

async function createStack(
  { directory, dialog }: InitRequest,
  { stacks, todos }: Project,
  draft: Draft,
): Promise<void> {
  const { stack, passphrase } = draft;
  await writeBackupSettings(directory);
  await stacks.create(stack, passphrase.text);
  draft.remove();
  const result = { directory, stack, backend: stacks.backend, passphraseSource: passphrase.source };
  dialog.show(summaryOf({ ...result, todos }));
}

async function start(request: InitRequest): Promise<void> {
  const { directory, env } = request;
  const answers = new Map<QuestionKey, string>();
  const remember = (key: QuestionKey, answer: string): void => void answers.set(key, answer);
  const interview = new Interview(request, { recall: () => undefined, remember });
  const document = new StackDocument(await askShape(interview));
  const isTrial = await askIsTrial(interview);
  refuseIdleOptions(request, document, isTrial);
  if (isTrial) return writeTrial(request, document, await askStack(interview, directory, "trial"));
  requireValues(interview, document);
  const project = await openProject(interview, request);
  const stack = await askStack(interview, directory, "main", await project.stacks.names());
  const draft = new Draft(directory, stack, env, request.keyMaker);
  for (const [key, answer] of answers) draft.remember(key, answer);
  return writeStack(request, project, document, draft);
}

async function resume(request: InitRequest, draft: Draft): Promise<void> {
  const { directory, dialog } = request;
  const { stack } = draft;
  const isWritten = isTaken(stackPath(directory, stack));
  const change = isWritten
    ? `${stackFileOf(stack)} is written, and no option changes it.`
    : `An option replaces an answer; 'rm ${draft.name}' drops all.`;
  dialog.say(`Going on with ${stack}. ${change}`);
  const interview = new Interview(request, draft);
  // An adopted file has no shape.
  const hasOwnSalt =
    isWritten && readLossy(stackPath(directory, stack)).includes(draft.cipher.encryptionSalt);
  if (hasOwnSalt && draft.recall("shape") === undefined)
    return createStack(request, await openProject(interview, request), draft);
  const document = new StackDocument(await askShape(interview));
  refuseIdleOptions(request, document, false);
  if (!isWritten) requireValues(interview, document);
  const project = await openProject(interview, request);
  if (!isWritten && (await project.stacks.names()).includes(stack)) {
    throw new UsageError(
      `--stack: the backend already has a stack ${stack}`,
      `'rm ${draft.name}', then start again with another name`,
    );
  }
  return writeStack(request, project, document, draft);
}

/** For a stack file that was copied into a new project. Its state exists elsewhere, so no stack is created. */
function completeProject(request: InitRequest, stack: string): void {
  const { directory, dialog } = request;
  const next = isHandwritten(request, stack)
    ? ["To give it its keys and tokens, run this command on a terminal."]
    : [];
  const { created, todos } = writeProjectFiles(directory);
  const wrote = created.length === 0 ? "No file is missing." : `Wrote ${created.join(", ")}.`;
  dialog.show([`${stackFileOf(stack)} exists, and was kept. ${wrote}`, ...todos, ...next]);
}

/** Gives a stack file that the owner has written its keys, its secrets and its stack. */
async function adopt(request: InitRequest, stack: string): Promise<void> {
  const { directory, dialog, env, interruption } = request;
  const file = stackPath(directory, stack);
  const text = readLossy(file);
  const asked = secretQuestions(text, stack, directory);
  if (!unfinishedStacks(directory).includes(stack))
    new Interview(request).require([...asked.values()]);
  const project = await openProject(new Interview(request), request);
  if ((await project.stacks.names()).includes(stack)) {
    throw new UsageError(
      `${stackFileOf(stack)}: has no keys, but the backend already has a stack ${stack}`,
      "get the file of that stack back, or rename this one",
    );
  }
  dialog.say(`${stackFileOf(stack)} exists. It gets its keys and its secrets.`);
  const draft = new Draft(directory, stack, env, request.keyMaker);
  // A later run finds the draft.
  draft.remember("stack", stack);
  const complete = await withSecrets(new Interview(request, draft), text, asked, draft);
  interruption.throwIfAborted();
  if (readLossy(file) !== text)
    throw new FixableError(
      `${stackFileOf(stack)}: changed during this run`,
      "run the command again",
    );
  const lineEnd = text.includes("\r\n") ? "\r\n" : "\n";
  rewriteFile(file, complete.replaceAll(/\r?\n/g, lineEnd));
  return createStack(request, project, draft);
}

/** Whether the owner has written the stack file, and gives no option that asks for a new one. */
function isHandwritten(request: InitRequest, stack: string): boolean {
  const { directory } = request;
  const file = stackPath(directory, stack);
  const isOfSecrets = (key: QuestionKey): boolean =>
    ["stack", "backend"].includes(key) || "variable" in questions[key];
  return (
    stack !== labStack &&
    isTaken(file) &&
    !mayBeDeployed(readLossy(file)) &&
    givenKeys(request).every(isOfSecrets)
  );
}

/** Writes a project and creates its stack, or goes on where an earlier run has stopped. */
export async function initProject(request: InitRequest): Promise<void> {
  const { directory, options, env } = request;
  const named = typeof options.stack === "string" ? options.stack : undefined;
  const unfinished = unfinishedStacks(directory).find(
    (candidate) => (named ?? candidate) === candidate,
  );
  const isOnlyNamed = named !== undefined && givenKeys(request).length === 1;
  const stack = named ?? unfinished ?? "main";
  // Without a terminal and without a token, `--stack` only completes the project.
  const canAdopt =
    !isOnlyNamed ||
    request.dialog.prompts !== undefined ||
    Object.values(questions).some(({ variable }) => env[variable ?? ""]);
  if ((canAdopt || unfinished !== undefined) && isHandwritten(request, stack)) {
    await adopt(request, stack);
  } else if (unfinished !== undefined && !options.trial) {
    await resume(request, new Draft(directory, unfinished, env, request.keyMaker));
  } else if (isOnlyNamed && isTaken(stackPath(directory, named))) {
    completeProject(request, named);
  } else {
    await start(request);
  }
}
