import { definitions } from "./schema";

export const externalSecretsDefinitions = [
  ...definitions("external-secrets.io/v1", "Cluster", "ClusterSecretStore"),
  ...definitions("external-secrets.io/v1", "Namespaced", "ExternalSecret"),
  ...definitions("external-secrets.io/v1alpha1", "Namespaced", "PushSecret"),
  ...definitions("generators.external-secrets.io/v1alpha1", "Namespaced", "Password"),
];

export const secretsStoreDefinitions = definitions(
  "secrets-store.csi.x-k8s.io/v1",
  "Namespaced",
  "SecretProviderClass",
);

export const sealedSecretsDefinitions = definitions(
  "bitnami.com/v1alpha1",
  "Namespaced",
  "SealedSecret",
);
