import { withoutProgram } from "./roles";
import type { Service } from "./service";
import { withoutUnset } from "./variables";

/* The variables that tell a program at which address browsers reach it. */

const ownName =
  /^(NEXT_PUBLIC_)?((APP|APPLICATION|BASE|EXTERNAL|FRONTEND|NEXTAUTH|PUBLIC|ROOT|SERVER|SITE|WEB|DEFAULT)_*)*(URL|DOMAIN(_?NAME)?|ORIGIN|FQDN|ADDRESS|HOST_?NAME|(?<=SERVER_?)NAME)$/;

/** A URL, or a host with an optional port. */
export function parseAddress(text: string) {
  const [, scheme, host, port, rest = ""] =
    /^(https?:\/\/)?(localhost|[a-z\d-]+(?:\.[a-z\d-]+)+)(?::(\d+))?(\/\S*)?$/i.exec(
      withoutUnset(text),
    ) ?? [];
  if (host === undefined || host === "0.0.0.0") return undefined;
  return { scheme, host: host.toLowerCase(), port, rest };
}

export const isOwnVariable = (variable: string, service: Service): boolean =>
  ownName.test(withoutProgram(variable, service)) &&
  !/^(SERVER_?)?ADDRESS$/.test(withoutProgram(variable, service));

/** The hosts that the variables of a service call its own. */
export const ownHostsOf = (service: Service): readonly string[] =>
  [...service.env].flatMap(([variable, value]) =>
    isOwnVariable(variable, service) ? (parseAddress(value)?.host ?? []) : [],
  );
