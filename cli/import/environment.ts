import { marked } from "../../config/checks/markedValues";
import { addressesIn, addressesInFiles, replaceAddresses } from "./addresses";
import type { Draft } from "./draft";
import { withOwnAddress } from "./ownAddress";
import { isPasswordFlag, isSample, isSecretVariable } from "./passwords";
import { membersOf, type Pod, programsOf } from "./pods";
import { isCache, isElasticsearch } from "./roles";
import { variableNameOf } from "./secrets";
import { grantsOf, type Service } from "./service";
import { requiredIn, unsetIn, withoutUnset } from "./variables";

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

/** The service without an entry that a text names. */
function omittedIn(
  { omitted }: Draft,
  service: Service,
  variable: string,
  text: string,
): string | undefined {
  return [...omitted.keys()].find((name) => {
    const absent = { ...service, aliases: [name.toLowerCase()] };
    return replaceAddresses(text, variable, [absent], () => "") !== text;
  });
}

/** @param variable empty for an argument */
function translated(draft: Draft, service: Service, variable: string, text: string): string {
  // Compose does not expand `$(NAME)`, and Kubernetes does.
  const literal = text.replaceAll(/\$\((\w+)\)/g, (whole, name: string) =>
    service.env.has(name) ? `$${whole}` : whole,
  );
  const addressed = withAddresses(
    draft,
    variable,
    withOwnAddress(draft, service, variable, literal),
  );
  const secret = `${variableNameOf(variable || service.name)}_PASSWORD`;
  const result = draft.secrets.hide(draft.pod, secret, addressed);
  const [required] = requiredIn(result);
  if (required !== undefined) return marked(`Compose needs a value for ${required}: ${result}`);
  const absent = omittedIn(draft, service, variable, result);
  if (absent !== undefined)
    return marked(`${absent} has no entry. Write another address in ${result}`);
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
  const isOfOtherCache = pod.containers.some(
    (one) => isCache(one) && [...one.env.values()].includes(value),
  );
  if (
    pod.cache !== undefined &&
    !isOfOtherCache &&
    /(REDIS|VALKEY|CACHE).*(PASS(WORD)?|PWD|AUTH)$/i.test(name)
  ) {
    return "";
  }
  if (isSecretVariable(name, value)) {
    const wanted = service === pod.main ? name : `${variableNameOf(service.name)}_${name}`;
    const secret = secrets.add(pod, wanted, value, name);
    const source = secrets.of(pod).get(secret) ?? {};
    if ("config" in source && secrets.values.has(String(source.config)) && isSample(value)) {
      draft.note(
        service,
        name,
        "its old value is short or a sample. Replace it unless old data needs it",
      );
    }
    return `$(${secret})`;
  }
  return translated(draft, service, name, value);
}

/** A list of optional settings has more empty variables than this. A few may be meant. */
const maximumEmpty = 10;

/** Without the variables that the application has by itself, such as its secrets. */
export function environmentOf(draft: Draft, service: Service): Record<string, string> {
  const ofImage = draft.images.get(service.image)?.variables ?? [];
  const isEmpty = ([name, value]: readonly [string, string]): boolean =>
    withoutUnset(value) === "" && requiredIn(value).length === 0 && !ofImage.includes(name);
  const empty = [...service.env].filter(isEmpty).length;
  if (empty > maximumEmpty)
    draft.note(service, "environment", `${empty} empty variables are left out`);
  const kept = [...service.env].filter((entry) => empty <= maximumEmpty || !isEmpty(entry));
  const entries = kept.flatMap(([written, value]) => {
    const isSetting = isElasticsearch(service) && written.includes(".");
    const name = isSetting
      ? `ES_SETTING_${written.replaceAll("_", "__").replaceAll(".", "_").toUpperCase()}`
      : written;
    if (!/^[A-Za-z_]\w*$/.test(name)) {
      const question = `a name can have only letters, digits and '_'. Write the name under which the program also reads ${name}, with its value`;
      return [[variableNameOf(name), marked(question)] as const];
    }
    const text = valueOf(draft, service, name, value);
    return text === `$(${name})` && service === draft.pod.main ? [] : [[name, text] as const];
  });
  return Object.fromEntries(entries);
}

const asVariable = (what: string, value: string): string =>
  marked(
    `no variable names ${what}. Rename this one to the program's variable for it, and write ${value}`,
  );

/** Marked variables for the parts of the database's login that a program has as its defaults. */
function hiddenLogin(draft: Draft, database: Service): Record<string, string> {
  const programs = programsOf(draft.pod);
  const texts = programs.flatMap(({ env, command, entrypoint }) =>
    [...env, ...[...entrypoint, ...command].map((word) => ["", word] as const)].map(
      ([name, value]) =>
        databaseVariable(name, value, database) ?? withAddresses(draft, name, value),
    ),
  );
  const files = programs.flatMap((one) => grantsOf(one, "secrets")).map(({ source }) => source);
  const hasFile = (key: string): boolean =>
    grantsOf(database, "secrets").some(
      ({ source, target }) =>
        files.includes(source) && database.env.get(`POSTGRES_${key}_FILE`) === target,
    );
  const parts = [
    ["USER", "PGUSER", "user"],
    ["PASSWORD", "PGPASSWORD", "password"],
    ["DB", "PGDATABASE", "name"],
  ] as const;
  return Object.fromEntries(
    parts
      .filter(([key, variable]) => !hasFile(key) && !texts.some((text) => text.includes(variable)))
      .map(([, variable, noun]) => [
        `DATABASE_${noun.toUpperCase()}`,
        asVariable(`the ${noun} of the database`, `$(${variable})`),
      ]),
  );
}

/** Marked variables for the services that the pod reaches by a default or by a file, which stay as they are. */
export function hiddenAddressesOf(draft: Draft): Record<string, string> {
  const { pod } = draft;
  const programs = programsOf(pod);
  const all = draft.pods.flatMap(membersOf);
  const named = programs.flatMap((one) => addressesIn(one, all).map(({ service }) => service));
  const inFiles = programs.flatMap((one) =>
    addressesInFiles(one, all).map(({ service }) => service),
  );
  const isNeeded = (service: Service): boolean =>
    [pod.database, pod.cache, ...pod.callees].includes(service) ||
    // A worker waits for the main container of the same image, without a connection.
    ([pod.main, ...pod.containers].includes(service) &&
      programs.some((one) => one.dependsOn.has(service.name) && one.image !== service.image));
  const marks = all.flatMap((service): [string, string][] => {
    const other = podOf(draft, service);
    const address =
      service === pod.database
        ? "$(PGHOST), with $(PGUSER), $(PGPASSWORD) and $(PGDATABASE)"
        : other === pod || other === undefined
          ? "127.0.0.1"
          : `${other.name}.${other.name}`;
    const variable = `${variableNameOf(service.name)}_ADDRESS`;
    if (inFiles.includes(service)) {
      const key = service === pod.database ? ", and move the file to 'templates'" : "";
      return [
        [
          variable,
          marked(
            `a configuration file names ${service.name}. Write ${address} there${key}. Then remove this variable`,
          ),
        ],
      ];
    }
    return isNeeded(service) && !named.includes(service)
      ? [[variable, asVariable(service.name, address)]]
      : [];
  });
  const { database } = pod;
  return {
    ...Object.fromEntries(marks),
    ...(database && named.includes(database) && hiddenLogin(draft, database)),
  };
}
