import type { ClientCredentials } from "../../../components/certificates/clientCertificate";
import { probeApiServer } from "../../../components/gate/apiServer";
import { apiUrl } from "../../../components/kubeconfig";
import { type Json, type JsonObject, objectsAt } from "../../../config/json";
import {
  ApiError,
  type Call,
  Connection,
  UnreachableError,
} from "../../../components/kubernetes/connection";

/** The Kubernetes API through any control plane that is ready. */
export class KubernetesApi {
  /** By the address of the control plane. */
  public readonly connections: ReadonlyMap<string, Connection>;
  #current: Connection | undefined;

  public constructor(
    addresses: readonly string[],
    private readonly credentials: ClientCredentials,
  ) {
    const { authorityPem: ca, certificatePem: cert, privateKeyPem: key } = credentials;
    this.connections = new Map(
      addresses.map((address) => [address, new Connection(apiUrl({ address }), { ca, cert, key })]),
    );
  }

  /** @throws UnreachableError if no API server is ready */
  public async readyConnection(): Promise<Connection> {
    const details = new Set<string>();
    const probes = [...this.connections].map(async ([address, connection]) => {
      const { ready, detail } = await probeApiServer(address, this.credentials);
      if (ready) return connection;
      details.add(detail);
      throw new Error(detail);
    });
    this.#current = await Promise.any(probes).catch(() => {
      throw new UnreachableError([...this.connections.keys()].join(", "), [...details].join("; "));
    });
    return this.#current;
  }

  /** Sends a request. If the API server fails, repeats it once with one that is ready. */
  public async ask(call: Call): Promise<Json> {
    const connection = this.#current ?? (await this.readyConnection());
    try {
      return await connection.ask(call);
    } catch (error) {
      if (error instanceof ApiError && error.status < 500) throw error;
      return (await this.readyConnection()).ask(call);
    }
  }

  /** @param path such as `/api/v1/pods` */
  public async list(path: string): Promise<readonly JsonObject[]> {
    return objectsAt(await this.ask({ method: "GET", path }), "items");
  }

  public close(): void {
    for (const connection of this.connections.values()) connection.close();
  }
}
