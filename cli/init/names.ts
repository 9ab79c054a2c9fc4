import { certificatesSchema } from "../../config/certificatesSchema";
import { placeholderProblems } from "../../config/checks/placeholders";
import { dnsName } from "../../config/formats";
import { UsageError } from "../commandLine/exitCodes";
import { parseAnswer, refuseProblems } from "./answers";
import type { Interview } from "./interview";
import type { StackDocument } from "./stackDocument";

/** Names the cluster and its nodes. A server's name must be unique in its Hetzner project. */
export function nameCluster(document: StackDocument, stack: string): void {
  const renamed = (name: unknown): string => `${stack}-${String(name)}`;
  document.set(["cluster", "name"], stack);
  for (const { index, name } of [...document.nodesAt("vps"), ...document.nodesAt("home")]) {
    document.set(["nodes", index, "name"], renamed(name));
  }
  for (let index = 0; document.has(["dns", "nameServers", index]); index += 1) {
    const keys = ["dns", "nameServers", index, "node"] as const;
    document.set(keys, renamed(document.get(keys)));
  }
}

/** Leaves room for names such as `_acme-challenge.www` below it. */
const domainSchema = dnsName.max(200);

function domainIn(answer: string): string | undefined {
  if (/^none$/i.test(answer)) return undefined;
  const name = answer.replace(/^https?:\/\//i, "").replace(/\/$/, "");
  const domain = parseAnswer(domainSchema, name, "a domain such as example.org, or none");
  return domain.replace(/^www\.(?=.*\.)/, "");
}

const dnsChoices = [
  {
    value: "provider",
    label: "My DNS provider, as today",
    hint: "you add a record for each host name",
  },
  { value: "cluster", label: "The cluster", hint: "you delegate the whole domain to it" },
];

/** Asks for the e-mail address and the domain. A trial keeps those of the example, unless an option replaces them. */
export async function askNames(
  interview: Interview,
  document: StackDocument,
  isTrial: boolean,
): Promise<void> {
  if (!isTrial || interview.has("email")) {
    const email = await interview.text("email", {}, (answer) => {
      const address = parseAnswer(
        certificatesSchema.shape.email.max(254),
        answer,
        "an e-mail address",
      );
      if (!isTrial) refuseProblems(placeholderProblems({ certificates: { email: address } }));
      return address;
    });
    document.set(["certificates", "email"], email);
  }
  const domain = await interview.text(
    "domain",
    { offered: isTrial ? "example.org" : "none" },
    domainIn,
  );
  document.set(["gateway", "hostnames"], domain === undefined ? [] : [`www.${domain}`]);

  const canServe = domain !== undefined && document.has(["dns"]);
  if (!canServe && interview.setting.options.dns === "cluster") {
    throw new UsageError(
      "--dns: expected provider, got cluster, which needs a domain and the shape vps or hybrid. Fix: --dns provider",
    );
  }
  const offered = isTrial ? "cluster" : "provider";
  if (!canServe || (await interview.choice("dns", dnsChoices, { offered })) === "provider") {
    document.set(["dns"], undefined);
    return;
  }
  document.set(["dns", "zones", 0, "name"], domain);
  for (let index = 0; document.has(["dns", "nameServers", index]); index += 1) {
    document.set(["dns", "nameServers", index, "host"], `ns${index + 1}.${domain}`);
  }
}
