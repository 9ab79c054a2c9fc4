import { homedir, userInfo } from "node:os";
import path from "node:path";

/** What `~` means to Pulumi: the directory in the user database, also if HOME names another one. */
export function userDirectory(): string {
  try {
    return userInfo().homedir;
  } catch {
    return homedir();
  }
}

/** The folder with Pulumi's logins and selected stacks. */
export const pulumiHome = ({ PULUMI_HOME = "" }: NodeJS.ProcessEnv): string =>
  PULUMI_HOME || path.join(userDirectory(), ".pulumi");
