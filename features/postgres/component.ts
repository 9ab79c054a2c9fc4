import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { FeatureComponent } from "../../components/features/context";
import { createSecret, generatePassword } from "../../components/features/secrets";
import { canonicalRoots } from "../../config/certificates/roots";
import { rootsSecret } from "./backups";
import { connectionOf, databasesOf, namespace, passwordSecret } from "./databases";
import { databaseSecret } from "./requests";
import type { Postgres } from "./schema";

/** Generates the password of each database, for the operator and for its user. */
const component: FeatureComponent<Postgres> = ({ name, own, settings, opts }) => {
  const created = databasesOf(settings).map((database) => {
    const { app, name: user } = database;
    const password = generatePassword({ name, opts }, app, 40);
    const labels = { "cnpg.io/reload": "true" };
    const secret = new k8s.core.v1.Secret(
      `${name}-${passwordSecret(database)}`,
      {
        metadata: { name: passwordSecret(database), namespace, labels },
        type: "kubernetes.io/basic-auth",
        stringData: { username: user, password },
      },
      opts,
    );
    const { host, port } = connectionOf({ ...database, namespace: app });
    const url = pulumi.interpolate`postgresql://${user}:${password}@${host}:${port}/${user}`;
    const stringData = { host, port: String(port), database: user, username: user, password, url };
    return { secret, copy: { namespace: app, name: databaseSecret, stringData } };
  });
  const roots = canonicalRoots(own.backup?.ca);
  const ofRoots = roots
    ? createSecret(
        // Instances mount it, and they outlast the feature.
        { name, opts: { ...opts, retainOnDelete: true } },
        { name: rootsSecret.name, namespace },
        { [rootsSecret.key]: roots },
      )
    : [];
  return {
    dependencies: created.map(({ secret }) => secret).concat(ofRoots),
    sharedSecrets: created.map(({ copy }) => copy),
  };
};

export default component;
