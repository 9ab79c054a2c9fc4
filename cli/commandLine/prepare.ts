import { existsSync } from "node:fs";
import { stackNames } from "../../config/stackNames";
import { ensurePassphrase, passphraseFile } from "../stack/passphrase";
import { ensureTools } from "../base/tools/ensureTools";
import type { Invocation, Needs } from "../base/command/definition";

/** Installs the tools of a command, and gives it the passphrase of its stack. */
export async function prepare(
  { tools, passphrase }: Needs,
  { directory, stack, interruption }: Invocation,
): Promise<void> {
  await ensureTools(tools, interruption);
  if (passphrase === undefined || stack === "") return;
  const canAsk =
    passphrase === "optional" && process.stdin.isTTY && stackNames(directory).includes(stack);
  if (passphrase === "required" || canAsk || existsSync(passphraseFile(directory, stack))) {
    await ensurePassphrase(directory, stack, interruption);
  }
}
