import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { startCommand } from "../../../../components/galeraDns/galera/start";
import type { Drill, DrillContext } from "../../harness/drill";
import { galeraFullStop, galeraNodeLost, galeraRestore } from "../../harness/runbooks/services";
import {
  interruptedTransferState,
  type Member,
  readLatest,
} from "../../grounds/daemons/galera/cluster";
import { answersOf, type GaleraStage } from "../../grounds/daemons/galera/stage";

type GaleraDrill = Drill<GaleraStage>;

/** Numbers of the records on a Galera node, once it has the writes of all others. */
async function recordsOn(member: Member): Promise<ReadonlySet<number>> {
  const rows = await member.query(
    `${readLatest}; SELECT content FROM powerdns.records WHERE type = 'TXT'`,
  );
  return new Set(rows.map(([content = ""]) => Number(content.replaceAll('"', ""))));
}

/** Waits until all Galera nodes are synced and accept writes, and compares their records. */
async function checkRecovery(context: DrillContext<GaleraStage>): Promise<void> {
  const { galera, members, writer } = context.stage;
  await galera.allSynced();
  await writer.more();
  const [acknowledged, rejected] = [[...writer.acknowledged], [...writer.rejected]];
  for (const member of members) {
    const records = await recordsOn(member);
    const lost = acknowledged.filter((number) => !records.has(number));
    context.check(`${member.host.name} has every acknowledged write`, lost, []);
    const stored = rejected.filter((number) => records.has(number));
    context.check(`${member.host.name} has no rejected write`, stored, []);
  }
}

async function checkMinority(context: DrillContext<GaleraStage>, member: Member): Promise<void> {
  await member.alone();
  const promise = `${member.host.name} answers reads and rejects writes`;
  context.check(promise, await answersOf(member), { read: "drill.test", write: "error 1047" });
}

/** Starts Galera nodes with empty disks one by one, given the number of nodes that are already synced. */
async function refill(members: readonly Member[], others: number): Promise<void> {
  for (const [index, member] of members.entries()) {
    await member.format();
    member.start(galeraNodeLost.refill);
    await member.synced(others + index + 1);
  }
}

const loseDisk: GaleraDrill = {
  name: "lose a disk",
  description: "one Galera node is lost with its disk: the others accept writes and refill it",
  run: async (context) => {
    const [, hit] = context.stage.members;
    await context.step("the disk is lost", async () => {
      await hit.kill();
      await hit.run(galeraNodeLost.discard);
      await context.stage.writer.more();
    });
    await context.step("a new disk is filled", () => refill([hit], 2));
    await checkRecovery(context);
  },
};

const cut = (
  name: string,
  description: string,
  isCut: (member: Member) => boolean,
): GaleraDrill => ({
  name,
  description,
  run: async (context) => {
    const { members, segment, writer } = context.stage;
    const hit = members.filter(isCut);
    const restarts = hit.map((member) => member.restarts);
    await writer.more();
    await context.step("links are lost", async () => {
      for (const { host } of hit) await segment.cut(host);
      for (const member of hit) await checkMinority(context, member);
      if (hit.length === 1) await writer.more();
    });
    await context.step("links are restored", async () => {
      for (const { host } of hit) await segment.reconnect(host);
      await checkRecovery(context);
    });
    const restartsAfter = hit.map((member) => member.restarts);
    context.check("no Galera node was restarted", restartsAfter, restarts);
  },
});

const clusterUuid = (member: Member): Promise<unknown> =>
  member.query("SHOW STATUS LIKE 'wsrep_cluster_state_uuid'");

const coldStart: GaleraDrill = {
  name: "cold start",
  description: "all Galera nodes lose power: the one with the last writes bootstraps the cluster",
  run: async (context) => {
    const { members, writer } = context.stage;
    const [vps0, vps1, home] = members;
    const uuid = await clusterUuid(home);
    await context.step("power is lost, at home first", async () => {
      await home.kill();
      await writer.more();
      await Promise.all([vps0.kill(), vps1.kill()]);
    });
    await context.step("the node with the highest sequence number starts first", async () => {
      const positions = await Promise.all(
        members.map(async (member) => {
          const position = await member.run(galeraFullStop.position);
          return { member, position, sequenceNumber: Number(position.split(":")[1]) };
        }),
      );
      const [first, ...others] = positions.toSorted((a, b) => b.sequenceNumber - a.sequenceNumber);
      if (first === undefined) throw new RangeError("no Galera node reports a position");
      context.check("it is not the node that was lost first", first.member === home, false);
      await first.member.run(galeraFullStop.choose);
      first.member.start(galeraFullStop.bootstrap, { POSITION: first.position });
      await first.member.synced(1);
      for (const [index, { member, position }] of others.entries()) {
        member.start(galeraFullStop.join, { POSITION: position });
        await member.synced(index + 2);
      }
      // With another UUID, every node would need a full copy.
      context.check("the cluster keeps its UUID", await clusterUuid(home), uuid);
    });
    await checkRecovery(context);
  },
};

