import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import path from "node:path";
import { parseDocument } from "yaml";
import { type Archive, readArchive, writeArchive } from "../../../../cli/backups/state/archive";
import { checksumOf } from "../../../../cli/base/files/checksum";
import { decrypt, encrypt, readIdentities } from "../../../../cli/backups/state/encryption";
import { objectPath } from "../../../../cli/backups/state/objectName";
import { rcloneEnvironment } from "../../../../cli/stack/bucket/rclone";
import { parseSheet, restoreSteps, sheetFields } from "../../../../cli/backups/sheet/sheet";
import { run } from "../../../../base/processes";
import { root } from "../../../../base/root";
import type { DaemonStage } from "../../grounds/daemons/run";
import type { Drill, DrillContext } from "../../harness/drill";
import { checkEnd, type Conversation, shell, types } from "../../harness/hybrid";
import { nasEndpoint, startNas } from "./nas";
import * as state from "./stage";

type Context = DrillContext<DaemonStage>;

const { places, stackFile } = state;
const keys = { backupAccessKeyId: "key-of-the-nas", backupSecretKey: "secret-of-the-nas" };
/** The folder `state/`, as the drill's own remote reaches it. */
const folder = "store:drill/home/state";
const [newProject, newHome] = ["/run/state/new", "/run/state/new-home"];
const ownFiles = { "custom/hook.sh": "#!/bin/sh\n", "custom/logo.bin": Buffer.of(0, 255, 254) };

/** Without the drill's own remote, whose key must not be used. */
function environment(more: NodeJS.ProcessEnv = {}): NodeJS.ProcessEnv {
  const inherited = Object.entries(process.env).filter(([name]) => !/^(RCLONE|AWS)_/.test(name));
  return { ...Object.fromEntries(inherited), TERM: "dumb", ...more };
}

/** A machine that has neither the passphrase nor the backend. */
const newMachine = () => ({
  cwd: newProject,
  env: environment({
    HOME: newHome,
    PULUMI_CONFIG_PASSPHRASE: undefined,
    PULUMI_BACKEND_URL: undefined,
  }),
});

const typed = (line: string, conversation?: Conversation) =>
  shell(line, { env: environment(), ...conversation });

const rclone = (args: readonly string[], input?: Buffer) =>
  run("rclone", args, { input, env: rcloneEnvironment() });

const stored = async (): Promise<readonly string[]> =>
  (await rclone(["lsf", "-R", "--files-only", folder])).stdout.trim().split("\n");

async function configure(): Promise<void> {
  for (const [key, value] of Object.entries(keys)) {
    await state.pulumi("config", "set", "--secret", "--stack", "prod", `hybrid:${key}`, value);
  }
  const file = parseDocument(readFileSync(stackFile, "utf8"));
  file.setIn(["config", "hybrid:cluster"], { name: "home" });
  file.setIn(["config", "hybrid:backup"], {
    bucket: "drill",
    endpoint: nasEndpoint,
    caFile: "nas.pem",
  });
  writeFileSync(stackFile, file.toString());
  for (const one of ["custom/node_modules", "keys"]) mkdirSync(one, { recursive: true });
  const others = { "custom/node_modules/package.js": "", "keys/other": "" };
  for (const [name, content] of Object.entries({ ...ownFiles, ...others })) {
    writeFileSync(name, content, { mode: name.endsWith(".sh") ? 0o755 : 0o644 });
  }
}

/** Uploads a changed copy of an archive, as anybody can who has the bucket's key and the public recipient. */
async function upload(archive: Archive): Promise<string> {
  const recipient = await state.recipientOf(places.identity);
  const { ciphertext } = await encrypt(writeArchive(archive), [recipient]);
  const name = objectPath({ ...archive, checksum: checksumOf(ciphertext) });
  await rclone(["rcat", `${folder}/${name}`], ciphertext);
  return name;
}

async function backUp(context: Context): Promise<Archive> {
  const aged = (days: number): string => {
    const time = new Date(Date.now() - days * 86_400_000);
    return objectPath({ project: "drill", stack: "prod", time, checksum: "0".repeat(64) });
  };
  // The third is beyond the minimum count too, but its successor is recent.
  const earlier = [400, 300, 200, 10, 9, 8, 7, 6, 5, 4, 3, 2].map(aged);
  for (const name of earlier) await rclone(["rcat", `${folder}/${name}`], Buffer.of(1));
  checkEnd(context, await typed("hybrid state backup"), 0, "drill/home/state and verifying");
  const kept = (await stored()).filter((name) => name.endsWith(".age"));
  const newest = kept.pop() ?? "";
  context.check("only the expired backups are deleted", kept, earlier.slice(2));
  const identities = await readIdentities(readFileSync(places.identity, "utf8"));
  return readArchive(
    await decrypt((await rclone(["cat", `${folder}/${newest}`])).bytes, identities),
  );
}

