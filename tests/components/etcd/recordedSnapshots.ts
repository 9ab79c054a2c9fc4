import * as pulumi from "@pulumi/pulumi";
import { EtcdSnapshots } from "../../../components/services/etcdSnapshots";
import { DerivedKeys } from "../../../components/keys/derivedKeys";
import { withBackupSettings } from "../../../config/model/backups/destination";
import { type Recorded, record } from "../../support/record";
import { settings, type SettingsInput } from "../../support/settings";
import { Earlier } from "../platform/recordings";

export const recipients = [`age1${"q".repeat(58)}`, `age1${"p".repeat(58)}`] as const;

export const snapshotSettings = {
  bucket: "backups",
  endpoint: "https://s3.example.org",
  recipients: [...recipients],
};

/** Resources of EtcdSnapshots. All secret values contain "confidential". */
export const recordSnapshots = (snapshots?: typeof snapshotSettings): Promise<Recorded[]> =>
  record(
    (opts) =>
      new EtcdSnapshots(
        "etcd",
        {
          settings: settings(snapshots && { cluster: { etcd: { snapshots } } }),
          ...(snapshots && {
            backupKeys: {
              backupAccessKeyId: pulumi.secret("confidential-id"),
              backupSecretKey: pulumi.secret("confidential-secret"),
            },
          }),
          dependsOn: [new Earlier(opts)],
        },
        opts,
      ),
  );

/** The same with `hybrid:backup`. Without a seed, as an `index.ts` of 0.2.0 creates it. */
export const recordWithBackup = (
  backup: NonNullable<SettingsInput["backup"]>,
  seed?: string,
): Promise<Recorded[]> =>
  record((opts) => {
    const key = pulumi.secret("confidential");
    const args = {
      settings: withBackupSettings(settings({ backup })),
      backupKeys: { backupAccessKeyId: key, backupSecretKey: key },
      keys: seed === undefined ? undefined : new DerivedKeys(pulumi.secret(seed)),
    };
    return new EtcdSnapshots("etcd", args, opts);
  });
