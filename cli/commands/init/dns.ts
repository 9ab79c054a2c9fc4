import { dnsTokenProblems } from "../../../config/checks/dns/provider";
import { UsageError } from "../../base/command/exitCodes";
import { refuseProblems } from "../../deploy/interview/answers";
import type { Interview } from "../../deploy/interview/interview";
import { nonEmpty, refuseIdle } from "./answers";
import type { StackDocument } from "./stackDocument";

const choices = [
  {
    value: "provider",
    label: "My DNS provider, as today",
    hint: "you add a record for each host name",
  },
  { value: "cluster", label: "The cluster", hint: "you delegate the whole domain to it" },
  {
    value: "cloudflare",
    label: "Cloudflare",
    hint: "the cluster adds the records; names in the LAN get certificates too",
  },
];

const tokenSource =
  "At https://dash.cloudflare.com/profile/api-tokens, create a token with Zone Read and DNS Edit for all zones.";

function checkedToken(token: string): string {
  refuseProblems(dnsTokenProblems({ dns: { provider: { name: "cloudflare" } } }, nonEmpty(token)));
  return token;
}

async function askWho(
  interview: Interview,
  canServe: boolean,
  hasDomain: boolean,
  isTrial: boolean,
): Promise<string> {
  const { dns } = interview.setting.options;
  if ((dns === "cluster" && !canServe) || (dns === "cloudflare" && !hasDomain)) {
    const shape = dns === "cluster" ? " and the shape vps or hybrid" : "";
    throw new UsageError(
      `--dns: expected provider, got ${dns}, which needs a domain${shape}`,
      "--dns provider",
    );
  }
  if (!hasDomain) return "provider";
  const possible = choices.filter(({ value }) => canServe || value !== "cluster");
  return interview.choice("dns", possible, {
    offered: isTrial && canServe ? "cluster" : "provider",
  });
}

/** Asks who serves the domain. @returns the secrets of the answer; none in a trial */
export async function askDns(
  interview: Interview,
  document: StackDocument,
  domain: string | undefined,
  isTrial: boolean,
): Promise<Readonly<Record<string, string>>> {
  const { dialog } = interview.setting;
  const hasDomain = domain !== undefined;
  const who = await askWho(interview, hasDomain && document.has(["dns"]), hasDomain, isTrial);
  if (who !== "cloudflare") refuseIdle(interview, ["cloudflareTokenFile"], "--dns cloudflare");
  if (who === "cluster") {
    document.set(["dns", "zones", 0, "name"], domain);
    for (let index = 0; document.has(["dns", "nameServers", index]); index += 1) {
      document.set(["dns", "nameServers", index, "host"], `ns${index + 1}.${domain ?? ""}`);
    }
    return {};
  }
  const provider = { name: "cloudflare", zones: [domain] };
  document.set(["dns"], who === "cloudflare" ? { provider } : undefined);
  if (who !== "cloudflare" || isTrial) return {};
  const dnsToken = await interview.secret("cloudflareTokenFile", checkedToken, () => {
    dialog.say(tokenSource);
  });
  return { dnsToken };
}
