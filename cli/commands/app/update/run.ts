import { readFileSync } from "node:fs";
import path from "node:path";
import { FixableError } from "../../../../base/fixableError";
import { imagesIn } from "../../../../platform/apps/deployed/images";
import { imageVersion } from "../../../../platform/apps/images/version";
import { valueAt } from "../../../../base/values";
import { settingsPlace } from "../../../../config/problems/wording";
import { exitCodes, UsageError } from "../../../base/command/exitCodes";
import { rewriteFile } from "../../../base/files/newFile";
import { titledTable } from "../../../base/terminal/table";
import { run as deploy, type UpInvocation } from "../../../deploy/up/run";
import { findVersions } from "../../../deploy/versions/findVersions";
import { OfflineError } from "../../../deploy/versions/lookUp";
import { type Pin, shownVersion } from "../../../deploy/versions/pins";
import { extended } from "../../../stack/context";
import { withValues } from "../../../stack/project/stackEdit";
import { labStack } from "../../../stack/selectStack";
import { readForEdit, writeSettings } from "../../../stack/project/writeSettings";
import { tryRead } from "../../../base/files/tryRead";
import { nextVersion } from "./nextVersion";

interface Update {
  readonly pin: Pin;
  readonly image: string;
}

const nameOf = ({ app, container }: Pin): string =>
  container === undefined ? app : `${app} (${container})`;

const keysOf = ({ path: text }: Pin): readonly (string | number)[] =>
  (text.match(/\w+/g) ?? []).map((key) => (/^\d/.test(key) ? Number(key) : key));

const valueOf = ({ pin, image }: Update): string =>
  pin.path.endsWith(".version") ? imageVersion(image) : image;

/** @param text of the stack file, from which the updates follow. @returns the function that undoes the edit */
function write(invocation: UpInvocation, text: string, updates: readonly Update[]) {
  const { args, directory, stack, progress } = invocation;
  const name = settingsPlace(stack);
  if (readForEdit(invocation).text !== text)
    throw new FixableError(`${name}: changed during this run`, "run the command again");
  const edited = withValues(
    text,
    updates.map((update) => [keysOf(update.pin), valueOf(update)]),
  );
  if (edited === undefined) {
    const edits = updates
      .map((update) => `hybrid:${update.pin.path} to "${valueOf(update)}"`)
      .join(", ");
    throw new FixableError(
      `${name}: expected plain entries in hybrid:apps, got an anchor that others share, or JSON in a text. Nothing was changed`,
      `set ${edits}, and run 'hybrid up'`,
    );
  }
  const file = path.join(directory, `Pulumi.${stack}.yaml`);
  const before = tryRead(file);
  writeSettings(invocation, edited);
  return (): void => {
    // The same run can add an address to the file.
    const now = readFileSync(file, "utf8");
    const former = updates.map(
      ({ pin }) => [keysOf(pin), valueOf({ pin, image: pin.image })] as const,
    );
    const undone = now === edited ? before : withValues(now, former);
    if (undone === undefined) {
      progress.say(`warning: ${name} has changed meanwhile, and keeps the new versions`);
      return;
    }
    rewriteFile(file, undone);
    // The error that follows can advise 'hybrid up', which would deploy the former versions.
    const command = ["hybrid app update", ...args].join(" ");
    progress.say(
      `${name} has its former versions again. To try again, run '${command}', not 'hybrid up'`,
    );
  };
}

export async function run(invocation: UpInvocation): Promise<number> {
  const { args, stack, state, progress } = invocation;
  if (stack === labStack)
    throw new UsageError("--stack: the lab has a copy of a stack file", "name that stack");
  const { text, program } = readForEdit(invocation);
  const { apps } = invocation.settings;
  const deployed = imagesIn((await state.overview()).deployment.resources);
  const found = await findVersions(invocation, args).catch((error: unknown) => {
    if (!(error instanceof OfflineError)) throw error;
    invocation.terminal.note(error.message);
  });
  if (found === undefined) return exitCodes.incomplete;
  const steps = found.map((version) => {
    const { app, container = app } = version.pin;
    const running = deployed.get(app)?.get(container) ?? version.pin.image;
    // The owner has made the edit that an earlier run has printed.
    const isPending = program !== undefined && running !== version.pin.image;
    return {
      pin: version.pin,
      isPending,
      isCompared: version.result.state !== "unordered",
      ...(isPending ? {} : nextVersion(version, args.includes(app), running)),
    };
  });
  const updates = steps.flatMap(({ pin, image }) => (image === undefined ? [] : { pin, image }));
  const released = updates
    .filter(({ pin }) => pin.path.endsWith(".version"))
    .filter(({ pin }) => valueAt(apps[Number(keysOf(pin)[1])], "version") === undefined)
    .map(({ pin }) => pin.app);
  const undo = updates.length === 0 ? undefined : write(invocation, text, updates);
  const reasons = (isCompared: boolean) =>
    steps
      .filter((step) => step.isCompared === isCompared)
      .flatMap(({ pin, reason }) => (reason === undefined ? [] : [[nameOf(pin), reason]]));
  const paragraphs = [
    ...titledTable(
      `New in Pulumi.${stack}.yaml`,
      updates.map(({ pin, image }) => [
        nameOf(pin),
        `${shownVersion(pin.image)} → ${shownVersion(image)}`,
      ]),
    ),
    ...titledTable("Not updated to the newest version", reasons(true)),
    ...titledTable("Not compared", reasons(false)),
    ...(released.length === 0
      ? []
      : [
          `With 'version', a new release of hybrid no longer updates ${released.join(", ")}. Run this command regularly, or remove the key once hybrid has that version.`,
        ]),
  ];
  const isPending = steps.some((step) => step.isPending);
  if (isPending) paragraphs.push("The program has versions that are not deployed yet.");
  const subject = found.length === 0 ? "an image in the stack file" : "a newer version";
  progress.say(paragraphs.join("\n\n") || `No application has ${subject}.`);
  const unchecked = found.some(({ result }) => result.state === "unknown");
  const code =
    undo || isPending
      ? await deploy(extended(invocation, invocation.open()), undo)
      : exitCodes.success;
  return code === exitCodes.success && unchecked ? exitCodes.incomplete : code;
}
