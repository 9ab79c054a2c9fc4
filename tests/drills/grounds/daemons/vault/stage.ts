import { randomBytes } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { setDefaultCACertificates } from "node:tls";
import { kubePrismUrl } from "../../../../../components/talosNode/machineConfig/cluster";
import { certificateObjects } from "../../../../../components/vault/certificates";
import { configurationSteps } from "../../../../../components/vault/configurationSteps";
import { activeHost, activeUrl, vaultHosts } from "../../../../../components/vault/flavors";
import {
  initializationCommand,
  initializationFiles,
} from "../../../../../components/vault/initializationScript";
import { accounts, apiPort } from "../../../../../components/vault/names";
import { keyFile, systemCaFile } from "../../../../../components/vault/seal";
import { startAlone } from "../../controlPlane/alone";
import { drillAddress, type Host, Segment } from "../segment";
import { Service } from "../service";
import type { Drill } from "../../../harness/drill";
import type { Variables } from "../../../harness/runbooks/runCommands";
import { vaultPodLost, vaultRoot } from "../../../harness/runbooks/services";
import { at, autoUnsealed, externalVault, flavor, jobDirectories, runStep } from "./configuration";
import { VaultClient, VaultServer } from "./server";
import {
  connectKubernetes,
  externalVaultEnvironment,
  selfSign,
  startExternalVault,
} from "./services";

export type VaultDrill = Drill<VaultStage>;
export type VaultContext = Parameters<VaultDrill["run"]>[0];

const pollMilliseconds = 200;
/** As in the machine config. */
const issuerFlags = { "service-account-issuer": kubePrismUrl, "api-audiences": kubePrismUrl };

/** Replaces a system file in the mount namespace of the drill. */
export async function replaceFile(target: string, text: string): Promise<void> {
  const file = at(path.basename(target));
  writeFileSync(file, text);
  await runStep(`mount --bind ${file} ${target}`);
}

/** Creates the certificate of the servers. */
export async function createCertificate(): Promise<void> {
  const spec = certificateObjects(flavor).at(-1)?.spec as { dnsNames: readonly string[] };
  await selfSign(at("tls"), spec.dnsNames);
}

/** Three Vault servers as the program configures them, with the services that they need. */
export class VaultStage {
  public readonly signal = new AbortController().signal;
  public readonly tables = new Map<string, never>();

  private constructor(
    public readonly segment: Segment,
    public readonly externalHost: Host,
    public readonly servers: readonly VaultServer[],
    public readonly settings: ReturnType<typeof autoUnsealed>,
    public readonly issueToken: (account: string) => Promise<string>,
    /** The file of the administrator. */
    public readonly kubeconfig: string,
  ) {}

  /** Starts everything and runs the initialization job. */
  public static async open(): Promise<VaultStage> {
    for (const one of Object.values(jobDirectories)) mkdirSync(one, { recursive: true });
    const names = [externalVault.host, ...vaultHosts(flavor)];
    const segment = await Segment.build(
      names.map((name) => ({ name: name.split(".")[0] ?? name, site: "vps" })),
    );
    const hosts = [
      "127.0.0.1 localhost",
      `${drillAddress} ${activeHost(flavor)} kubernetes.default.svc`,
      ...segment.hosts.map(({ address }, index) => `${address} ${names[index] ?? ""}`),
    ];
    await replaceFile("/etc/hosts", `${hosts.join("\n")}\n`);
    await createCertificate();
    mkdirSync(at("seal"));
    for (const number of [1, 2, 3])
      writeFileSync(at("seal", keyFile(number)), randomBytes(32).toString("base64"));
    const [external, ...serverHosts] = segment.hosts;
    if (external === undefined) throw new RangeError("the segment has no hosts");
    const { clientId, clientSecret } = await startExternalVault(external);
    writeFileSync(path.join(jobDirectories.secrets, "vaultOidcClientSecret"), clientSecret);
    const externalCa = readFileSync(externalVaultEnvironment.VAULT_CACERT, "utf8");
    await replaceFile(systemCaFile, externalCa);
    setDefaultCACertificates([readFileSync(at("tls", "ca.crt"), "utf8"), externalCa]);
    const controlPlane = await startAlone(at("kubernetes"), issuerFlags);
    const issueToken = await connectKubernetes(controlPlane);
    const settings = autoUnsealed(clientId);
    const servers = serverHosts.map((host) => new VaultServer(host));
    const service = await Service.open(drillAddress, apiPort, "127.0.0.254");
    const follow = async (server: VaultServer): Promise<void> => {
      for (;;) {
        if ((await server.state()) === "active") service.lead(server.host.address);
        await sleep(pollMilliseconds);
      }
    };
    for (const server of servers) {
      server.configure(settings);
      server.start();
      void follow(server);
    }
    const stage = new VaultStage(
      segment,
      external,
      servers,
      settings,
      issueToken,
      controlPlane.adminKubeconfig,
    );
    await stage.initialize();
    return stage;
  }

