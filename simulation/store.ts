import { chmodSync, mkdirSync } from "node:fs";
import path from "node:path";
import { DatabaseSync } from "node:sqlite";
import { messageOf } from "../base/messageOf";

/** How long a process waits for the write lock. */
const busyTimeoutMilliseconds = 30_000;

/** Increase it when the format of stored objects changes. */
const storeVersion = 2;

/** SQLITE_BUSY */
const busyCode = 5;

/** Whether another process held the write lock for too long. */
export const isBusy = (error: unknown): boolean =>
  error instanceof Error && "errcode" in error && error.errcode === busyCode;

const pauseMilliseconds = 5;

function pause(): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMilliseconds);
}

const fileName = "world.sqlite";

/** The file that each commit to a store writes to. */
export const writeAheadLog = (directory: string): string => path.join(directory, `${fileName}-wal`);

/** Objects of one kind by id, stored as JSON. */
export interface Collection<T> {
  get(id: string): T | undefined;
  put(id: string, object: T): void;
  /** Succeeds for an object that does not exist. */
  remove(id: string): void;
  /** All objects with their ids, the oldest first. */
  entries(): readonly (readonly [id: string, object: T])[];
}

/**
 * The objects of a simulated world in one SQLite file. All processes of the lab use it. Transactions keep
 * it consistent if a process is killed.
 */
export class Store {
  readonly #database: DatabaseSync;
  /** By kind. Each has its prepared statements. */
  readonly #collections = new Map<string, Collection<unknown>>();
  #isInTransaction = false;

  /** @param directory created if it does not exist, with access for the user only */
  public constructor(public readonly directory: string) {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    const file = path.join(directory, fileName);
    this.#database = new DatabaseSync(file, { timeout: busyTimeoutMilliseconds });
    chmodSync(file, 0o600);
    try {
      this.#prepare();
    } catch (error) {
      this.#database.close();
      const fix = "run 'hybrid lab down', which deletes the file and its lab";
      throw new Error(`${file}: cannot be opened: ${messageOf(error)}. Fix: ${fix}`, {
        cause: error,
      });
    }
  }

  #prepare(): void {
    this.#enableWriteAheadLog();
    this.#checkVersion();
    this.#database.exec(`
      PRAGMA synchronous = NORMAL;
      CREATE TABLE IF NOT EXISTS objects (
        number INTEGER PRIMARY KEY, kind TEXT NOT NULL, id TEXT NOT NULL, json TEXT NOT NULL,
        UNIQUE (kind, id)
      );
      CREATE TABLE IF NOT EXISTS series (name TEXT PRIMARY KEY, last INTEGER NOT NULL);
    `);
  }

  /** Rejects a file with another format. */
  #checkVersion(): void {
    const version = this.#database.prepare("PRAGMA user_version").get()?.["user_version"];
    if (version === storeVersion) return;
    if (version !== 0) throw new Error(`version ${String(version)}, expected ${storeVersion}`);
    this.#database.exec(`PRAGMA user_version = ${storeVersion}`);
  }

  /**
   * Enables the write-ahead log, so that readers do not wait for writers. SQLite's own timeout does not
   * apply to this statement.
   */
  #enableWriteAheadLog(): void {
    const deadline = performance.now() + busyTimeoutMilliseconds;
    for (;;) {
      try {
        this.#database.exec("PRAGMA journal_mode = WAL");
        return;
      } catch (error) {
        if (!isBusy(error) || performance.now() > deadline) throw error;
        pause();
      }
    }
  }

  /** Sets how long a transaction waits for the write lock. The wait blocks the event loop. */
  public limitLockWait(milliseconds: number): void {
    this.#database.exec(`PRAGMA busy_timeout = ${milliseconds}`);
  }

  /** Rolls all changes back if `work` throws. A nested transaction is part of the outer one. */
  public transaction<T>(work: () => T): T {
    if (this.#isInTransaction) return work();
    this.#database.exec("BEGIN IMMEDIATE");
    this.#isInTransaction = true;
    try {
      const result = work();
      this.#database.exec("COMMIT");
      return result;
    } catch (error) {
      this.#database.exec("ROLLBACK");
      throw error;
    } finally {
      this.#isInTransaction = false;
    }
  }

  public collection<T>(kind: string): Collection<T> {
    const collection = this.#collections.get(kind) ?? this.#createCollection(kind);
    this.#collections.set(kind, collection);
    // Each kind has one type, which the caller states.
    return collection as Collection<T>;
  }

  #createCollection(kind: string): Collection<unknown> {
    const read = this.#database.prepare("SELECT json FROM objects WHERE kind = ? AND id = ?");
    const list = this.#database.prepare(
      "SELECT id, json FROM objects WHERE kind = ? ORDER BY number",
    );
    const write = this.#database.prepare(
      `INSERT INTO objects (kind, id, json) VALUES (?, ?, ?)
       ON CONFLICT (kind, id) DO UPDATE SET json = excluded.json`,
    );
    const drop = this.#database.prepare("DELETE FROM objects WHERE kind = ? AND id = ?");
    const parsed = (json: unknown): unknown => JSON.parse(String(json));
    return {
      get: (id) => {
        const row = read.get(kind, id);
        return row === undefined ? undefined : parsed(row["json"]);
      },
      put: (id, object) => {
        write.run(kind, id, JSON.stringify(object));
      },
      remove: (id) => {
        drop.run(kind, id);
      },
      entries: () => list.all(kind).map(({ id, json }) => [String(id), parsed(json)] as const),
    };
  }

  /** The next number of a series, from 1. Unique across processes. */
  public next(series: string): number {
    const row = this.#database
      .prepare(
        `INSERT INTO series (name, last) VALUES (?, 1)
         ON CONFLICT (name) DO UPDATE SET last = last + 1 RETURNING last`,
      )
      .get(series);
    return Number(row?.["last"]);
  }

  /** Changes with every write of any process. */
  public get version(): string {
    const others = this.#database.prepare("PRAGMA data_version").get();
    const own = this.#database.prepare("SELECT total_changes() AS changes").get();
    return `${String(others?.["data_version"])}/${String(own?.["changes"])}`;
  }

  public close(): void {
    this.#database.close();
  }
}
