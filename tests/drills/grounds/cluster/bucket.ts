import { spawn } from "node:child_process";
import { programOf } from "../daemons/prerequisites";
import { waitFor } from "../daemons/command";

/** An S3 server in memory. */
export class DrillBucket {
  public readonly endpoint: string;
  public readonly close: () => void;

  /** @param host its address and port */
  public constructor(host: string) {
    this.endpoint = `http://${host}`;
    const args = ["-host", host, "-initialbucket", "drill", "-backend", "memory"];
    // With a pipe that nobody reads, its log would block it.
    const server = spawn(programOf("gofakes3"), args, { stdio: "ignore" });
    this.close = () => void server.kill();
    process.once("exit", this.close);
  }

  /** Waits until it answers. */
  public async started(): Promise<this> {
    await waitFor(
      async () => (await fetch(`${this.endpoint}/drill`)).ok,
      () => "the S3 server does not start",
    );
    return this;
  }

  public async request(
    method: "GET" | "PUT" | "DELETE",
    key: string,
    body?: Buffer | string,
  ): Promise<Buffer> {
    const response = await fetch(`${this.endpoint}/drill/${key}`, {
      method,
      ...(body && { body }),
    });
    if (!response.ok) throw new Error(`${method} ${key}: HTTP ${response.status}`);
    return Buffer.from(await response.arrayBuffer());
  }

  /** All objects, with their contents. */
  public async objects(): Promise<readonly { readonly key: string; readonly content: Buffer }[]> {
    const read = async (key: string) => ({ key, content: await this.request("GET", key) });
    return Promise.all((await this.keys("")).map(read));
  }

  public async keys(prefix: string): Promise<readonly string[]> {
    return (
      (await this.request("GET", `?prefix=${prefix}`)).toString().match(/(?<=<Key>)[^<]+/g) ?? []
    );
  }
}
