import { editFix } from "../../../config/problems/fix";
import { gatewayNames } from "../../../config/model/cluster/hostnames";
import { homeHostnames } from "../../../config/model/network/appAccess";
import { formatValue, type Problem } from "../../../config/problems/problem";
import type { EnabledSection } from "../../plans/feature";
import type { CoreSettings } from "../../../config/sections/settings";
import { textOrEmpty, valueAt } from "../../../base/values";
import { loginOf } from "../login/requests";
import type { Tenant } from "./requests";

/** The registered domain, estimated without the list of public suffixes: `example.org`, `example.co.uk`. */
const domainOf = (hostname: string): string =>
  /[^.]+\.((ac|com?|edu|me|net?|org?)\.[a-z]{2}|[^.]+)$/.exec(hostname)?.[0] ?? hostname;

/** Refuses each tenant whose pages a browser takes for the same site as the owner's. */
export function sharedCookies(
  tenants: readonly Tenant[],
  core: CoreSettings,
  enabled: readonly EnabledSection[],
): readonly Problem[] {
  const ofOwner = [
    ...(loginOf(enabled, "tenants")?.hosts ?? []),
    ...gatewayNames(core),
    ...homeHostnames(core.apps),
    ...enabled.map(({ own }) => textOrEmpty(valueAt(own, "hostname"))),
  ];
  return tenants.flatMap(({ listeners, sharesCookies }, index) => {
    const otherOf = (name: string) =>
      ofOwner.find((ownerName) => domainOf(ownerName) === domainOf(name));
    const name = listeners.find((listener) => otherOf(listener) !== undefined);
    if (name === undefined || sharesCookies === true) return [];
    return {
      path: `tenants[${index}].${name.startsWith("*.") ? "domain" : "hostnames"}`,
      message: `expected another domain than yours, got ${formatValue(name.replace("*.", ""))}; its pages can set cookies for ${otherOf(name) ?? ""}, and send requests with a visitor's session there`,
      finding: { name: "tenants-share-no-cookies" },
      ...editFix(
        `use another domain, or trust the tenant with 'sharesCookies: true' at hybrid:tenants[${index}]`,
      ),
    };
  });
}
