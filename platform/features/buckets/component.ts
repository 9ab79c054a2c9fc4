// @lazyImports
import * as pulumi from "@pulumi/pulumi";
import { bucketBackups } from "../../backups/components/buckets/bucketBackups";
import type { FeatureComponent } from "../../plans/components/context";
import { digestAnnotation } from "../../plans/components/digestAnnotation";
import { createSecret, generatePassword } from "../../plans/components/secrets";
import type { Requests } from "../../../config/model/plans/plan";
import { appUsers, iamConfig, identityOf, keeperName, usersOf } from "./access";
import { appSecret, urlOf } from "./plan";
import { endpointVariables, namespace, serverName, serverPods } from "./requests";
import type { Buckets } from "./schema";
import { configSecret } from "./server";
import { nodeStagingGiB, stagingClaimOf, volumeOf } from "./volumes";

/** Generates the key of each user. No data depends on a key. */
const component: FeatureComponent<Buckets, Requests["buckets"]> = (context) => {
  const { own, settings, requests } = context;
  const users = usersOf(settings, requests);
  const keys = users.map((user) => ({
    user: user.namespace,
    buckets: user.buckets,
    stringData: {
      AWS_ACCESS_KEY_ID: generatePassword(context, `id-${user.namespace}`, 20),
      AWS_SECRET_ACCESS_KEY: generatePassword(context, `key-${user.namespace}`, 40),
    },
  }));
  const identities = keys.map(({ user, stringData }) =>
    pulumi
      .all([stringData.AWS_ACCESS_KEY_ID, stringData.AWS_SECRET_ACCESS_KEY])
      .apply(([id, key]) => identityOf(user, id, key)),
  );
  const signingKey = generatePassword(context, "signing", 40);
  identities.push(signingKey.apply((key) => identityOf(keeperName, keeperName, key)));
  const accounts = [...keys.map(({ user }) => user), keeperName].map((id) => ({
    id,
    displayName: id,
  }));
  const files = {
    "identities.json": pulumi.secret(pulumi.jsonStringify({ identities, accounts })),
    "iam.json": JSON.stringify(iamConfig(users, urlOf(own))),
    "signing-key": signingKey,
  };
  const volume = volumeOf(own, settings);
  const store = {
    namespace,
    site: volume.site,
    serverLabels: serverPods.labels,
    port: serverPods.port,
    endpoint: endpointVariables.AWS_ENDPOINT_URL_S3,
    stagingClaim: stagingClaimOf(volume),
    spaceFix: `raise hybrid:buckets.sizeGiB above ${Math.max(volume.sizeGiB, nodeStagingGiB)}`,
  };
  bucketBackups(
    context,
    store,
    keys.map(({ user, buckets, stringData }) => ({ owner: user, buckets, key: stringData })),
  );
  const apps = new Set(appUsers(settings).map((user) => user.namespace));
  return {
    dependencies: [
      createSecret(context, { name: configSecret, namespace }, files),
      ...keys.flatMap(({ user, stringData }) =>
        apps.has(user) ? [] : createSecret(context, { name: user, namespace }, stringData),
      ),
    ],
    sharedSecrets: keys.flatMap(({ user, stringData }) =>
      apps.has(user) ? { namespace: user, name: appSecret, stringData } : [],
    ),
    podAnnotations: { [serverName]: digestAnnotation(context, pulumi.jsonStringify(files)) },
  };
};

export default component;
