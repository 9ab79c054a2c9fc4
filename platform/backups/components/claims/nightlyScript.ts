import { reportsConfigMap } from "../../model/reports";
import { backupNamespace } from "../../../../config/model/backups/volumeServers";
import { fieldManager } from "../../../../base/kubernetes/fieldManager";
import { scriptFile } from "../../../../base/kubernetes/scriptFile";
import { sharesNamespace } from "../../../../config/sections/sharedStorage";
import { credentialFunctions } from "../credentials";
import { admittedConfigMap, clientSecret } from "../names";
import { sqliteValues } from "../sqliteCopies";
import { claimClientLabel, claimClientName } from "./pods";
import { otherUserCode } from "./podScripts";

const startSeconds = 600;
const [clientLabel = ""] = Object.keys(claimClientLabel);
const configMaps = `namespaces/${backupNamespace}/configmaps`;

/**
 * Backs up the claims of `$SITE`, several namespaces at a time, and fails at the end if one has failed. `ONLY` is the
 * key of one item of any site. `ADMIT` is a namespace that only gets its login, for a restore.
 */
export const nightlyScript: string = scriptFile(__dirname, "nightly.sh", {
  CREDENTIAL_FUNCTIONS: credentialFunctions,
  ADMITTED: `${configMaps}/${admittedConfigMap}`,
  REPORTS: `${configMaps}/${reportsConfigMap}`,
  FIELD_MANAGER: fieldManager,
  CLIENT_NAME: claimClientName,
  CLIENT_LABEL: clientLabel,
  LOGIN_KEY: clientSecret.login,
  PASSWORD_KEY: clientSecret.password,
  START_SECONDS: startSeconds,
  COPY_SECONDS: 2 * sqliteValues.TOTAL_SECONDS,
  // The job ends before the next night, so that a long backup holds back no other claim.
  WAIT_SECONDS: 20 * 3_600,
  SILENCE_SECONDS: 3_600,
  GOES_ON_CODE: 176,
  OTHER_USER_CODE: otherUserCode,
  SHARES_NAMESPACE: sharesNamespace,
  PARALLEL_NAMESPACES: 3,
}).trimEnd();

/** Runs `nightlyScript` from the variable `SCRIPT`. */
export const nightlyCommand = 'exec bash -c "$SCRIPT"';
