import { type Pod, servicesOfPod } from "./pods";
import { grantsOf, type Service } from "./service";
import { withoutUnset } from "./variables";

/* The user, the password and the name of PostgreSQL in the texts of its clients. */

const databaseWord = /(^|_)(DB|DATABASE|DATASOURCE|POSTGRES(QL|DB)?|PG|PG?SQL|SQL)/i;

/** The variable of `database` for one such as `DB_USER`. */
export function databaseVariable(
  { env }: Service,
  name: string,
  database: Service,
): string | undefined {
  const value = env.get(name) ?? "";
  const host = env.get(name.replace(/(USER_?NAME|[A-Z]+)$/, "HOST")) ?? "";
  const isOfOtherServer = /^[\w-]+\./.test(host) && !database.aliases.includes(host);
  if (!databaseWord.test(name) || isOfOtherServer) return undefined;
  const ownName = database.env.get("POSTGRES_DB") ?? database.env.get("POSTGRES_USER");
  if (/USER(_?NAME)?$/i.test(name)) return "PGUSER";
  if (/(PASS(WORD|WD)?|PWD|_PW)$/i.test(name)) return "PGPASSWORD";
  if (/PORT$/i.test(name)) return value === "5432" ? "PGPORT" : undefined;
  const isName =
    /((DB|DATABASE|POSTGRES(QL)?)_*NAME|(DB|PG|POSTGRES(QL)?|SQL)_*(DB|DATABASE))$/i.test(name) ||
    (value === ownName && !/^postgres(ql)?$/.test(value) && /(NAME|DB|DATABASE)$/i.test(name));
  return isName ? "PGDATABASE" : undefined;
}

/** Lines of YAML with one indentation. */
const yamlBlock = /^( +)\w+:.*(?:\n\1\w+:.*)*/gm;

const withLoginInBlock = (block: string): string =>
  block.includes("$(PGHOST)")
    ? block
        .replace(/(?<=^ +user(name)?: ).+/m, () => "$(PGUSER)")
        .replace(/(?<=^ +pass(word|wd)?: ).+/m, () => "$(PGPASSWORD)")
        .replace(/(?<=^ +(db_?name|database|name): ).+/m, () => "$(PGDATABASE)")
    : block;

/** Completes a URL, a DSN or a block of YAML whose host is that of `database`. */
export function withDatabaseLogin(text: string): string {
  if (!text.includes("$(PGHOST)")) return text;
  return text
    .replaceAll(yamlBlock, withLoginInBlock)
    .replaceAll(/(?<=:\/\/)[^\s/]*(?=@\$\(PGHOST\))/g, () => "$(PGUSER):$(PGPASSWORD)")
    .replaceAll(/(?<=[/@]\$\(PGHOST\)(:\$\(PGPORT\))?\/)[^\s?;"']+/g, () => "$(PGDATABASE)")
    .replaceAll(/(?<=\buser(name| id)?=)[^\s&;]+/gi, () => "$(PGUSER)")
    .replaceAll(/(?<=\bpassword=)[^\s&;]+/gi, () => "$(PGPASSWORD)")
    .replaceAll(/(?<=\b(dbname|database)=)[^\s&;]+/gi, () => "$(PGDATABASE)");
}

/** The name of the database in a variable of its own, or in a URL. */
function databaseNameIn(client: Service, variable: string, database: Service): string {
  const value = withoutUnset(client.env.get(variable) ?? "");
  if (databaseVariable(client, variable, database) === "PGDATABASE") return value;
  const [, host = "", name = ""] = /:\/\/(?:\S*@)?([\w.-]+)(?::\d*)?\/([\w-]+)/.exec(value) ?? [];
  return database.aliases.includes(host) ? name : "";
}

/** @returns the name in a variable, if an earlier variable of the pod has another one */
export function secondDatabaseIn(pod: Pod, client: Service, variable: string): string | undefined {
  const { database } = pod;
  if (database === undefined) return undefined;
  // Tools connect to `postgres` only because it always exists.
  const isOwn = (name: string): boolean => name !== "" && name !== "postgres";
  const first = servicesOfPod(pod)
    .flatMap((one) => [...one.env.keys()].map((name) => databaseNameIn(one, name, database)))
    .find(isOwn);
  const name = databaseNameIn(client, variable, database);
  return isOwn(name) && name !== first ? name : undefined;
}

/** The variables of `database` that take the place of an entry of the file's `secrets`. */
export function variablesOfSecretFile(database: Service, source: string): readonly string[] {
  const grants = grantsOf(database, "secrets").filter((one) => one.source === source);
  return Object.entries({ PASSWORD: "PGPASSWORD", USER: "PGUSER", DB: "PGDATABASE" })
    .filter(([key]) =>
      grants.some(({ target }) => target === database.env.get(`POSTGRES_${key}_FILE`)),
    )
    .map(([, variable]) => variable);
}
