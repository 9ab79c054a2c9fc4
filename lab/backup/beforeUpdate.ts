import type { Plan } from "../../cli/deploy/guard/plan";
import { command } from "../../cli/base/command/runMain";
import { Progress } from "../../cli/base/terminal/progress";
import { settingsOf } from "../../cli/stack/settings";
import { backUpUpdated } from "../../cli/deploy/up/updateBackups";
import { deploymentSpec } from "../../components/apps/pod";
import { appsIn } from "../../config/apps/resolved";

/* The step of `hybrid up` before a plan that gives each application another image. The drill runs no engine. */

command(async (interruption) => {
  const [directory, stack] = [process.cwd(), "drill"];
  const settings = settingsOf(directory, stack);
  const resources = appsIn(settings).map((app) => {
    const metadata = { name: app.name, namespace: app.name };
    const [before, after] = [app.image, "ghcr.io/me/next:99"].map((image) => ({
      inputs: { metadata, spec: deploymentSpec({ ...app, image }, {}) },
    }));
    return { urn: `hybrid:app:App$kubernetes:apps/v1:Deployment::${app.name}`, before, after };
  });
  const progress = new Progress();
  const requireConsent = (): Promise<void> => Promise.reject(new Error("nobody answers"));
  const context = {
    directory,
    stack,
    settings,
    progress,
    interruption,
    logFile: "",
    requireConsent,
  };
  for (const text of await backUpUpdated(context, { stack, resources } as unknown as Plan))
    progress.say(text);
  return 0;
});
