import type { Plan } from "../../cli/deploy/guard/plan";
import { command } from "../../cli/base/command/runMain";
import { backUpUpdated } from "../../cli/deploy/up/updateBackups";
import { deploymentSpec } from "../../components/apps/pod";
import { appsIn } from "../../config/apps/resolved";
import { thisMachine } from "../../cli/base/machine";
import { extended } from "../../cli/stack/context";
import { openContext } from "../../cli/stack/openContext";

/* The step of `hybrid up` before a plan that gives each application another image. The drill runs no engine. */

command(async (interruption) => {
  const [directory, stack] = [process.cwd(), "drill"];
  const context = extended(openContext({ directory, stack, interruption }, thisMachine), {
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
