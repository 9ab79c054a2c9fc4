import { isDeepStrictEqual } from "node:util";
import type { KeyPair } from "../talos/secrets";
import { Authority, selfSigned } from "../certificates";
import { type ListedMember, type Listener, serveMachineApi } from "./server";
import type { MachineOperations } from "./operations";

/** A machine with a reachable Talos API. */
export interface DesiredMachineApi {
  readonly address: string;
  /** The etcd members; undefined without a quorum. */
  readonly members?: readonly ListedMember[];
  /** Default: that of the bootstrapped cluster. */
  readonly authority?: KeyPair | "maintenance mode" | undefined;
}

interface Served {
  desired: DesiredMachineApi;
  readonly listener: Listener;
}

/** The Talos APIs of a lab's machines. */
export class MachineApis {
  readonly #served = new Map<string, Served>();

  /** @param operations default: only the member list */
  public constructor(private readonly operations?: Partial<MachineOperations>) {}

  /** Starts and stops servers, so that exactly these machines have one. */
  public async reconcile(
    machines: readonly DesiredMachineApi[],
    authority: KeyPair | undefined,
  ): Promise<void> {
    const desired = machines.map((machine) => ({ authority, ...machine }));
    const obsolete = [...this.#served].filter(
      ([address, served]) =>
        !isDeepStrictEqual(
          served.desired.authority,
          desired.find((machine) => machine.address === address)?.authority,
        ),
    );
    await Promise.all(obsolete.map(([address]) => this.#close(address)));
    await Promise.all(desired.map((machine) => this.#serve(machine)));
  }

  public async closeAll(): Promise<void> {
    await Promise.all([...this.#served.keys()].map((address) => this.#close(address)));
  }

  async #serve(desired: DesiredMachineApi): Promise<void> {
    const { address, authority } = desired;
    if (authority === undefined) return;
    const existing = this.#served.get(address);
    if (existing !== undefined) {
      existing.desired = desired;
      return;
    }
    const signer = authority === "maintenance mode" ? undefined : new Authority(authority);
    const request = { subject: "CN=talos", names: [address] };
    const { certificatePem, privateKeyPem } = await (signer?.sign(request) ?? selfSigned(request));
    const credentials = { ca: signer?.certificatePem, cert: certificatePem, key: privateKeyPem };
    const listener = await serveMachineApi(
      address,
      credentials,
      () => this.#served.get(address)?.desired.members,
      undefined,
      this.operations,
    );
    this.#served.set(address, { desired, listener });
  }

  async #close(address: string): Promise<void> {
    const served = this.#served.get(address);
    this.#served.delete(address);
    await served?.listener.close();
  }
}
