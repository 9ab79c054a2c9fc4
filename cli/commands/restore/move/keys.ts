import type { ExportedState } from "../../../../base/pulumi/state";
import { resourceType } from "../../../../base/pulumi/resourceTypes";
import { joinSealingKeys } from "../../../../base/secrets/sealingKeys";
import type { Settings } from "../../../../config/sections/settings";
import { without } from "../../../deploy/removal/stateEdits";
import { referenceOf, type Resource } from "../../../stack/state/resources";
import type { StackEdits } from "../stackEdits";

export interface Names {
  readonly stack: string;
  readonly cluster: string;
}

/** The generated keys of a state with their parents and providers, under the names of another stack. No authority is among them. */
export function carriedResources(
  state: ExportedState,
  from: Names,
  to: Names,
): readonly Resource[] {
  const { resources } = state.deployment;
  const ofMachine = `${resourceType.talosNode}$${resourceType.ownMachine}`;
  const kept = new Set(
    resources.filter(({ type, urn }) => type.startsWith("random:") && !urn.includes(ofMachine)),
  );
  // The loop also visits what it adds.
  for (const { parent, provider } of kept) {
    for (const other of resources) {
      if ((other.urn === parent && !other.custom) || referenceOf(other) === provider)
        kept.add(other);
    }
  }
  const renamed = (urn: string): string => {
    const [, project = "", type = "", ...rest] = urn.split("::");
    const old = rest.join("::");
    const hasPrefix = type.startsWith("hybrid:") && `${old}-`.startsWith(`${from.cluster}-`);
    const name = hasPrefix ? to.cluster + old.slice(from.cluster.length) : old;
    return [
      `urn:pulumi:${to.stack}`,
      project,
      type,
      type === resourceType.stack ? `${project}-${to.stack}` : name,
    ].join("::");
  };
  const reduced = without(
    state,
    resources.filter((resource) => !kept.has(resource)),
  );
  return reduced.deployment.resources.map(({ urn, parent, provider, ...rest }) => ({
    ...rest,
    urn: renamed(urn),
    ...(parent && { parent: renamed(parent) }),
    ...(provider && { provider: renamed(provider) }),
    // The outputs of PersistentAuth state the age of the cluster.
    ...(!rest.custom && rest.type !== resourceType.persistentAuth && { outputs: {} }),
    aliases: [],
    dependencies: [],
    propertyDependencies: {},
  }));
}

const ofVendors = ["hcloudToken", "hcloudCsiToken", "proxmoxApiToken"];
const ofSealing = ["sealingCertificate", "sealingPrivateKey"];

/** A stack file with its decrypted secrets. */
export interface StackKeys {
  readonly settings: Settings;
  readonly secrets: StackEdits["secrets"];
}

/** The secrets and the key numbers on which the data of the old stack depends. */
export function carriedSettings(from: StackKeys, to: StackKeys): StackEdits {
  const carried = { ...from.secrets };
  // Something may be sealed with the key of the new stack already.
  carried["sealingPrivateKey"] &&= joinSealingKeys(
    to.secrets["sealingPrivateKey"] ?? "",
    carried["sealingPrivateKey"],
  );
  const secrets = Object.entries(carried).filter(([key, value]) =>
    ofSealing.includes(key)
      ? to.secrets[key] !== value
      : !ofVendors.includes(key) && !to.secrets[key],
  );
  const ids = Object.keys({ ...from.settings.keyNumbers, ...to.settings.keyNumbers });
  const numbersOf = ({ keyNumbers, vault }: Settings): ReadonlyMap<string, number> =>
    new Map([
      ...ids.map((id) => [`keyNumbers[${JSON.stringify(id)}]`, keyNumbers?.[id] ?? 1] as const),
      ["vault.unseal.keyNumber", vault.unseal.keyNumber],
    ]);
  const present = numbersOf(to.settings);
  return {
    changes: [...numbersOf(from.settings)]
      .filter(([path, value]) => present.get(path) !== value)
      .map(([path, value]) => ({ path, value })),
    secrets: Object.fromEntries(secrets),
  };
}
