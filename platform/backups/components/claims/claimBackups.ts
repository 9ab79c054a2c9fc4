import type * as pulumi from "@pulumi/pulumi";
import { jobs } from "../../../../catalog/containers";
import { images } from "../../../../catalog/images";
import { resourcesOf } from "../../../../catalog/values";
import { reportsConfigMap } from "../../model/reports";
import { spreadCron } from "../../model/schedule";
import { backupSites } from "../../model/server";
import { backupNamespace, claimsJobName } from "../../../../config/model/backups/volumeServers";
import type { PlannedObject } from "../../../../base/kubernetes/object";
import { nonRootPod } from "../../../../base/kubernetes/containerSecurity";
import type { Settings, Site } from "../../../../config/sections/settings";
import { PlannedResource } from "../../../../components/shared/kubernetes/plannedResource";
import { snapshotJob } from "../../../../components/shared/uploads/snapshotJob";
import { unprivileged } from "../../../../components/shared/workloads/unprivileged";
import { keyVariable } from "../credentials";
import { nodesOfServer } from "../pods";
import { backupServerOf } from "../server";
import { accessObjects, accountName, jobLabels } from "./access";
import { nightlyCommand, nightlyScript } from "./nightlyScript";
import { nobody } from "./pods";
import { podProgram, podTemplates, searchProgram, searchSettings } from "./search";

const deadlineSeconds = 23 * 3_600;

function cronJob(settings: Settings, site: Site, cron: string): PlannedObject {
  const variables = {
    SITE: site,
    SEARCH: JSON.stringify(searchSettings(settings)),
    PODS: JSON.stringify(podTemplates(site)),
    SEARCH_PROGRAM: searchProgram,
    POD_PROGRAM: podProgram,
    SCRIPT: nightlyScript,
  };
  const pod = {
    ...nodesOfServer(site, settings),
    serviceAccountName: accountName,
    enableServiceLinks: false,
    securityContext: nonRootPod(nobody, { runAsGroup: nobody }),
    containers: [
      {
        name: "claims",
        image: images.age,
        command: ["/bin/sh", "-c", nightlyCommand],
        env: [...Object.entries(variables).map(([name, value]) => ({ name, value })), keyVariable],
        resources: resourcesOf(jobs.claimSearch),
        securityContext: unprivileged,
        volumeMounts: [{ name: "tmp", mountPath: "/tmp" }],
      },
    ],
    volumes: [{ name: "tmp", emptyDir: {} }],
  };
  const spec = snapshotJob(spreadCron(cron, claimsJobName(site)), pod, jobLabels, deadlineSeconds);
  // Each attempt backs up all claims again.
  const jobTemplate = { spec: { ...(spec.jobTemplate as { spec: object }).spec, backoffLimit: 1 } };
  const metadata = { name: claimsJobName(site), namespace: backupNamespace };
  return { apiVersion: "batch/v1", kind: "CronJob", metadata, spec: { ...spec, jobTemplate } };
}

/** With `hybrid:backup`, a CronJob at each site backs up the claims that no application declares. */
export function claimBackups(settings: Settings): void {
  const server = backupServerOf(settings);
  const cron = settings.appBackups?.cron;
  if (settings.backup === undefined || server === undefined || cron === undefined) return;
  const name = `${settings.cluster.name}-backup-claims`;
  const reports = { name: reportsConfigMap, namespace: backupNamespace };
  const objects = [...accessObjects(), { apiVersion: "v1", kind: "ConfigMap", metadata: reports }];
  let dependsOn: pulumi.Input<pulumi.Resource[]> = server.namespace;
  for (const object of objects) {
    dependsOn = [new PlannedResource(name, object, { parent: server, dependsOn })];
  }
  for (const site of backupSites(settings)) {
    new PlannedResource(name, cronJob(settings, site, cron), { parent: server, dependsOn });
  }
}
