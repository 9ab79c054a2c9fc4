import { type Pod, servicesOfPod } from "./pods";
import { grantsOf, type Service } from "./service";
import { withoutUnset } from "./variables";

/* The user, the password and the name of PostgreSQL in the texts of its clients. */

const databaseWord = /(^|_)(DB|DATABASE|DATASOURCE|POSTGRES(QL|DB)?|PG|PG?SQL|SQL)/i;

const userVariable = /USER(_?NAME)?$/i;
const passwordVariable = /(PASS(WORD|WD)?|PWD|_PW)$/i;
const nameVariable =
  /((DB|DATABASE|POSTGRES(QL)?)_*NAME|(DB|PG|POSTGRES(QL)?|SQL)_*(DB|DATABASE))$/i;
/** Such a variable names the database only if its value fits. */
const possibleNameVariable = /(NAME|DB|DATABASE)$/i;

/** Whether the host beside a variable, such as `DB_HOST` for `DB_USER`, is outside of the compose file. */
function isOfOtherServer(client: Service, variable: string, database: Service): boolean {
  const hostVariable = variable.replace(/(USER_?NAME|[A-Z]+)$/, "HOST");
  const host = client.env.get(hostVariable) ?? "";
  const hasDomain = /^[\w-]+\./.test(host);
  return hasDomain && !database.aliases.includes(host);
}

function namesDatabase(variable: string, value: string, database: Service): boolean {
  if (nameVariable.test(variable)) return true;
  // The image names the database after the user by default.
  const databaseName = database.env.get("POSTGRES_DB") ?? database.env.get("POSTGRES_USER");
  const mayNameDriver = /^postgres(ql)?$/.test(value);
  return possibleNameVariable.test(variable) && value === databaseName && !mayNameDriver;
}

/** The variable of `database` for one such as `DB_USER`. */
export function databaseVariable(
  client: Service,
  variable: string,
  database: Service,
): string | undefined {
  if (!databaseWord.test(variable) || isOfOtherServer(client, variable, database)) return undefined;
  if (userVariable.test(variable)) return "PGUSER";
  if (passwordVariable.test(variable)) return "PGPASSWORD";
  const value = client.env.get(variable) ?? "";
  if (/PORT$/i.test(variable)) return value === "5432" ? "PGPORT" : undefined;
  return namesDatabase(variable, value, database) ? "PGDATABASE" : undefined;
}

/** Lines of YAML with one indentation. */
const yamlBlock = /^( +)\w+:.*(?:\n\1\w+:.*)*/gm;

/* Each of these matches only the value. */
const inYaml = {
  user: /(?<=^ +user(name)?: ).+/m,
  password: /(?<=^ +pass(word|wd)?: ).+/m,
  database: /(?<=^ +(db_?name|database|name): ).+/m,
};
const inUrl = {
  login: /(?<=:\/\/)[^\s/]*(?=@\$\(PGHOST\))/g,
  database: /(?<=[/@]\$\(PGHOST\)(:\$\(PGPORT\))?\/)[^\s?;"']+/g,
};
const inDsn = {
  user: /(?<=\buser(name| id)?=)[^\s&;]+/gi,
  password: /(?<=\bpassword=)[^\s&;]+/gi,
  database: /(?<=\b(dbname|database)=)[^\s&;]+/gi,
};

function withLoginInBlock(block: string): string {
  if (!block.includes("$(PGHOST)")) return block;
  return block
    .replace(inYaml.user, () => "$(PGUSER)")
    .replace(inYaml.password, () => "$(PGPASSWORD)")
    .replace(inYaml.database, () => "$(PGDATABASE)");
}

/** Completes a URL, a DSN or a block of YAML whose host is that of `database`. */
export function withDatabaseLogin(text: string): string {
  if (!text.includes("$(PGHOST)")) return text;
  return text
    .replaceAll(yamlBlock, withLoginInBlock)
    .replaceAll(inUrl.login, () => "$(PGUSER):$(PGPASSWORD)")
    .replaceAll(inUrl.database, () => "$(PGDATABASE)")
    .replaceAll(inDsn.user, () => "$(PGUSER)")
    .replaceAll(inDsn.password, () => "$(PGPASSWORD)")
    .replaceAll(inDsn.database, () => "$(PGDATABASE)");
}

const hostAndPathOfUrl = /:\/\/(?:\S*@)?([\w.-]+)(?::\d*)?\/([\w-]+)/;

/** The name of the database in a variable of its own, or in a URL. */
function databaseNameIn(client: Service, variable: string, database: Service): string {
  const value = withoutUnset(client.env.get(variable) ?? "");
  if (databaseVariable(client, variable, database) === "PGDATABASE") return value;
  const [, host = "", name = ""] = hostAndPathOfUrl.exec(value) ?? [];
  return database.aliases.includes(host) ? name : "";
}

/** @returns the name in a variable, if an earlier variable of the pod has another one */
export function secondDatabaseIn(pod: Pod, client: Service, variable: string): string | undefined {
  const { database } = pod;
  if (database === undefined) return undefined;
  // Tools connect to `postgres` only because it always exists.
  const isOwn = (name: string): boolean => name !== "" && name !== "postgres";
  const first = servicesOfPod(pod)
    .flatMap((service) =>
      [...service.env.keys()].map((key) => databaseNameIn(service, key, database)),
    )
    .find(isOwn);
  const name = databaseNameIn(client, variable, database);
  return isOwn(name) && name !== first ? name : undefined;
}

/** The variables of the image that name a file, each with the variable of `database` that has its content. */
const fileVariables = {
  POSTGRES_PASSWORD_FILE: "PGPASSWORD",
  POSTGRES_USER_FILE: "PGUSER",
  POSTGRES_DB_FILE: "PGDATABASE",
};

/** The variables of `database` that take the place of an entry of the file's `secrets`. */
export function variablesOfSecretFile(database: Service, source: string): readonly string[] {
  const grants = grantsOf(database, "secrets").filter((grant) => grant.source === source);
  const namesSecret = (fileVariable: string): boolean =>
    grants.some(({ target }) => target === database.env.get(fileVariable));
  return Object.entries(fileVariables)
    .filter(([fileVariable]) => namesSecret(fileVariable))
    .map(([, variable]) => variable);
}
