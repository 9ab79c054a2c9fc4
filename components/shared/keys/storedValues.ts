import * as pulumi from "@pulumi/pulumi";
import { type JsonObject, objectAt, textAt } from "../../../base/json";
import type { Secret } from "../../../base/kubernetes/kinds/builtIn";
import { ownValue } from "../../../base/values";
import type { LastingKey } from "../../../config/deployed/changes/changedKeys";
import { mayConnectTo } from "../../../config/run/simulatedRun";
import type { ClusterProvider } from "../kubernetes/clusterProvider";
import { ignoreNotFound } from "../kubernetes/connection";

type Place = LastingKey["secret"];

/** Reads a key of a Secret; undefined if there is none. */
export type StoredValues = (place: Place) => string | undefined;

const pathOf = ({ namespace, name }: Omit<Place, "key">): string =>
  `/api/v1/namespaces/${namespace}/secrets/${name}`;

/** In a state that is not decrypted, a secret value is an object. */
function textOf(values: Secret["data"], key: string): string {
  const value = ownValue(values ?? {}, key);
  return typeof value === "string" ? value : "";
}

const valuesOf =
  (secrets: ReadonlyMap<string, Secret | undefined>): StoredValues =>
  (place) => {
    const secret = secrets.get(pathOf(place));
    const data = Buffer.from(textOf(secret?.data, place.key), "base64").toString();
    return data || textOf(secret?.stringData, place.key) || undefined;
  };

/** @param resources type and outputs of each resource of a state, by URN */
export function statedValues(resources: JsonObject): StoredValues {
  const secrets = Object.values(resources)
    .filter((resource) => textAt(resource, "type") === "kubernetes:core/v1:Secret")
    .map((resource): Secret => objectAt(resource, "outputs"))
    .map((secret) => {
      const { namespace = "", name = "" } = secret.metadata ?? {};
      return [pathOf({ namespace, name }), secret] as const;
    });
  return valuesOf(new Map(secrets));
}

/** Undefined if the cluster does not answer. The provider cannot change a Secret then, and reports the cause. */
export async function liveValues(
  provider: ClusterProvider | undefined,
  places: readonly Place[],
): Promise<StoredValues | undefined> {
  // Mocks have no engine.
  if (pulumi.runtime.getEngine() === undefined) return undefined;
  const api = await provider?.connectIfKnown();
  if (api === undefined) return undefined;
  try {
    if (!mayConnectTo(api.server)) return undefined;
    const read = async (path: string): Promise<readonly [string, Secret | undefined]> => {
      const secret = await api.ask({ method: "GET", path }).catch(ignoreNotFound);
      return [path, secret as Secret | undefined];
    };
    return valuesOf(new Map(await Promise.all([...new Set(places.map(pathOf))].map(read))));
  } catch {
    return undefined;
  } finally {
    api.close();
  }
}
