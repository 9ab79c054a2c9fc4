import { isIP, isIPv4 } from "node:net";
import { contains } from "../../base/cidr";
import { loopbackNetworks, unusableNetworks } from "../../base/specialNetworks";
import { isRecord } from "../../base/values";

/* Finds endpoints by their form, so that a new key needs no entry here. */

export type KeyPath = readonly (string | number)[];

/** Returns the replacement of an IP address or a host name. */
export type ReplaceHost = (host: string, form: "url" | "bare", path: KeyPath) => string;

/** Copies a value with each text replaced. */
export function withTexts(
  value: unknown,
  replace: (text: string, path: KeyPath) => string,
  path: KeyPath = [],
): unknown {
  if (typeof value === "string") return replace(value, path);
  const below = (child: unknown, key: string | number): unknown =>
    withTexts(child, replace, [...path, key]);
  if (Array.isArray(value)) return value.map(below);
  if (!isRecord(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, child]) => [key, below(child, key)]));
}

const name = String.raw`[\p{L}\p{N}_][\p{L}\p{N}_.-]*`;
const hostPattern = String.raw`\[[\da-f:.]+\]|${name}`;
const hostAndPort = new RegExp(String.raw`^(${hostPattern})(:\d+)?$`, "iu");
/** Not a network, and not a part of a longer version or name. */
export const ipv4InText = /(?<![\w.-])\d{1,3}(?:\.\d{1,3}){3}(?![\w-]|\.\w|\/\d{1,2}(?!\w))/g;
/** `scheme://user@`, or the `user@` of `user@host:path`. */
const beforeHost = String.raw`://(?:[^\s/?#]*@)?|^\s*[\w.-]+@(?=${name}:(?!//))`;
const hostInText = new RegExp(`(${beforeHost})(${hostPattern})|${ipv4InText.source}`, "giu");

/** Keys whose value is a server also without a port or a scheme. */
const serverKey = /(server|host|endpoint|address|url|resolver|relay|proxy|upstream)(e?s)?$/i;
/** Keys whose value can look like an address or a host with a port. */
const versionKey = /(image|tag|version)$/i;

/** What the cluster publishes, remote devices, and the settings of the policy pack. Nothing connects to their values. */
export const isPublished = (path: KeyPath): boolean =>
  /^(dns\.(zones|nameServers)|policy|remoteAccess\.devices)\./.test(path.join("."));

/** Servers for which the checks refuse a loopback address. Only pods and nodes connect to them, which the lab simulates. */
export const refusesLoopback = (path: KeyPath): boolean =>
  ["vault.external.url", "login.provider.issuer"].includes(path.join("."));

/** Whether a host is outside this machine and outside the cluster. */
export function isRemote(host: string, clusterNetworks: readonly string[]): boolean {
  if (isIP(host) === 0) return !/(^|\.)(localhost|invalid|svc|cluster\.local)\.?$/i.test(host);
  const special = [...loopbackNetworks, ...unusableNetworks].map(({ cidr }) => cidr);
  return ![...special, "::/128", ...clusterNetworks].some((cidr) => contains(cidr, host));
}

/** Copies the sections of a stack file with the host of each address and endpoint replaced. */
export const withHosts = (sections: unknown, replace: ReplaceHost): unknown =>
  withTexts(sections, (text, path) => {
    const key = path.findLast((part) => typeof part === "string") ?? "";
    if (isPublished(path) || versionKey.test(key)) return text;
    if (isIP(text) !== 0) return replace(text, "bare", path);
    const inUrl = (written: string): string => {
      const host = written.replace(/^\[(.*)\]$/, "$1");
      // In an application or a chart, a name without a dot is a Service.
      const isService = !/[.:]/.test(host) && /^(apps|helmValues)\b/.test(String(path[0]));
      const other = isService ? host : replace(host, "url", path);
      if (other === host) return written;
      return other.includes(":") ? `[${other}]` : other;
    };
    const [, host = "", port = ""] = hostAndPort.exec(text) ?? [];
    if (host.startsWith("[") || isIPv4(host)) return inUrl(host) + port;
    if (/\.\p{L}[^.]*\.?$/u.test(host) && (port !== "" || serverKey.test(key))) {
      return replace(host, "bare", path) + port;
    }
    return text.replaceAll(hostInText, (all: string, ...groups: readonly unknown[]) => {
      const [prefix, written] = groups;
      if (typeof prefix === "string" && typeof written === "string") return prefix + inUrl(written);
      return isIPv4(all) ? replace(all, "bare", path) : all;
    });
  });
