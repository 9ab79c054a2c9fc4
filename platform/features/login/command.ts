import { FixableError } from "../../../base/fixableError";
import { exitCodes, UsageError } from "../../../cli/base/command/exitCodes";
import { execWithInput } from "../../../cli/stack/cluster/execWithInput";
import type { FeatureInvocation } from "../../../cli/stack/featureCommand";
import { serverName } from "./authentik/chart";
import { linkScript, resetFactorScript } from "./authentik/scripts";
import { namespace } from "./requests";
import type { LoginSettings } from "./schema";

type Invocation = FeatureInvocation<LoginSettings>;

/** Runs a script for a person in Authentik's pod. It needs neither the host name nor a login. */
async function runFor(
  { own, args: [name = ""], cluster, interruption }: Invocation,
  script: string,
) {
  if (own.hostname === undefined) {
    throw new UsageError(
      "login.provider: keeps the passwords and second factors",
      "reset them there",
    );
  }
  const { username = name } =
    own.people.find((person) =>
      [person.username, person.email.toLowerCase()].includes(name.toLowerCase()),
    ) ?? {};
  const inServer = ["exec", "-i", "-n", namespace, `deployment/${serverName}`, "--"];
  const { code, stdout, stderr } = await execWithInput(
    cluster,
    [...inServer, "python", "-", username],
    { input: script, signal: interruption },
  );
  interruption.throwIfAborted();
  if (code === 0) return { username, output: stdout.trim(), origin: `https://${own.hostname}` };
  const refusal = /^(username|hybrid:login): .*/m.exec(stderr)?.[0];
  if (refusal !== undefined) throw new Error(refusal);
  throw new FixableError(
    `login: Authentik is not reachable: ${stderr.trim()}`,
    "run 'hybrid up'. The lab runs no containers, so it has no accounts",
  );
}

export async function printLink(invocation: Invocation): Promise<number> {
  const { username, output, origin } = await runFor(invocation, linkScript);
  invocation.terminal.note("Any earlier password, session or token at Authentik has ended.");
  invocation.terminal.note(`This link sets the password of ${username}, once and within 24 hours:`);
  invocation.terminal.print(origin + output);
  return exitCodes.success;
}

export async function resetFactor(invocation: Invocation): Promise<number> {
  const { username, output, origin } = await runFor(invocation, resetFactorScript);
  invocation.terminal.print(
    `Deleted the second factors of ${username} (${output}), and ended the sessions and tokens at Authentik.\n` +
      `The password alone now logs in. Set up a new factor at once: ${origin}`,
  );
  return exitCodes.success;
}
