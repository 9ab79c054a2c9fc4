import { marked } from "../../../config/checks/input/markedValues";
import type { AppDraft } from "./draft";
import { parseAddress, isOwnVariable } from "./ownHosts";
import type { Pod } from "./pods";
import { withoutProgram } from "./roles";
import type { Service } from "./service";

/** With an unknown prefix, such a variable can also name another system. */
const possibleName = /((APP|BASE|EXTERNAL|FRONTEND|PUBLIC|ROOT|SITE)_?UR[LI]|DOMAIN|ORIGIN|FQDN)$/i;
const listName =
  /(ALLOWED_?HOSTS|TRUSTED_(DOMAINS|HOSTS)|(ALLOWED|CORS|TRUSTED)_?ORIGINS|APPLICATION_HOSTS)$/i;
const proxiesName = /(TRUST(ED)?|KNOWN)_?PROX|PROXY_?TRUSTED|FORWARDED_ALLOW_IPS|REAL_?IP_FROM/i;
const otherSystem =
  /INTERNAL|LISTEN|BIND|ASPNETCORE|SMTP|MAIL|LDAP|OAUTH|OIDC|OPENID|SAML|SSO|S3|AWS|CDN|OLLAMA|OPENAI|(^|_)(API|DB|DATABASE)_/i;

const mayBeOwnName = (variable: string, service: Service): boolean =>
  isOwnVariable(variable, service) || (possibleName.test(variable) && !otherSystem.test(variable));

const isLocal = (host: string): boolean => /^(localhost|127\.0\.0\.1)$/.test(host);
const isSample = (host: string): boolean => /(^|\.)example(\.(com|org|net))?$/.test(host);

/** `<PREFIX>_HOST` usually names a server. With the prefix of the program itself, it may be its own name. */
function mayBeOwnHost(variable: string, service: Service): boolean {
  const [, prefix] = /^([A-Z\d]+_)HOST_?(NAME)?$/.exec(variable) ?? [];
  if (prefix === undefined || otherSystem.test(variable)) return false;
  const count = [...service.env.keys()].filter((name) => name.startsWith(prefix)).length;
  return (
    withoutProgram(variable, service) !== variable || count > Math.max(2, service.env.size / 2)
  );
}

/** The application whose HTTP port had this number on the old host. */
const podAt = ({ pod, pods }: AppDraft, port: string): Pod | undefined =>
  [pod, ...pods].find(({ main, port: http }) =>
    main.ports.some((one) => one.port === http && String(one.onHost) === port),
  );

/** A list of allowed hosts or origins, with the new names of the application and of those that it had. */
function withNewNames(draft: AppDraft, variable: string, text: string): string {
  const { pod } = draft;
  const hasScheme = /ORIGINS$/i.test(variable);
  const others = text.split(/[, ]+/).flatMap((item) => {
    const { host = "", port = "80", scheme } = parseAddress(item) ?? {};
    const target = isLocal(host) && scheme ? podAt(draft, port) : undefined;
    return target === pod ? [] : (target?.hostnames.map((name) => `https://${name}`) ?? []);
  });
  const own =
    pod.hostnames.length === 0 ? [] : [hasScheme ? "$(HYBRID_URL)" : "$(HYBRID_HOSTNAME)"];
  return [text, ...own, ...new Set(others)].join(/^[^,]*\S \S[^,]*$/.test(text) ? " " : ",");
}

/** Whether it has the scheme or the port of a URL whose host is in another variable. */
const completesDomain = (service: Service, variable: string, text: string): boolean =>
  !otherSystem.test(variable) &&
  /((USE_?SSL|HTTPS)=(false|0|no)|(PROTOCOL|SCHEME)=http|ADD_?PORT=true|(PUBLIC|EXTERNAL)_?PORT=(?!443$)\d+)$/i.test(
    `${variable}=${text}`,
  ) &&
  [...service.env].some(([name, value]) => {
    const address = parseAddress(value);
    return address !== undefined && address.scheme === undefined && mayBeOwnName(name, service);
  });

/** Replaces the address at which a browser reached a service, or marks one that may be such an address. */
export function withOwnAddress(
  draft: AppDraft,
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
  if (hasName && proxiesName.test(variable) && /\b[1-9]\d*(\.\d+){3}/.test(text)) {
    return marked(
      `it was ${text}. Write $(HYBRID_PROXY_CIDR) for the Gateway, and 127.0.0.1 for a proxy in the same pod`,
    );
  }
  if (listName.test(variable) && /^[\w.:/, -]+$/.test(text)) {
    return withNewNames(draft, variable, text);
  }
  // Compose keeps the quotes of `- URL='…'`, and some programs remove them.
  const [, quote, quoted = ""] = /^(['"])(https?:[^'"]+)\1$/.exec(text) ?? [];
  if (quote !== undefined) {
    const inner = withOwnAddress(draft, service, variable, quoted);
    return inner === quoted ? text : inner;
  }
  const address = parseAddress(text);
  if (address === undefined) return text;
  const { scheme, host, port = "80", rest } = address;
  if (pods.some(({ main }) => main.aliases.includes(host))) return text;
  const reference = `${scheme === undefined ? "$(HYBRID_HOSTNAME)" : "$(HYBRID_URL)"}${rest}`;
  const isNamed = isOwnVariable(variable, service);
  const mayBeOwn = mayBeOwnName(variable, service);
  const mayBeHost = !isLocal(host) && mayBeOwnHost(variable, service);
  if (scheme === undefined && !mayBeOwn && !mayBeHost) return text;

  if (isLocal(host)) {
    // In a container, the ports of the host are not on localhost. So a browser uses this address.
    const target = podAt(draft, port);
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
  return (mayBeOwn || mayBeHost || (hasOwnPort && !otherSystem.test(variable))) && !isOfOther
    ? marked(
        `write ${reference} if ${text} is the address of this application, or else that address. If clients know ${host}, make it the 'hostname'`,
      )
    : text;
}
