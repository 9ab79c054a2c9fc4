import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { nameOf, namespaceOf } from "../../../cli/stack/cluster/objects";
import { type Deployer, programObject } from "../../../cli/commands/restore/data/deployer";
import { App } from "../../../components/app";
import { prepareVolumeBackups } from "../../../components/apps/volumeBackups";
import { claimBackups } from "../../../components/backup/claims/claimBackups";
import { objectBackups } from "../../../components/backup/objects";
import { createFeatures } from "../../../components/features/createFeatures";
import { DerivedKeys } from "../../../components/keys/derivedKeys";
import { Vault } from "../../../components/vault";
import { flavors } from "../../../components/vault/flavors";
import { type Json, type JsonObject, objectAt, ownValue, textAt } from "../../../config/json";
import { deriveKey, deriveText } from "../../../config/keys/derive";
import { type Recorded, record } from "../../../tests/support/record";
import { bucketKey } from "../backup/s3Server";
import { installOperators, withoutDownload } from "../backup/setup";
import { objectsOf } from "../../grounds/daemons/renderedApp";
import type { Context } from "../../grounds/realNode/pods/podDrill";
import { vaultChartObjects } from "../../grounds/realNode/pods/vaultChart";
import type { Project } from "./project";

/* The program's components under mocks, in place of the engine: the charts of the core have no images here. */

function recorded({ seed, data: { settings } }: Project): Promise<readonly Recorded[]> {
  return record(
    (opts) => {
      const secret = pulumi.secret(bucketKey);
      const backupKeys = { backupAccessKeyId: secret, backupSecretKey: secret };
      const sealing = { sealingCertificate: secret, sealingPrivateKey: secret };
      const keys = new DerivedKeys(pulumi.output(seed));
      const unsealKeys = [pulumi.secret(deriveKey(seed, "drill", "unseal").toString("base64"))];
      const auth = { ...sealing, unsealKeys };
      const backupSecrets = { ...backupKeys, password: keys.hex("backup", "repositories") };
      const provider = new k8s.Provider("cluster", {}, opts);
      new Vault("vault", { settings, auth, backupKeys, secrets: {} }, opts);
      prepareVolumeBackups(settings, backupSecrets, opts);
      claimBackups(settings);
      objectBackups(settings, keys);
      const { components } = createFeatures(
        { settings, secrets: { features: backupKeys }, keys },
        { ...opts, provider, dependsOn: [] },
      );
      const featureSecrets = components.flatMap(({ sharedSecrets }) => sharedSecrets);
      for (const app of settings.apps)
        new App(
          app.name,
          { app, settings, featureSecrets, backupSecrets },
          { ...opts, dependsOn: [...components] },
        );
    },
    {
      outputs: ({ name }) => ({
        result: deriveText(seed, "drill", name, 1, 32),
      }),
    },
  );
}

/** What the node can run of one resource. */
function runnable(resource: Recorded): readonly JsonObject[] {
  return objectsOf([resource]).flatMap((one) => {
    if (one["name"] === flavors.openbao.chart.release)
      return vaultChartObjects(objectAt(one, "values", "server"));
    return "kind" in one && one["type"] !== "kubernetes.io/tls" ? [withoutDownload(one)] : [];
  });
}

/** Applies the objects that are not deferred, and awaits them as the provider does. Each is applied once. */
export async function drillDeployer(context: Context, project: Project): Promise<Deployer> {
  const { stage } = context;
  const { settings } = project.data;
  const all = await recorded(project);
  const parentOf = ({ parent }: Recorded): Recorded | undefined =>
    all.find(({ name, custom }) => !custom && name === parent);
  const urnOf = (one: Recorded): string =>
    `urn:pulumi:drill::hybrid::${parentOf(one)?.type ?? ""}$${one.type}::${one.name}`;
  const applied = new Set<Recorded>();
  let hasOperators = false;
  const deploy: Deployer["deploy"] = async (title, deferred) => {
    console.log(
      `${title}, without ${deferred.map(({ kind, name }) => `${kind} ${name}`).join(", ") || "nothing"}`,
    );
    const left: Recorded[] = [];
    for (const one of all) {
      const follows = (other: Recorded): boolean =>
        other === parentOf(one) ||
        one.dependsOn.some((name) => name === other.name || (!one.custom && name === other.parent));
      if (deferred.some(({ urn }) => urn === urnOf(one)) || left.some(follows)) left.push(one);
    }
    const due = all.filter((one) => !left.includes(one) && !applied.has(one));
    const objects = due.flatMap(runnable);
    if (!hasOperators) await installOperators(context, settings, all.flatMap(runnable));
    hasOperators = true;
    await context.eventually("the cluster accepts the objects", undefined, () =>
      stage.apply(objects),
    );
    for (const one of due) applied.add(one);
    for (const object of objects) {
      const kind = textAt(object, "kind");
      const condition = ownValue(
        { Deployment: "Available", Job: "Complete", Cluster: "Ready" },
        kind,
      );
      if (condition === undefined) continue;
      await stage.kubectl(
        "wait",
        `--for=condition=${condition}`,
        "--timeout=600s",
        "-n",
        namespaceOf(object),
        `${kind}/${nameOf(object)}`,
      );
    }
  };
  return {
    get objects() {
      return all
        .filter((one) => one.type.startsWith("kubernetes:") && !applied.has(one))
        .map((one) => programObject(urnOf(one), one.type, one.inputs as Json));
    },
    apps: settings.apps.map(({ name }) => name),
    deploy,
  };
}
