import { setTimeout as sleep } from "node:timers/promises";
import { numberAt } from "../../../../base/json";
import { vaultPodLost, vaultUnsealKey } from "../../harness/runbooks/services";
import { runStep, transitUnsealed } from "../../grounds/daemons/vault/configuration";
import type { VaultClient, VaultServer } from "../../grounds/daemons/vault/server";
import { externalVaultEnvironment } from "../../grounds/daemons/vault/services";
import { healthy, type VaultContext, type VaultDrill } from "../../grounds/daemons/vault/stage";

/** Longer than an election takes. */
const electionMilliseconds = 10_000;
const pauseMilliseconds = 10;

/** Writes numbered secrets, one after the other, until it stops. */
class Writer {
  public readonly acknowledged: number[] = [];
  /** The number of the last write that was sent. */
  public sent = 0;
  private isStopping = false;
  private readonly finished: Promise<void>;

  public constructor(
    private readonly client: VaultClient,
    private readonly target: string,
  ) {
    this.finished = this.write();
  }

  /** Stops. @returns acknowledged writes that Vault has lost */
  public async lost(): Promise<readonly number[]> {
    this.isStopping = true;
    await this.finished;
    const lost = [];
    for (const number of this.acknowledged) {
      const { body } = await this.client.request("GET", `${this.target}/${number}`);
      if (numberAt(body, "data", "data", "number") !== number) lost.push(number);
    }
    return lost;
  }

  private async write(): Promise<void> {
    while (!this.isStopping) {
      const number = ++this.sent;
      const response = await this.client
        .request("POST", `${this.target}/${number}`, { data: { number } })
        .catch(() => undefined);
      if (response?.status === 200) this.acknowledged.push(number);
      await sleep(pauseMilliseconds);
    }
  }
}

interface Failure {
  readonly context: VaultContext;
  readonly active: VaultServer;
  readonly standbys: readonly [VaultServer, VaultServer];
  readonly writer: Writer;
}

function writesContinue({ context, writer: { acknowledged } }: Failure): Promise<void> {
  const goal = acknowledged.length + 20;
  return context.eventually("writes are acknowledged", true, () => acknowledged.length >= goal);
}

/** Deletes the data of a stopped server and starts it again. */
async function replaceDisk(server: VaultServer): Promise<void> {
  await runStep(vaultPodLost.discard, { DATA: server.data });
  server.start();
}

async function stopLeader(failure: Failure): Promise<void> {
  await failure.active.stop("SIGTERM");
  await writesContinue(failure);
  failure.active.start();
}

async function cutOffLeader(failure: Failure): Promise<void> {
  const { segment } = failure.context.stage;
  await segment.cut(failure.active.host);
  await writesContinue(failure);
  await segment.reconnect(failure.active.host);
}

async function loseDisk(failure: Failure): Promise<void> {
  await failure.active.stop("SIGKILL");
  await writesContinue(failure);
  await replaceDisk(failure.active);
}

async function loseTwoDisks(failure: Failure): Promise<void> {
  const { active, context, standbys, writer } = failure;
  const [remaining, other] = standbys;
  await Promise.all([active.stop("SIGKILL"), other.stop("SIGKILL")]);
  // Requests that were sent before the kill may still be acknowledged.
  const { sent } = writer;
  await context.eventually("a later write is sent", true, () => writer.sent > sent);
  await sleep(electionMilliseconds);
  const later = writer.acknowledged.filter((number) => number > sent);
  context.check("no write is acknowledged", later, []);
  await runStep(vaultPodLost.decide, { DATA: remaining.data, POD: remaining.pod });
  await remaining.restart();
  await writesContinue(failure);
  for (const server of [active, other]) await replaceDisk(server);
}

async function loseUnsealKey(failure: Failure): Promise<void> {
  const { context, standbys } = failure;
  const { externalHost, segment, servers } = context.stage;
  const restartSealed = async (restarted: readonly VaultServer[]): Promise<void> => {
    await Promise.all(restarted.map((server) => server.restart()));
    await sleep(electionMilliseconds);
    const states = await Promise.all(restarted.map((server) => server.state()));
    const unsealed = states.filter((state) => state === "active" || state === "standby");
    context.check("restarted servers stay sealed", unsealed, []);
  };
  await segment.cut(externalHost);
  await restartSealed(standbys.slice(0, 1));
  await writesContinue(failure);
  await restartSealed(servers);
  await segment.reconnect(externalHost);
  await runStep(vaultUnsealKey.rotate, externalVaultEnvironment);
}

const failure = (
  name: string,
  description: string,
  happen: (failure: Failure) => Promise<void>,
): VaultDrill => ({
  name,
  description: `${description}; no acknowledged write is lost`,
  run: async (context) => {
    const servers = await healthy(context);
    const target = `services/data/${name.replaceAll(" ", "-")}`;
    const writer = new Writer(await context.stage.admin(), target);
    const all = { context, writer, ...servers };
    await writesContinue(all);
    await happen(all);
    await writesContinue(all);
    await healthy(context);
    await context.eventually("no acknowledged write is lost", [], () => writer.lost());
  },
});

export const failures = [
  failure("leader stopped", "a standby takes over from a server that exits", stopLeader),
  failure("leader cut off", "a standby takes over from a server without a network", cutOffLeader),
  failure("disk lost", "a server without its data copies it from the others", loseDisk),
  failure(
    "two disks lost",
    "the last server accepts writes only after a manual recovery",
    loseTwoDisks,
  ),
];

const keyServiceLost = failure(
  "sealed",
  "servers unseal as soon as their key service is available",
  loseUnsealKey,
);

/** It leaves the servers with the transit seal. */
export const sealed: VaultDrill = {
  ...keyServiceLost,
  run: async (context) => {
    const { stage } = context;
    if (stage.settings.unseal.by !== "transit") {
      await stage.startOver(transitUnsealed());
      await stage.initialize();
    }
    await keyServiceLost.run(context);
  },
};
