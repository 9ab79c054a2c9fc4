import { type Service, namedTextsOf } from "./service";

/* The places where the texts of one service name another service. */

const hostVariable = /(HOST(NAME)?S?|SERVERS?|ADDR(ESS)?|UR[LI]|ENDPOINT|UPSTREAM|BACKEND_IP)$/i;

export interface ServiceAddress {
  readonly service: Service;
  readonly port: number | undefined;
  /** Without `://`. */
  readonly scheme: string | undefined;
}

/** In a URL, as `host=name` or `host: name`, with a port, or as the whole text. */
const addressPattern =
  /(?<![\w./@:$-])(?:(\S*@tcp\()|([a-z][\w+.:-]{0,30}):\/\/([^\s/@]*@)?|((?:host|server)=|host: ))?([\w.-]+)(?::(\d+))?(?![\w.@-]|:\S)/gi;

/**
 * Replaces the host and the port of each address of a service in a text.
 *
 * @param variable the name of the variable with this text. It tells `DB_HOST=postgres` from `DB_TYPE=postgres`
 */
export function replaceAddresses(
  text: string,
  variable: string,
  services: readonly Service[],
  replace: (address: ServiceAddress) => string,
): string {
  return text.replaceAll(addressPattern, (whole, ...groups: (string | undefined)[]) => {
    const [driver, scheme, , key, host = "", port] = groups;
    const name = host.toLowerCase().replace(/\.$/, "");
    const service = services.find(({ aliases }) => aliases.includes(name));
    const isWhole = whole === text && hostVariable.test(variable);
    if (service === undefined || !(isWhole || (scheme ?? key ?? driver ?? port))) return whole;
    const start = whole.slice(0, -[host, port].filter(Boolean).join(":").length);
    return start + replace({ service, scheme, port: port === undefined ? port : Number(port) });
  });
}

/** A private address in a URL, or as the value of a variable for a host. */
export function lanAddressIn(variable: string, text: string): string | undefined {
  const [, start, address] =
    /(^|:\/\/|@)((?:10\.\d+|192\.168|172\.(?:1[6-9]|2\d|3[01]))\.\d+\.\d+)(?![\d.])/.exec(text) ??
    [];
  return start !== "" || hostVariable.test(variable) ? address : undefined;
}

/** `DB_PORT` for `DB_HOST`. */
const portVariableOf = (variable: string): string => variable.replace(hostVariable, "PORT");

/** The addresses of other services in one text of a caller. */
function addressesInText(
  caller: Service,
  services: readonly Service[],
  variable: string,
  text: string,
): readonly ServiceAddress[] {
  const found: ServiceAddress[] = [];
  const others = services.filter((service) => service !== caller);
  replaceAddresses(text, variable, others, (address) => {
    found.push(address);
    return "";
  });
  return found;
}

/** The other services that the configuration files of a service name. The import does not change these files. */
export const addressesInFiles = (
  caller: Service,
  services: readonly Service[],
): readonly ServiceAddress[] =>
  caller.configurations
    .flatMap((text) => text.split("\n"))
    .filter((line) => line.length < 1_000 && !/^\s*(#|\/\/|;)/.test(line))
    .flatMap((line) => {
      const [, key = "", value = line] =
        /^\W*([\w.-]+)["']?[\s:=>]+["']?([\w.-]+)["',;\s]*$/.exec(line) ?? [];
      return addressesInText(caller, services, key, value);
    });

/** The other services that a service names in its variables and arguments. */
export const addressesIn = (
  caller: Service,
  services: readonly Service[],
): readonly ServiceAddress[] =>
  namedTextsOf(caller).flatMap(([variable, text]) => {
    const separate = Number(caller.env.get(portVariableOf(variable))) || undefined;
    return addressesInText(caller, services, variable, text).map((address) => {
      const ofScheme = address.scheme === "http" ? 80 : undefined;
      return { ...address, port: address.port ?? separate ?? ofScheme };
    });
  });

export const allAddressesOf = (caller: Service, services: readonly Service[]) => [
  ...addressesIn(caller, services),
  ...addressesInFiles(caller, services),
];
