import { z } from "zod";
import { placeholder, removalFix, settingFix } from "../../problems/fix";
import { formatValue, type Problem } from "../../problems/problem";
import type { Check, PartialSettings } from "./check";

interface UrlAt {
  readonly path: string;
  readonly url: string;
}

/** Hosts of a registry whose image references use another name. */
const registryHosts: Readonly<Record<string, readonly string[]>> = {
  "docker.io": ["registry-1.docker.io", "index.docker.io"],
};

function mirrorsOf({ registryMirrors = {} }: PartialSettings): (UrlAt & { upstream: string })[] {
  return Object.entries(registryMirrors).flatMap(([upstream, urls = []]) =>
    urls.flatMap((url, index) =>
      url === undefined
        ? []
        : [{ upstream, url, path: z.core.toDotPath(["registryMirrors", upstream, index]) }],
    ),
  );
}

/** Rejects credentials in a URL. The message omits the URL because it may contain a password. */
export function credentialProblems({ path, url }: UrlAt): Problem[] {
  const { username, password, search, hash } = new URL(url);
  if (username + password + search + hash === "") return [];
  const message = "expected a URL without user, password, query and fragment";
  return [{ path, message, ...settingFix(path, placeholder("URL without credentials")) }];
}

function proxmoxProblems({ sites }: PartialSettings): readonly Problem[] {
  const url = sites?.home?.proxmox?.endpoint;
  if (url === undefined) return [];
  const path = "sites.home.proxmox.endpoint";
  const { origin, pathname } = new URL(url);
  const message = `expected a URL without a path, got the path ${formatValue(pathname)}; the provider adds the path of the API`;
  return [
    ...credentialProblems({ path, url }),
    ...(pathname === "/" ? [] : [{ path, message, ...settingFix(path, `${origin}/`) }]),
  ];
}

/** Checks the URLs of the Proxmox API and of registry mirrors. */
export const endpoints: Check = (settings) => {
  const problems = [...proxmoxProblems(settings)];
  const seen = new Set<string>();
  for (const mirror of mirrorsOf(settings)) {
    const { path, url, upstream } = mirror;
    problems.push(...credentialProblems(mirror));
    const { host } = new URL(url);
    if (host === upstream || registryHosts[upstream]?.includes(host)) {
      const message = `expected a mirror, got ${formatValue(host)}, the registry itself, which is always the last endpoint`;
      const isOnly = settings.registryMirrors?.[upstream]?.length === 1;
      const surplus = isOnly ? z.core.toDotPath(["registryMirrors", upstream]) : path;
      problems.push({ path, message, ...removalFix(surplus) });
    }
    const key = `${upstream} ${url}`;
    if (seen.has(key)) {
      const message = `expected each mirror once, got ${formatValue(url)} twice`;
      problems.push({ path, message, ...removalFix(path) });
    }
    seen.add(key);
  }
  return problems;
};
