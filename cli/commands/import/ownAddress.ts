import { marked } from "../../../platform/apps/checks/markedValues";
import type { AppDraft } from "./draft";
import { parseAddress, isOwnVariable } from "./ownHosts";
import type { Pod } from "./pods";
import { withoutProgram } from "./roles";
import type { Service } from "./service";

/* The address at which a browser reached a service on the old host, in the variables of that service. */

type Address = NonNullable<ReturnType<typeof parseAddress>>;

/** A variable of a service. Its name is empty for a word of the command. */
interface Setting {
  readonly service: Service;
  readonly variable: string;
  readonly text: string;
}

/** With an unknown prefix, such a variable can also name another system. */
const possibleName = /((APP|BASE|EXTERNAL|FRONTEND|PUBLIC|ROOT|SITE)_?UR[LI]|DOMAIN|ORIGIN|FQDN)$/i;
const listName =
  /(ALLOWED_?HOSTS|TRUSTED_(DOMAINS|HOSTS)|(ALLOWED|CORS|TRUSTED)_?ORIGINS|APPLICATION_HOSTS)$/i;
const proxiesName = /(TRUST(ED)?|KNOWN)_?PROX|PROXY_?TRUSTED|FORWARDED_ALLOW_IPS|REAL_?IP_FROM/i;
/** No browser uses the address in such a variable. */
const internalName = /INTERNAL|LISTEN|BIND|ASPNETCORE/i;
const otherSystem =
  /INTERNAL|LISTEN|BIND|ASPNETCORE|SMTP|MAIL|LDAP|OAUTH|OIDC|OPENID|SAML|SSO|S3|AWS|CDN|OLLAMA|OPENAI|(^|_)(API|DB|DATABASE)_/i;

/** A `<variable>=<value>` that makes a program write its links with `http://`, or with a port. */
const plainLinks =
  /((USE_?SSL|HTTPS)=(false|0|no)|(PROTOCOL|SCHEME)=http|ADD_?PORT=true|(PUBLIC|EXTERNAL)_?PORT=(?!443$)\d+)$/i;
