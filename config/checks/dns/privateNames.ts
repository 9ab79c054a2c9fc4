import { privateDomains } from "../../../base/specialNetworks";
import { formatValue } from "../../problems/problem";
import { isWithin } from "../../sections/values/dnsNames";

/** Why Let's Encrypt certifies no such name; undefined for a name in a public domain. */
export function privateNameMessage(name: string): string | undefined {
  const domain = privateDomains.find((suffix) => isWithin(name, suffix));
  return (
    domain &&
    `expected a name in a public domain, got ${formatValue(name)}; Let's Encrypt issues no certificates below .${domain}`
  );
}
