import * as pulumi from "@pulumi/pulumi";
import { EtcdSnapshots } from "../../../components/hybridCluster/etcdSnapshots";
import { DerivedKeys } from "../../../components/shared/keys/derivedKeys";
import { withBackupSettings } from "../../../config/model/backups/destination";
import type { Settings } from "../../../config/sections/settings";
import { type Recorded, record } from "../../support/record";
import { settings, type SettingsInput } from "../../support/settings";
import { standInCluster } from "../standInCluster";

export const recipients = [`age1${"q".repeat(58)}`, `age1${"p".repeat(58)}`] as const;

export const snapshotSettings = {
  bucket: "backups",
  endpoint: "https://s3.example.org",
  recipients: [...recipients],
};

const recordWith = (stack: Settings, seed: string): Promise<Recorded[]> =>
  record((opts) => {
    const auth = { keys: new DerivedKeys(pulumi.secret(seed)) };
    const cluster = standInCluster({ settings: stack, auth }, opts);
    return new EtcdSnapshots("etcd", { cluster }, opts);
  });

/** Resources of EtcdSnapshots. All secret values contain "confidential". */
export const recordSnapshots = (snapshots?: typeof snapshotSettings): Promise<Recorded[]> =>
  recordWith(settings(snapshots && { cluster: { etcd: { snapshots } } }), "confidential-seed");

/** The same with `hybrid:backup`. */
export const recordWithBackup = (
  backup: NonNullable<SettingsInput["backup"]>,
  seed: string,
): Promise<Recorded[]> => recordWith(withBackupSettings(settings({ backup })), seed);
