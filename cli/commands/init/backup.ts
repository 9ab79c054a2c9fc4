import { bucketNameIn, vendorAddress } from "../../../config/sections/values/bucketAddress";
import { isPrivateHost } from "../../../config/sections/values/privateHost";
import { bucketKeys } from "../../../config/sections/bucket";
import { rootProblems } from "../../../config/checks/common/certificateAuthority";
import { credentialProblems } from "../../../config/checks/common/endpoints";
import { readProjectFile } from "../../../config/file/projectFile";
import { InvalidAnswer, parseAnswer, refuseProblems } from "../../deploy/interview/answers";
import type { Interview } from "../../deploy/interview/interview";
import { isNone, nonEmpty, refuseIdle } from "./answers";
import type { StackDocument } from "./stackDocument";

const required = ["backupBucket", "backupAccessKeyIdFile", "backupSecretKeyFile"] as const;
const defaultRegion = bucketKeys.region.parse(undefined);

function endpointIn(answer: string): string | undefined {
  if (isNone(answer)) return undefined;
  const url = parseAnswer(
    bucketKeys.endpoint,
    answer.includes("://") ? answer : `https://${answer}`,
    "an https:// URL, an http:// URL with a private address, or none",
  );
  const parsed = new URL(url);
  if (vendorAddress(parsed)?.bucket !== undefined) return url;
  refuseProblems(credentialProblems({ path: "backup.endpoint", url }));
  if (parsed.pathname === "/") return url;
  throw new InvalidAnswer(
    "expected a URL without a path",
    `write ${parsed.origin}, and give the bucket in the next answer`,
  );
}

function rootsFileIn(answer: string, directory: string): string | undefined {
  if (isNone(answer)) return undefined;
  const text = readProjectFile(directory, answer, 65_536);
  if (typeof text !== "string") throw new InvalidAnswer(text.message);
  refuseProblems(rootProblems("backup", text, answer));
  return answer;
}

/**
 * Offers `hybrid:backup`.
 *
 * @param directory of the stack file
 * @returns the key of the bucket, by the names of its secrets
 */
export async function askBackup(
  interview: Interview,
  document: StackDocument,
  directory: string,
): Promise<Readonly<Record<string, string>>> {
  const endpoint = await interview.text("backupEndpoint", { offered: "none" }, endpointIn);
  if (endpoint === undefined) {
    refuseIdle(interview, [...required, "backupRegion", "backupCaFile"], "--backup-endpoint");
    return {};
  }
  const url = new URL(endpoint);
  const { protocol, hostname } = url;
  const address = vendorAddress(url);
  interview.require(required);
  const offered = address?.bucket?.toLowerCase();
  const bucket = await interview.text("backupBucket", { offered }, (answer) =>
    parseAnswer(
      bucketKeys.bucket,
      bucketNameIn(answer) ?? answer,
      "the name of a bucket such as 'hybrid-backups'",
    ),
  );
  const known = address?.region;
  const region = await interview.text(
    "backupRegion",
    { offered: known ?? defaultRegion, kind: known === undefined ? undefined : "certain" },
    (answer) => parseAnswer(bucketKeys.region, answer, "a region such as eu-central-1"),
  );
  const asksForRoots = protocol === "https:" && isPrivateHost(hostname);
  const caFile =
    asksForRoots || interview.has("backupCaFile")
      ? await interview.text("backupCaFile", { offered: "none" }, (answer) =>
          rootsFileIn(answer, directory),
        )
      : undefined;
  document.set(["backup"], {
    bucket,
    endpoint: address?.bucket === undefined ? endpoint : address.endpoint,
    ...(region !== defaultRegion && { region }),
    ...(caFile !== undefined && { caFile }),
  });
  return {
    backupAccessKeyId: await interview.secret("backupAccessKeyIdFile", nonEmpty),
    backupSecretKey: await interview.secret("backupSecretKeyFile", nonEmpty),
  };
}
