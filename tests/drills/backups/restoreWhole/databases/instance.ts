import {
  appendFileSync,
  chownSync,
  globSync,
  mkdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import path from "node:path";
import {
  type Json,
  type JsonObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
} from "../../../../../base/json";
import { outputOf } from "../../../../../base/processes";
import { root } from "../../../../../base/root";
import { seconds, waitFor } from "../../../grounds/daemons/command";

export const instances = "/run/postgres";
export const programs = `${instances}/server/bin`;
const user = 65_534;

/** The days by which the clock of PostgreSQL and Barman is ahead. */
export const clock = { days: 0 };

export const clockVariables = (): Readonly<Record<string, string>> =>
  clock.days === 0
    ? {}
    : {
        LD_PRELOAD: globSync("/usr/lib/*/faketime/libfaketimeMT.so.1")[0] ?? "",
        FAKETIME: `+${clock.days}d`,
        FAKETIME_DONT_FAKE_MONOTONIC: "1",
      };

/** The archive server has the real time, and refuses a signature with another one. */
const realTime = `import os, datetime, botocore.auth as auth
now, ahead = auth.get_current_datetime, datetime.timedelta(int(os.getenv("FAKETIME", "0").strip("d")))
auth.get_current_datetime = lambda: now() - ahead
`;

/** PostgreSQL's user may not be allowed into the directory of the checkout. */
export async function installPrograms(): Promise<void> {
  const tools = path.join(root, ".tools", "postgres");
  mkdirSync(`${instances}/server`, { recursive: true });
  // PostgreSQL and libfaketime leave files there.
  await outputOf("mount", ["-t", "tmpfs", "tmpfs", "/dev/shm"]);
  await outputOf("mount", ["--bind", `${tools}/server`, `${instances}/server`]);
  await outputOf(`${programs}/python`, ["-m", "zipfile", "-e", `${tools}/barman.zip`, instances]);
  writeFileSync(`${instances}/real_time.py`, realTime);
  await outputOf(`${programs}/python`, ["-m", "compileall", "-qq", `${instances}/barman`]);
}

/** A folder of a bucket, and how Barman reaches it. */
export interface Place {
  readonly endpoint: string;
  readonly destination: string;
  readonly folder: string;
  readonly accessKeyId: string;
  readonly secretKey: string;
  /** Further arguments, by module of Barman. */
  readonly options: Readonly<Record<string, readonly string[]>>;
}

/** @param store the `spec` of an `ObjectStore` */
export function placeOf(
  store: Json,
  folder: string,
  secretValue: (secret: string, key: string) => string,
): Place {
  const configuration = objectAt(store, "configuration");
  const credential = (name: string): string => {
    const reference = objectAt(configuration, "s3Credentials", name);
    return secretValue(textAt(reference, "name"), textAt(reference, "key"));
  };
  const words = (...field: readonly string[]) =>
    (valueAt(configuration, ...field) ?? []) as readonly string[];
  const jobs = `--jobs=${numberAt(configuration, "data", "jobs") || 2}`;
  return {
    endpoint: textAt(configuration, "endpointURL"),
    destination: textAt(configuration, "destinationPath"),
    folder,
    accessKeyId: credential("accessKeyId"),
    secretKey: credential("secretAccessKey"),
    options: {
      backup: [jobs, ...words("data", "additionalCommandArgs")],
      walarchive: words("wal", "archiveAdditionalCommandArgs"),
    },
  };
}

const barman = (module: string, place: Place): readonly string[] => [
  "env",
  `AWS_ACCESS_KEY_ID=${place.accessKeyId}`,
  `AWS_SECRET_ACCESS_KEY=${place.secretKey}`,
  "python",
  "-c",
  `import real_time; from barman.clients.cloud_${module} import main; main()`,
  ...(place.options[module] ?? []),
  `--endpoint-url=${place.endpoint}`,
  place.destination,
  place.folder,
];
const asSetting = (words: readonly string[]): string => words.map((one) => `"${one}"`).join(" ");

let count = 0;

/** One PostgreSQL on an address of its own, with the commands that CloudNativePG and its plugin run. */
export class Instance {
  readonly #address = `127.0.54.${(count += 1)}`;
  readonly #home = `${instances}/${this.#address}`;
  readonly #end = new AbortController();

  /** @param keptWal the cluster's `wal_keep_size` */
  public constructor(
    name: string,
    private readonly keptWal: string,
  ) {
    mkdirSync(this.#home);
    chownSync(this.#home, user, user);
    writeFileSync(`${instances}/${name}-rw`, this.#address);
  }

  public sql(statements: string, database = "postgres"): Promise<string> {
    const psql = ["psql", "-qAt", "-v", "ON_ERROR_STOP=1", "-d", database];
    return this.#run(psql, statements).then((rows) => rows.trim());
  }

  public async initialize(): Promise<void> {
    await this.#run(["initdb", "-U", "postgres", "-E", "UTF8", "--auth-host=scram-sha-256"]);
    this.#configure({ archive_command: "false" });
    await this.restart();
  }

  /** Each failed download has the exit code 1, as that of the operator has. @throws Error with PostgreSQL's reason */
  public async recover(source: Place, target: JsonObject): Promise<void> {
    const [time, lsn, timeline] = ["Time", "LSN", "TLI"].map((key) =>
      textAt(target, `target${key}`),
    );
    const id = textAt(target, "backupID") || (await this.lastBackup(source, time));
    await this.#run([...barman("restore", source), id, "data"]);
    await this.#run(["sh", "-c", "chmod 700 data && touch data/recovery.signal"]);
    this.#configure({
      archive_command: "false",
      restore_command: `${asSetting(barman("walrestore", source))} %f %p || exit 1`,
      recovery_target_action: "promote",
      ...(time && { recovery_target_time: time.replace("T", " ").replace("Z", "+00") }),
      ...(lsn && { recovery_target_lsn: lsn }),
      ...(timeline && { recovery_target_timeline: timeline }),
    });
    try {
      await this.restart();
      while ((await this.sql("SELECT pg_is_in_recovery()")) === "t") await seconds(1);
      // The operator recovers in a Job, so the instance remembers nothing of it.
      await this.restart();
    } catch (cause) {
      const log = readFileSync(`${this.#home}/postgres.log`, "utf8");
      throw new Error(/FATAL: +(.*)/.exec(log)?.[1] ?? log, { cause });
    }
  }

  /** @param needsEmpty no WAL is archived unless the folder has none */
  public async archiveTo(place: Place | undefined, needsEmpty: boolean): Promise<void> {
    const upload = place ? `${asSetting(barman("walarchive", place))} --gzip %p` : "true";
    const check = place && needsEmpty ? barman("check_wal_archive", place) : ["true"];
    this.#configure({
      archive_command: await this.#run(check).then(
        () => upload,
        () => "false",
      ),
    });
    await this.sql("SELECT pg_reload_conf()");
  }

  /** @throws Error unless a new cluster may archive there */
  public async requireEmpty(place: Place): Promise<void> {
    await this.#run(barman("check_wal_archive", place));
  }

  /** Archives a text as a WAL segment. */
  public async upload(place: Place, segment: string, text: string): Promise<void> {
    writeFileSync(`${this.#home}/${segment}`, text);
    await this.#run([...barman("walarchive", place), "--gzip", segment]);
  }

  /** Closes the current WAL segment, and waits for its upload. */
  public async archiveSegment(): Promise<void> {
    const segment = await this.sql("SELECT pg_walfile_name(pg_switch_wal() - 1)");
    const query = `SELECT last_archived_wal >= '${segment}' FROM pg_stat_archiver`;
    await waitFor(
      async () => (await this.sql(query)) === "t",
      () => `${segment}: is not archived`,
    );
  }

  public async backUp(place: Place): Promise<void> {
    await this.#run([...barman("backup", place), "--gzip", "--immediate-checkpoint"]);
  }

  /** @param policy such as `30d` */
  public async expire(place: Place, policy: string): Promise<void> {
    const window = `RECOVERY WINDOW OF ${parseInt(policy, 10)} DAYS`;
    await this.#run([...barman("backup_delete", place), "--retention-policy", window]);
  }

  public async restart(): Promise<void> {
    await this.#run(["sh", "-c", "pg_ctl stop -t 900; pg_ctl start -t 900 -l postgres.log"]);
  }

  public async destroy(): Promise<void> {
    await this.#run(["pg_ctl", "stop", "-m", "immediate"]).catch(() => undefined);
    this.#end.abort();
    rmSync(`${this.#home}/data`, { recursive: true, force: true, maxRetries: 5 });
  }

  public async lastBackup(source: Place, until = ""): Promise<string> {
    const list = await this.#run([...barman("backup_list", source), "--format=json"]);
    const found = objectsAt(JSON.parse(list) as Json, "backups_list").findLast(
      (one) =>
        one["status"] === "DONE" && !(Date.parse(textAt(one, "end_time_iso")) > Date.parse(until)),
    );
    if (found === undefined) throw new Error("no target backup found");
    return textAt(found, "backup_id");
  }

  #configure(settings: Readonly<Record<string, string>>): void {
    const own = {
      listen_addresses: this.#address,
      unix_socket_directories: this.#home,
      wal_keep_size: this.keptWal,
    };
    const file = `${this.#home}/data/postgresql.auto.conf`;
    writeFileSync(file, "archive_mode = on\n");
    for (const [key, value] of Object.entries({ ...own, ...settings }))
      appendFileSync(file, `${key} = '${value}'\n`);
  }

  #run(command: readonly string[], input?: string): Promise<string> {
    const env = {
      ...clockVariables(),
      PATH: `${programs}:/usr/bin:/bin`,
      HOME: this.#home,
      PGDATA: `${this.#home}/data`,
      PGHOST: this.#home,
      PGUSER: "postgres",
      PYTHONPATH: instances,
      AWS_EC2_METADATA_DISABLED: "true",
      AWS_REQUEST_CHECKSUM_CALCULATION: "when_required",
    };
    const variables = Object.entries(env).map((one) => one.join("="));
    const args = [
      `--reuid=${user}`,
      `--regid=${user}`,
      "--clear-groups",
      "env",
      "-i",
      ...variables,
    ];
    return outputOf("setpriv", [...args, ...command], {
      cwd: this.#home,
      input,
      signal: this.#end.signal,
    });
  }
}
