import { marked } from "../../../platform/apps/checks/markedValues";
import { addressesIn, addressesInFiles, allAddressesOf } from "./addresses";
import { databaseVariable, variablesOfSecretFile } from "./databaseLogin";
import type { AppDraft } from "./draft";
import { hostOfService, withAddresses } from "./environment";
import { membersOf, servicesOfPod } from "./pods";
import { listenersOf, withPorts } from "./ports";
import { variableNameOf } from "./secrets";
import { grantsOf, type Service, namedTextsOf } from "./service";

/* The addresses and logins that a program has as its defaults or in a file. The import cannot change them. */

const asVariable = (what: string, value: string): string =>
  marked(
    `no variable names ${what}. Rename this one to the program's variable for it, and write ${value}`,
  );

function hiddenLogin(draft: AppDraft, program: Service, database: Service): Record<string, string> {
  const texts = namedTextsOf(program).map(
    ([name, value]) =>
      databaseVariable(program, name, database) ?? withAddresses(draft, name, value),
  );
  const inFiles = grantsOf(program, "secrets").flatMap(({ source }) =>
    variablesOfSecretFile(database, source),
  );
  return Object.fromEntries(
    Object.entries({ PGUSER: "user", PGPASSWORD: "password", PGDATABASE: "name" })
      .filter(([variable]) => ![...inFiles, ...texts].some((text) => text.includes(variable)))
      .map(([variable, noun]) => [
        `DATABASE_${noun.toUpperCase()}`,
        asVariable(`the ${noun} of the database`, `$(${variable})`),
      ]),
  );
}

/** Marked variables for one container. Another container does not have the variables of the main one. */
export function hiddenAddressesOf(draft: AppDraft, program: Service): Record<string, string> {
  const { pod } = draft;
  const programs = servicesOfPod(pod);
  const all = draft.pods.flatMap(membersOf);
  const namedBy = (callers: readonly Service[], find: typeof addressesIn): ReadonlySet<Service> =>
    new Set(callers.flatMap((caller) => find(caller, all)).map(({ service }) => service));
  const namedInFiles = namedBy([program], addressesInFiles);
  const namedInPod = namedBy(programs, allAddressesOf);
  const isNeeded = (service: Service): boolean => {
    // A worker waits for the main container of the same image, without a connection.
    const waiting = programs.filter(
      (client) =>
        client.dependsOn.has(service.name) &&
        (client === pod.main || client.image !== service.image),
    );
    if ([pod.main, ...pod.containers].includes(service)) return waiting.includes(program);
    const users = waiting.length > 0 ? waiting : [pod.main];
    return [pod.database, pod.cache, ...pod.callees].includes(service) && users.includes(program);
  };
  const marks = all.flatMap((service): [string, string][] => {
    const host = hostOfService(draft, service);
    const ports = listenersOf(service, draft.pods);
    const address =
      service === pod.database
        ? "$(PGHOST), with $(PGUSER), $(PGPASSWORD) and $(PGDATABASE), or $(DATABASE_URL) for a URL"
        : withPorts(
            host,
            ports.length > 0 ? ports : (draft.images.get(service.image)?.tcpPorts ?? []),
          );
    const variable = `${variableNameOf(service.name)}_ADDRESS`;
    if (namedInFiles.has(service)) {
      const key = service === pod.database ? ", and move the file to 'templates'" : "";
      const question = `a configuration file names ${service.name}. Write ${address} there${key}. Then remove this variable`;
      return [[variable, marked(question)]];
    }
    const isNamed = namedInPod.has(service);
    return isNeeded(service) && !isNamed ? [[variable, asVariable(service.name, address)]] : [];
  });
  const { database } = pod;
  return {
    ...Object.fromEntries(marks),
    ...(database &&
      namedBy([program], addressesIn).has(database) &&
      hiddenLogin(draft, program, database)),
  };
}
