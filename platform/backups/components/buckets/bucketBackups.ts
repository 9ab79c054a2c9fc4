import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { bucketJobName, bucketRepository, ownerLabel } from "../../model/buckets";
import { ciliumPolicy } from "../../../../base/kubernetes/ciliumPolicy";
import { podsOf, tcp } from "../../../../config/names/networkRules";
import type { FeatureContext } from "../../../plans/components/context";
import { operatorObject } from "../../../../components/shared/kubernetes/operatorObject";
import { clientPolicy } from "../client";
import { clientSecret } from "../names";
import { backupServerOf } from "../server";
import { type BucketBackup, bucketJob } from "./job";

export interface BucketOwner extends Pick<BucketBackup, "owner" | "buckets"> {
  /** Its own key, by the variables of the AWS SDKs. */
  readonly key: Readonly<Record<string, pulumi.Input<string>>>;
}

export interface BucketServer extends Omit<BucketBackup, "owner" | "buckets" | "cron"> {
  readonly namespace: string;
  readonly port: number;
}

/** With `hybrid:backup`, gives each owner of buckets a CronJob beside their server. */
export function bucketBackups(
  { name, settings, opts }: Pick<FeatureContext, "name" | "settings" | "opts">,
  store: BucketServer,
  owners: readonly BucketOwner[],
): void {
  const server = backupServerOf(settings);
  const cron = settings.backup && settings.appBackups?.cron;
  if (server === undefined || cron === undefined || owners.length === 0) return;
  const { namespace, site } = store;
  const policy = clientPolicy(site);
  const toStore = {
    toEndpoints: [podsOf(namespace, store.serverLabels)],
    toPorts: [tcp(store.port)],
  };
  const spec = { ...policy, egress: [...policy.egress, toStore] };
  operatorObject(`${name}-backup-policy`, ciliumPolicy({ name: "backup", namespace, spec }), opts);
  for (const { owner, buckets, key } of owners) {
    const { secretData, ready } = server.admit(bucketRepository(owner), site);
    const metadata = { name: bucketJobName(owner), namespace };
    const stringData = {
      ...key,
      [clientSecret.login]: secretData.login,
      [clientSecret.password]: secretData.password,
    };
    const id = `${name}-backup.${owner}`;
    const secret = new k8s.core.v1.Secret(id, { metadata, stringData }, opts);
    const labels = { [ownerLabel]: owner, "hybrid.cluster/backup-kind": "bucket" };
    new k8s.batch.v1.CronJob(
      id,
      { metadata: { ...metadata, labels }, spec: bucketJob({ ...store, owner, buckets, cron }) },
      pulumi.mergeOptions({ ...opts, dependsOn: [secret] }, { dependsOn: ready }),
    );
  }
}
