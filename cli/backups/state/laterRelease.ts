import { textAt, tryParseJson } from "../../../base/json";
import { shellWord } from "../../../base/shell";
import { isRecord, valueAt } from "../../../base/values";
import { isOlder } from "../../../base/versions";
import { BackupError } from "../../stack/bucket/backupError";
import { allowGitOption } from "../../stack/project/npmrc";
import { authenticates, type OwnerKeys } from "./authentication";
import { type HybridSource, runningVersion } from "./hybridSource";

/** Charts and databases do not support the downgrade that this release would deploy. */
export class LaterReleaseError extends BackupError {
  public constructor({ version, source, isClone }: HybridSource) {
    const [url = "", commit = ""] = source.split("#").map(shellWord);
    const command = isClone
      ? `git fetch ${url} ${commit} && git checkout ${commit}`
      : `npm install ${allowGitOption} --prefix . ${shellWord(source)}`;
    const way = source === "" ? "see docs/operate/updates.md#install-and-update-hybrid" : command;
    const summary = `the backup needs hybrid ${version} or later, got ${runningVersion()}`;
    super(
      `${summary}. Nothing was changed`,
      `install that release, then repeat the command:\n  ${way}`,
      { summary },
    );
  }
}

/**
 * The later release that has written the text of a backup, whatever its format. The owner installs its source, so only an
 * authenticated text counts.
 *
 * @throws BackupError if it is forged
 */
export function laterReleaseIn(text: string, keys: OwnerKeys): HybridSource | undefined {
  const document = tryParseJson(text);
  const [version = "", source = ""] = ["version", "source"].map((key) =>
    textAt(document, "content", "hybrid", key),
  );
  if (!isRecord(document) || !isOlder(runningVersion(), version)) return undefined;
  const signed = {
    state: textAt(document, "state", "text"),
    hmac: /^[\da-f]{64}$/.exec(textAt(document, "hmac"))?.[0],
  };
  if (!authenticates(keys, signed, JSON.stringify({ ...document, hmac: undefined }, null, 1)))
    return undefined;
  return { version, source, isClone: valueAt(document, "content", "hybrid", "isClone") === true };
}
