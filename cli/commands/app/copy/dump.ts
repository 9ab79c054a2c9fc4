import { UsageError } from "../../../base/command/exitCodes";
import type { Chunks } from "./streams";

/* Adapts the SQL of pg_dump to an empty database with one role. It is read as Latin-1, so that each byte stays. */

const dumpCommand = "pg_dump --format=custom <database>";

/** Statements that name other roles, or objects that an empty database lacks or has already, or that end the transaction. */
const skipped =
  /^(ALTER .* OWNER TO |GRANT |REVOKE |ALTER DEFAULT PRIVILEGES |SET SESSION AUTHORIZATION |COMMENT ON EXTENSION |CREATE SCHEMA public;|DROP |ALTER .* DROP (CONSTRAINT|DEFAULT)|SELECT .*lo_unlink|BEGIN;|COMMIT;|\\(un)?restrict )/;
const ofServer = /^(\\connect |CREATE (DATABASE|ROLE) |-- PostgreSQL database cluster dump)/;

/** @param open the quote that is open before the line; empty for none @returns the one after it */
function quoteAfter(line: string, open: string): string {
  let quote = open;
  const tokens = /--|['"]|\$(?:[A-Za-z_]\w*)?\$/g;
  for (let at = 0; ;) {
    if (quote !== "") {
      const end = line.indexOf(quote, at);
      if (end < 0) return quote;
      at = end + quote.length;
    }
    tokens.lastIndex = at;
    const [token] = tokens.exec(line) ?? [];
    if (token === undefined || token === "--") return "";
    [quote, at] = [token, tokens.lastIndex];
  }
}

/** Whole lines, those of one chunk together. */
async function* linesOf(chunks: Chunks): AsyncIterable<readonly string[]> {
  let rest = "";
  for await (const chunk of chunks) {
    const lines = chunk.toString("latin1").split("\n");
    lines[0] = rest + (lines[0] ?? "");
    rest = lines.pop() ?? "";
    yield lines;
  }
  yield [rest];
}

/**
 * The statements of a dump as one transaction. Only a complete dump gets its COMMIT, so a lost connection loads nothing.
 *
 * @throws UsageError
 */
export async function* asTransaction(dump: Chunks): Chunks {
  const refusal = (got: string, fix: string): UsageError =>
    new UsageError(
      `<source>: expected a complete dump of one PostgreSQL database, got ${got}; nothing was loaded`,
      fix,
    );
  let [quote, isData, isSkipping, hasHeader, isComplete] = ["", false, false, false, false];
  let hasTables = false;
  const isKept = (line: string): boolean => {
    if (isData) {
      isData = !/^\\\.\r?$/.test(line);
      return true;
    }
    if (quote === "") {
      if (ofServer.test(line)) throw refusal("one of pg_dumpall, or with --create", dumpCommand);
      hasHeader ||= line.startsWith("-- PostgreSQL database dump");
      if (!hasHeader && !/^(\xef\xbb\xbf)?(--|\r?$)/.test(line)) {
        throw /^(\xff\xfe|\xfe\xff)/.test(line)
          ? refusal(
              "a text in UTF-16",
              "write it with the option --file of pg_dump, and not with > of PowerShell",
            )
          : refusal(
              "another file",
              `${dumpCommand}. For MariaDB or MongoDB, copy the directory of the stopped server into its volume`,
            );
      }
      if (!hasHeader) return false;
      isComplete ||= line.startsWith("-- PostgreSQL database dump complete");
      hasTables ||= /^(CREATE (\w+ )?TABLE|COPY|INSERT INTO) /.test(line);
      isSkipping = skipped.test(line);
      isData = /^COPY .* FROM stdin;\r?$/.test(line);
    }
    quote = quoteAfter(line, quote);
    return !isSkipping;
  };
  yield Buffer.from("BEGIN;\n");
  for await (const lines of linesOf(dump)) {
    yield Buffer.from(
      lines.flatMap((line) => (isKept(line) ? `${line}\n` : [])).join(""),
      "latin1",
    );
  }
  // oxlint-disable-next-line typescript/no-unnecessary-condition -- `isKept` sets it.
  if (!isComplete)
    throw refusal(
      "one without its end",
      "write the dump again, and check the exit code of pg_dump",
    );
  // oxlint-disable-next-line typescript/no-unnecessary-condition -- `isKept` sets it.
  if (!hasTables) throw refusal("one without tables", "give pg_dump the name of the old database");
  yield Buffer.from("COMMIT;\n");
}
