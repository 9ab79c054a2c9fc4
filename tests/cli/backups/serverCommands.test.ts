import { readFileSync } from "node:fs";
import { Application } from "../../../cli/appBackups/application";
import { repairRepository } from "../../../cli/backupServer/repair";
import { backups } from "../../../cli/purge/backups";
import { maintenanceJob } from "../../../components/backup/pods";
import type { Json } from "../../../config/json";
import { certificateAuthority } from "../../support/controlPlanes";
import { BackupCluster, bucket, stackWith, wiki } from "./cluster";

jest.mock("node:timers/promises", () => ({ setTimeout: () => Promise.resolve() }));

it("a purge trusts the private root of a NAS", async () => {
  const { certificatePem: ca } = await certificateAuthority(undefined, ["127.0.0.1"]);
  const { context } = new BackupCluster(stackWith({ backup: { ...bucket, ca } }));
  const trusted = new Set<string>();
  await backups.find({
    ...context,
    name: "wiki",
    run: (_program, _args, variables) => {
      const file = variables?.["RCLONE_CA_CERT"];
      trusted.add(file === undefined ? "public roots" : readFileSync(file, "utf8").trim());
      return Promise.resolve({ code: 0, stdout: "", stderr: "" });
    },
  });
  expect([...trusted]).toEqual([ca.trim()]);
});

it.each([
  ["wiki", true],
  ["blog", false],
])("the repair of %s starts its CronJob 'backup': %s", async (name, isStarted) => {
  const settings = stackWith({ backup: bucket, apps: [wiki] });
  const cluster = new BackupCluster(settings);
  const cronJob = (path: string, spec: object): void => {
    cluster.set(`/apis/batch/v1/namespaces/${path}`, { spec: spec as Json });
  };
  if (settings.appBackups === undefined) throw new Error("no bucket");
  cronJob(
    "hybrid-backup/cronjobs/maintenance",
    maintenanceJob(["home"], settings.appBackups, settings),
  );
  const ofChart = { spec: { containers: [{ name: "own", image: "ghcr.io/me/dump:1" }] } };
  cronJob("blog/cronjobs/backup", { jobTemplate: { spec: { template: ofChart } } });
  await repairRepository(
    new Application(name, cluster, cluster.interruption.signal, () => undefined),
  );
  expect(cluster.changes.some((one) => one.startsWith("POST jobs/backup-"))).toBe(isStarted);
});
