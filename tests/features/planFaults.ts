import { charts as coreCharts } from "../../catalog";
import type { Feature } from "../../platform/plans/feature";
import type { Plan } from "../../config/model/plans/plan";
import { objectsOf, qualifiedName } from "../../config/model/plans/planObjects";
import { podsOfPlan } from "../../config/model/cluster/pods";
import { backupSecretKeys, smtpPasswordKey } from "../../config/names/coreSecrets";

const repeated = (names: readonly string[]): readonly string[] =>
  names.filter((name, index) => names.indexOf(name) !== index);

/** Where a plan breaks the contract of a feature in a way that its type cannot exclude. */
export function planFaults(
  { charts, secrets = [] }: Pick<Feature, "charts" | "secrets">,
  plan: Plan,
): readonly string[] {
  const installed = (plan.releases ?? []).map(({ chart }) => chart.name);
  const objects = objectsOf(plan).map(({ kind, metadata }) => `${kind} ${qualifiedName(metadata)}`);
  const hasBucket = (plan.backups ?? []).some(({ bucket }) => bucket !== undefined);
  const hasVolume =
    /"kind":"PersistentVolumeClaim"|"volumeClaimTemplates":|"storageClass(Name)?":"/.test(
      JSON.stringify([objectsOf(plan), plan.releases?.map(({ values }) => values)]),
    );
  return [
    ...(hasVolume && plan.data === undefined ? ["volumes: are not in 'data'"] : []),
    ...installed
      .filter((name) => !charts.some((chart) => chart.name === name))
      .map((name) => `chart ${name}: is not in 'charts'`),
    ...charts
      .filter(({ name }) =>
        Object.values(coreCharts).some((chart) => chart.name === name && "release" in chart),
      )
      .map(({ name }) => `chart ${name}: belongs to the core`),
    ...podsOfPlan({ objects: objectsOf(plan) })
      .filter(({ size }) => size.requestMiB === 0)
      .map(
        ({ name }) =>
          `workload ${name}: no container states its memory; build it with kubernetesObject`,
      ),
    ...repeated(objects).map((name) => `${name}: is planned twice`),
    ...objects
      .filter((name) => name.startsWith("Secret "))
      .map((name) => `${name}: would be in clear, and belongs in 'secrets' or component.ts`),
    ...Object.keys(plan.namespaceLabels ?? {})
      .filter((name) => plan.namespaces?.includes(name) !== true)
      .map((name) => `namespace ${name}: has labels, but is not in 'namespaces'`),
    ...(plan.secrets ?? [])
      .flatMap(({ keys }) => Object.values(keys))
      .filter((key) => !secrets.some((secret) => secret.key === key))
      .filter((key) => !(hasBucket && backupSecretKeys.some((one) => one === key)))
      .filter((key) => key !== smtpPasswordKey)
      .map((key) => `secret ${key}: is not in 'secrets'`),
  ];
}
