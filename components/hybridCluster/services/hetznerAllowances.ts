import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { allowanceQuota, allowanceQuotaName } from "../../../config/model/storage/allowanceQuota";
import {
  type Allowance,
  allowanceKey,
  hetznerClassesOf,
} from "../../../config/model/storage/allowances";
import { keyName } from "../../../config/problems/wording";
import type { Settings } from "../../../config/sections/settings";
import { PlannedResource } from "../../shared/kubernetes/plannedResource";
import { declarationsOf } from "../../shared/routing/declarations";
import type { Dependencies } from "../../shared/run/dependencies";
import { resourceHook } from "../../shared/run/hooks";
import { allowancePolicies } from "../../../config/model/storage/allowanceAdmission";
import { platformOfSettings } from "../../shared/run/platform";
import { platformAllowances } from "../../../config/model/cluster/clusterAllowances";

export interface HetznerAllowancesArgs extends Dependencies {
  readonly settings: Settings;
}

/** Each API server loads changed policies once a second, and reports nothing of it. Pulumi repeats no refused request. */
const policyLoadSeconds = 3;

/**
 * The quota of each namespace with volumes at Hetzner, and the admission policies that guard the quotas. It also has
 * the quotas of applications: one namespace has one quota, whose URN must not depend on who needs it.
 */
export class HetznerAllowances extends pulumi.ComponentResource {
  /** A class of Hetzner's driver waits for them. */
  public readonly policies: readonly pulumi.Resource[];
  /** Those of features, tenants and stated allowances. An application waits for its own. */
  public readonly quotas: readonly pulumi.Resource[];
  readonly #name: string;
  readonly #allowances: Allowance[];
  readonly #quotas = new Map<string, pulumi.Resource>();
  /** The namespaces whose quota has its final values. */
  readonly #rendered = new Set<string>();

  public constructor(
    name: string,
    { settings, dependsOn = [] }: HetznerAllowancesArgs,
    opts?: pulumi.ComponentResourceOptions,
  ) {
    const classes = hetznerClassesOf(settings);
    super(resourceType.hetznerAllowances, name, { classes }, opts);
    this.#name = name;
    this.#allowances = [
      ...(platformOfSettings(settings)?.allowances(settings) ?? platformAllowances(settings)),
    ];

    const listed = this.#allowances.filter(({ source }) => source !== "application");
    const keys = [...new Set(listed.map(allowanceKey))].toSorted();
    const loaded = resourceHook(`${name}-policy-loaded`, () => sleep(policyLoadSeconds * 1_000));
    const child = { parent: this, protect: false, dependsOn: [...dependsOn] };
    this.policies = allowancePolicies({ classes, keys }).map(
      (object) => new PlannedResource(name, object, { ...child, hooks: { afterUpdate: [loaded] } }),
    );
    this.quotas = [...new Set(listed.map(({ namespace }) => this.#quotaOf(namespace)))];
    declarationsOf(settings).allowVolumes = (allowance) => this.#allow(allowance);

    this.registerOutputs({});
  }

  /** @throws RunError if the quota of the application's namespace is already on its way */
  #allow(allowance: Allowance): pulumi.Resource {
    const { namespace, source } = allowance;
    const index = this.#allowances.findIndex(
      (known) => known.namespace === namespace && known.source === source,
    );
    if (this.#rendered.has(namespace) && !isDeepStrictEqual(this.#allowances[index], allowance)) {
      throw new pulumi.RunError(
        `Application '${namespace}': is created after an await, so its volumes cannot be added to the entry of its namespace in ${keyName("hetznerVolumes")}. ` +
          "Fix: in your TypeScript code, create the application before the first await",
      );
    }
    if (index === -1) this.#allowances.unshift(allowance);
    else this.#allowances[index] = allowance;
    return this.#quotaOf(namespace);
  }

  #quotaOf(namespace: string): pulumi.Resource {
    const quota = this.#quotas.get(namespace) ?? this.#createQuota(namespace);
    this.#quotas.set(namespace, quota);
    return quota;
  }

  /** The provider waits until the status of a quota has its limits, which is what the API server enforces. */
  #createQuota(namespace: string): pulumi.Resource {
    const name = `${this.#name}-${namespace}`;
    const child = { parent: this, protect: false };
    // An empty patch creates the namespace and owns no field, so an application, a chart or Flux can still own it.
    const created = new k8s.core.v1.NamespacePatch(
      name,
      { metadata: { name: namespace } },
      { ...child, dependsOn: [...this.policies], retainOnDelete: true },
    );
    // The synchronous rest of the program can add an application to this namespace.
    const quota = Promise.resolve().then(() => {
      this.#rendered.add(namespace);
      return allowanceQuota(namespace, this.#allowances);
    });
    const annotations = quota.then(({ metadata }) => ({ ...metadata.annotations }));
    const spec = quota.then(
      (object) => object["spec"] as k8s.types.input.core.v1.ResourceQuotaSpec,
    );
    return new k8s.core.v1.ResourceQuota(
      name,
      { metadata: { name: allowanceQuotaName, namespace, annotations }, spec },
      { ...child, dependsOn: [created] },
    );
  }
}
