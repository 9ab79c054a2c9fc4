import { isReady } from "../../../components/kubernetes/readiness";
import { servicesMountOf } from "../../../components/vault/external";
import { flavors } from "../../../components/vault/flavors";
import { type Json, valueAt } from "../../../config/base/json";
import { secretsOf } from "../../../config/model/apps/secrets";
import { findNamed, namespaceOf } from "../../stack/cluster/objects";
import { selects } from "../pods/podFit";
import { recreate, type StatusContext } from "./context";
import type { Cause } from "./placementCause";

/** Whether the cluster has a Vault of its own, and no pod of it is ready. */
function isVaultDown({ cluster, settings }: StatusContext): boolean {
  const { namespace, release } = flavors[settings.vault.flavor].chart;
  const servers = findNamed(cluster.in(namespace, "statefulSets"), release);
  const serves = (pod: Json): boolean =>
    selects(valueAt(servers, "spec", "selector"), pod) && isReady(pod);
  return servers !== undefined && !cluster.in(namespace, "pods").some(serves);
}

/**
 * The Secret is also missing if the entry lacks only one key, and `kv put` replaces a whole entry. `kv patch` keeps the
 * other keys, and `-cas=0` writes only an entry that does not exist.
 */
function writeStep(entry: string, keys: readonly string[], entryExists: boolean): string {
  const pairs = keys.map((key) => `${key}=@<file>`);
  const patch = `bao kv patch ${entry} ${pairs.length === 1 ? pairs.join("") : "<missing key>=@<file>"}`;
  return entryExists
    ? patch
    : `bao kv put -cas=0 ${entry} ${pairs.join(" ")}. If the entry exists: ${patch}`;
}

/** @param message of the kubelet, about a variable or a volume @returns undefined if it names no Secret */
export function secretCause(context: StatusContext, pod: Json, message: string): Cause | undefined {
  const { entry, settings } = context;
  const [, key, ofKey] = /couldn't find key (\S+) in Secret [^/]+\/(\S+)/.exec(message) ?? [];
  const name = ofKey ?? /secret "([^"]+)" not found/.exec(message)?.[1];
  const isMounted = message.includes("failed to mount secrets store objects");
  if (name === undefined && !isMounted) return undefined;
  const keys = (entry ? secretsOf(entry.app) : []).flatMap(({ source }) =>
    "vault" in source ? source.vault : [],
  );
  if (entry !== undefined && (isMounted || (name === entry.app.name && keys.length > 0))) {
    const [mount, service] = [servicesMountOf(settings.vault), entry.app.name];
    const what = key === undefined ? "the entry" : `the key ${key} of`;
    const wanted = key === undefined ? [...new Set(keys)] : [key];
    const write = isMounted
      ? `add the key that it lacks with: bao kv patch -mount=${mount} ${service} <key>=@<file>`
      : writeStep(`-mount=${mount} ${service}`, wanted, key !== undefined);
    return {
      kind: "secret",
      cause: `missing secret: Vault has not delivered ${what} ${mount}/${service}`,
      detail: message,
      next: isVaultDown(context)
        ? "repair vault first. 'hybrid status' names its cause"
        : `${write} (docs/secrets.md)`,
    };
  }
  const fault = key === undefined ? "does not exist" : `has no key ${key}`;
  const sources = `kubectl -n ${namespaceOf(pod)} describe externalsecrets`;
  return {
    kind: "secret",
    cause: `missing secret: ${name === undefined ? "Vault does not deliver its files" : `the Secret ${name} ${fault}`}`,
    detail: message,
    next: entry ? `${sources}. If none of them creates it: ${recreate(context)}` : sources,
  };
}
