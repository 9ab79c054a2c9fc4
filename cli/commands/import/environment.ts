import { marked } from "../../../platform/apps/checks/markedValues";
import { lanAddressIn, replaceAddresses } from "./addresses";
import { databaseVariable, secondDatabaseIn, withDatabaseLogin } from "./databaseLogin";
import type { AppDraft } from "./draft";
import { withOwnAddress } from "./ownAddress";
import { isPasswordFlag, isSample, isSecretVariable } from "./passwords";
import { membersOf } from "./pods";
import { isCache, isElasticsearch } from "./roles";
import { variableNameOf } from "./secrets";
import type { Service } from "./service";
import { requiredIn, unsetIn, withoutUnset } from "./variables";

/* The variables and arguments of a service, with the addresses and passwords of the cluster. */

/** The host at which the application reaches a service. */
export function hostOfService({ pod, pods }: AppDraft, service: Service): string {
  const ownerPod = pods.find(
    (candidate) => candidate !== pod && membersOf(candidate).includes(service),
  );
  return ownerPod === undefined ? "127.0.0.1" : `${ownerPod.name}.${ownerPod.name}`;
}

export function withAddresses(draft: AppDraft, variable: string, text: string): string {
  const { pod } = draft;
  const replaced = replaceAddresses(text, variable, draft.pods.flatMap(membersOf), (address) => {
    const { service, port } = address;
    const withPort = (host: string, number = String(port)): string =>
      port === undefined ? host : `${host}:${number}`;
    if (service === pod.database) return withPort("$(PGHOST)", "$(PGPORT)");
    if (service === pod.cache) return withPort("$(REDIS_HOST)", "$(REDIS_PORT)");
    return withPort(hostOfService(draft, service));
  });
  return withDatabaseLogin(replaced).replaceAll(/(?<=:\/\/)[^\s/]*@(?=\$\(REDIS_HOST\))/g, "");
}

/** The service without an entry that a text names. */
function omittedIn(
  { omitted }: AppDraft,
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
function translated(draft: AppDraft, service: Service, variable: string, text: string): string {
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
  if (/\b(host|gateway)\.docker\.internal\b/.test(result)) {
    return marked(`write the address of the old host in ${result}, and add it to 'egress'`);
  }
  const ofLan = lanAddressIn(variable, result);
  if (ofLan !== undefined && !result.startsWith("<decide")) {
    const fix = `If it calls ${ofLan}, set 'egress: [internet, ${ofLan}]'`;
    draft.note(service, variable || "command", `a pod does not reach your LAN. ${fix}`);
  }
  for (const name of unsetIn(result)) {
    draft.note(service, variable || "command", `${name} has no value. Set it in .env`);
  }
  return withoutUnset(result);
}

export const argumentsOf = (
  draft: AppDraft,
  service: Service,
  words: readonly string[],
): string[] =>
  words.map((word, index) =>
    isPasswordFlag(words[index - 1]) && !word.startsWith("-")
      ? `$(${draft.secrets.add(draft.pod, `${variableNameOf(service.name)}_PASSWORD`, word)})`
      : translated(draft, service, "", word),
  );

function valueOf(draft: AppDraft, service: Service, name: string, value: string): string {
  const { pod, secrets } = draft;
  const ofDatabase = pod.database && databaseVariable(service, name, pod.database);
  const second = secondDatabaseIn(pod, service, name);
  if (second !== undefined) {
    const shared = ofDatabase ? `$(${ofDatabase})` : translated(draft, service, name, value);
    return marked(
      `it named the second database ${second}, and an application has one. Write ${shared} if the tables can share it. Otherwise import each program with a PostgreSQL of its own`,
    );
  }
  if (ofDatabase !== undefined) return `$(${ofDatabase})`;
  const isOfOtherCache = pod.containers.some(
    (container) => isCache(container) && [...container.env.values()].includes(value),
  );
  if (
    pod.cache !== undefined &&
    !isOfOtherCache &&
    /(REDIS|VALKEY|CACHE).*(PASS(WORD)?|PWD|AUTH)$/i.test(name)
  ) {
    return "";
  }
  if (/^HOST(NAME)?$|LISTEN|BIND/i.test(name) && service.aliases.includes(value)) {
    return marked(`a pod cannot resolve ${value}. If the program listens there, write 0.0.0.0`);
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
export function environmentOf(draft: AppDraft, service: Service): Record<string, string> {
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
