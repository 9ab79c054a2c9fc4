import { gunzipSync } from "node:zlib";
import { once } from "../../../cli/base/once";
import { type Folder, RcloneError } from "../../../cli/stack/bucket/bucket";
import { FixableError } from "../../../base/fixableError";
import { encryptedSuffix } from "../../backups/model/archive";
import { isClearData } from "../../../migrations/backups/clearArchive";
import { parseLsn, recordsOf, segmentBytes, systemOf, type WalRecord } from "./wal";

export interface Segment {
  readonly path: string;
  readonly timeline: number;
  /** Its first LSN. */
  readonly start: number;
}

/** A complete base backup. It needs the WAL from `start` to `end`. */
export interface Base {
  readonly id: string;
  readonly system: string;
  readonly timeline: number;
  readonly start: number;
  readonly end: number;
  /** Of its end. */
  readonly time: number;
}

/** The WAL that leads to the end of one timeline. Each recovery and each failover begins a new one. */
export interface Timeline {
  readonly id: number;
  /** Undefined for the first one of the archive. */
  readonly parent: number | undefined;
  /** Where it leaves its parent. */
  readonly start: number;
  /** Itself or an ancestor. */
  readonly at: (lsn: number) => number;
  /** In their order, with those of the ancestors. Some can be missing. */
  readonly segments: readonly Segment[];
}

export const withoutSuffix = (path: string): string =>
  path.endsWith(encryptedSuffix) ? path.slice(0, -encryptedSuffix.length) : path;

/** The errors of rclone's `crypt`. Older versions report a wrong key as they report a cut connection. */
const undecryptable =
  /failed to authenticate|bad magic|too short to be encrypted|truncated block|unexpected EOF/;

function segmentOf(path: string): readonly Segment[] {
  const [, ...parts] = /^wals\/\w+\/([\dA-F]{8})([\dA-F]{8})([\dA-F]{8})\.gz$/.exec(path) ?? [];
  const [timeline, high = 0, low = 0] = parts.map((part) => parseInt(part, 16));
  return timeline ? [{ path, timeline, start: high * 2 ** 32 + low * segmentBytes }] : [];
}

/** The history file of a timeline: where it leaves its parent and why, and the timeline of each LSN. */
export function parseHistory(history: string, id: number) {
  const ends = [...history.matchAll(/^(\d+)\t(\S+)\t?(.*)/gm)].map(
    ([, parent, lsn = "", reason = ""]) => ({
      parent: Number(parent),
      lsn: parseLsn(lsn),
      reason,
    }),
  );
  const at = (lsn: number): number =>
    ends[ends.findLastIndex((end) => end.lsn <= lsn) + 1]?.parent ?? id;
  return { last: ends.at(-1), at };
}

/** Barman's folder of one cluster. A file that is listed and cannot be read is an error, never a gap. */
export class Archive {
  /** Newest first, as are the timelines. */
  public readonly baseIds: readonly string[];
  public readonly timelineIds: readonly number[];
  readonly #segments: readonly Segment[];

  /** Without the suffix of encrypted files. */
  private readonly paths: readonly string[];