const loseTwoNodes: GaleraDrill = {
  name: "two gone for good",
  description: "two Galera nodes are lost with their disks: the last one refills them",
  run: async (context) => {
    const [left, ...gone] = context.stage.members;
    await context.step("two of three are lost", async () => {
      await Promise.all(gone.map((member) => member.kill()));
      for (const member of gone) await member.run(galeraNodeLost.discard);
      await checkMinority(context, left);
      const status = await left.run(galeraNodeLost.look);
      context.check("the runbook's status", status, "wsrep_cluster_status\tnon-Primary");
    });
    await context.step("the last one accepts writes alone", async () => {
      await left.run(galeraNodeLost.decide);
      await left.synced(1);
      await context.stage.writer.more();
    });
    await context.step("new disks are filled", () => refill(gone, 1));
    await checkRecovery(context);
  },
};

/** Starts a Galera node with the command of its pod. */
function startAsPod(member: Member, ...options: readonly string[]): void {
  const entryPoint = `#!/bin/sh\nexec mariadbd --defaults-file="$MEMBER/my.cnf" ${options.join(" ")}\n`;
  const directory = path.dirname(member.dataDirectory);
  writeFileSync(path.join(directory, "docker-entrypoint.sh"), entryPoint, { mode: 0o755 });
  const [, , SCRIPT] = startCommand(member.dataDirectory);
  member.start('PATH="$MEMBER:$PATH" exec bash -c "$SCRIPT"', { SCRIPT });
}

const interruptedTransfer: GaleraDrill = {
  name: "interrupted transfer",
  description:
    "a Galera node without data has safe_to_bootstrap: it starts no cluster, and rejoins",
  run: async (context) => {
    const [, , hit] = context.stage.members;
    const stateFile = path.join(hit.dataDirectory, "grastate.dat");
    await hit.kill();
    await hit.format();
    writeFileSync(stateFile, interruptedTransferState);
    await context.step("it is chosen to start a cluster", async () => {
      startAsPod(hit, "--wsrep-new-cluster");
      await context.eventually("MariaDB runs", false, () => Promise.resolve(hit.isRunning));
      const refusal = "It may not be safe to bootstrap the cluster from this node";
      context.check("Galera refuses", hit.logTail().includes(refusal), true);
      const [flag] = /^safe_to_bootstrap:.*/m.exec(readFileSync(stateFile, "utf8")) ?? [];
      context.check("its flag", flag, "safe_to_bootstrap: 0");
    });
    await context.step("it copies the data of the others", async () => {
      startAsPod(hit);
      await hit.synced(3);
    });
    await checkRecovery(context);
  },
};

/** Faults after which the same cluster continues to run. */
export const faults: readonly GaleraDrill[] = [
  loseDisk,
  interruptedTransfer,
  cut(
    "cut home",
    "home is cut off: the VPS accept writes, and home rejoins",
    ({ host }) => host.site === "home",
  ),
  cut("cut all", "every link is lost: all answer reads, and rejoin each other", () => true),
  coldStart,
  loseTwoNodes,
];

/** A physical backup, as release 0.3.0 took them. Ends the writer, and therefore follows the faults. */
export const fromBackup: GaleraDrill = {
  name: "restore",
  description: "a backup that was taken during writes becomes a new cluster",
  run: async (context) => {
    const { members, writer } = context.stage;
    const [first, ...others] = members;
    const variables = { BACKUP: "/run/backup" };
    mkdirSync(variables.BACKUP);
    await writer.more();
    const before = [...writer.acknowledged];
    await context.step("a Galera node is backed up", async () => {
      await first.run(galeraRestore.backUp, variables);
      await writer.stop();
    });
    await context.step("all are lost, and one is restored", async () => {
      await Promise.all(members.map((member) => member.kill()));
      await first.run(galeraRestore.prepare, variables);
      await first.run(galeraRestore.copyBack, variables);
      first.start(galeraRestore.bootstrap);
      await first.synced(1);
    });
    await context.step("new disks are filled", () => refill(others, 1));
    for (const member of members) {
      const records = await recordsOn(member);
      const lost = before.filter((number) => !records.has(number));
      context.check(`${member.host.name} has every write from before the backup`, lost, []);
    }
  },
};
