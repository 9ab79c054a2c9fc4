import { randomBytes } from "node:crypto";
import { createReadStream, existsSync, statSync } from "node:fs";
import path from "node:path";
import { Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { FixableError } from "../../../../base/fixableError";
import { messageOf } from "../../../../base/messageOf";
import { formatValue } from "../../../../config/problems/problem";
import { inPrimary } from "../../../../platform/features/postgres/backups";
import { Session } from "../../../../platform/features/postgres/session";
import { UsageError } from "../../../base/command/exitCodes";
import { printable } from "../../../base/terminal/printable";
import type { Invocation } from "../../../stack/command";
import type { StackContext } from "../../../stack/context";
import { otherHolders } from "../backup/restoreApp";
import { findDatabase } from "../database";
import type { DeployedApp } from "../deployedApp";
import { asTransaction } from "./dump";
import {
  BrokenStreamError,
  type Chunks,
  confirmation,
  confirmedOutput,
  counted,
  kubectlProgram,
  type PipeContext,
  type PipedProgram,
  pipeThrough,
} from "./streams";
import { notSaved, type UndoOptions, withStack } from "./undo";

/** Tables, views and sequences, but for those of PostgreSQL and of extensions. */
const ownRelations = `SELECT c.relname FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE c.relkind IN ('r', 'p', 'v', 'm', 'S') AND n.nspname !~ '^(pg_|information_schema$)'
AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')
ORDER BY 1 LIMIT 3`;

/** psql logs in with the password in the first line, so that the dump cannot become the superuser. */
const asRole =
  'IFS= read -r PGPASSWORD; export PGPASSWORD; exec psql -X -qAt -v ON_ERROR_STOP=1 -h 127.0.0.1 -U "$1" -d "$1"';

/** @throws UsageError */
export function dumpOf({ terminal }: StackContext, source: string): () => Chunks {
  if (source === "-") return () => terminal.input();
  if (existsSync(source) && !statSync(source).isDirectory()) {
    const file = path.resolve(source);
    return () => createReadStream(file);
  }
  throw new UsageError(
    `<source>: expected a file of pg_dump, got ${formatValue(source)}`,
    "name the output of 'pg_dump --format=custom <database>', or - for standard input",
  );
}

/** @returns the first bytes, and all chunks */
async function peek(chunks: Chunks): Promise<readonly [string, Chunks]> {
  const iterator = chunks[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  while (head.length < 5) {
    const next = await iterator.next();
    if (next.done === true) break;
    head = Buffer.concat([head, next.value]);
  }
  async function* all(): Chunks {
    yield head;
    yield* { [Symbol.asyncIterator]: () => iterator };
  }
  return [head.toString("latin1", 0, 5), all()];
}

async function* unzipped(chunks: Chunks): Chunks {
  try {
    for await (const chunk of Readable.from(chunks).compose(createGunzip())) yield chunk as Buffer;
  } catch (error) {
    throw new FixableError(
      `<source>: cannot be decompressed: ${messageOf(error)}; nothing was loaded`,
      "write the dump again",
      { cause: error },
    );
  }
}

/** The SQL of a dump in any form. @param restorer converts the custom format */
export async function sqlOf(
  context: PipeContext,
  dump: Chunks,
  restorer: PipedProgram,
): Promise<Chunks> {
  const [head, chunks] = await peek(dump);
  if (head.startsWith("\x1f\x8b")) return sqlOf(context, unzipped(chunks), restorer);
  return head === "PGDMP" ? pipeThrough(context, restorer, chunks) : chunks;
}

/** Makes the present moment restorable. @returns the command that returns to it; undefined without backups */
async function saveDatabase(
  context: Invocation<UndoOptions>,
  app: string,
  cluster: string,
): Promise<string | undefined> {
  const { progress } = context;
  const { holders, failures } = await otherHolders(context);
  const flush = holders.find(({ kind }) => kind === "database")?.flush;
  if (flush === undefined) {
    for (const cause of failures)
      progress.say(`warning: the database is not saved first: ${cause}`);
    return undefined;
  }
  await progress.phase("saving the database", () => flush(progress.say)).catch(notSaved(context));
  const now = await new Session(context).now(cluster);
  return withStack(
    `hybrid app restore ${app} --at ${now} --replace --only database`,
    context.options,
  );
}

/** Loads a dump into the empty database of an application, as its role. */
export async function loadDump(
  context: Invocation<UndoOptions>,
  app: DeployedApp,
  dump: () => Chunks,
): Promise<void> {
  const { progress, options } = context;
  const { name, cluster, password } = await findDatabase(app);
  const session = new Session(context);
  const existing = await session.sql(cluster, [ownRelations], name);
  const undo = options.skipBackup ? undefined : await saveDatabase(context, app.name, cluster);
  if (existing.length > 0) {
    if (undo) progress.say(`The present tables are saved. To return to them: ${undo}`);
    const empty = inPrimary(cluster, "psql", "-d", name, "-c", `'DROP OWNED BY ${name}'`).join(" ");
    throw new FixableError(
      `${app.name}: expected an empty database, got tables such as ${printable(existing.join(", "))}`,
      `if their data can be lost, deploy the application with 'stopped: true', and delete them with: kubectl ${empty}`,
    );
  }
  const inCluster = (fix: (reason: string) => string, ...command: readonly string[]) =>
    kubectlProgram(
      context,
      inPrimary(cluster, ...command),
      (reason) => new Error(`${app.name}: nothing was loaded: ${reason}\nFix: ${fix(reason)}`),
    );
  const restorer = await inCluster(
    () =>
      "write the dump again, without the option -t of 'docker exec'. From a newer PostgreSQL, use --format=plain",
    "pg_restore",
    "--no-owner",
    "--no-privileges",
    "--file=-",
  );
  const loader = await inCluster(
    (reason) =>
      reason.includes("extension")
        ? "list the extension in 'database.extensions' of the application, and run 'hybrid up'"
        : "remove that statement from the old database or from the dump, and repeat the command",
    "sh",
    "-c",
    asRole,
    "sh",
    name,
  );
  // Since August 2025, psql can refuse the commands of a dump that would run programs beside the server.
  const canRestrict = await session
    .kubectl(inPrimary(cluster, "psql", "-X", "-c", "\\restrict a"))
    .then(
      () => true,
      () => false,
    );
  async function* script(): Chunks {
    yield Buffer.from(
      `${password}\n${canRestrict ? `\\restrict ${randomBytes(16).toString("hex")}\n` : ""}`,
    );
    yield* asTransaction(await sqlOf(context, counted(dump(), progress), restorer));
    yield Buffer.from(`SET client_min_messages = error;\nANALYZE;\nSELECT '${confirmation}';\n`);
  }
  if (undo) progress.say(`To undo the copy: ${undo}`);
  await progress
    .phase("loading", () => confirmedOutput(context, loader, script()))
    .catch((error: unknown) => {
      if (!(error instanceof BrokenStreamError)) throw error;
      throw new FixableError(
        `${app.name}: the connection ended before the end of the dump (${error.message}), so the database has all of it or nothing`,
        "repeat the command, which refuses a database with tables",
      );
    });
  progress.say(`${app.name}: loaded the dump into ${name}`);
}