async function printSheet(context: Context): Promise<string> {
  const command = `hybrid sheet --identity ${places.identity}`;
  const piped = await typed(command);
  context.check("a pipe gets no sheet", [piped.code, piped.stdout], [2, ""]);
  const printed = await typed(command, { isTerminal: true });
  checkEnd(context, printed, 0, "FULL CONTROL");
  context.measure("its text", `\n${printed.stdout}`);
  return printed.stdout;
}

/** Answers the questions of `hybrid state fetch` on a terminal. Nobody types a private root. */
async function typeSheet(context: Context, text: string): Promise<void> {
  const sheet = { ...parseSheet(text), endpoint: `http://${state.s3}` };
  const cwd = `${newProject}-typed`;
  mkdirSync(cwd);
  const answers = sheetFields
    .slice(0, sheetFields.indexOf("passphrase") + 1)
    .filter((field) => field !== "remote")
    .map((field) => [`  ${field}`, types(`${sheet[field] ?? ""}\r`)] as const);
  const end = await typed("stty cols 200 rows 50; hybrid state fetch", {
    ...newMachine(),
    cwd,
    isTerminal: true,
    at: Object.fromEntries(answers),
    signal: AbortSignal.timeout(600_000),
  });
  checkEnd(context, end, 0, "is authentic");
  context.check(
    "it shows a key",
    [sheet.secretKey, sheet.identity].some((key = "") => end.output.includes(key)),
    false,
  );
}

async function refuseForgeries(context: Context, archive: Archive, sheet: string): Promise<void> {
  const code = 'require("node:fs").writeFileSync("/run/state/ran", "")';
  const { content } = archive;
  const files = { ...content?.files, "index.js": { base64: btoa(code), isExecutable: false } };
  const time = new Date(archive.time.getTime() + 1);
  const otherCode: Archive = { ...archive, time, content: content && { ...content, files } };
  const formatOne: Archive = { ...archive, time, content: undefined, hmac: undefined };
  for (const forged of [otherCode, formatOne]) {
    const name = await upload(forged);
    const fetched = await typed(`hybrid state fetch ${sheet}`, newMachine());
    checkEnd(context, fetched, 1, "is forged");
    const end = await typed(`hybrid state restore --identity ${places.identity} --replace`);
    checkEnd(context, end, 1, `--at ${archive.time.toISOString()}`);
    await rclone(["deletefile", `${folder}/${name}`]);
  }
  const written = readdirSync(newProject).filter((name) => name !== ".tools");
  context.check(
    "files written, and code run",
    [written, existsSync("/run/state/ran")],
    [["package.json"], false],
  );
}

async function followSheet(context: Context, sheet: string): Promise<void> {
  const expected = await state.decryptedState();
  // In place of `npm install` and `npm ci`.
  symlinkSync(path.join(root, "node_modules"), path.join(newProject, "node_modules"));
  // `hybrid restore` needs a cluster, which this program lacks.
  const text = readFileSync(sheet, "utf8");
  const steps = [
    ...(text.match(/^ {2}export .*$/gm) ?? []),
    "hybrid state fetch",
    ...restoreSteps(parseSheet(text)),
  ];
  // Pulumi takes the folder of `--local` from the account, not from HOME.
  const isolated = steps.join("\n").replace("--local", `file://${newHome}`);
  mkdirSync(newHome, { recursive: true });
  const end = await shell(isolated, { ...newMachine(), input: text });
  checkEnd(context, end, 0, "the preview has no changes");
  const names = [
    ...Object.keys(ownFiles),
    stackFile,
    "nas.pem",
    "index.js",
    "package.json",
    "backup.yaml",
  ];
  const describe = (directory: string) =>
    names
      .map((name) => path.join(directory, name))
      .map((file) => [readFileSync(file, "hex"), statSync(file).mode & 0o100]);
  context.check("the files of the project", describe(newProject), describe(places.project));
  const others = ["keys/other", "custom/node_modules"].filter((name) =>
    existsSync(path.join(newProject, name)),
  );
  context.check("keys and packages in the backup", others, []);
  const backend = process.env["PULUMI_BACKEND_URL"];
  process.env["PULUMI_BACKEND_URL"] = `file://${newHome}`;
  context.check("resources and secrets", await state.decryptedState(), expected);
  process.env["PULUMI_BACKEND_URL"] = backend;
}

export const sheetDrill: Drill<DaemonStage> = {
  name: "sheet",
  description: "the sheet restores project and state from the bucket; a forged backup is refused",
  run: async (context) => {
    const original = readFileSync(stackFile);
    const stop = await startNas("nas.pem", keys.backupAccessKeyId);
    await configure();
    const archive = await context.step("a bucket with a private root", () => backUp(context));
    const text = await context.step("the sheet", () => printSheet(context));
    const sheet = "/run/state/sheet.txt";
    writeFileSync(sheet, text);
    mkdirSync(newProject);
    writeFileSync(path.join(newProject, "package.json"), "{}");
    await context.step("forged backups", () => refuseForgeries(context, archive, sheet));
    await context.step("a restore into an empty folder", () => followSheet(context, sheet));
    await context.step("a typed sheet", () => typeSheet(context, text));
    stop();
    writeFileSync(stackFile, original);
  },
};
