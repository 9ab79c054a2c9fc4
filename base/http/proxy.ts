import http from "node:http";
import https from "node:https";

/**
 * Reads the variables as curl and Helm do: a domain in `no_proxy` includes its subdomains, and a proxy without a
 * scheme has no TLS. Node and `proxy-from-env` match only the domain itself.
 */
function proxyFor({ protocol, hostname }: URL, env: NodeJS.ProcessEnv): string | undefined {
  const variable = (...names: readonly string[]): string | undefined =>
    names.flatMap((name) => [env[name], env[name.toUpperCase()]]).find(Boolean);
  const isExempt = (variable("no_proxy") ?? "")
    .split(",")
    .map((entry) => entry.trim().replace(/^\./, ""))
    .some((entry) => entry === "*" || `.${hostname}`.endsWith(`.${entry}`));
  const proxy = variable(protocol.replace(":", "_proxy"), "all_proxy");
  return isExempt ? undefined : proxy?.replace(/^(?!\w+:\/\/)/, "http://");
}

/** The agent for the proxy variables of an environment. @param timeout for the connection to the proxy, in milliseconds */
export async function proxyAgent(
  url: URL,
  env: NodeJS.ProcessEnv,
  timeout: number,
): Promise<http.Agent> {
  const proxy = proxyFor(url, env);
  if (proxy?.startsWith("socks")) {
    const { SocksProxyAgent } = await import("socks-proxy-agent");
    return new SocksProxyAgent(proxy, { timeout });
  }
  const proxyEnv = { http_proxy: proxy, https_proxy: proxy };
  return new (url.protocol === "http:" ? http : https).Agent({ proxyEnv, timeout });
}
