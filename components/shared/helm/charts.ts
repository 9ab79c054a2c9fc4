import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { type InstalledChart, charts } from "../../../catalog";
import { type ChartValues, releaseValues } from "../../../catalog/values";
import { unjoinedNodes } from "../../../config/run/restoreRun";
import { mergeValues } from "../../../base/values";
import { ClusterProvider } from "../kubernetes/clusterProvider";
import { reportHelmOverrides } from "../overrides/report";
import { upgradeHooks } from "./chartUpgrade";
import { encryptedTextsIn } from "../../../base/secrets/encryptedValues";
import { withSecretOutputs, withSecretTexts } from "../kubernetes/encryptedInputs";

/**
 * Merges `helmValues` of the stack file into the values of the program's own releases. Other releases of
 * the same charts do not change.
 */
export const withHelmValues =
  (
    helmValues: Readonly<Record<string, ChartValues | undefined>>,
    installed: readonly InstalledChart[] = Object.values(charts),
  ): pulumi.ResourceTransformation =>
  ({ type, props, opts }) => {
    const release = props as Partial<k8s.helm.v3.ReleaseArgs>;
    const chart = installed.find(
      (entry) => entry.release === release.name && entry.namespace === release.namespace,
    );
    const overrides = chart && helmValues[chart.name];
    if (type !== "kubernetes:helm.sh/v3:Release" || !chart || overrides === undefined)
      return undefined;
    const ours = (release.values ?? {}) as ChartValues;
    reportHelmOverrides(chart, ours, overrides);
    const encrypted = encryptedTextsIn(overrides);
    const marked = withSecretTexts(overrides, (text) => encrypted.includes(text));
    return {
      props: { ...release, values: mergeValues(ours, marked) },
      opts: encrypted.length > 0 ? withSecretOutputs(opts, ["values"]) : opts,
    };
  };

/** All features follow these releases, and need none of their pods. A restore must not wait for their node. */
const mayLackNode = ({ name }: InstalledChart): boolean =>
  unjoinedNodes().length > 0 &&
  [charts.reloader.name, charts.sealedSecrets.name].some((own) => own === name);

/**
 * Installs a chart of the catalogue. The releases are protected by default, because a deletion would interrupt
 * other services: it removes the network, a CSI driver, or CRDs with all their objects.
 *
 * @param values in addition to the resources and replicas of the catalogue
 */
export function installChart(
  name: string,
  chart: InstalledChart,
  values: object,
  opts: pulumi.CustomResourceOptions,
): k8s.helm.v3.Release {
  const provider = ClusterProvider.of(opts);
  const beforeUpdate = [
    ...(opts.hooks?.beforeUpdate ?? []),
    ...(provider ? upgradeHooks(name, chart, provider) : []),
  ];
  return new k8s.helm.v3.Release(
    name,
    {
      name: chart.release,
      namespace: chart.namespace,
      chart: chart.chart,
      version: chart.version,
      ...(chart.repository !== undefined && { repositoryOpts: { repo: chart.repository } }),
      values: releaseValues(chart, values),
      skipAwait: chart.skipAwait === true || mayLackNode(chart),
      timeout: chart.timeoutSeconds,
      atomic: chart.atomic,
      cleanupOnFail: chart.atomic,
      // Each revision is a Secret with the whole chart.
      maxHistory: 5,
    },
    { ...opts, protect: opts.protect ?? true, hooks: { ...opts.hooks, beforeUpdate } },
  );
}
