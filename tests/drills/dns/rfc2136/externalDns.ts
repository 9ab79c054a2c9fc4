import type { externalDnsValues } from "../../../../components/galeraDns/chartValues";
import { providerDnsValues } from "../../../../components/galeraDns/provider";
import type { Settings } from "../../../../config/sections/settings";
import { defaultOwnerId } from "../../../../config/deployed/state/dnsOwner";
import { attempt, type Finished } from "../../grounds/daemons/command";
import { programOf } from "../../grounds/daemons/prerequisites";

type Values = ReturnType<typeof providerDnsValues<string> | typeof externalDnsValues>;

/** The arguments that the chart derives from the values. */
export function argumentsOf(values: Values): readonly string[] {
  const flags: Readonly<Record<string, boolean | string | readonly string[]>> = {
    interval: values.interval,
    events: values.triggerLoopOnEvent,
    source: values.sources,
    policy: values.policy,
    registry: values.registry,
    "txt-owner-id": values.txtOwnerId,
    "txt-prefix": values.txtPrefix,
    "domain-filter": values.domainFilters,
    "exclude-domains": ("excludeDomains" in values && values.excludeDomains) || [],
    "annotation-prefix": values.annotationPrefix,
    provider: values.provider.name,
    ...values.extraArgs,
  };
  return Object.entries(flags).flatMap(([name, value]) =>
    typeof value === "boolean"
      ? `--${value ? "" : "no-"}${name}`
      : [value].flat().map((one) => `--${name}=${one}`),
  );
}

/** Runs one synchronization of ExternalDNS with the values of a stack. @param seed of that stack */
export function synchronize(
  settings: Settings,
  kubeconfig: string,
  secret: string,
  seed = "seed",
): Promise<Finished> {
  const { provider } = settings.dns;
  if (provider === undefined) throw new RangeError("the stack has no dns.provider");
  const values = providerDnsValues(
    settings,
    provider,
    defaultOwnerId(settings.cluster.name, seed),
    "",
  );
  const local = ["--once", `--kubeconfig=${kubeconfig}`, "--metrics-address=127.0.0.1:0"];
  const env = Object.fromEntries(values.env.map(({ name }) => [name, secret]));
  return attempt(programOf("external-dns"), [...argumentsOf(values), ...local], undefined, { env });
}
