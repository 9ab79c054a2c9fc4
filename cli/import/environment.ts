import { addressesIn, replaceAddresses } from "./addresses";
import type { Draft } from "./draft";
import { membersOf, type Pod } from "./pods";
import { isPasswordFlag, isSecretVariable, variableNameOf } from "./secrets";
import type { Service } from "./service";
import { unsetIn, withoutUnset } from "./variables";

/* The variables and arguments of a service, with the addresses and passwords of the cluster. */

const databaseWord = /(^|_)(DB|DATABASE|DATASOURCE|POSTGRES(QL|DB)?|PG|PG?SQL|SQL)/i;

/** The variable of `database` for one such as `DB_USER`. */
function databaseVariable(name: string, value: string, database: Service): string | undefined {
  if (!databaseWord.test(name)) return undefined;
  const ownName = database.env.get("POSTGRES_DB") ?? database.env.get("POSTGRES_USER");
  if (/USER(_?NAME)?$/i.test(name)) return "PGUSER";
  if (/(PASS(WORD|WD)?|PWD|_PW)$/i.test(name)) return "PGPASSWORD";
  if (/PORT$/i.test(name)) return value === "5432" ? "PGPORT" : undefined;
  const isName =
    /((DB|DATABASE|POSTGRES(QL)?)_*NAME|(DB|PG|POSTGRES(QL)?|SQL)_*(DB|DATABASE))$/i.test(name) ||
    (value === ownName && !/^postgres(ql)?$/.test(value) && /(NAME|DB|DATABASE)$/i.test(name));
  return isName ? "PGDATABASE" : undefined;
}

