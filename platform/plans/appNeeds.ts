import type { PlannedFeature } from "../../config/model/plans/plan";

/**
 * Whether an application is deployed after a feature: it gets something from it, or names one of its hosts or
 * Services, such as in its image.
 */
export function needsFeature(
  app: { readonly name: string },
  { plan, appExtensions = [] }: PlannedFeature,
): boolean {
  const addresses = [
    ...(plan.hostnames ?? []),
    ...(plan.registryHosts ?? []),
    ...(plan.routes ?? []).map(({ hostname }) => hostname),
    ...(plan.namespaces ?? []).map((namespace) => `.${namespace}`),
  ];
  const text = JSON.stringify(app);
  return (
    plan.precedesApps === true ||
    appExtensions.some((extension) => extension.app === app.name) ||
    addresses.some((address) => text.includes(address))
  );
}
