import { urlSecrets } from "../../../platform/features/monitoring/schema";
import { InvalidAnswer } from "../../deploy/interview/answers";
import type { Interview } from "../../deploy/interview/interview";
import { refuseIdle } from "./answers";
import type { StackDocument } from "./stackDocument";

/** The URL is a secret, so the message lacks it. */
export function urlIn(answer: string): string {
  if (/^https?:$/.test(URL.parse(answer)?.protocol ?? "")) return answer;
  throw new InvalidAnswer("expected a URL that begins with https://, got another text");
}

const choices = [
  { value: "ntfy", label: "The app ntfy on my phone", hint: "takes 300 MiB, and a volume" },
  {
    value: "none",
    label: "Nobody",
    hint: "docs/features/monitoring.md also has e-mail and webhooks",
  },
];

/** Offers `hybrid:monitoring` with alerts alone. @returns the URLs, by the names of their secrets */
export async function askAlerts(
  interview: Interview,
  document: StackDocument,
): Promise<Readonly<Record<string, string>>> {
  const { options, dialog } = interview.setting;
  const isOnTerminal = dialog.prompts !== undefined && options.defaults !== true;
  const offered = isOnTerminal || options.ntfyUrlFile ? "ntfy" : "none";
  if ((await interview.choice("alerts", choices, { offered })) === "none") {
    refuseIdle(interview, ["ntfyUrlFile", "heartbeatUrlFile"], "--alerts ntfy");
    return {};
  }
  // An empty file or variable is a fault of the script.
  const isOptional =
    dialog.prompts !== undefined && !options.ntfyUrlFile && !options.heartbeatUrlFile;
  const read = (answer: string): string => (isOptional && answer === "" ? "" : urlIn(answer));
  const ntfy = await interview.secret("ntfyUrlFile", read, () => {
    dialog.say("Subscribe to a new topic in the app. Whoever knows its name can read the alerts.");
  });
  if (ntfy === "") {
    dialog.say("No alerts. To add them later: docs/features/monitoring.md#alerts-alone");
    return {};
  }
  const explain = (): void => {
    dialog.say("Only a service outside can report that the whole cluster is down.");
  };
  const heartbeat =
    isOnTerminal || interview.has("heartbeatUrlFile")
      ? await interview.secret("heartbeatUrlFile", (answer) => answer && urlIn(answer), explain)
      : "";
  document.set(["monitoring"], {
    alertsOnly: true,
    alerts: { ntfy: true, ...(heartbeat !== "" && { heartbeat: true }) },
  });
  return {
    [urlSecrets.ntfy]: ntfy,
    ...(heartbeat !== "" && { [urlSecrets.heartbeat]: heartbeat }),
  };
}