  /** Deletes the data of all servers and starts them with these settings. */
  public async startOver(
    settings = this.settings,
    serverCount = this.servers.length,
  ): Promise<void> {
    await Promise.all(this.servers.map((server) => server.stop("SIGKILL")));
    for (const server of this.servers) {
      await runStep(vaultPodLost.discard, { DATA: server.data });
      server.configure(settings);
    }
    for (const server of this.servers.slice(0, serverCount)) server.start();
  }

  /** Runs the initialization job as the program renders it. @returns its log */
  public async initialize(
    settings = this.settings,
    serverCount = this.servers.length,
  ): Promise<string> {
    const accountToken = at("job-token");
    writeFileSync(accountToken, await this.issueToken(accounts.configuration));
    const files = initializationFiles({
      flavor,
      serverCount,
      steps: configurationSteps(flavor, settings),
      isUnsealedManually: settings.unseal.by === "shamir",
      directories: jobDirectories,
      accountTokenFile: accountToken,
    });
    for (const [name, text] of Object.entries(files)) {
      writeFileSync(path.join(jobDirectories.files, name), text);
    }
    return runStep(initializationCommand({ directories: jobDirectories }).join(" "));
  }

  /** Sends requests to the active server. */
  public client(token = ""): VaultClient {
    return new VaultClient(activeUrl(flavor), token);
  }

  /** Returns a token of the role `admin`. */
  public async adminToken(): Promise<string> {
    writeFileSync(at("admin-jwt"), await this.issueToken(accounts.admin));
    return runStep(vaultRoot.logIn, { JWT: at("admin-jwt") });
  }

  public async admin(): Promise<VaultClient> {
    return this.client(await this.adminToken());
  }

  public async runAsAdmin(commands: string, variables: Variables = {}): Promise<string> {
    return runStep(commands, { VAULT_TOKEN: await this.adminToken(), ...variables });
  }
}

/** The number of servers that may fail, as the runbook reads it. Its login is a write. */
export async function failureTolerance(stage: VaultStage): Promise<number> {
  // Each attempt starts three programs.
  await sleep(2_000);
  return Number(/^Failure Tolerance: +(\d+)/m.exec(await stage.runAsAdmin(vaultPodLost.look))?.[1]);
}

/** Waits until all servers are unsealed, vote, and have a new write. @returns the active server and the standbys */
export async function healthy(context: VaultContext) {
  const { stage } = context;
  const states = () => Promise.all(stage.servers.map((server) => server.state()));
  await context.eventually(
    "one server is active, two are standbys",
    ["active", "standby", "standby"],
    async () => (await states()).toSorted(),
  );
  await context.eventually("one server may fail", 1, () => failureTolerance(stage));
  await context.eventually("each server replicates", [true, true, true], () =>
    Promise.all(stage.servers.map((server) => server.replicates())),
  );
  const active = stage.servers[(await states()).indexOf("active")];
  const [first, second] = stage.servers.filter((server) => server !== active);
  if (!active || !first || !second) throw new Error("no server is active");
  return { active, standbys: [first, second] as const };
}
