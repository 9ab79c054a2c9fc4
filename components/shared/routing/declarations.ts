import type * as pulumi from "@pulumi/pulumi";
import type { Allowance } from "../../../config/model/storage/allowances";
import type { Settings } from "../../../config/sections/settings";
import { ofCluster } from "../run/ofCluster";

/** The pods behind a route. */
export interface RoutePods {
  readonly labels: Readonly<Record<string, string>>;
  /** Port of the container, not of the Service. */
  readonly port: number;
}

/** A route of the Gateway, as network policies need it. */
export interface Route {
  readonly hostnames: readonly string[];
  readonly namespace: string;
  readonly pods: RoutePods | undefined;
  /** Any pod of the namespace can serve it. */
  readonly isTenant?: true;
}

/**
 * Data that the applications and the Gateway of one cluster share. They can be created in any order, so each
 * writes its part immediately and reads the other parts after `allDeclared`.
 */
export interface Declarations {
  /** Namespaces of all applications, by name. */
  readonly namespaces: Map<string, pulumi.Resource>;
  /** The secrets that other applications can ask for, by application and variable. */
  readonly secrets: Map<string, ReadonlyMap<string, pulumi.Output<string>>>;
  /** Host names of all routes. */
  readonly hostnames: string[];
  readonly routes: Route[];
  /** Addresses of the entry. */
  addresses: readonly pulumi.Input<string>[];
  /** Host names of the Gateway's listeners, once they are final. */
  listeners?: readonly string[];
  /** Dependencies of the pods that use the home resolver. Undefined if the program does not call `homeAccess`. */
  homeResolver?: Promise<pulumi.Resource[]>;
  /** Gives an application its allowance of volumes, and returns the quota. Undefined without Hetzner. */
  allowVolumes?: (allowance: Allowance) => pulumi.Resource;
  /** Result of the owner's code; a promise if that code is asynchronous. */
  ownCode?: unknown;
  /** Rejects if the applications must not be deployed. */
  accepted?: Promise<void>;
}

/** The declarations of the cluster that has these settings. */
export const declarationsOf: (settings: Pick<Settings, "gateway">) => Declarations = ofCluster(
  () => ({
    namespaces: new Map(),
    secrets: new Map(),
    hostnames: [],
    routes: [],
    addresses: [],
  }),
);

/** Resolves when the program has created all applications and routes. */
export async function allDeclared(settings: Pick<Settings, "gateway">): Promise<Declarations> {
  // The first wait lets the synchronous part of the program end.
  const declarations = await Promise.resolve(declarationsOf(settings));
  await declarations.ownCode;
  return declarations;
}