/** Completes a URL or a DSN whose host is that of `database`. */
function withDatabaseLogin(text: string): string {
  if (!text.includes("$(PGHOST)")) return text;
  return text
    .replaceAll(/(?<=:\/\/)[^\s/]*(?=@\$\(PGHOST\))/g, () => "$(PGUSER):$(PGPASSWORD)")
    .replaceAll(/(?<=[/@]\$\(PGHOST\)(:\$\(PGPORT\))?\/)[^\s?;"']+/g, () => "$(PGDATABASE)")
    .replaceAll(/(?<=\buser(name| id)?=)[^\s&;]+/gi, () => "$(PGUSER)")
    .replaceAll(/(?<=\bpassword=)[^\s&;]+/gi, () => "$(PGPASSWORD)")
    .replaceAll(/(?<=\b(dbname|database)=)[^\s&;]+/gi, () => "$(PGDATABASE)");
}

const podOf = ({ pods }: Draft, service: Service): Pod | undefined =>
  pods.find((pod) => membersOf(pod).includes(service));

function withAddresses(draft: Draft, variable: string, text: string): string {
  const { pod } = draft;
  const replaced = replaceAddresses(text, variable, draft.pods.flatMap(membersOf), (address) => {
    const { service, port } = address;
    const withPort = (host: string, number = String(port)): string =>
      port === undefined ? host : `${host}:${number}`;
    if (service === pod.database) return withPort("$(PGHOST)", "$(PGPORT)");
    if (service === pod.cache) return withPort("$(REDIS_HOST)", "$(REDIS_PORT)");
    const other = podOf(draft, service);
    if (other === undefined || other === pod) return withPort("127.0.0.1");
    return withPort(`${other.name}.${other.name}`);
  });
  return withDatabaseLogin(replaced).replaceAll(/(?<=:\/\/)[^\s/]*@(?=\$\(REDIS_HOST\))/g, "");
}

/** Replaces the address at which a browser reached the service. */
function withOwnUrl({ pod }: Draft, variable: string, text: string): string {
  if (pod.hostnames.length === 0 || /INTERNAL|LISTEN|BIND|ASPNETCORE/i.test(variable)) return text;
  const ports = pod.main.ports.filter(({ port }) => port === pod.port);
  const own = ["80", String(pod.port), ...ports.map(({ published }) => String(published))];
  const isOwnUrl = /(BASE|PUBLIC|SITE|APP|EXTERNAL|ROOT|FRONTEND|NEXTAUTH|^)_?URL$|ORIGIN$/i;
  return text.replace(/^https?:\/\/([^\s/:,]+)(?::(\d+))?(?=\/|$)/, (whole, host, port = "80") => {
    const isLocal = /^(localhost|127\.0\.0\.1)$/.test(String(host));
    const isOwn = isLocal
      ? own.includes(String(port))
      : isOwnUrl.test(variable) && /(^|\.)example\.(com|org|net)$/.test(String(host));
    return isOwn || pod.hostnames.includes(String(host)) ? "$(HYBRID_URL)" : whole;
  });
}

/** @param variable empty for an argument */
function translated(draft: Draft, service: Service, variable: string, text: string): string {
  // Compose does not expand `$(NAME)`, and Kubernetes does.
  const literal = text.replaceAll(/\$\((\w+)\)/g, (whole, name: string) =>
    service.env.has(name) ? `$${whole}` : whole,
  );
  const addressed = withAddresses(draft, variable, withOwnUrl(draft, variable, literal));
  const secret = `${variableNameOf(variable || service.name)}_PASSWORD`;
  const result = draft.secrets.hide(draft.pod, secret, addressed);
  for (const name of unsetIn(result)) {
    draft.note(service, variable || "command", `${name} has no value. Set it in .env`);
  }
  return withoutUnset(result);
}

export const argumentsOf = (draft: Draft, service: Service, words: readonly string[]): string[] =>
  words.map((word, index) =>
    isPasswordFlag(words[index - 1]) && !word.startsWith("-")
      ? `$(${draft.secrets.add(draft.pod, `${variableNameOf(service.name)}_PASSWORD`, word)})`
      : translated(draft, service, "", word),
  );

function valueOf(draft: Draft, service: Service, name: string, value: string): string {
  const { pod, secrets } = draft;
  const ofDatabase = pod.database && databaseVariable(name, value, pod.database);
  if (ofDatabase !== undefined) return `$(${ofDatabase})`;
  if (pod.cache !== undefined && /(REDIS|VALKEY|CACHE).*(PASS(WORD)?|PWD|AUTH)$/i.test(name)) {
    return "";
  }
  if (isSecretVariable(name, value)) {
    const wanted = service === pod.main ? name : `${variableNameOf(service.name)}_${name}`;
    return `$(${secrets.add(pod, wanted, value)})`;
  }
  return translated(draft, service, name, value);
}

/** Without the variables that the application has by itself, such as its secrets. */
export function environmentOf(draft: Draft, service: Service): Record<string, string> {
  const entries = [...service.env].flatMap(([name, value]) => {
    if (!/^[A-Za-z_]\w*$/.test(name)) {
      draft.note(service, name, "a variable's name can have only letters, digits and '_'");
      return [];
    }
    const text = valueOf(draft, service, name, value);
    return text === `$(${name})` && service === draft.pod.main ? [] : [[name, text] as const];
  });
  return Object.fromEntries(entries);
}

/** Reports a database or a cache that the pod reaches by a default or by a file, which stay as they are. */
export function noteHiddenAddresses(draft: Draft, programs: readonly Service[]): void {
  const { database, cache, callees } = draft.pod;
  const all = draft.pods.flatMap(membersOf);
  const named = programs.flatMap((one) => addressesIn(one, all).map(({ service }) => service));
  for (const service of all) {
    const other = callees.includes(service) ? podOf(draft, service)?.name : undefined;
    const address =
      (service === database && "$(PGHOST)") ||
      (service === cache && "127.0.0.1") ||
      (other !== undefined && `${other}.${other}`);
    if (address === false || named.includes(service)) continue;
    draft.note(service, "", `no variable names it. Configure its new address, ${address}`);
  }
  if (database === undefined || !named.includes(database)) return;
  const texts = programs.flatMap(({ env }) =>
    [...env].map(
      ([name, value]) =>
        databaseVariable(name, value, database) ?? withAddresses(draft, name, value),
    ),
  );
  for (const [variable, noun] of Object.entries({ PGUSER: "user", PGDATABASE: "database" })) {
    if (texts.some((text) => text.includes(variable))) continue;
    draft.note(database, "", `no variable names the ${noun}. Configure it as $(${variable})`);
  }
}
