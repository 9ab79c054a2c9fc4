import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, openSync, readFileSync, rmSync } from "node:fs";
import { Connection } from "../../../../components/shared/kubernetes/connection";
import { newSecrets } from "../../grounds/controlPlane/newSecrets";
import { Pki } from "../../../../lab/controlPlane/pki";
import { freePorts } from "../../../../lab/controlPlane/ports";
import { type ProgramPlan, programArguments } from "../../../../lab/controlPlane/programs";
import { timings } from "../../../../lab/controlPlane/timing";
import { readyTimeoutSeconds } from "../../grounds/daemons/timeouts";
import { programOf } from "../../grounds/daemons/prerequisites";
import type { DaemonStage } from "../../grounds/daemons/run";
import { run, until } from "../../grounds/daemons/command";

export const etcdDirectory = "/run/etcd";

/** A process that logs to a file. */
class Program {
  public kill: () => Promise<unknown> = () => Promise.resolve();

  public constructor(private readonly name: string) {}

  public start(args: readonly string[]): void {
    const log = openSync(`${etcdDirectory}/${this.name}.log`, "a");
    const child = spawn(programOf(this.name), args, { stdio: ["ignore", log, log] });
    const exited = once(child, "exit");
    this.kill = () => {
      child.kill("SIGKILL");
      return exited;
    };
  }
}

async function succeeds(what: string, attempt: () => Promise<unknown>): Promise<void> {
  const isDone = (): Promise<boolean> =>
    attempt().then(
      () => true,
      () => false,
    );
  if ((await until(isDone, readyTimeoutSeconds)) === undefined)
    throw new Error(`${what}: no success`);
}

/** An etcd member with the options of a control plane. */
export class Member {
  readonly #program = new Program("etcd");
  public readonly peerUrl: string;

  public constructor(
    public readonly name: string,
    private readonly plan: ProgramPlan,
  ) {
    this.peerUrl = `https://127.0.0.1:${plan.ports.etcdPeer}`;
  }

  public get data(): string {
    return this.plan.etcdDirectory;
  }

  /** The arguments with which `etcdctl` connects to this member only. */
  public get access(): readonly string[] {
    const { pki, ports } = this.plan;
    return [
      `--endpoints=https://127.0.0.1:${ports.etcdClient}`,
      `--cacert=${pki.file("etcd-ca.crt")}`,
      `--cert=${pki.file("etcd-client.crt")}`,
      `--key=${pki.file("etcd-client.key")}`,
    ];
  }

  /** Starts it, and waits until it accepts writes. */
  public async start(members: readonly Member[], state: "new" | "existing"): Promise<void> {
    this.#program.start([
      ...programArguments(this.plan).etcd,
      `--name=${this.name}`,
      `--initial-cluster=${members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join()}`,
      `--initial-cluster-state=${state}`,
    ]);
    await succeeds(`${this.name} starts`, () => this.control("endpoint", "health"));
  }

  public async lose(): Promise<void> {
    await this.#program.kill();
    rmSync(this.data, { recursive: true });
  }

  public control(...args: readonly string[]): Promise<string> {
    return run(programOf("etcdctl"), [...this.access, ...args]);
  }

  /** Adds a member. etcd refuses for some seconds after its own start. */
  public async add({ name, peerUrl }: Member): Promise<void> {
    await succeeds(`${name} joins`, () =>
      this.control("member", "add", name, `--peer-urls=${peerUrl}`),
    );
  }

  /** The number of keys that this member stores, and a hash of all keys and values. */
  public async content(revision = 0): Promise<string> {
    const options = ["--prefix", "--consistency=s", "--write-out=json", `--rev=${revision}`];
    const { kvs } = JSON.parse(await this.control("get", "", ...options)) as {
      readonly kvs: readonly { readonly key: string; readonly value: string }[];
    };
    const text = kvs.map(({ key, value }) => `${key} ${value}`).join("\n");
    return `${kvs.length} keys, ${createHash("sha256").update(text).digest("hex")}`;
  }
}

/** An etcd member with an API server, and a member that can join it. */
export class EtcdStage implements DaemonStage {
  public readonly signal = new AbortController().signal;
  public readonly apiServer = new Program("kube-apiserver");

  private constructor(
    public readonly first: Member,
    public readonly second: Member,
    public readonly api: Connection,
    private readonly plan: ProgramPlan,
  ) {}

  public static async open(): Promise<EtcdStage> {
    mkdirSync(etcdDirectory);
    const [api = 0, ...ports] = await freePorts(5);
    const pki = new Pki(`${etcdDirectory}/pki`);
    const cidrs = { serviceCidr: "10.96.0.0/12", podCidr: "10.244.0.0/16" };
    await pki.write(await newSecrets(), cidrs.serviceCidr, api);
    const planOf = (index: number): ProgramPlan => ({
      ...cidrs,
      pki,
      timing: timings.fast,
      serviceAccountIssuer: "https://localhost:7445",
      ports: { api, etcdClient: ports[2 * index] ?? 0, etcdPeer: ports[2 * index + 1] ?? 0 },
      etcdDirectory: `${etcdDirectory}/data-${index}`,
    });
    const [first, second] = [new Member("first", planOf(0)), new Member("second", planOf(1))];
    const connection = Connection.fromKubeconfig(readFileSync(pki.kubeconfig("admin"), "utf8"));
    await first.start([first], "new");
    const stage = new EtcdStage(first, second, connection, planOf(0));
    await stage.startApiServer();
    return stage;
  }

  public async startApiServer(): Promise<void> {
    this.apiServer.start(programArguments(this.plan)["kube-apiserver"]);
    await succeeds("the API server starts", () =>
      this.api.askText({ method: "GET", path: "/readyz" }),
    );
  }
}
