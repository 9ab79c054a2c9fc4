import { messageOf } from "../../../../config/messageOf";
import type { Holder } from "../../../backups/data/holder";
import { collectSheet } from "../../../backups/sheet/collect";
import { storedSheet } from "../../../backups/sheet/sheet";
import { fetchArchive } from "../../../backups/state/fetchProject";
import { maximumTime } from "../../../base/time";
import type { StackContext } from "../../../stack/context";
import { identityFile } from "../../../stack/passphrase";

/** The first step of a restore, with the stored sheet or else the keys of the project. @returns why it is skipped, without the keys */
export async function sheetTest(context: StackContext): Promise<Partial<Holder> | string> {
  const { directory, stack, bucket } = context;
  const stored = storedSheet(directory, stack);
  const sheet =
    stored ??
    (await collectSheet(context, identityFile(directory)).then((one) => one.sheet, messageOf));
  if (typeof sheet === "string") return sheet;
  if (sheet.identity === undefined) return "keys/ has neither the sheet nor its age identity";
  const source = stored ? `keys/${stack}.sheet.txt` : "the keys of the project";
  return {
    testResult: `decrypted and authenticated with ${source}`,
    list: async (print) => {
      const { time } = await fetchArchive(
        { bucket, terminal: { print } },
        { sheet, at: maximumTime },
      ).catch((error: unknown) => {
        context.interruption.throwIfAborted();
        // The fixes of a restore do not apply to a cluster that runs.
        throw new Error(
          `${source}: ${messageOf(error).replace(/\.?\s+(Fix\b|To restore |Nothing was changed)[^]*/, "")}. Fix: if the key is revoked, set hybrid:backupAccessKeyId and hybrid:backupSecretKey, and run 'hybrid up'. Then: hybrid backup state && hybrid sheet --save`,
        );
      });
      return [{ id: "", time: time.toISOString() }];
    },
    test: () => Promise.resolve(),
  };
}
