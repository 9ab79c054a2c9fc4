import { once } from "node:events";
import { createServer } from "node:tls";
import { extended } from "../../../../../cli/stack/context";
import { contextOfKubeconfig } from "../../../harness/commandContext";
import type { BackupContext } from "../../../../../cli/backups/data/holder";
import { findHolders, searchesOf } from "../../../../../cli/backups/data/searches";
import { thisMachine } from "../../../../../cli/base/machine";
import { Wait } from "../../../../../cli/base/wait";
import { backUpInNewPlace } from "../../../../../cli/deploy/up/firstBaseBackups";
import type { Settings } from "../../../../../config/sections/settings";
import type { Drill } from "../../../harness/drill";
import { becomesReady, type Context } from "../../../grounds/realNode/pods/podDrill";
import { drillAddress } from "../../../grounds/realNode/network";
import type { RealNodeStage } from "../../../grounds/realNode/stage";
import { plainEndpoint } from "../../../grounds/daemons/volumes/bucket";
import { certificateAuthority } from "../../../../support/controlPlanes";
import { serveBucket } from "../databases";
import {
  areApplied,
  becomesHealthy,
  install,
  sqlOf,
} from "../../../grounds/realNode/postgres/deployment";
import { addStorageClasses } from "../restores";
import { relay } from "../../../grounds/daemons/relay";
import { databaseCount, nasProgram, oneNodeProgram } from "./stack";

const nasPort = 9443;

/** Serves the drill's bucket with a root that no image has. @returns that root */
async function serveNas(): Promise<string> {
  const nextDay = new Date(Date.now() + 86_400_000);
  const root = await certificateAuthority(undefined, [drillAddress], nextDay);
  const { hostname, port } = new URL(plainEndpoint);
  const server = createServer({ cert: root.certificatePem, key: root.privateKeyPem }, (client) => {
    relay(client, Number(port), hostname);
  });
  await once(server.listen(nasPort, drillAddress), "listening");
  return root.certificatePem;
}

export function backupContextOf({ stage }: Context, settings: Settings): BackupContext {
  return extended(contextOfKubeconfig(stage.kubeconfigFile, { interruption: stage.signal }), {
    settings,
    secrets: () => Promise.resolve({ backupAccessKeyId: "drill", backupSecretKey: "drill" }),
  });
}

export async function deploy(context: Context): Promise<void> {
  await serveBucket(context);
  await addStorageClasses(context);
  await install(context, await oneNodeProgram());
  for (const cluster of ["postgres", "photos-db"]) await becomesHealthy(context, cluster, 1);
  await areApplied(context, databaseCount);
  await becomesReady(context, "wiki");
}

export const move: Drill<RealNodeStage> = {
  name: "move to a NAS",
  description:
    "hybrid:backup with a private root gets a base backup, from which a database returns",
  run: async (context) => {
    if ((await context.stage.pods("wiki")).length === 0) {
      await context.step("deployment", () => deploy(context));
    }
    const wiki = sqlOf(context, "wiki");
    context.check("a row", await wiki("CREATE TABLE moved AS SELECT 'before' AS text"), "");
    const endpoint = `https://${drillAddress}:${nasPort}`;
    const program = await nasProgram({ bucket: "drill", endpoint, ca: await serveNas() });
    const { settings } = program;
    await install(context, program);
    const searches = searchesOf(settings).filter(({ what }) => what === "databases");
    const found = await findHolders(backupContextOf(context, settings), ["wiki"], searches);
    context.check("failed searches", found.failures, []);
    const [holder] = found.holders;
    if (holder?.prepareRestore === undefined) throw new Error("wiki has no database");
    const log = console.log;
    const wait = new Wait(thisMachine.clock, context.stage.signal, log);
    await context.step("as hybrid up", () => backUpInNewPlace(holder, log, wait));

    await wiki("INSERT INTO moved VALUES ('after')");
    const time = new Date(Date.now() + 1_000).toISOString();
    await wiki("SELECT pg_sleep(2); DELETE FROM moved");
    const restore = await holder.prepareRestore({ backup: { id: time, time }, log });
    await restore.write(true);
    await restore.cleanUp?.();
    await context.eventually("its rows", "before\nafter", () => wiki("TABLE moved"));
  },
};
