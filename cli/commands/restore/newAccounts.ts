import type { Change } from "../../../config/problems/fix";
import { hasVendor } from "../../../config/model/nodes/topology";
import { InvalidAnswer } from "../../deploy/interview/answers";
import { Interview } from "../../deploy/interview/interview";
import { askProxmoxAccount, showSetup } from "../../deploy/interview/proxmoxAccount";
import { trustChanges } from "../../stack/vendors/proxmoxCertificate";
import type { RestoreRun } from "./context";
import { type StackEdits, withPending } from "./stackEdits";
import type { Views } from "./vendors";

/** Asks for the successor of each lost site whose account in the stack file no longer works. It writes nothing. */
export async function askNewAccounts(
  run: RestoreRun,
  { silence }: Views,
): Promise<{ readonly run: RestoreRun; readonly edits: StackEdits }> {
  const { options, interruption } = run;
  const { lost, proxmox, proxmoxFingerprint, proxmoxInsecure, proxmoxTokenFile, hcloudTokenFile } =
    options;
  const interview = new Interview({
    dialog: await run.terminal.dialog(),
    options: { proxmox, proxmoxFingerprint, proxmoxInsecure, proxmoxTokenFile, hcloudTokenFile },
    env: process.env,
    interruption,
  });
  const [changes, secrets]: [Change[], Record<string, string>] = [[], {}];
  let { settings } = run;
  if (lost.includes("vps") && (silence.vps ?? hcloudTokenFile) !== undefined) {
    const token = await interview.secret("hcloudTokenFile", async (answer) => {
      if ((await run.hetzner.withToken(answer).permissions()) === "read and write") return answer;
      throw new InvalidAnswer("expected a token of Hetzner that can read and write");
    });
    Object.assign(secrets, { hcloudToken: token, hcloudCsiToken: token });
  }
  if (
    lost.includes("home") &&
    hasVendor(settings, "proxmox") &&
    (silence.home ?? proxmox ?? proxmoxFingerprint ?? proxmoxTokenFile) !== undefined
  ) {
    if (!interview.has("proxmoxTokenFile") && !interview.setting.dialog.prompts)
      showSetup(interview);
    interview.require(["proxmox", "proxmoxTokenFile"]);
    const { home } = settings.sites;
    const account = await askProxmoxAccount(interview, run.proxmox, home.proxmox.ca);
    const { token, ...given } = await account.login();
    secrets["proxmoxApiToken"] = token;
    if (given.endpoint !== home.proxmox.endpoint)
      changes.push({ path: "sites.home.proxmox.endpoint", value: given.endpoint });
    changes.push(...trustChanges(home.proxmox, given));
    settings = {
      ...settings,
      sites: { ...settings.sites, home: { ...home, proxmox: { ...home.proxmox, ...given } } },
    };
  }
  return { run: withPending(run, secrets, settings), edits: { changes, secrets } };
}
