import { readFileSync } from "node:fs";
import { backups } from "../../../cli/health/doctor/backups";
import { run } from "../../../config/processes";
import type { Context } from "../../../lab/pods/podDrill";
import { plainEndpoint } from "../../../lab/volumes/bucket";
import doctor from "../doctor";
import { settingsWith } from "./deployment";
import { fakeContext } from "../../../tests/support/runHybrid";

/** What the doctor reports about a subject, with `N` for each number. */
export async function findingsOf(context: Context, subject: string): Promise<readonly string[]> {
  const kubeconfig = readFileSync(context.stage.kubeconfigFile, "utf8");
  const parts = fakeContext({
    settings: settingsWith(),
    // The drill has no state.
    state: Object.assign(fakeContext().state, { outputs: () => Promise.resolve({ kubeconfig }) }),
    secrets: () => Promise.resolve({ backupAccessKeyId: "drill", backupSecretKey: "drill" }),
    run: (name, args, { variables = {} } = {}) => {
      // Only pods resolve the name of the bucket.
      const own = Object.entries(variables).map(
        ([key, value]) => [key, key.endsWith("_ENDPOINT") ? plainEndpoint : value] as const,
      );
      const { PATH, KUBECACHEDIR } = process.env;
      return run(name, args, { env: { PATH, KUBECACHEDIR, ...Object.fromEntries(own) } });
    },
  });
  return (await Promise.all([...doctor, backups].map((check) => check.run(parts))))
    .flat()
    .filter((one) => one.subject.startsWith(subject))
    .map(({ outcome, seen }) => `${outcome}: ${seen.replaceAll(/[\d.]+/g, "N")}`);
}
