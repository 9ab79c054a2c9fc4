import { type Call, Connection } from "../../components/shared/kubernetes/connection";
import type { Json } from "../../base/json";

/** Requests to an API server by path. */
export class ApiClient {
  readonly #connection: Connection;

  public constructor(kubeconfig: string) {
    this.#connection = Connection.fromKubeconfig(kubeconfig);
  }

  public async request(method: Call["method"], path: string, body?: object): Promise<Json> {
    return this.#connection.ask({ method, path, ...(body && { body: body as Json }) });
  }

  public async isReady(): Promise<boolean> {
    return this.#connection.askText({ method: "GET", path: "/readyz" }).then(
      () => true,
      () => false,
    );
  }

  public close(): void {
    this.#connection.close();
  }
}
