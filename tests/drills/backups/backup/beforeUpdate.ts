import type { Plan } from "../../../../cli/deploy/guard/plan";
import { command } from "../../../../cli/base/command/runMain";
import { backUpUpdated } from "../../../../cli/deploy/up/updateBackups";
import { deploymentSpec } from "../../../../platform/apps/components/pod";
import { appsIn } from "../../../../platform/apps/model/resolved";
import { extended } from "../../../../cli/stack/context";
import type { Administrator } from "../../../../cli/stack/cluster/openAdministrator";
import { contextOfKubeconfig } from "../../harness/commandContext";

/*
 * The step of `hybrid up` before a plan that gives each application another image. The drill runs no engine, and its
 * state has no authorities, so the argument is the administrator's kubeconfig.
 */

command(async (interruption) => {
  const [directory, stack] = [process.cwd(), "drill"];
  const given = contextOfKubeconfig(process.argv[2] ?? "", { directory, stack, interruption });
  const context = extended(given, {
    administrator: () => Promise.resolve({ cluster: given.cluster } as Administrator),
    logFile: "",
    consent: { yes: true, otherwise: "" },
  });
  const resources = appsIn(context.settings).map((app) => {
    const metadata = { name: app.name, namespace: app.name };
    const [before, after] = [app.image, "ghcr.io/me/next:99"].map((image) => ({
      inputs: { metadata, spec: deploymentSpec({ ...app, image }, {}) },
    }));
    return { urn: `hybrid:app:App$kubernetes:apps/v1:Deployment::${app.name}`, before, after };
  });
  for (const text of await backUpUpdated(context, { stack, resources } as unknown as Plan))
    context.progress.say(text);
  return 0;
});
