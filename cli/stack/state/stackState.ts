import type { PulumiCli } from "../../../config/pulumi/cli";
import type { ExportedState } from "../../../config/pulumi/state";

interface Remembered {
  encrypted?: Promise<ExportedState>;
  decrypted?: Promise<ExportedState>;
  outputs?: Promise<Readonly<Record<string, unknown>>>;
}

/** The state of a stack, remembered until a run of Pulumi may have changed it. The methods throw UnavailableError. */
export class StackState {
  #remembered: Remembered = {};

  public constructor(private readonly pulumi: () => PulumiCli) {}

  /** With encrypted secrets, so it needs no passphrase. */
  public encrypted(): Promise<ExportedState> {
    return (this.#remembered.encrypted ??= this.pulumi().state());
  }

  /** `unwrapSecrets` returns the values of its secrets. */
  public decrypted(): Promise<ExportedState> {
    return (this.#remembered.decrypted ??= this.pulumi().decryptedState());
  }

  /** With secrets in clear; empty before the first deployment. */
  public outputs(): Promise<Readonly<Record<string, unknown>>> {
    return (this.#remembered.outputs ??= this.pulumi().outputs());
  }

  public forget(): void {
    this.#remembered = {};
  }
}
