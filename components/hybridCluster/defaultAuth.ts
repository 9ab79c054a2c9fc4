import * as pulumi from "@pulumi/pulumi";
import { generatorContract } from "../../config/model/nodes/talosLibrary";
import type { Settings } from "../../config/sections/settings";
import { mapInput } from "../shared/kubernetes/inputs";
import { authUrnOf } from "./deletions/findings";
import { PersistentAuth } from "./persistentAuth";
import { type ClusterSecrets, secretIfSet } from "./secrets";

/** The default `auth` has the parent of its cluster, and follows its aliases. */
function authOptions({ parent, aliases = [] }: pulumi.ResourceOptions): pulumi.ResourceOptions {
  const own = aliases.map((input) =>
    mapInput<string | pulumi.Alias, string | pulumi.Alias>(input, (alias) => {
      if (typeof alias === "string") return authUrnOf(alias);
      const { name, type: _type, ...place } = alias;
      return name === undefined ? place : { ...place, name: pulumi.interpolate`${name}-auth` };
    }),
  );
  return parent
    ? { parent, aliases: [...own, { parent: pulumi.rootStackResource }] }
    : { aliases: own };
}

/** It is no child of the cluster: a recreated cluster needs the same keys. */
export function createDefaultAuth(
  name: string,
  settings: Settings,
  secrets: ClusterSecrets,
  clusterOpts: pulumi.ResourceOptions,
  afterChecks: pulumi.ResourceOptions,
): PersistentAuth {
  return new PersistentAuth(
    `${name}-auth`,
    {
      talosVersion: generatorContract,
      sealingCertificate: secretIfSet(secrets, "sealingCertificate") ?? "",
      sealingPrivateKey: secretIfSet(secrets, "sealingPrivateKey") ?? "",
      unsealKeyCount: settings.vault.unseal.keyNumber,
      keyNumbers: settings.keyNumbers,
    },
    { ...authOptions(clusterOpts), ...afterChecks },
  );
}
