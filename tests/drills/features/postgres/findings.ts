import { readFileSync } from "node:fs";
import { copies } from "../../../../cli/health/doctor/backups";
import { ApiServers, type Route } from "../../../../cli/stack/cluster/apiServers";
import { Cluster } from "../../../../cli/stack/cluster/cluster";
import type { Administrator } from "../../../../cli/stack/cluster/openAdministrator";
import type { StackContext } from "../../../../cli/stack/context";
import { accessOfText } from "../../../../components/shared/kubernetes/clusterAccess";
import { run } from "../../../../base/processes";
import type { Context } from "../../grounds/realNode/pods/podDrill";
import { withPlainBucket } from "./plainBucket";
import doctor from "../../../../platform/features/postgres/doctor";
import { fakeContext } from "../../../support/runHybrid";
import { settingsOf } from "../../grounds/program";
import { sectionsWith } from "../../grounds/realNode/postgres/deployment";

/** What the doctor reports about a subject, with `N` for each number. */
export async function findingsOf(context: Context, subject: string): Promise<readonly string[]> {
  const kubeconfig = readFileSync(context.stage.kubeconfigFile, "utf8");
  const route = (): Route => ({
    ...accessOfText(kubeconfig),
    files: context.stage.kubeconfigFile,
    identify: () => Promise.resolve({ name: "the cluster of the drill" }),
  });
  const servers = new ApiServers(route, () => undefined);
  const parts: StackContext = fakeContext({
    settings: settingsOf(sectionsWith()),
    // The drill has no state.
    administrator: () => Promise.resolve({ cluster: new Cluster(servers, parts) } as Administrator),
    state: Object.assign(fakeContext().state, { outputs: () => Promise.resolve({ kubeconfig }) }),
    secrets: () => Promise.resolve({ backupAccessKeyId: "drill", backupSecretKey: "drill" }),
    run: withPlainBucket((name, args, { variables } = {}) => {
      const { PATH, KUBECACHEDIR } = process.env;
      return run(name, args, { env: { PATH, KUBECACHEDIR, ...variables } });
    }),
  });
  const findings = await Promise.all([...doctor, copies].map((check) => check.run(parts)));
  servers.close();
  return findings
    .flat()
    .filter((one) => one.subject.startsWith(subject))
    .map(({ outcome, seen }) => `${outcome}: ${seen.replaceAll(/[\d.]+/g, "N")}`);
}
