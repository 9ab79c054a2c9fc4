import { isIPv6 } from "node:net";
import { FixableError } from "../../../config/base/fixableError";
import { formatValue } from "../../../config/problems/problem";
import { sendRequest, UntrustedCertificateError } from "../../base/http/request";
import { shellWord } from "../../base/terminal/shell";
import { UnavailableError } from "../../base/unavailableError";
import { requiredPrivileges } from "../../health/doctor/proxmoxToken";
import type { Proxmox } from "../../stack/vendors/proxmox";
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

/** Whether the certificate is trusted. The request has no token. @throws UnavailableError */
async function isTrusted(endpoint: string, signal: AbortSignal): Promise<boolean> {
  const url = new URL("api2/json/version", endpoint);
  const expectApi = async (insecure: boolean): Promise<boolean> => {
    const { status } = await sendRequest(url, { insecure, signal });
    if (status === 401) return !insecure;
    throw new InvalidAnswer(
      `expected the API of Proxmox VE at ${endpoint}, got HTTP ${status}`,
      "give the address and the port of its web interface",
    );
  };
  return expectApi(false).catch((error: unknown) => {
    if (error instanceof UntrustedCertificateError) return expectApi(true);
    throw error;
  });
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

async function askEndpoint(
  interview: Interview,
): Promise<{ readonly endpoint: string; readonly insecure: boolean }> {
  const { dialog, interruption } = interview.setting;
  const { endpoint, insecure } = await interview.text("proxmox", {}, async (answer) => {
    const url = endpointIn(answer);
    dialog.say(`Connecting to ${url}`);
    return { endpoint: url, insecure: !(await isTrusted(url, interruption)) };
  });
  if (!insecure) return { endpoint, insecure };
  const choices = [
    { value: "yes", label: "Yes", hint: "someone in your network could read the token" },
    { value: "no", label: "No, stop here" },
  ];
  const answer = await interview.choice("proxmoxInsecure", choices, {
    offered: "yes",
    kind: "guessed",
  });
  if (answer === "yes") return { endpoint, insecure };
  throw new FixableError(
    `${endpoint}: its certificate is not trusted`,
    "install a publicly trusted one and run 'hybrid init --proxmox <its host name>', or run 'hybrid init --proxmox-insecure'",
  );
}

/** Asks for the address and the token. No token is sent before the user has accepted the certificate. */
export async function askProxmoxAccount(interview: Interview, proxmox: Proxmox): Promise<Proxmox> {
  const address = await askEndpoint(interview);
  const read = async (answer: string): Promise<Proxmox> => {
    const account = proxmox.withLogin({ ...address, token: tokenIn(answer) });
    await requirePrivileges(account, requiredPrivileges);
    return account;
  };
  return interview.secret("proxmoxTokenFile", read, () => {
    showSetup(interview);
  });
}
