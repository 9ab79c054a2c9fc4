import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { setDefaultCACertificates } from "node:tls";
import type { Browser } from "../../harness/browser";
import {
  modelServerPort,
  proxyPort as modelProxyPort,
} from "../../../../components/gpuInference/names";
import { activeHost, vaultHosts } from "../../../../components/vault/flavors";
import { accountTokenFile, jobDirectories } from "../../../../components/vault/initializationJob";
import { accounts, apiPort } from "../../../../components/vault/names";
import { directories } from "../../../../components/vault/serverConfiguration";
import { type JsonObject, textAt } from "../../../../base/json";
import type { Settings } from "../../../../config/sections/settings";
import type { ControlPlane } from "../../../../lab/controlPlane/controlPlane";
import { waitFor } from "../../grounds/daemons/command";
import { programOf } from "../../grounds/daemons/prerequisites";
import { Daemon, drillAddress, type Host, Segment } from "../../grounds/daemons/segment";
import { Service } from "../../grounds/daemons/service";
import type { Drill } from "../../harness/drill";
import { at, flavor, runStep } from "../../grounds/daemons/vault/configuration";
import { VaultClient, VaultServer } from "../../grounds/daemons/vault/server";
import { connectKubernetes } from "../../grounds/daemons/vault/services";
import { createCertificate, replaceFile } from "../../grounds/daemons/vault/stage";
import { toolDirectory } from "../../../../simulation/installation";
import { proxyPort } from "../../../../platform/features/login/proxy";
import { settingsOf } from "../../grounds/program";
import type { Sections } from "../../../support/featureExamples";
import { createAuthority, gatewayAddress, startGateway } from "./gateway";
import { Keycloak, keycloakPort } from "./keycloak";
import { startKubernetes } from "./kubernetes";
import { type Authenticator, openerDirectory, Person, vaultUrl } from "./person";
import { Pod } from "./pod";
import { appPort, hostnames, type Name, render, sectionsOf } from "./stack";

export type LoginDrill = Drill<LoginStage>;
export type LoginContext = Parameters<LoginDrill["run"]>[0];

const hostNames = ["vault-0", "provider", "wiki", "models"] as const;
type Hosts = Readonly<Record<(typeof hostNames)[number], Host>>;

/** In place of the minutes after which a proxy asks the provider again. */
export const refreshSeconds = 2;

const oauth2Proxy = (args: readonly string[]): readonly string[] => [
  programOf("oauth2-proxy"),
  ...args.map((arg) => arg.replace(/^(--cookie-refresh)=.*/, `$1=${String(refreshSeconds)}s`)),
];

/** Stands for an application: it returns the path and the headers of each request. */
function startEcho(host: Host, port: number): void {
  const script = `http.createServer(({ url, headers }, response) => response.end(JSON.stringify({ url, headers })))
    .listen(${String(port)}, "127.0.0.1")`;
  Daemon.start(host, [process.execPath, "-e", script], at(`${host.name}-echo.log`));
}

/** Starts a server, and initializes and unseals it as its key holders do. @returns their output */
async function startVault(host: Host, settings: Settings): Promise<string> {
  await createCertificate();
  setDefaultCACertificates(
    [at("tls", "ca.crt"), at("root.crt")].map((file) => readFileSync(file, "utf8")),
  );
  const server = new VaultServer(host);
  server.configure(settings.vault);
  server.start();
  // The active Service, and `kubectl port-forward`.
  for (const address of [drillAddress, "127.0.0.1"]) {
    await Service.open(address, apiPort, host.address);
  }
  const is = (state: string) => async () => (await server.state()) === state;
  await waitFor(is("not initialized"), () => server.log);
  const keys = await runStep("vault operator init -format=json -key-shares=1 -key-threshold=1");
  const [key] = (JSON.parse(keys) as { unseal_keys_b64: readonly string[] }).unseal_keys_b64;
  await new VaultClient(vaultUrl).request("PUT", "sys/unseal", { key });
  await waitFor(is("active"), () => server.log);
  return keys;
}

/** The provider and all of its clients. At first, the name of the provider does not resolve. */
export class LoginStage {
  public readonly signal = new AbortController().signal;
  #wikiProxy: Daemon | undefined;

  private constructor(
    private readonly browser: Browser,
    private readonly hosts: Hosts,
    private readonly sections: Sections,
    private objects: readonly JsonObject[],
    public readonly keycloak: Keycloak,
    public readonly controlPlane: ControlPlane,
    private readonly issueToken: (account: string) => Promise<string>,
  ) {}

