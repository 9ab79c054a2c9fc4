import { spawn } from "node:child_process";
import { once } from "node:events";
import { outputOf } from "../../base/processes";

/* A SQLite database under a writer, for the tests and drills of its backup. */

/**
 * Moves money between accounts, and counts the transfers, until it is killed. Each transaction changes pages all over
 * the file, and checkpoints follow each other, so a copy of the live files is torn.
 */
const writer = `
import random, sqlite3, sys, time
file, mode, pragmas, count, pause = sys.argv[1:]
db = sqlite3.connect(file, isolation_level=None, timeout=60)
db.executescript(f"""
  {pragmas} PRAGMA journal_mode = {mode}; PRAGMA wal_autocheckpoint = 20; PRAGMA synchronous = OFF;
  CREATE TABLE accounts (id INTEGER PRIMARY KEY, money, padding);
  CREATE TABLE transfers (id INTEGER PRIMARY KEY);
  WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {count})
  INSERT INTO accounts SELECT i, 0, zeroblob(4000) FROM n;
  PRAGMA wal_checkpoint(TRUNCATE);""")
for number in range(sys.maxsize):
    db.execute("BEGIN")
    for money in (1, -1, 2, -2, 4, -4):
        db.execute("UPDATE accounts SET money = money + ? WHERE id = ?", (money, random.randint(1, int(count))))
    db.execute("INSERT INTO transfers DEFAULT VALUES")
    db.execute("COMMIT")
    if number == 0:
        print("ready", flush=True)
    time.sleep(float(pause))
`;

const reader = `
import sqlite3, sys
db = sqlite3.connect(sys.argv[1], timeout=60)
queries = "PRAGMA integrity_check(1)", "SELECT sum(money) FROM accounts", "SELECT count(*) FROM transfers"
db.execute("BEGIN")
print(*(db.execute(query).fetchone()[0] for query in queries), sep="|")
`;

export interface WriterOptions {
  readonly pragmas?: string;
  /** Each takes a page of 4 KiB. */
  readonly accounts?: number;
  readonly pauseSeconds?: number;
}

/** Returns after the first transfer. @returns a function that kills the writer, and fails if it had ended */
export async function startTransfers(
  file: string,
  journalMode: string,
  { pragmas = "", accounts = 10_000, pauseSeconds = 0.002 }: WriterOptions = {},
): Promise<() => Promise<void>> {
  const args = ["-c", writer, file, journalMode, pragmas, String(accounts), String(pauseSeconds)];
  const child = spawn("python3", args, { stdio: ["ignore", "pipe", "inherit"] });
  const exit = once(child, "exit");
  await Promise.race([once(child.stdout, "data"), exit]);
  return async () => {
    child.kill("SIGKILL");
    await exit;
    if (child.signalCode === null) throw new Error(`the writer of ${file} has failed`);
  };
}

/** `state` is `["ok", "0"]` for a consistent database: its integrity, and the sum of all accounts. */
export async function readAccounts(file: string) {
  const [integrity, money, transfers] = (await outputOf("python3", ["-c", reader, file])).split(
    "|",
  );
  return { state: [integrity, money], transfers: Number(transfers) };
}
