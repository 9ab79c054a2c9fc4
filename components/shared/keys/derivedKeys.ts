import * as pulumi from "@pulumi/pulumi";
import { deriveKey, deriveText } from "../../../base/secrets/derive";
import {
  keyId,
  keyNumberOf,
  type KeyNumbers,
  unusedNumberWarnings,
} from "../../../config/sections/keyNumbers";
import { warn } from "../../../config/problems/wording";

/**
 * Secrets that follow from the seed, a purpose, a name and the number in `hybrid:keyNumbers`. They need no resource,
 * so they are the same after a removal, and with an older state. The preview that creates the seed does not know them.
 */
export class DerivedKeys {
  readonly #seed: pulumi.Output<string>;
  readonly #numbers: KeyNumbers;
  readonly #used = new Set<string>();

  public constructor(seed: pulumi.Output<string>, numbers?: KeyNumbers) {
    this.#seed = pulumi.secret(seed);
    this.#numbers = numbers;
  }

  public numberOf(purpose: string, name: string): number {
    this.#used.add(keyId(purpose, name));
    return keyNumberOf(this.#numbers, purpose, name);
  }

  /** Warns of each number whose key the program has not asked for. Call it after the program's last resource. */
  public async warnOfUnusedNumbers(): Promise<void> {
    for (const text of unusedNumberWarnings(this.#numbers, [...this.#used])) await warn(text);
  }

  /** 32 bytes in hexadecimal. */
  public hex(purpose: string, name: string): pulumi.Output<string> {
    const counter = this.numberOf(purpose, name);
    return this.#seed.apply((seed) => deriveKey(seed, purpose, name, counter).toString("hex"));
  }

  /** Letters and digits. */
  public text(purpose: string, name: string, length: number): pulumi.Output<string> {
    const counter = this.numberOf(purpose, name);
    return this.#seed.apply((seed) => deriveText(seed, purpose, name, counter, length));
  }
}
