import path from "node:path";
import { repositoriesOf } from "../../../cli/backups/recovery/repositories";
import { extended } from "../../../cli/stack/context";
import { repositoryKey } from "../../../platform/backups/components/key";
import { run } from "../../../base/processes";
import { deriveKey } from "../../../base/secrets/derive";
import type { Settings } from "../../../config/sections/settings";
import { fakeContext } from "../../support/runHybrid";
import { programOf } from "../grounds/daemons/prerequisites";
import { recordedBy } from "../grounds/daemons/volumes/recordedBucket";
import { drillSeed, password } from "../grounds/secrets";

/* The plan of a restore opens each recorded repository with the real restic. The drills `volumes` and `shares` restore them. */

const ofSeed = deriveKey(drillSeed, ...repositoryKey).toString("hex");

it.each([
  ["0.3.0", "apps", "wiki", "app", password, ["data", "config"]],
  ["0.4.0", "apps", "wiki", "app", password, ["data", "config"]],
  ["0.5.0", "apps", "wiki", "app", password, ["data", "config"]],
  ["0.6.0", "machine/volumes", "shares", "claim", ofSeed, []],
  ["0.6.0", "machine/volumes", "jellyfin", "claim", ofSeed, []],
] as const)(
  "opens the repository of %s in %s for %s",
  async (release, prefix, name, host, key, claims) => {
    const appBackups = { bucket: "drill", prefix, endpoint: "https://127.0.0.1:1", region: "a" };
    const PATH = [path.dirname(programOf("../restic/bin/restic")), process.env["PATH"]].join(":");
    const inRecording = (text = ""): string =>
      text.replace(/^(rclone:)?store:drill/, `${recordedBy(release)}/bucket`);
    const context = fakeContext({
      settings: { appBackups } as Settings,
      secrets: () =>
        Promise.resolve({ backupAccessKeyId: "key-id", backupSecretKey: "key-secret" }),
      run: async (program, args, { env, variables } = {}) => {
        const RESTIC_REPOSITORY = inRecording(variables?.["RESTIC_REPOSITORY"]);
        const result = await run(program, args.map(inRecording), {
          env: { ...env, ...variables, RESTIC_REPOSITORY, PATH },
        });
        // S3 lists a missing folder as an empty one.
        return program === "rclone" && result.code === 3
          ? { ...result, code: 0, stdout: "[]" }
          : result;
      },
    });
    const repositoryKeys = { key, oldPassword: password };
    const repositories = await repositoriesOf(
      extended(context, { identity: undefined, archiveKey: undefined, repositoryKeys }),
    );
    const newest = (await repositories.snapshots(name)).at(-1);
    expect(newest).toMatchObject({ host, backup: { isIncomplete: false } });
    expect(await newest?.claimsAmong(["data", "config", "newer"])).toEqual(claims);
  },
);