/** It does not match `0.0.0.0`, which trusts every proxy. */
const specificIpv4 = /\b[1-9]\d*(\.\d+){3}/;
const plainList = /^[\w.:/, -]+$/;
const listWithSpaces = /^[^,]*\S \S[^,]*$/;
const quotedUrl = /^(['"])(?<url>https?:[^'"]+)\1$/;

const isLocal = (host: string): boolean => /^(localhost|127\.0\.0\.1)$/.test(host);
const isSample = (host: string): boolean => /(^|\.)example(\.(com|org|net))?$/.test(host);
const hasHostname = (pod: Pod): boolean => pod.hostnames.length > 0;

function mayBeOwnName(variable: string, service: Service): boolean {
  if (isOwnVariable(variable, service)) return true;
  return possibleName.test(variable) && !otherSystem.test(variable);
}

/** `<PREFIX>_HOST` usually names a server. With the prefix of the program itself, it may be its own name. */
function mayBeOwnHost(variable: string, service: Service): boolean {
  const [, prefix] = /^([A-Z\d]+_)HOST_?(NAME)?$/.exec(variable) ?? [];
  if (prefix === undefined || otherSystem.test(variable)) return false;
  const isPrefixOfImage = withoutProgram(variable, service) !== variable;
  const withPrefix = [...service.env.keys()].filter((name) => name.startsWith(prefix));
  const isPrefixOfMost = withPrefix.length > Math.max(2, service.env.size / 2);
  return isPrefixOfImage || isPrefixOfMost;
}

/** Whether the HTTP port of an application had this number on the old host. */
const wasPublishedAt = (pod: Pod, hostPort: string | undefined): boolean =>
  pod.main.ports.some(({ port, onHost }) => port === pod.port && String(onHost) === hostPort);

/** The application that a browser reached at this port of the old host. */
const podAt = ({ pod, pods }: AppDraft, hostPort = "80"): Pod | undefined =>
  [pod, ...pods].find((candidate) => wasPublishedAt(candidate, hostPort));

/** The new URLs of another application, for an item such as `http://localhost:3000`. */
function newUrlsOf(draft: AppDraft, item: string): readonly string[] {
  const address = parseAddress(item);
  if (address?.scheme === undefined || !isLocal(address.host)) return [];
  const target = podAt(draft, address.port);
  if (target === undefined || target === draft.pod) return [];
  return target.hostnames.map((name) => `https://${name}`);
}

/** A list of allowed hosts or origins, with the new names of the application and of those that it had. */
function withNewNames(draft: AppDraft, { variable, text }: Setting): string {
  const ownName = /ORIGINS$/i.test(variable) ? "$(HYBRID_URL)" : "$(HYBRID_HOSTNAME)";
  const otherUrls = new Set(text.split(/[, ]+/).flatMap((item) => newUrlsOf(draft, item)));
  const added = hasHostname(draft.pod) ? [ownName, ...otherUrls] : [...otherUrls];
  const separator = listWithSpaces.test(text) ? " " : ",";
  return [text, ...added].join(separator);
}

/** Whether it has the scheme or the port of a URL whose host is in another variable. */
function completesDomain({ service, variable, text }: Setting): boolean {
  if (otherSystem.test(variable) || !plainLinks.test(`${variable}=${text}`)) return false;
  return [...service.env].some(([name, value]) => {
    const address = parseAddress(value);
    const isBareHost = address !== undefined && address.scheme === undefined;
    return isBareHost && mayBeOwnName(name, service);
  });
}

/** What the owner must write for a setting that depends on the Gateway; undefined for any other. */
function gatewayQuestion(setting: Setting): string | undefined {
  if (completesDomain(setting))
    return "Write the value with which the program's links begin with https:// and have no port. It must still listen for HTTP";
  if (proxiesName.test(setting.variable) && specificIpv4.test(setting.text))
    return "Write $(HYBRID_PROXY_CIDR) for the Gateway, and 127.0.0.1 for a proxy in the same pod";
  return undefined;
}

/** The same address, with the new name of the application itself. */
function ownReference({ scheme, rest }: Address): string {
  const variable = scheme === undefined ? "$(HYBRID_HOSTNAME)" : "$(HYBRID_URL)";
  return variable + rest;
}

/** The same address, with the new name of another application. */
function addressOfOther(target: Pod, { text }: Setting, { scheme, rest }: Address): string {
  const [name] = target.hostnames;
  if (name === undefined || target.hostnameQuestion !== undefined)
    return marked(
      `it was ${text}. Write the URL at which browsers reach the application ${target.name}`,
    );
  return scheme === undefined ? `${name}${rest}` : `https://${name}${rest}`;
}

/** In a container, the ports of the host are not on localhost. So a browser uses this address. */
function forLocalhost(draft: AppDraft, setting: Setting, address: Address): string {
  const { pod } = draft;
  const { service, variable, text } = setting;
  const { scheme, port = "80" } = address;
  const nameFits = mayBeOwnName(variable, service);
  if (scheme === undefined && !nameFits) return text;

  const target = podAt(draft, port);
  if (target !== undefined && target !== pod) return addressOfOther(target, setting, address);
  if (!hasHostname(pod)) return text;
  const hasOwnPort = target === pod || ["80", String(pod.port)].includes(port);
  return nameFits || hasOwnPort ? ownReference(address) : text;
}

/** For any host but localhost. It replaces a name that is certain, and asks about one that is possible. */
function forNamedHost(draft: AppDraft, setting: Setting, address: Address): string {
  const { pod, pods } = draft;
  const { service, variable, text } = setting;
  const { scheme, host, port } = address;
  if (!hasHostname(pod)) return text;
  const nameFits = mayBeOwnName(variable, service);
  const variableFits = nameFits || mayBeOwnHost(variable, service);
  if (scheme === undefined && !variableFits) return text;

  const reference = ownReference(address);
  if (pod.hostnames.includes(host)) return reference;
  if (nameFits && isSample(host)) return reference;
  if (isOwnVariable(variable, service) || pod.formerHostnames.includes(host)) {
    const note = `it was ${host}. If clients know that name, write it as 'hostname'`;
    draft.note(service, variable || "command", note);
    return reference;
  }

  const isOfOtherApp = pods.some(({ hostnames }) => hostnames.includes(host));
  if (isOfOtherApp) return text;
  const portFits = wasPublishedAt(pod, port) && !otherSystem.test(variable);
  if (!variableFits && !portFits) return text;
  return marked(
    `write ${reference} if ${text} is the address of this application, or else that address. If clients know ${host}, make it the 'hostname'`,
  );
}

/** Replaces the address at which a browser reached a service, or marks one that may be such an address. */
export function withOwnAddress(
  draft: AppDraft,
  service: Service,
  variable: string,
  text: string,
): string {
  if (internalName.test(variable)) return text;
  const setting = { service, variable, text };
  const question = hasHostname(draft.pod) ? gatewayQuestion(setting) : undefined;
  if (question !== undefined) return marked(`it was ${text}. ${question}`);
  if (listName.test(variable) && plainList.test(text)) return withNewNames(draft, setting);

  // Compose keeps the quotes of `- URL='…'`, and some programs remove them.
  const url = quotedUrl.exec(text)?.groups?.["url"];
  if (url !== undefined) {
    const replaced = withOwnAddress(draft, service, variable, url);
    return replaced === url ? text : replaced;
  }

  const address = parseAddress(text);
  if (address === undefined) return text;
  const isNameOfService = draft.pods.some(({ main }) => main.aliases.includes(address.host));
  if (isNameOfService) return text;
  return isLocal(address.host)
    ? forLocalhost(draft, setting, address)
    : forNamedHost(draft, setting, address);
}
