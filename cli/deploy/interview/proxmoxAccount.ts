import { isIPv6 } from "node:net";
import { shellWord } from "../../../base/shell";
import { requiredPrivileges } from "../../../config/model/nodes/proxmoxPrivileges";
import { formatValue } from "../../../config/problems/problem";
import { refuseSeveral } from "../../base/command/exitCodes";
import { sendRequest } from "../../base/http/request";
import { UnavailableError } from "../../base/unavailableError";
import type { Proxmox } from "../../stack/vendors/proxmox";
import {
  certificateFault,
  fingerprintLines,
  pinnedTo,
  requireFingerprint,
  rootOf,
  type ServedCertificate,
  servedCertificate,
} from "../../stack/vendors/proxmoxCertificate";
import { InvalidAnswer } from "./answers";
import type { Interview } from "./interview";

const [user, tokenName, role] = ["hybrid@pve", "pulumi", "hybrid"];
const privilegesPerLine = 4;

/** Creates the role, the user and the token. */
const setupLines: readonly string[] = [
  `pveum role add ${role} --privs "\\`,
  ...Array.from({ length: Math.ceil(requiredPrivileges.length / privilegesPerLine) }, (_, line) =>
    requiredPrivileges.slice(line * privilegesPerLine, (line + 1) * privilegesPerLine).join(" "),
  ).map((line, index, all) => line + (index < all.length - 1 ? " \\" : '"')),
  `pveum user add ${user}`,
  `pveum acl modify / --users ${user} --roles ${role}`,
  `pveum user token add ${user} ${tokenName} --privsep 0`,
];

export function showSetup({ setting: { dialog } }: Interview): void {
  dialog.say(
    "Run these lines as root on one Proxmox host. The last one prints the token, only once.",
  );
  dialog.show(setupLines);
}

/** The URL of the API, from an address, a host name, or the URL in a browser. */
export function endpointIn(answer: string): string {
  const text = isIPv6(answer) ? `[${answer}]` : answer;
  const hasScheme = /^\w+:\/\//.test(text);
  const url = URL.parse(hasScheme ? text : `https://${text}`);
  // The parser also reads `192.168.1` and `8006` as IPv4 addresses.
  const isRewritten = /^[\d.]+$/.test(url?.hostname ?? "") && !text.includes(url?.hostname ?? "");
  if (url?.protocol !== "https:" || url.username + url.password !== "" || isRewritten) {
    const got = text.includes("@") ? "one with a user" : formatValue(answer);
    throw new InvalidAnswer(`expected an address or an https:// URL, got ${got}`);
  }
  // A URL without a port leads to a reverse proxy.
  if (!hasScheme && url.port === "" && !/:443\b/.test(text)) url.port = "8006";
  return `${url.origin}/`;
}

/** The request has no token. @throws UnavailableError */
async function requireApi(endpoint: string, signal: AbortSignal): Promise<void> {
  const url = new URL("api2/json/version", endpoint);
  const { status } = await sendRequest(url, { insecure: true, signal });
  if (status === 401) return;
  throw new InvalidAnswer(
    `expected the API of Proxmox VE at ${endpoint}, got HTTP ${status}`,
    "give the address and the port of its web interface",
  );
}

export function tokenIn(answer: string): string {
  const uuid = String.raw`[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}`;
  const form = String.raw`^(?:PVEAPIToken=)?(?:([!-~]+@[\w.-]+![\w.-]+)\s*[=\s]\s*)?(${uuid})$`;
  const [, id = `${user}!${tokenName}`, secret] = new RegExp(form, "i").exec(answer) ?? [];
  if (secret !== undefined) return `${id}=${secret}`;
  throw new InvalidAnswer(
    `expected a UUID, or <user>@<realm>!<name>=<UUID>, got ${answer.length} other characters`,
    "copy the row 'value' that 'pveum user token add' printed",
  );
}

/** @throws UnavailableError with the command that grants what the token lacks */
export async function requirePrivileges(
  proxmox: Proxmox,
  needed: readonly string[],
): Promise<void> {
  const { token } = await proxmox.login();
  const id = token.slice(0, token.lastIndexOf("="));
  const [owner = "", name = ""] = id.split("!").map(shellWord);
  const held = await proxmox.privileges();
  if (held === undefined) {
    throw new InvalidAnswer(
      `Proxmox VE does not accept this secret for ${id}`,
      `copy it again; for a token of another name, give <user>@<realm>!<name>=<UUID>. If it is lost: pveum user token remove ${owner} ${name} && pveum user token add ${owner} ${name} --privsep 0`,
    );
  }
  const missing = needed.filter((privilege) => !held.includes(privilege));
  if (missing.length === 0) return;
  throw held.length === 0
    ? new UnavailableError(
        `${id} has no privilege at /`,
        `pveum acl modify / --users ${owner} --roles ${role} && pveum user token modify ${owner} ${name} --privsep 0`,
      )
    : new UnavailableError(
        `${id} lacks ${missing.join(", ")} at /`,
        `pveum role modify ${role} --append 1 --privs "${missing.join(" ")}"`,
      );
}

function askEndpoint(interview: Interview, ca: string | undefined): Promise<ServedCertificate> {
  const { dialog, interruption, options } = interview.setting;
  return interview.text("proxmox", {}, async (answer) => {
    const endpoint = endpointIn(answer);
    dialog.say(`Connecting to ${endpoint}`);
    await requireApi(endpoint, interruption);
    const served = await servedCertificate(endpoint, ca, interruption);
    const fault = options.proxmoxInsecure === true ? undefined : certificateFault(served);
    if (fault) throw fault;
    return served;
  });
}

async function confirmCertificate(interview: Interview, served: ServedCertificate): Promise<void> {
  const key = "proxmoxFingerprint";
  if (!interview.has(key)) interview.setting.dialog.show(fingerprintLines(served));
  await interview.confirmation(key, served.certificate.fingerprint256, (answer) => {
    requireFingerprint(served, answer);
  });
}

/**
 * Asks for the address and the token. No token is sent before the user has confirmed the certificate.
 *
 * @param knownRoot that of the stack file
 */
export async function askProxmoxAccount(
  interview: Interview,
  proxmox: Proxmox,
  knownRoot?: string,
): Promise<Proxmox> {
  const { proxmoxFingerprint, proxmoxInsecure } = interview.setting.options;
  refuseSeveral({ "proxmox-fingerprint": proxmoxFingerprint, "proxmox-insecure": proxmoxInsecure });
  const served = await askEndpoint(interview, knownRoot);
  const { endpoint, isTrusted } = served;
  const insecure = !isTrusted && proxmoxInsecure === true;
  const isNew = !isTrusted && !insecure;
  const keptRoot = insecure ? undefined : knownRoot;
  if (isNew) await confirmCertificate(interview, served);
  const read = async (answer: string): Promise<Proxmox> => {
    const login = { endpoint, insecure, ca: keptRoot, token: tokenIn(answer) };
    const account = proxmox.withLogin(isNew ? { ...login, ...pinnedTo(served) } : login);
    await requirePrivileges(account, requiredPrivileges);
    return isNew ? proxmox.withLogin({ ...login, ca: await rootOf(served, account) }) : account;
  };
  return interview.secret("proxmoxTokenFile", read, () => {
    showSetup(interview);
  });
}
