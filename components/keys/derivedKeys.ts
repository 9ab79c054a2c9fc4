import * as pulumi from "@pulumi/pulumi";
import { deriveKey, deriveText } from "../../config/keys/derive";
import { keyNumberOf, type KeyNumbers } from "../../config/keys/keyNumbers";

/**
 * Secrets that follow from the seed, a purpose, a name and the number in `hybrid:keyNumbers`. They need no resource,
 * so they are the same after a removal, and with an older state. The preview that creates the seed does not know them.
 */
export class DerivedKeys {
  readonly #seed: pulumi.Output<string>;
  readonly #numbers: KeyNumbers;

  public constructor(seed: pulumi.Output<string>, numbers?: KeyNumbers) {
    this.#seed = pulumi.secret(seed);
    this.#numbers = numbers;
  }

  public numberOf(purpose: string, name: string): number {
    return keyNumberOf(this.#numbers, purpose, name);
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
