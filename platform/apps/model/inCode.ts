import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import type { AppSettings } from "../section";
import type { Features } from "../../plans/feature";
import type { AppExtension } from "../../../config/model/plans/plan";
import { isOn } from "./readyMadeSettings";
import { ofRun } from "../../../base/pulumi/run";
import type { Settings } from "../../../config/sections/settings";
import { valueAt } from "../../../base/values";
import type { ResolvedApp } from "./app";
import { appKeysOf, featureKeysOf } from "./featureKeys";
import { type ClusterFacts, extendBy, resolveApp } from "./resolve";

/* The features are planned and created before the owner's code runs, so they do not know its applications. */

/** A key that has an effect in `hybrid:apps`, and none in TypeScript. */
export interface Lack {
  /** Absent if the feature gives every application something. */
  readonly key?: string;
  /** The key of the feature that it needs. */
  readonly feature: string;
  /** The Secrets that an application with this key has. */
  readonly secrets: readonly string[];
}

export interface AppInCode extends Omit<ResolvedApp, "path"> {
  readonly lacks: readonly Lack[];
}

type Cluster = ClusterFacts & Pick<Settings, "gateway">;

/** For the settings that `validate` has returned, which are plain data. */
const lists = new WeakMap<Settings["gateway"], Features>();

/** For their copies in a program: the list that it has loaded. */
export const loadedFeatures: () => { list?: Features | undefined } = ofRun(() => ({}));

export function rememberFeatures({ gateway }: Cluster, features: Features): void {
  lists.set(gateway, features);
}

/** The list with which these settings were validated. */
export const featureListOf = ({ gateway }: Cluster): Features =>
  lists.get(gateway) ?? loadedFeatures().list ?? {};

const secretNames = ({ secrets, proxy }: AppExtension = {}): readonly string[] =>
  Object.values({ ...secrets, ...proxy?.secrets }).map(({ name }) => name);

/** Resolves an application that is not in the stack file. It has no key of a feature, or only with `false`. */
export function resolveInCode(own: AppSettings, cluster: Cluster): AppInCode {
  const core = cluster as Settings;
  const features = featureListOf(cluster);
  const enabled = (cluster.features ?? []).flatMap(({ key, own: section }) => {
    const feature = features[key];
    return feature === undefined ? [] : [{ key, feature, own: section }];
  });
  const withoutKey: Lack[] = [];
  const resolved = resolveApp(own, cluster, (app) => {
    const extend = extendBy(enabled, core);
    return extend(app).filter(({ key: feature, extension }) => {
      // No feature creates a Secret for it.
      const secrets = secretNames(extension);
      if (secrets.length > 0) withoutKey.push({ feature, secrets });
      return secrets.length === 0;
    });
  });
  const sections = Object.fromEntries(enabled.map((feature) => [feature.key, feature.own]));
  const schema = z.looseObject(appKeysOf(features));
  const keys = featureKeysOf(own, { ...cluster, ...sections }, features);
  const inStackFile = { ...resolved.app, ...schema.parse(keys) };
  const defaults = schema.parse({});
  const lacks = Object.entries(features).flatMap(([name, feature]) => {
    const scrapes = feature.scrapesApps === true && name in sections;
    return [...Object.keys(feature.appKeys ?? {}), ...(scrapes ? ["metrics"] : [])]
      .filter((key) => isOn(valueAt(inStackFile, key)))
      .filter((key) => !isDeepStrictEqual(valueAt(inStackFile, key), defaults[key]))
      .map((key): Lack => {
        const section = sections[name] ?? feature.schema.parse({});
        return {
          key,
          feature: name,
          secrets: secretNames(feature.extendApp?.(inStackFile, section, core)),
        };
      });
  });
  return { ...resolved, lacks: [...lacks, ...withoutKey] };
}
