import { createCipheriv, randomBytes } from "node:crypto";
import { promisify } from "node:util";
import * as grpc from "@grpc/grpc-js";
import { Reader, Writer } from "protobufjs";

const field = (number: number, ...parts: readonly (Uint8Array | string)[]): Uint8Array =>
  Writer.create()
    .uint32(number * 8 + 2)
    .bytes(Buffer.concat(parts.map((one) => Buffer.from(one))))
    .finish();

/** A Talos discovery service on loopback, without TLS. */
export class FakeDiscovery {
  public readonly cluster = { id: "the-cluster", secret: randomBytes(32).toString("base64") };
  /** Node names by ID. An entry without a name has only the endpoints that other nodes have reported. */
  public readonly entries = new Map<string, string>();
  public readonly requests: string[] = [];
  /** The method that fails. */
  public failing = "";
  public redirect = "";
  public host = "";
  readonly #server = new grpc.Server();

  public async start(): Promise<this> {
    const same = (bytes: Buffer): Buffer => bytes;
    for (const method of ["Hello", "List", "AffiliateDelete"]) {
      const handle: grpc.handleUnaryCall<Buffer, Buffer> = ({ request }, reply) => {
        this.requests.push(method);
        if (method === this.failing)
          reply({ code: grpc.status.UNAVAILABLE, details: "it is down" });
        else reply(null, Buffer.concat(this.#answer(method, Reader.create(request))));
      };
      this.#server.register(
        `/sidero.discovery.server.Cluster/${method}`,
        handle,
        same,
        same,
        "unary",
      );
    }
    const bind = promisify(this.#server.bindAsync.bind(this.#server));
    this.host = `127.0.0.1:${await bind("127.0.0.1:0", grpc.ServerCredentials.createInsecure())}`;
    return this;
  }

  public close(): void {
    this.#server.forceShutdown();
  }

  #answer(method: string, request: Reader): readonly Uint8Array[] {
    const fields: string[] = [];
    while (request.pos < request.len) fields[request.uint32() >> 3] = request.string();
    const [, clusterId, affiliateId = ""] = fields;
    if (method === "Hello") return this.redirect ? [field(1, field(1, this.redirect))] : [];
    if (clusterId !== this.cluster.id) return [];
    if (method === "List")
      return [...this.entries].map(([id, name]) =>
        field(1, field(1, id), name && this.#data(name)),
      );
    this.entries.delete(affiliateId);
    return [];
  }

  #data(name: string): Uint8Array {
    const nonce = randomBytes(12);
    const cipher = createCipheriv("aes-256-gcm", Buffer.from(this.cluster.secret, "base64"), nonce);
    return field(2, nonce, cipher.update(field(4, name)), cipher.final(), cipher.getAuthTag());
  }
}
