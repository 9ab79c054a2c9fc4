import type { Interview } from "../../deploy/interview/interview";
import type { StackContext } from "../../stack/context";
import { askDns } from "./dns";
import { askHomeSite } from "./homeSite";
import { askNames, nameCluster } from "./names";
import { askOwnMachine } from "./ownMachine";
import type { StackDocument } from "./stackDocument";
import { askTrialVps, askVpsSite } from "./vpsSite";

/** Replaces the values of an example by the answers. @returns the tokens, by their keys in the stack file */
export async function askCluster(
  interview: Interview,
  document: StackDocument,
  stack: string,
  { hetzner, proxmox, readHardware }: Pick<StackContext, "hetzner" | "proxmox" | "readHardware">,
): Promise<Readonly<Record<string, string>>> {
  nameCluster(document, stack);
  const tokens = {
    ...(document.hasSite("vps") && (await askVpsSite(interview, document, hetzner))),
    ...(document.hasSite("home") && (await askHomeSite(interview, document, proxmox))),
  };
  if (document.hasSite("machine")) await askOwnMachine(interview, document, readHardware);
  const domain = await askNames(interview, document, false);
  return { ...tokens, ...(await askDns(interview, document, domain, false)) };
}

/** Keeps the values of an example, except for those of the options. It contacts no vendor. */
export async function applyTrialOptions(
  interview: Interview,
  document: StackDocument,
  stack: string,
): Promise<void> {
  nameCluster(document, stack);
  if (document.hasSite("vps")) await askTrialVps(interview, document);
  await askDns(interview, document, await askNames(interview, document, true), true);
}