  public static async open(browser: Browser): Promise<LoginStage> {
    console.log("starting Keycloak, a control plane, Vault and the proxies …");
    mkdirSync(openerDirectory, { recursive: true });
    writeFileSync(`${openerDirectory}/xdg-open`, '#!/bin/sh\necho "$1" >&2\n', { mode: 0o755 });
    process.env["PATH"] = `${toolDirectory}:${process.env["PATH"] ?? ""}`;
    const segment = await Segment.build(hostNames.map((name) => ({ name, site: "vps" })));
    const hosts = Object.fromEntries(segment.hosts.map((host) => [host.name, host])) as Hosts;
    const lines = [
      // Java resolves the name of its machine.
      `127.0.0.1 localhost ${hostname()}`,
      `${drillAddress} ${activeHost(flavor)} kubernetes.default.svc`,
      `${hosts["vault-0"].address} ${vaultHosts(flavor)[0] ?? ""}`,
      `${gatewayAddress} ${hostnames.wiki} ${hostnames.notes} ${hostnames.models}`,
    ];
    await replaceFile("/etc/hosts", `${lines.join("\n")}\n`);
    await replaceFile("/etc/resolv.conf", "nameserver 127.0.0.1\n");
    const keycloak = new Keycloak(hosts.provider);

    const sections = sectionsOf(await createAuthority());
    const [settings, objects] = [settingsOf(sections), await render(sections, 0)];
    await startGateway({
      [hostnames.provider]: { host: hosts.provider.address, port: keycloakPort },
      [hostnames.wiki]: { host: hosts.wiki.address, port: proxyPort },
      [hostnames.models]: { host: hosts.models.address, port: modelProxyPort },
    });
    const controlPlane = await startKubernetes(settings, objects);
    const issue = await connectKubernetes(controlPlane);
    const stage = new LoginStage(browser, hosts, sections, objects, keycloak, controlPlane, issue);
    const keys = await startVault(hosts["vault-0"], settings);
    await stage.initializeVault({ [`${jobDirectories.memory}/result.json`]: keys });

    startEcho(hosts.wiki, appPort);
    await stage.restartWikiProxy();
    startEcho(hosts.models, modelServerPort);
    const models = stage.#pod(hosts.models, "inference");
    models.start("oauth2-proxy", oauth2Proxy);
    // nginx opens /dev/stdout, which must not be a socket.
    const piped = ["sh", "-c", '"$@" -g "user root;" | cat', "sh"];
    models.start("proxy", (command) => [...piped, ...command]);
    return stage;
  }

  public get settings(): Settings {
    return settingsOf(this.sections);
  }

  #pod(host: Host, name: string, files?: Readonly<Record<string, string>>): Pod {
    const workload = ["Deployment", "Job"]
      .flatMap((wanted) => this.objects.filter(({ kind }) => kind === wanted))
      .find((one) => textAt(one, "metadata", "name").startsWith(name));
    if (workload === undefined) throw new Error(`the program renders no workload ${name}`);
    return new Pod(host, workload, this.objects, files);
  }

  async #startVaultJob(name: string, files: Readonly<Record<string, string>> = {}) {
    const pod = this.#pod(this.hosts["vault-0"], name, {
      ...files,
      [accountTokenFile]: await this.issueToken(accounts.configuration),
      [`${directories.tls}/ca.crt`]: readFileSync(at("tls", "ca.crt"), "utf8"),
    });
    return { process: pod.start("initialize"), log: (): string => pod.logOf("initialize") };
  }

  public async initializeVault(files?: Readonly<Record<string, string>>): Promise<void> {
    const job = await this.#startVaultJob("vault-initialization", files);
    await job.process.ended;
    // The last line reaches the file a moment later.
    await waitFor(
      () => Promise.resolve(job.log().endsWith("done\n")),
      () => `Vault's initialization: ${job.log()}`,
    );
  }

  public startVaultLoginJob() {
    return this.#startVaultJob("vault-login");
  }

  /** A token of Vault by the way that needs no provider. */
  public async vaultTokenOfAccount(): Promise<string> {
    const login = { role: "admin", jwt: await this.issueToken(accounts.admin) };
    const vault = new VaultClient(vaultUrl);
    const { body } = await vault.request("POST", "auth/kubernetes/login", login);
    return textAt(body, "auth", "client_token");
  }

  public publishProvider(): void {
    appendFileSync("/etc/hosts", `${gatewayAddress} ${hostnames.provider}\n`);
  }

  public async stopWikiProxy(): Promise<void> {
    await this.#wikiProxy?.end("SIGKILL");
  }

  public async restartWikiProxy(): Promise<void> {
    await this.stopWikiProxy();
    const pod = this.#pod(this.hosts.wiki, "wiki");
    this.#wikiProxy = pod.start("login-proxy", oauth2Proxy);
    const ping = `http://${this.hosts.wiki.address}:${String(proxyPort)}/oauth2/ping`;
    await waitFor(
      async () => this.#wikiProxy?.isRunning === false || (await fetch(ping)).ok,
      () => pod.logOf("login-proxy"),
    );
    if (!this.#wikiProxy.isRunning) throw new Error(pod.logOf("login-proxy"));
  }

  /** Of the application with `login: oidc`. */
  public get notesVariables(): Readonly<Record<string, string>> {
    return this.#pod(this.hosts.wiki, "notes").variablesOf("notes");
  }

  /** Does what a run and the kubelet do after a rotation. The model proxy gets new files, but no restart. */
  public async deploySecrets(rotations: number): Promise<void> {
    this.objects = await render(this.sections, rotations);
    this.#pod(this.hosts.models, "inference");
    await this.restartWikiProxy();
    const job = await this.startVaultLoginJob();
    await job.process.ended;
  }

  public person(name: Name, authenticator?: Authenticator): Promise<Person> {
    return Person.create(this.browser, name, authenticator);
  }
}
