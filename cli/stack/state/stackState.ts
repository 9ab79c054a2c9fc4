import {
  type PulumiCli,
  type StackInfo,
  type ReadState,
  stateReader,
} from "../../../base/pulumi/cli";
import { type ExportedState, outputsIn, withoutSecrets } from "../../../base/pulumi/state";
import { isInCode } from "../../../config/problems/wording";

interface Remembered {
  encrypted?: Promise<ExportedState>;
  decrypted?: Promise<ExportedState>;
  overview?: Promise<ExportedState>;
  /** The result of `overview`, once it has arrived. */
  arrived?: ExportedState;
  exportNow?: readonly [ReturnType<ReadState>];
  outputs?: Promise<Readonly<Record<string, unknown>>>;
  backendUrl?: Promise<string>;
  stacks?: Promise<readonly StackInfo[]>;
}

/**
 * The state of a stack, remembered until a run of Pulumi may have changed it. The methods throw UnavailableError.
 * Code that imports a state, or watches for another run, reads afresh with `context.pulumi`.
 */
export class StackState {
  #remembered: Remembered = {};

  public constructor(
    private readonly pulumi: () => PulumiCli,
    private readonly place: { readonly directory: string; readonly stack: string },
  ) {}

  /** With encrypted secrets, so it needs no passphrase. */
  public encrypted(): Promise<ExportedState> {
    return (this.#remembered.encrypted ??= this.pulumi().state());
  }

  /** `unwrapSecrets` returns the values of its secrets. This export then also serves `overview` and `outputs`. */
  public decrypted(): Promise<ExportedState> {
    return (this.#remembered.decrypted ??= this.pulumi().decryptedState());
  }

  /** The resources and the pending operations, without secrets. It needs no passphrase, and cannot be imported. */
  public overview(): Promise<ExportedState> {
    const remembered = this.#remembered;
    return (remembered.overview ??= (
      remembered.decrypted?.catch(() => this.encrypted()) ?? this.encrypted()
    ).then((state) => (remembered.arrived = withoutSecrets(state))));
  }

  /** The resources for code that cannot wait: those of `overview` if it has arrived, or else from one other export. */
  public readonly resourcesNow: ReadState = () =>
    (this.#remembered.arrived?.deployment.resources as ReturnType<ReadState>) ??
    (this.#remembered.exportNow ??= [stateReader(this.place.stack, this.place.directory)()])[0];

  /** With secrets in clear; empty before the first deployment. */
  public outputs(): Promise<Readonly<Record<string, unknown>>> {
    const remembered = this.#remembered;
    // A program need not export the outputs of its cluster.
    const state = remembered.decrypted ?? (isInCode() ? this.decrypted() : undefined);
    return (remembered.outputs ??= state?.then(outputsIn) ?? this.pulumi().outputs());
  }

  public backendUrl(): Promise<string> {
    return (this.#remembered.backendUrl ??= this.pulumi().backendUrl());
  }

  /** The stacks of the project in the backend. */
  public stacks(): Promise<readonly StackInfo[]> {
    return (this.#remembered.stacks ??= this.pulumi().stacks());
  }

  public forget(): void {
    this.#remembered = {};
  }
}
