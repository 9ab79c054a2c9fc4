import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import * as pulumi from "@pulumi/pulumi";
import type { WrittenApp } from "../apps/section";
import type { Settings } from "../../config/sections/settings";
import type { App } from "../apps/components/app";
import type { HybridCluster } from "../../components/hybridCluster";

/** The argument of the function in `custom/index.ts`. Releases only add properties to it. */
export interface CustomContext {
  /** The validated stack file. */
  readonly settings: Settings;
  readonly cluster: HybridCluster;
  /** Options of a Kubernetes resource: it is created after network, storage, cert-manager, Vault, features and entries without pods. */
  readonly inCluster: {
    readonly provider: pulumi.ProviderResource;
    readonly dependsOn: pulumi.Resource[];
  };
  /** Providers of Hetzner and of Proxmox. Reading that of a site without nodes throws. */
  readonly providers: Readonly<Record<"hetzner" | "home", pulumi.ProviderResource>>;
  /** Creates an application, as an entry of `hybrid:apps` does. */
  readonly createApp: (app: WrittenApp, opts?: pulumi.ComponentResourceOptions) => App;
}

const entry = "custom/index.ts";

/**
 * Runs the owner's own code, if there is any. No release contains the folder `custom`.
 *
 * @returns the result of that code, for the stack output `custom`. Pulumi would warn of an undefined one
 */
export function runCustom(directory: string, context: CustomContext): unknown {
  const file = path.join(directory, entry);
  if (!existsSync(file)) return {};
  const { default: create } = createRequire(__filename)(file) as { readonly default?: unknown };
  if (typeof create !== "function") {
    throw new pulumi.RunError(
      `${entry}: the default export must be a function, got ${typeof create}. ` +
        "Fix: create your resources in 'export default function (context: CustomContext) { … }' (docs/pulumi/custom-code.md)",
    );
  }
  return (create as (context: CustomContext) => unknown)(context) ?? {};
}
