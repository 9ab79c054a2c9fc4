import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import path from "node:path";
import { z } from "zod";
import type { PassphraseCipher } from "../../../base/secrets/passphraseCipher";
import { replaceFile } from "../../../base/replaceFile";
import { findPassphrase, generatePassphrase, type Passphrase } from "../../backups/keys";
import { UsageError } from "../../base/command/exitCodes";
import type { KeyMaker } from "../../base/machine";
import type { Memory } from "../../deploy/interview/interview";
import { type QuestionKey, questions } from "../../deploy/interview/questions";
import { createKeysFolder, privateMode } from "../../stack/keysFolder";
import { keysFolder } from "../../stack/passphrase";

const suffix = ".unfinished.json";

const draftSchema = z.object({
  encryptionSalt: z.string(),
  answers: z.record(z.string(), z.string()),
});

/** The stacks whose `hybrid init` has not ended. */
export function unfinishedStacks(directory: string): readonly string[] {
  const folder = path.join(directory, keysFolder);
  return (existsSync(folder) ? readdirSync(folder) : [])
    .filter((name) => name.endsWith(suffix))
    .map((name) => name.slice(0, -suffix.length));
}

const isSecret = (key: QuestionKey): boolean => questions[key].variable !== undefined;

/** The answers so far, on disk. Tokens are encrypted like the secrets of the stack. */
export class Draft implements Memory {
  /** Relative to the project. */
  public readonly name: string;
  public readonly cipher: PassphraseCipher;
  public readonly passphrase: Passphrase;
  readonly #file: string;
  readonly #answers: Record<string, string>;

  /** Opens the draft of a stack, or starts one. */
  public constructor(
    directory: string,
    public readonly stack: string,
    env: NodeJS.ProcessEnv,
    public readonly keyMaker: KeyMaker,
  ) {
    this.name = path.join(keysFolder, stack + suffix);
    this.#file = path.join(directory, this.name);
    const earlier = this.#read();
    const found = findPassphrase(directory, stack, env);
    const startAgain = `, or start again after 'rm ${this.name}'`;
    if (earlier !== undefined && found === undefined) {
      throw new UsageError(
        `${this.name}: its passphrase is missing`,
        `set PULUMI_CONFIG_PASSPHRASE as for the first 'hybrid init'${startAgain}`,
      );
    }
    createKeysFolder(directory);
    this.passphrase = found ?? generatePassphrase(directory, stack);
    this.cipher = keyMaker.cipherOf(this.passphrase.text, earlier?.encryptionSalt);
    if (!this.cipher.isCorrect) {
      throw new UsageError(
        `${this.passphrase.source}: is not the passphrase of the first 'hybrid init'`,
        `use that one${startAgain}`,
      );
    }
    this.#answers = earlier?.answers ?? {};
  }

  public readonly recall = (key: QuestionKey): string | undefined => {
    const answer = this.#answers[key];
    return answer !== undefined && isSecret(key) ? this.cipher.decrypt(answer) : answer;
  };

  public readonly remember = (key: QuestionKey, answer: string): void => {
    this.#answers[key] = isSecret(key) ? this.cipher.encrypt(answer) : answer;
    const draft = { encryptionSalt: this.cipher.encryptionSalt, answers: this.#answers };
    replaceFile(this.#file, `${JSON.stringify(draft, undefined, 2)}\n`, privateMode);
  };

  public remove(): void {
    rmSync(this.#file, { force: true });
  }

  #read(): z.infer<typeof draftSchema> | undefined {
    if (!existsSync(this.#file)) return undefined;
    try {
      return draftSchema.parse(JSON.parse(readFileSync(this.#file, "utf8")));
    } catch {
      throw new UsageError(`${this.name}: is corrupted`, `start again after 'rm ${this.name}'`);
    }
  }
}
