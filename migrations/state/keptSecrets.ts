import { type JsonObject, textAt } from "../../base/json";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { nameOfUrn } from "../../base/pulumi/urn";

/** A random password of release 0.3.0 or earlier on which data can depend. It takes the place of key number 1. */
export interface KeptSecret {
  readonly urn: string;
  readonly value: string;
}

const passwordType = "random:index/randomPassword:RandomPassword";
const ofFeatures =
  /:feature:(monitoring|login)\$[^$]+::.*-\1-(admin|token|secret-key|first-password)$/;

/**
 * @param resources type and outputs of each resource of a state, by URN
 * @param auth name of the `PersistentAuth` that takes them from their applications and features
 * @returns them by the name of their resource
 */
export function keptSecretsIn(
  resources: JsonObject,
  auth: string,
): ReadonlyMap<string, KeptSecret> {
  const urns = Object.keys(resources);
  const apps = new Set(urns.filter((urn) => urn.includes(`${resourceType.app}::`)).map(nameOfUrn));
  // Each cluster of a program has one.
  const auths = [
    auth,
    ...urns.filter((urn) => urn.includes(`${resourceType.persistentAuth}::`)).map(nameOfUrn),
  ];
  const isKept = (urn: string): boolean => {
    const isChildOf = (type: string): boolean => urn.includes(`${type}$${passwordType}::`);
    if (isChildOf(resourceType.persistentAuth))
      return !auths.some((authName) => nameOfUrn(urn).startsWith(`${authName}-`));
    if (urn.endsWith("-digest-salt")) return false;
    // No variable has a hyphen in its name.
    if (isChildOf(resourceType.app)) return apps.has(nameOfUrn(urn).replace(/-[^-]+$/, ""));
    return urn.includes(passwordType) && ofFeatures.test(urn);
  };
  return new Map(
    urns
      .filter(isKept)
      .map((urn) => [nameOfUrn(urn), { urn, value: textAt(resources[urn], "outputs", "result") }]),
  );
}

/**
 * The variables of an application that still have a random password of their own. Its output `generatedSecrets` lacks them.
 *
 * @param resources type and outputs of each resource of a state, by URN
 * @param app the resource name of its App
 */
export const randomVariablesOf = (resources: JsonObject, app: string): readonly string[] =>
  Object.keys(resources)
    .filter((urn) => urn.includes(`${resourceType.app}$${passwordType}::`))
    .flatMap((urn) => {
      const [, owner, variable = ""] = /^(.*)-(\w+)$/.exec(nameOfUrn(urn)) ?? [];
      return owner === app ? [variable] : [];
    });
