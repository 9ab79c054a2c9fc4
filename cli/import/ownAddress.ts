import { marked } from "../../config/checks/markedValues";
import type { Draft } from "./draft";
import { addressOf, isOwnVariable } from "./ownHosts";
import type { Service } from "./service";

/** With an unknown prefix, such a variable can also name another system. */
const possibleName = /((APP|BASE|EXTERNAL|FRONTEND|PUBLIC|ROOT|SITE)_?UR[LI]|DOMAIN|ORIGIN|FQDN)$/i;
const listName = /(ALLOWED_?HOSTS|TRUSTED_(DOMAINS|HOSTS|ORIGINS)|APPLICATION_HOSTS)$/i;
const otherSystem =
  /INTERNAL|LISTEN|BIND|ASPNETCORE|SMTP|MAIL|LDAP|OAUTH|OIDC|OPENID|SAML|SSO|S3|AWS|CDN|OLLAMA|OPENAI|(^|_)(API|DB|DATABASE)_/i;

const mayBeOwnName = (variable: string, service: Service): boolean =>
  isOwnVariable(variable, service) || (possibleName.test(variable) && !otherSystem.test(variable));

const isLocal = (host: string): boolean => /^(localhost|127\.0\.0\.1)$/.test(host);
const isSample = (host: string): boolean => /(^|\.)example(\.(com|org|net))?$/.test(host);

/** Whether it has the scheme or the port of a URL whose host is in another variable. */
const completesDomain = (service: Service, variable: string, text: string): boolean =>
  !otherSystem.test(variable) &&
  /((USE_?SSL|HTTPS)=(false|0|no)|(PROTOCOL|SCHEME)=http|ADD_?PORT=true|(PUBLIC|EXTERNAL)_?PORT=(?!443$)\d+)$/i.test(
    `${variable}=${text}`,
  ) &&
  [...service.env].some(([name, value]) => {
    const address = addressOf(value);
    return address !== undefined && address.scheme === undefined && mayBeOwnName(name, service);
  });

/** Replaces the address at which a browser reached a service, or marks one that may be such an address. */
export function withOwnAddress(
  draft: Draft,
  service: Service,
  variable: string,
  text: string,
): string {
  const { pod, pods } = draft;
  if (/INTERNAL|LISTEN|BIND|ASPNETCORE/i.test(variable)) return text;
  const hasName = pod.hostnames.length > 0;
  if (hasName && completesDomain(service, variable, text)) {
    return marked(
      `it was ${text}. Write the value with which the program's links begin with https:// and have no port. It must still listen for HTTP`,
    );
  }
  if (hasName && listName.test(variable) && /^[\w.:/, -]+$/.test(text)) {
    const separator = /^[^,]*\S \S[^,]*$/.test(text) ? " " : ",";
    return `${text}${separator}${/ORIGINS$/i.test(variable) ? "$(HYBRID_URL)" : "$(HYBRID_HOSTNAME)"}`;
  }
  const address = addressOf(text);
  if (address === undefined) return text;
  const { scheme, host, port = "80", rest } = address;
  if (pods.some(({ main }) => main.aliases.includes(host))) return text;
  const reference = `${scheme === undefined ? "$(HYBRID_HOSTNAME)" : "$(HYBRID_URL)"}${rest}`;
  const isNamed = isOwnVariable(variable, service);
  const mayBeOwn = mayBeOwnName(variable, service);
  if (scheme === undefined && !mayBeOwn) return text;

  if (isLocal(host)) {
    // In a container, the ports of the host are not on localhost. So a browser uses this address.
    const target = [pod, ...pods].find(({ main, port: http }) =>
      main.ports.some((one) => one.port === http && String(one.onHost) === port),
    );
    if (target !== undefined && target !== pod) {
      const [name] = target.hostnames;
      return name === undefined || target.hostnameQuestion !== undefined
        ? marked(
            `it was ${text}. Write the URL at which browsers reach the application ${target.name}`,
          )
        : `${scheme === undefined ? "" : "https://"}${name}${rest}`;
    }
    const isOwn = target === pod || mayBeOwn || ["80", String(pod.port)].includes(port);
    return hasName && isOwn ? reference : text;
  }
  if (!hasName) return text;
  if (pod.hostnames.includes(host) || (mayBeOwn && isSample(host))) return reference;
  if (isNamed || pod.formerHostnames.includes(host)) {
    draft.note(
      service,
      variable || "command",
      `it was ${host}. If clients know that name, write it as 'hostname'`,
    );
    return reference;
  }
  const isOfOther = pods.some(({ hostnames }) => hostnames.includes(host));
  const hasOwnPort = pod.main.ports.some(
    (one) => one.port === pod.port && String(one.onHost) === address.port,
  );
  return (mayBeOwn || (hasOwnPort && !otherSystem.test(variable))) && !isOfOther
    ? marked(
        `write ${reference} if ${text} is the address of this application, or else that address`,
      )
    : text;
}
