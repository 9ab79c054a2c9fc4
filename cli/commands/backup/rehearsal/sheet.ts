import { FixableError } from "../../../../base/fixableError";
import { messageOf } from "../../../../base/messageOf";
import { parseState } from "../../../../base/pulumi/state";
import type { Holder } from "../../../backups/data/holder";
import { collectSheet } from "../../../backups/sheet/collect";
import { storedSheet } from "../../../backups/sheet/sheet";
import { fetchArchive } from "../../../backups/state/fetchProject";
import { maximumTime } from "../../../base/time";
import { summaryOf } from "../../../stack/bucket/backupError";
import type { StackContext } from "../../../stack/context";
import { identityFile } from "../../../stack/passphrase";
import { generationOf } from "../../../stack/state/generation";

/** The first step of a restore, with the stored sheet or else the keys of the project. @returns why it is skipped, without the keys */
export async function sheetTest(context: StackContext): Promise<Partial<Holder> | string> {
  const { directory, stack, bucket } = context;
  const stored = storedSheet(directory, stack);
  const sheet =
    stored ??
    (await collectSheet(context, identityFile(directory)).then(
      (collected) => collected.sheet,
      messageOf,
    ));
  if (typeof sheet === "string") return sheet;
  if (sheet.identity === undefined) return "keys/ has neither the sheet nor its age identity";
  const source = stored ? `keys/${stack}.sheet.txt` : "the keys of the project";
  // Each backup of a changed state raises it. Read first, so that a backup during the test does not count.
  const live = await context.state.decrypted().then(generationOf, messageOf);
  return {
    compareEnd: () => Promise.resolve(typeof live === "string" ? live : undefined),
    testResult: `decrypted and authenticated with ${source}`,
    list: async (print) => {
      const { time, state } = await fetchArchive(
        { bucket, terminal: { print } },
        { sheet, at: maximumTime },
      ).catch((error: unknown) => {
        context.interruption.throwIfAborted();
        // The fixes of a restore do not apply to a cluster that runs.
        throw new FixableError(
          `${source}: ${summaryOf(error).replace(/\.$/, "")}`,
          "if the key is revoked, set hybrid:backupAccessKeyId and hybrid:backupSecretKey, and run 'hybrid up'. Then: hybrid backup state && hybrid sheet --save",
        );
      });
      if (typeof live === "number" && generationOf(parseState(state)) < live)
        throw new FixableError(
          `${source}: leads to the backup of ${time.toISOString()}, and the state has had a later one`,
          "hybrid backup state && hybrid sheet --save",
        );
      return [{ id: "", time: time.toISOString() }];
    },
    test: () => Promise.resolve(),
  };
}
