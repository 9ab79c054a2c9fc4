import {
  isList,
  isObject,
  type Json,
  type JsonObject,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
} from "../../../../base/json";
import { ownValue } from "../../../../base/values";
import { modelKeySecret } from "../../../../config/model/cluster/modelKey";
import { type Authority, selfSigned } from "../../../../simulation/certificates";
import { type ApiObject, described, referenceTo } from "../../../../lab/kubernetes/apiObject";
import { fullName } from "./images";
import { extractedKeys } from "./secretKeys";
import { provisioner, storageClass } from "./volumes";

/* docs/development/drills.md#what-the-drills-prove lists every change that this file makes. */

export interface Adaptation {
  /** Names of the assembled images. */
  readonly images: readonly string[];
  /** Signs in place of every issuer that is not self-signed. */
  readonly authority: Pick<Authority, "sign" | "certificatePem">;
  /** The entries of Vault that ExternalSecrets read, by name. */
  readonly vault?: Readonly<Record<string, Readonly<Record<string, string>>>> | undefined;
  /** For nodes that have the names and labels of the stack's nodes. */
  readonly keepsPlacement?: boolean | undefined;
}

/** No controller of these runs. */
const absentGroups =
  /^(cilium\.io|gateway\.networking\.k8s\.io|cert-manager\.io|(generators\.)?external-secrets\.io)\//;
const placementKeys = new Set(["affinity", "nodeSelector", "topologySpreadConstraints"]);
const classKeys = new Set(["storageClassName", "storageClass"]);

function adaptSpec(value: Json, owner: string, adaptation: Adaptation): Json {
  if (isList(value)) return value.map((item) => adaptSpec(item, owner, adaptation));
  if (!isObject(value)) return value;
  const entries = Object.entries(value).flatMap(([key, item]): [string, Json][] => {
    if (placementKeys.has(key) && adaptation.keepsPlacement !== true) return [];
    if (classKeys.has(key) && typeof item === "string") return [[key, storageClass.metadata.name]];
    if (key === "imagePullPolicy") return [[key, "Never"]];
    return [[key, adaptSpec(item, owner, adaptation)]];
  });
  const assembled = adaptation.images.map(fullName);
  for (const image of [textAt(value, "image"), textAt(value, "imageName")]) {
    if (image === "" || assembled.includes(fullName(image))) continue;
    throw new Error(`${owner}: the node has no image ${image}. Fix: add it to the drill's images`);
  }
  return Object.fromEntries(entries);
}

const secretFor = (source: ApiObject, name: string, type: string, stringData: JsonObject) => ({
  apiVersion: "v1",
  kind: "Secret",
  metadata: { name, namespace: textAt(source, "metadata", "namespace") },
  type,
  stringData,
});

/** The Secret that External Secrets would create. */
function externalSecret(object: ApiObject, owner: string, { vault = {} }: Adaptation): ApiObject {
  const spec = objectAt(object, "spec");
  const missing = (what: string): never => {
    throw new Error(`${owner}: Vault has no ${what}. Fix: add it to 'vault' of the drill`);
  };
  const entry = (key: string) => ownValue(vault, key) ?? missing(`entry '${key}'`);
  const whole = extractedKeys(objectsAt(spec, "dataFrom"), entry);
  const single = objectsAt(spec, "data").map((one): [string, string] => {
    const [key, property] = [textAt(one, "remoteRef", "key"), textAt(one, "remoteRef", "property")];
    const value = ownValue(entry(key), property) ?? missing(`key '${property}' in '${key}'`);
    return [textAt(one, "secretKey"), value];
  });
  // The template of the models' key leaves such a value as it is.
  const isOneKey =
    object.metadata.name === modelKeySecret.name && /^[\w-]{32,}$/.test(single[0]?.[1] ?? "");
  if (valueAt(spec, "target", "template", "data") !== undefined && !isOneKey) {
    throw new Error(`${owner}: templates are not supported. Fix: apply its Secret in the drill`);
  }
  const secret = secretFor(
    object,
    textAt(spec, "target", "name") || object.metadata.name,
    textAt(spec, "target", "template", "type") || "Opaque",
    Object.fromEntries([...whole, ...single]),
  );
  const metadata = { ...objectAt(spec, "target", "template", "metadata"), ...secret.metadata };
  return { ...secret, metadata };
}

/** The Secret that cert-manager would create. */
async function certificate(
  object: ApiObject,
  { authority }: Adaptation,
  all: readonly JsonObject[],
): Promise<ApiObject> {
  const spec = objectAt(object, "spec");
  const names = [spec["dnsNames"] ?? [], spec["ipAddresses"] ?? []].flat() as string[];
  const subject = `CN=${textAt(spec, "commonName") || object.metadata.name}`;
  const isSelfSigned = all.some(
    (one) =>
      textAt(one, "metadata", "name") === textAt(spec, "issuerRef", "name") &&
      valueAt(one, "spec", "selfSigned") !== undefined,
  );
  const request = { subject, names };
  const { certificatePem, privateKeyPem } = await (isSelfSigned
    ? selfSigned(request)
    : authority.sign(request));
  return secretFor(object, textAt(spec, "secretName"), "kubernetes.io/tls", {
    "tls.crt": certificatePem,
    "tls.key": privateKeyPem,
    "ca.crt": isSelfSigned ? certificatePem : authority.certificatePem,
  });
}

async function adaptOne(
  object: ApiObject,
  adaptation: Adaptation,
  all: readonly JsonObject[],
): Promise<readonly ApiObject[]> {
  const { apiVersion, kind, spec } = object;
  const owner = described(referenceTo(object));
  if (absentGroups.test(apiVersion)) {
    if (kind === "ExternalSecret") return [externalSecret(object, owner, adaptation)];
    return kind === "Certificate" ? [await certificate(object, adaptation, all)] : [];
  }
  if (kind === "StorageClass") {
    return [{ ...object, provisioner, volumeBindingMode: storageClass.volumeBindingMode }];
  }
  // The schema of a definition has the same keys with another meaning.
  if (spec === undefined || kind === "CustomResourceDefinition") return [object];
  return [{ ...object, spec: adaptSpec(spec, owner, adaptation) }];
}

/**
 * Changes rendered objects into those that a real node of a drill can run.
 *
 * @throws Error for an image that is not assembled, or a secret that `vault` lacks
 */
export async function adapt(
  objects: readonly JsonObject[],
  adaptation: Adaptation,
): Promise<readonly ApiObject[]> {
  return (
    await Promise.all(objects.map((one) => adaptOne(one as ApiObject, adaptation, objects)))
  ).flat();
}
