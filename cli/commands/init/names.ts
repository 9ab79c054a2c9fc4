import { certificatesSchema } from "../../../config/sections/certificates";
import { privateNameMessage } from "../../../config/checks/dns/privateNames";
import { placeholderProblems } from "../../../config/checks/input/placeholders";
import { dnsName } from "../../../config/sections/values/formats";
import { InvalidAnswer, parseAnswer, refuseProblems } from "../../deploy/interview/answers";
import type { Interview } from "../../deploy/interview/interview";
import { isNone } from "./answers";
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
  if (isNone(answer)) return undefined;
  const name = answer.replace(/^https?:\/\//i, "").replace(/\/$/, "");
  const domain = parseAnswer(domainSchema, name, "a domain such as example.org, or none");
  return domain.replace(/^www\.(?=.*\.)/, "");
}

/** For a typed answer. The option keeps its domain, with the warning of the checks. */
function publicDomainIn(answer: string): string | undefined {
  const domain = domainIn(answer);
  const message = privateNameMessage(domain ?? "");
  if (message === undefined) return domain;
  throw new InvalidAnswer(
    message,
    "give a domain that you own, which also works in the LAN only (docs/applications/host-names.md#only-the-lan), or none",
  );
}

/**
 * Asks for the e-mail address and the domain. A trial keeps those of the example, unless an option replaces them.
 *
 * @returns the domain
 */
export async function askNames(
  interview: Interview,
  document: StackDocument,
  isTrial: boolean,
): Promise<string | undefined> {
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
  if (!isTrial) document.set(["certificates", "environment"], "production");
  const domain = await interview.text(
    "domain",
    { offered: isTrial ? "example.org" : "none" },
    interview.has("domain") ? domainIn : publicDomainIn,
  );
  document.set(["gateway", "hostnames"], domain === undefined ? [] : [`www.${domain}`]);
  return domain;
}
