import type * as k8s from "@pulumi/kubernetes";
import type { PlannedObject } from "../../../base/kubernetes/object";
import type { App } from "../model/apps";
import { namespaceRole, tokenAudience } from "../../../components/vault/names";
import { fileKey } from "../model/names";
import { secretsStoreDriver } from "../../../catalog/secretsStoreCsi";

/* `secretFiles`: the Secrets Store CSI driver reads them from Vault into the memory of the node when a pod starts. */

const className = "vault";

export const hasSecretFiles = ({ secretFiles = {} }: Pick<App, "secretFiles">): boolean =>
  Object.keys(secretFiles).length > 0;

export const secretFilesSource: k8s.types.input.core.v1.CSIVolumeSource = {
  driver: secretsStoreDriver,
  readOnly: true,
  volumeAttributes: { secretProviderClass: className },
};

/** The provider knows the address of Vault and its login. @param mount the KV mount with the entries */
export const secretProviderClass = (
  { name, secretFiles = {} }: Pick<App, "name" | "secretFiles">,
  mount: string,
): PlannedObject => ({
  apiVersion: "secrets-store.csi.x-k8s.io/v1",
  kind: "SecretProviderClass",
  metadata: { name: className, namespace: name },
  spec: {
    provider: "openbao",
    parameters: {
      roleName: namespaceRole,
      audience: tokenAudience,
      objects: JSON.stringify(
        Object.entries(secretFiles).map(([path, { vault }]) => ({
          objectName: fileKey(path),
          secretPath: `${mount}/data/${name}`,
          secretKey: vault,
        })),
      ),
    },
  },
});
