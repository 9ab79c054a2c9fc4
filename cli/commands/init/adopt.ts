import { isMap, parseDocument } from "yaml";
import { withoutDeployment } from "../../../config/checks/common/judgeFindings";
import { neededCoreSecrets } from "../../../config/model/cluster/neededSecrets";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { valueAt } from "../../../base/values";
import { features } from "../../../platform/features";
import { urlSecrets } from "../../../platform/features/monitoring/schema";
import type { Interview } from "../../deploy/interview/interview";
import { showSetup, tokenIn } from "../../deploy/interview/proxmoxAccount";
import type { QuestionKey } from "../../deploy/interview/questions";
import { generateSealingKeys } from "../../stack/project/sealingKeys";
import { urlIn } from "./alerts";
import { nonEmpty } from "./answers";
import type { Draft } from "./draft";

/* A stack file that the owner has written, and that has neither secrets nor a stack yet. */

/** By secret. `hybrid up` names any other that the file needs. */
const questionOf: Readonly<Record<string, QuestionKey>> = {
  hcloudToken: "hcloudTokenFile",
  proxmoxApiToken: "proxmoxTokenFile",
  backupAccessKeyId: "backupAccessKeyIdFile",
  backupSecretKey: "backupSecretKeyFile",
  dnsToken: "cloudflareTokenFile",
  [urlSecrets.ntfy]: "ntfyUrlFile",
  [urlSecrets.heartbeat]: "heartbeatUrlFile",
};

/** The question for each secret that a stack file needs. @throws ConfigError if it is invalid */
export function secretQuestions(
  text: string,
  stack: string,
  directory: string,
): ReadonlyMap<string, QuestionKey> {
  const settings = parseSettings(
    text,
    stack,
    () => undefined,
    directory,
    features,
    undefined,
    withoutDeployment,
  );
  const monitoring = settings.features?.find(({ key }) => key === "monitoring")?.own;
  const keys = [
    ...neededCoreSecrets(settings).map(({ key }) => key),
    ...Object.entries(urlSecrets).flatMap(([name, key]) =>
      valueAt(monitoring, "alerts", name) === true ? key : [],
    ),
  ];
  return new Map(
    keys.flatMap((key) => {
      const question = questionOf[key];
      const isAsked = key !== "dnsToken" || settings.dns.provider?.name === "cloudflare";
      return question && isAsked ? [[key, question] as const] : [];
    }),
  );
}

/** Asks for the tokens. @returns the text of the file with them, and with the keys of Sealed Secrets */
export async function withSecrets(
  interview: Interview,
  text: string,
  questions: ReadonlyMap<string, QuestionKey>,
  { cipher, keyMaker }: Draft,
): Promise<string> {
  const values: Record<string, string> = {};
  for (const [key, question] of questions) {
    values[key] = await (key === "proxmoxApiToken"
      ? interview.secret(question, tokenIn, () => {
          showSetup(interview);
        })
      : interview.secret(question, key.endsWith("Url") ? urlIn : nonEmpty));
  }
  const { hcloudToken } = values;
  if (hcloudToken !== undefined)
    values["hcloudCsiToken"] = interview.has("hcloudCsiTokenFile")
      ? await interview.secret("hcloudCsiTokenFile", nonEmpty)
      : hcloudToken;
  const document = parseDocument(text);
  for (const [key, value] of Object.entries({
    ...values,
    ...(await generateSealingKeys(keyMaker)),
  }))
    document.setIn(
      ["config", `hybrid:${key}`],
      document.createNode({ secure: cipher.encrypt(value) }),
    );
  // Above `config`, so that a new section can be added at the end.
  if (isMap(document.contents))
    document.contents.items.unshift(
      document.createPair("encryptionsalt", cipher.encryptionSalt) as never,
    );
  return document.toString({ lineWidth: 0 });
}
