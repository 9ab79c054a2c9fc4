import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { FeatureComponent } from "../../plans/components/context";
import { digestAnnotation } from "../../plans/components/digestAnnotation";
import { createSecret } from "../../plans/components/secrets";
import { lastingSecret } from "../../../components/shared/keys/lastingSecrets";
import { alertmanagerConfiguration, alertmanagerSecret } from "./alertmanager";
import { dashboardFiles } from "./dashboards";
import { adminSecret, dashboardsName } from "./grafana";
import { additionsSecret, objectName } from "./operator";
import { plannedAdditions } from "./plan";
import { prometheusName, watcherName } from "./prometheus";
import type { MonitoringRequest } from "./requests";
import { type Monitoring, namespace } from "./schema";

/** Creates Alertmanager's configuration, which contains secrets, the jobs of Prometheus, Grafana's password, and the dashboards. */
const component: FeatureComponent<Monitoring, MonitoringRequest> = (context) => {
  const { name, own, settings, requests, secrets, opts } = context;
  const secret = (ref: { name: string; key: string }, value: pulumi.Input<string>) =>
    createSecret(context, { name: ref.name, namespace }, { [ref.key]: value });
  const configuration = pulumi
    .secret(pulumi.all(secrets))
    .apply((values) => alertmanagerConfiguration(own.alerts, settings, values));
  const digest = digestAnnotation(context, configuration);
  if (own.alertsOnly) {
    return {
      dependencies: [secret(alertmanagerSecret, configuration)],
      podAnnotations: { [prometheusName]: digest, [watcherName]: digest },
    };
  }
  // Grafana stores it on its volume.
  const { value: password } = lastingSecret(
    {
      purpose: "monitoring",
      name: "admin",
      length: 32,
      secret: { ...adminSecret, namespace },
      resourceName: `${name}-admin`,
    },
    opts,
  );
  const additions = plannedAdditions(own, settings, requests);
  const data = dashboardFiles(settings);
  const metadata = { name: dashboardsName, namespace };
  return {
    dependencies: [
      secret(alertmanagerSecret, configuration),
      secret(adminSecret, password),
      createSecret(context, { name: additionsSecret.name, namespace }, additions),
      new k8s.core.v1.ConfigMap(`${name}-dashboards`, { metadata, data }, opts),
    ],
    podAnnotations: { [objectName]: digest, [watcherName]: digest },
    outputs: { adminPassword: password },
  };
};

export default component;
