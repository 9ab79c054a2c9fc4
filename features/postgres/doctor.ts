import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { type Check, type Finding, ok, problem, unknown } from "../../cli/doctor/check";
import type { CheckContext } from "../../cli/doctor/checkContext";
import { archiveAges, inPrimary } from "./backups";
import { clustersOf } from "./clusters";
import { namespace } from "./databases";
import type { Postgres } from "./schema";

/** An upload takes seconds. An idle cluster writes no WAL, so the age of the last upload alone proves nothing. */
const maximumWaitMinutes = 15;

async function checkArchive(
  context: CheckContext,
  cluster: string,
  file: string,
): Promise<Finding> {
  const subject = `WAL of ${cluster}`;
  const args = inPrimary(cluster, "psql", "-qAtc", archiveAges).filter((one) => one !== "-i");
  const { code, stdout, stderr } = await context.run("kubectl", args, { KUBECONFIG: file });
  if (code !== 0) {
    return unknown(subject, stderr.trim(), `kubectl -n ${namespace} get pods`);
  }
  const [archived = "", waiting = ""] = stdout.trim().split("|");
  const last = archived === "" ? "none is archived yet" : `last archived ${archived} minutes ago`;
  if (Number(waiting) < maximumWaitMinutes) return ok(subject, last);
  return problem(
    subject,
    `${last}; newer WAL has waited for ${waiting} minutes, and fills the disk`,
    `kubectl -n ${namespace} logs service/${cluster}-rw -c plugin-barman-cloud --tail=20`,
  );
}

const walArchive: Check = {
  name: "wal",
  run: async (context) => {
    const { settings } = context;
    const own = settings.features?.find(({ key }) => key === "postgres")?.own as Postgres;
    // The check of the base backups reports a missing bucket.
    if (own.backup === undefined) return [];
    const { kubeconfig } = await context.outputs();
    if (typeof kubeconfig !== "string") return [ok("WAL", "the cluster is not deployed yet")];
    const directory = mkdtempSync(path.join(tmpdir(), "hybrid-credentials-"));
    const file = path.join(directory, "kubeconfig");
    try {
      writeFileSync(file, kubeconfig, { mode: 0o600 });
      const clusters = clustersOf(own, settings);
      return await Promise.all(clusters.map(({ name }) => checkArchive(context, name, file)));
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  },
};

export default [walArchive];