  private constructor(
    private readonly bucket: Pick<Folder, "call">,
    private readonly decrypted: Pick<Folder, "call">,
    public readonly name: string,
    private readonly stored: ReadonlySet<string>,
  ) {
    const paths = [...new Set([...stored].map(withoutSuffix))];
    this.paths = paths;
    this.baseIds = paths
      .flatMap((path) => /^base\/(\w+)\/data\.tar/.exec(path)?.[1] ?? [])
      .filter((id) => paths.includes(`base/${id}/backup.info`))
      .toSorted()
      .toReversed();
    this.#segments = paths.flatMap(segmentOf).toSorted((a, b) => a.start - b.start);
    this.timelineIds = [...new Set(this.#segments.map((segment) => segment.timeline))].sort(
      (a, b) => b - a,
    );
  }

  /** @param decrypted the same folder, with the key of the archive */
  public static async open(
    bucket: Pick<Folder, "call" | "files">,
    decrypted: Pick<Folder, "call">,
    name: string,
  ): Promise<Archive> {
    const paths = (await bucket.files("/*/**", name)).map(({ path }) => path);
    return new Archive(bucket, decrypted, name, new Set(paths));
  }

  public isEncrypted(path: string): boolean {
    return this.stored.has(path + encryptedSuffix);
  }

  public get hasClearData(): boolean {
    return [...this.stored].some(isClearData);
  }

  /** Undefined for one that has failed or still runs. */
  public readonly base = once(async (id: string): Promise<Base | undefined> => {
    const text = (await this.#read(`base/${id}/backup.info`)).toString();
    const field = (key: string): string => new RegExp(`^${key}=(.*)$`, "m").exec(text)?.[1] ?? "";
    if (["STARTED", "FAILED"].includes(field("status"))) return undefined;
    const [start, end] = [parseLsn(field("begin_xlog")), parseLsn(field("end_xlog"))];
    const [timeline, time] = [Number(field("timeline")), Date.parse(field("end_time"))];
    if (Number.isNaN(start + end + time)) throw this.#damaged(`base/${id}/backup.info`);
    return { id, system: field("systemid"), timeline, start, end, time };
  });

  public readonly timeline = once(async (id: number): Promise<Timeline> => {
    const path = `wals/${id.toString(16).toUpperCase().padStart(8, "0")}.history.gz`;
    const history = this.paths.includes(path) ? (await this.#read(path)).toString() : "";
    const { last, at } = parseHistory(history, id);
    // The segment in which a timeline begins is a copy of its parent's up to there.
    const segments = this.#segments.filter(
      ({ timeline, start }) => timeline === at(start + segmentBytes - 1),
    );
    return { id, parent: last?.parent, start: last?.lsn ?? 0, at, segments };
  });

  public async systemOf(segment: Segment): Promise<string> {
    return systemOf(await this.#wal(segment));
  }

  /** The complete records that begin in one of some segments. */
  public async records(segments: readonly Segment[], index: number): Promise<readonly WalRecord[]> {
    const end = (segments[index]?.start ?? 0) + segmentBytes;
    const both = segments.slice(index, index + 2).filter(({ start }) => start <= end);
    const wal = await Promise.all(both.map((segment) => this.#wal(segment)));
    return [...recordsOf(wal)].filter(({ lsn }) => lsn < end);
  }

  async #wal({ path }: Segment): Promise<Buffer> {
    const wal = await this.#read(path);
    if (wal.length !== segmentBytes) throw this.#damaged(path);
    return wal;
  }

  readonly #download = once(async (path: string) => {
    const file = `${this.name}/${path}`;
    if (!this.isEncrypted(path)) return this.bucket.call("cat", file);
    return this.decrypted.call("cat", file).catch((error: unknown) => {
      if (!(error instanceof RcloneError && undecryptable.test(error.output))) throw error;
      throw new FixableError(
        `${file}${encryptedSuffix}: cannot be decrypted, got ${error.reason}`,
        `repeat the command, with the state and hybrid:keyNumbers of the cluster that wrote it. If the error persists, move the file out of ${this.name} in the bucket`,
      );
    });
  });

  async #read(path: string): Promise<Buffer> {
    const { bytes } = await this.#download(path);
    // rclone takes a file that S3 refuses for an empty folder.
    if (bytes.length === 0) {
      throw new FixableError(
        `${this.name}/${path}: the bucket lists this file, but has not served it`,
        "check the bucket, and repeat the command",
      );
    }
    try {
      const limits = { chunkSize: segmentBytes + 1, maxOutputLength: segmentBytes };
      return path.endsWith(".gz") ? gunzipSync(bytes, limits) : bytes;
    } catch {
      throw this.#damaged(path);
    }
  }

  #damaged(path: string): Error {
    const others = path.includes(".history") ? " and all WAL that begins with its number" : "";
    return new FixableError(
      `${this.name}/${path}${this.isEncrypted(path) ? encryptedSuffix : ""}: is damaged`,
      `move the file${others} out of ${this.name} in the bucket, and repeat the command`,
    );
  }
}
