import { once } from "node:events";
import { connect, createServer } from "node:net";

/** Forwards connections to one of several hosts, as a Kubernetes Service does. */
export class Service {
  private constructor(private target: string) {}

  /**
   * @param target first address that it forwards to
   * @param targetPort the same port by default
   */
  public static async open(
    address: string,
    port: number,
    target: string,
    targetPort = port,
  ): Promise<Service> {
    const server = createServer();
    const service = new Service(target);
    server.on("connection", (client) => {
      const backend = connect({ host: service.target, port: targetPort });
      const end = (): void => {
        client.destroy();
        backend.destroy();
      };
      for (const socket of [client, backend]) socket.on("error", end).on("close", end);
      client.pipe(backend).pipe(client);
    });
    server.listen(port, address);
    await once(server, "listening");
    return service;
  }

  /** Forwards new connections to another address. Established connections do not change. */
  public lead(target: string): void {
    this.target = target;
  }

  public get leadsTo(): string {
    return this.target;
  }
}
