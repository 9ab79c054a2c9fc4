import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { replicationProbe } from "../../../../../components/vault/replication";
import type { Json } from "../../../../../base/json";
import type { Settings } from "../../../../../config/sections/settings";
import { programOf } from "../prerequisites";
import { Daemon, type Host } from "../segment";
import { at, flavor, runStep, sealToken, serverConfiguration } from "./configuration";

const timeoutMilliseconds = 30_000;
const restartDelayMilliseconds = 1_000;

/** Sends requests to one address with one token. */
export class VaultClient {
  public constructor(
    private readonly url: string,
    private readonly token = "",
  ) {}

  /** Returns the response whatever its status is. A body that is not JSON is null. */
  public async request(method: string, target: string, body?: object) {
    const response = await fetch(`${this.url}/v1/${target}`, {
      method,
      // The next request may have to reach another server.
      headers: { "X-Vault-Token": this.token, Connection: "close" },
      body: body === undefined ? null : JSON.stringify(body),
      signal: AbortSignal.timeout(timeoutMilliseconds),
    });
    const text = await response.text();
    return {
      status: response.status,
      body: text.startsWith("{") ? (JSON.parse(text) as Json) : null,
    };
  }
}

/** By the status of `/v1/sys/health`. */
const states: Readonly<Record<number, string>> = {
  200: "active",
  429: "standby",
  501: "not initialized",
  503: "sealed",
};

/** A Vault server in its own network namespace. */
export class VaultServer {
  public readonly pod: string;
  public readonly url: string;
  public readonly data: string;
  /** The program of its next start. */
  public program: string = flavor.binary;
  private daemon: Daemon | undefined;

  public constructor(public readonly host: Host) {
    this.pod = host.name;
    this.url = `https://${host.name}.${flavor.chart.release}-internal:8200`;
    this.data = at(host.name, "data");
    mkdirSync(this.data, { recursive: true });
  }

  /** Writes the configuration that the server reads at its next start. */
  public configure(settings: Settings["vault"], edit = (text: string): string => text): void {
    writeFileSync(at(this.pod, "server.hcl"), edit(serverConfiguration(settings, this.data)));
  }

  public start(): void {
    const command = [programOf(this.program), "server", `-config=${at(this.pod, "server.hcl")}`];
    const daemon = Daemon.start(this.host, command, at(this.pod, "server.log"), {
      // As the chart sets them.
      VAULT_CACERT: at("tls", "ca.crt"),
      VAULT_API_ADDR: this.url,
      VAULT_CLUSTER_ADDR: this.url.replace("8200", "8201"),
      VAULT_RAFT_NODE_ID: this.pod,
      VAULT_TOKEN: sealToken,
    });
    this.daemon = daemon;
    // The kubelet restarts a container that exits.
    void daemon.ended.then(async () => {
      await sleep(restartDelayMilliseconds);
      if (this.daemon === daemon) this.start();
    });
  }

  public async stop(signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    const { daemon } = this;
    this.daemon = undefined;
    await daemon?.end(signal);
  }

  public async restart(): Promise<void> {
    await this.stop("SIGKILL");
    this.start();
  }

  public state(): Promise<string> {
    return new VaultClient(this.url).request("GET", "sys/health").then(
      ({ status }) => states[status] ?? `status ${status}`,
      () => "unreachable",
    );
  }

  /** Whether it passes the readiness probe of its pod. */
  public replicates(): Promise<boolean> {
    return runStep(replicationProbe(flavor), { VAULT_ADDR: this.url }).then(
      () => true,
      () => false,
    );
  }

  /** Server log and audit log. */
  public get log(): string {
    return readFileSync(at(this.pod, "server.log"), "utf8");
  }
}
