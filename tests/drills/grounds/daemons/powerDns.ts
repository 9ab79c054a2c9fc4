import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import {
  powerDnsConfiguration,
  type PowerDnsSettings,
  secretConfiguration,
  secretFileName,
} from "../../../../components/galeraDns/powerdns/configuration";
import { waitFor } from "./command";
import { Daemon, type Host } from "./segment";

/** The settings of a name server without its directories. */
export type PowerDnsPlace = Omit<PowerDnsSettings, "secretDirectory" | "socketDirectory">;

/** A real PowerDNS server in a network namespace, with the rendered configuration. */
export class PowerDnsServer {
  private daemon: Daemon | undefined;
  private readonly log: string;
  /** How often it was started. */
  public starts = 0;

  public constructor(
    public readonly host: Host,
    public readonly directory: string,
    public readonly place: PowerDnsPlace,
    databasePassword: string,
    apiKey?: string,
  ) {
    this.log = path.join(directory, "pdns.log");
    const secretDirectory = path.join(directory, "secret");
    mkdirSync(secretDirectory, { recursive: true });
    writeFileSync(
      path.join(directory, "pdns.conf"),
      powerDnsConfiguration({ ...place, secretDirectory, socketDirectory: directory }),
    );
    const secret = secretConfiguration(databasePassword, apiKey);
    writeFileSync(path.join(secretDirectory, secretFileName), secret, { mode: 0o600 });
  }

  public get isRunning(): boolean {
    return this.daemon?.isRunning ?? false;
  }

  /**
   * Starts the server and waits until it answers. It exits when it has no database, and is then
   * restarted, as by the kubelet.
   */
  public async start(): Promise<void> {
    await waitFor(
      async () => {
        if (!this.isRunning) {
          const command = ["pdns_server", `--config-dir=${this.directory}`];
          this.daemon = Daemon.start(this.host, command, this.log);
          this.starts += 1;
        }
        const { address } = this.host;
        return (await fetch(`http://${address}:${this.place.webserverPort}/metrics`)).ok;
      },
      () => `${this.host.name}: PowerDNS does not start\n${readFileSync(this.log, "utf8")}`,
    );
  }

  public kill(): Promise<void> {
    return this.daemon?.end("SIGKILL") ?? Promise.resolve();
  }
}
