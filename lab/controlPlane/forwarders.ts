import { once } from "node:events";
import { type Server, type Socket, connect, createServer } from "node:net";
import { messageOf } from "../../base/messageOf";

const apiPort = 6443;

/** An address whose port 6443 leads to the API server. */
export interface ForwarderStatus {
  readonly address: string;
  readonly isOpen: boolean;
  readonly problem?: string;
}

interface Forwarder {
  readonly server: Server;
  readonly sockets: Set<Socket>;
  problem?: string;
}

/** Forwards TCP connections to the API server, so that TLS ends there. */
export class Forwarders {
  readonly #forwarders = new Map<string, Forwarder>();
  #target = 0;

  /** Listens on exactly these addresses, and forwards to a port of 127.0.0.1. */
  public async reconcile(addresses: readonly string[], target: number): Promise<void> {
    if (target !== this.#target) await this.closeAll();
    this.#target = target;
    const unwanted = [...this.#forwarders.keys()].filter((address) => !addresses.includes(address));
    await Promise.all(unwanted.map((address) => this.#close(address)));
    await Promise.all(addresses.map((address) => this.#open(address)));
  }

  public async closeAll(): Promise<void> {
    await Promise.all([...this.#forwarders.keys()].map((address) => this.#close(address)));
  }

  public get status(): readonly ForwarderStatus[] {
    return [...this.#forwarders].map(([address, { server, problem }]) => ({
      address,
      isOpen: server.listening,
      ...(problem !== undefined && { problem }),
    }));
  }

  async #open(address: string): Promise<void> {
    if (this.#forwarders.get(address)?.server.listening === true) return;
    const sockets = new Set<Socket>();
    const server = createServer((inbound) => {
      const outbound = connect(this.#target, "127.0.0.1");
      for (const socket of [inbound, outbound]) {
        sockets.add(socket);
        socket.on("error", () => undefined);
        socket.on("close", () => {
          sockets.delete(socket);
          inbound.destroy();
          outbound.destroy();
        });
      }
      inbound.pipe(outbound).pipe(inbound);
    });
    const forwarder: Forwarder = { server, sockets };
    this.#forwarders.set(address, forwarder);
    try {
      await once(server.listen(apiPort, address), "listening");
    } catch (error) {
      forwarder.problem = `${messageOf(error)}. Fix: end the process that 'ss -ltnp' shows there`;
    }
  }

  async #close(address: string): Promise<void> {
    const forwarder = this.#forwarders.get(address);
    this.#forwarders.delete(address);
    if (forwarder?.server.listening !== true) return;
    const closed = once(forwarder.server, "close");
    forwarder.server.close();
    for (const socket of forwarder.sockets) socket.destroy();
    await closed;
  }
}
