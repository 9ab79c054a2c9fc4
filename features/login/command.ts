import { exitCodes, UsageError } from "../../cli/base/command/exitCodes";
import type { FeatureCommand } from "../../cli/stack/featureCommand";
import { kubeconfigFiles } from "../../cli/stack/cluster/kubeconfigFiles";
import { ensureTools } from "../../cli/base/tools/ensureTools";
import { formatValue } from "../../config/problem";
import { run } from "../../config/processes";
import { serverName } from "./authentik/chart";
import { linkScript, resetFactorScript } from "./authentik/scripts";
import { namespace } from "./requests";
import type { LoginSettings } from "./schema";

/** Prints a link that sets the password of a person, or deletes the second factors. It needs neither the host name nor a login. */
const command: FeatureCommand<LoginSettings> = async ({ own, args, interruption }) => {
  const [verb, name = ""] = args;
  if ((verb !== "link" && verb !== "reset-factor") || args.length !== 2 || name === "") {
    throw new UsageError(
      `login: expected a command, got ${formatValue(args.join(" "))}. Fix: hybrid login link <username>, or hybrid login reset-factor <username>`,
    );
  }
  if (own.hostname === undefined) {
    throw new UsageError(
      "login.provider: keeps the passwords and second factors. Fix: reset them there",
    );
  }
  const { username = name } =
    own.people.find((one) =>
      [one.username, one.email.toLowerCase()].includes(name.toLowerCase()),
    ) ?? {};
  await ensureTools(["kubectl"], interruption);
  const env = { ...process.env, KUBECONFIG: kubeconfigFiles() };
  const inServer = ["exec", "-i", "-n", namespace, `deployment/${serverName}`, "--"];
  const { code, stdout, stderr } = await run("kubectl", [...inServer, "python", "-", username], {
    env,
    input: verb === "link" ? linkScript : resetFactorScript,
    signal: interruption,
  });
  interruption.throwIfAborted();
  if (code !== 0) {
    const ofScript = /^(username|hybrid:login): .*/m.exec(stderr)?.[0];
    throw new Error(
      ofScript ??
        `login: Authentik is not reachable with ${env.KUBECONFIG}: ${stderr.trim()}. Fix: run 'hybrid up', and 'hybrid credentials'. The lab runs no containers, so it has no accounts`,
    );
  }
  if (verb === "reset-factor") {
    console.log(
      `Deleted the second factors of ${username} (${stdout.trim()}), and ended the sessions at Authentik.`,
    );
    console.log(
      `The password alone now logs in. Set up a new factor at once: https://${own.hostname}`,
    );
    return exitCodes.success;
  }
  console.error(`This link sets the password of ${username}, once and within 24 hours:`);
  console.log(`https://${own.hostname}${stdout.trim()}`);
  return exitCodes.success;
};

export default command;
