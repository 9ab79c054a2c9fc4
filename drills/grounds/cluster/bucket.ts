import { spawn } from "node:child_process";
import { programOf } from "../daemons/prerequisites";

/** An S3 server in memory. */
export class DrillBucket {
  public readonly endpoint: string;
  public readonly close: () => void;

  public constructor(address: string) {
    this.endpoint = `http://${address}:9440`;
    const args = ["-host", `${address}:9440`, "-initialbucket", "drill", "-backend", "memory"];
    const server = spawn(programOf("gofakes3"), args, { stdio: "ignore" });
    this.close = () => void server.kill();
    process.once("exit", this.close);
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

  public async keys(prefix: string): Promise<readonly string[]> {
    return (
      (await this.request("GET", `?prefix=${prefix}`)).toString().match(/(?<=<Key>)[^<]+/g) ?? []
    );
  }
}
