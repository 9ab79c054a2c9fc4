import * as pulumi from "@pulumi/pulumi";
import { databaseAccounts, type DnsCredentials } from "../../../components/galeraDns/credentials";
import { GaleraDns } from "../../../components/galeraDns";
import { DerivedKeys } from "../../../components/shared/keys/derivedKeys";
import { type Recorded, record } from "../../support/record";
import { type Overrides, type SettingsInput, settings } from "../../support/settings";
import { standInCluster } from "../standInCluster";

/** Credentials whose values all contain "confidential", so a test can search for them. */
export const credentials = (apiKey = "confidential-api-key"): DnsCredentials => ({
  databasePasswords: Object.fromEntries(
    databaseAccounts.map((account) => [account, pulumi.secret(`confidential-${account}`)]),
  ) as DnsCredentials["databasePasswords"],
  dnsApiKey: pulumi.secret(apiKey),
  keys: new DerivedKeys(pulumi.secret("confidential-seed")),
});

/** Resources of GaleraDns for the prod stack with `overrides`. */
export function recordDns(
  overrides: Overrides<SettingsInput> = {},
  apiKey?: string,
): Promise<Recorded[]> {
  const stack = settings(overrides);
  const vps = ["192.0.2.1", "192.0.2.2", "192.0.2.3"];
  const nodes = stack.nodes.map(({ name }, index) => ({
    name,
    address: pulumi.output(vps[index] ?? ""),
  }));
  return record((opts) => {
    const secrets = { backupSecretKey: "confidential-key" };
    const cluster = standInCluster(
      { settings: stack, auth: credentials(apiKey), nodes, secrets },
      opts,
    );
    return new GaleraDns("dns", { cluster }, opts);
  });
}

/** A value with all secrets unwrapped. */
export function opened(value: unknown): unknown {
  if (pulumi.runtime.isRpcSecret(value)) return opened(pulumi.runtime.unwrapRpcSecret(value));
  if (Array.isArray(value)) return value.map(opened);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, opened(item)]));
}
