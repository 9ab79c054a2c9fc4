import { hasRaftStorage } from "../../../config/model/backups/destination";
import { featureFile } from "../../../platform/plans/featureFile";
import type { Settings } from "../../../config/sections/settings";
import type { FeatureLoss, Store } from "../loss/store";
import { dnsStore } from "./dns";
import { vaultStore } from "./vault";

const ofFeatures = ({ features = [] }: Settings): readonly FeatureLoss[] =>
  features.flatMap(({ key }) => (featureFile(key, "loss") as FeatureLoss | undefined) ?? []);

/** The stores of the core, and of the features that are on. */
export const storesOf = (settings: Settings): readonly Store[] => [
  ...(settings.dns.zones.length > 0 ? [dnsStore] : []),
  ...(hasRaftStorage(settings) ? [vaultStore] : []),
  ...ofFeatures(settings).flatMap(({ stores }) => stores?.(settings) ?? []),
];

export const bucketsOf = (settings: Settings): FeatureLoss["buckets"] =>
  ofFeatures(settings).find(({ buckets }) => buckets !== undefined)?.buckets;
