import * as k8s from "@pulumi/kubernetes";
import type { FeatureComponent } from "../../plans/components/context";
import { loginOf } from "../login/requests";
import { namespace } from "./chart";
import { adminClient, keycloakOf, providerSecret } from "./kinds/loginClient";
import { keycloakSecretKey, type SelfService } from "./schema";

/** Creates the Secret with which the provider logs in to Keycloak. */
const component: FeatureComponent<SelfService> = ({ name, own, settings, secrets, opts }) => {
  const keycloak = keycloakOf(settings.features);
  const stored = secrets[keycloakSecretKey];
  if (!own.loginClient || keycloak === undefined || stored === undefined) return {};
  const { origin, basePath, realm } = keycloak;
  const roots = loginOf(settings.features, adminClient)?.roots;
  const stringData = {
    url: origin,
    base_path: basePath,
    realm,
    client_id: adminClient,
    client_secret: stored.apply((text) => text.trim()),
    ...(roots !== undefined && { root_ca_certificate: roots }),
  };
  const args = { metadata: { name: providerSecret, namespace }, stringData };
  return { dependencies: [new k8s.core.v1.Secret(`${name}-${providerSecret}`, args, opts)] };
};

export default component;
