import { isReady } from "../../../components/shared/kubernetes/readiness";
import { servicesMountOf } from "../../../components/vault/external";
import { flavors } from "../../../components/vault/flavors";
import type { Pod } from "../../../base/kubernetes/kinds/builtIn";
import type { App } from "../../../platform/apps/model/app";
import { secretsOf } from "../../../platform/apps/model/secrets";
import { findNamed, namespaceOf } from "../../stack/cluster/objects";
import { selects } from "../pods/podFit";
import { recreate, type StatusContext } from "./context";
import type { Cause } from "./placementCause";

/** What the kubelet lacks. `secretFiles` are mounted from Vault without a Secret. */
interface Missing {
  /** Undefined if the message names only files. */
  readonly secret: string | undefined;
  /** Undefined if the whole Secret is missing. */
  readonly key: string | undefined;
  readonly isMounted: boolean;
}

/* The messages of the kubelet. */
const missingKey = /couldn't find key (\S+) in Secret [^/]+\/(\S+)/;
const missingSecret = /secret "([^"]+)" not found/;
const missingFiles = "failed to mount secrets store objects";

function missingIn(message: string): Missing | undefined {
  const [, key, secretOfKey] = missingKey.exec(message) ?? [];
  const secret = secretOfKey ?? missingSecret.exec(message)?.[1];
  const isMounted = message.includes(missingFiles);
  if (secret === undefined && !isMounted) return undefined;
  return { secret, key, isMounted };
}

/** The keys that an application reads from its entry in Vault. */
function vaultKeysOf(app: App): readonly string[] {
  const keys = secretsOf(app).flatMap(({ source }) => ("vault" in source ? source.vault : []));
  return [...new Set(keys)];
}

function comesFromVault(app: App, { secret, isMounted }: Missing): boolean {
  if (isMounted) return true;
  return secret === app.name && vaultKeysOf(app).length > 0;
}

/** Whether the cluster has a Vault of its own, and no pod of it is ready. */
function isVaultDown({ cluster, settings }: StatusContext): boolean {
  const { namespace, release } = flavors[settings.vault.flavor].chart;
  const servers = findNamed(cluster.in(namespace, "statefulSets"), release);
  if (servers === undefined) return false;
  return !cluster
    .in(namespace, "pods")
    .some((pod) => selects(servers.spec?.selector, pod) && isReady(pod));
}

/**
 * The Secret is also missing if the entry lacks only one key, and `kv put` replaces a whole entry. `kv patch` keeps the
 * other keys, and `-cas=0` writes only an entry that does not exist.
 */
function writeStep(mount: string, app: App, { key, isMounted }: Missing): string {
  const entry = `-mount=${mount} ${app.name}`;
  const patch = (name: string): string => `bao kv patch ${entry} ${name}=@<file>`;
  if (isMounted) return `add the key that it lacks with: ${patch("<key>")}`;
  if (key !== undefined) return patch(key);

  const keys = vaultKeysOf(app);
  const put = `bao kv put -cas=0 ${entry} ${keys.map((name) => `${name}=@<file>`).join(" ")}`;
  const lackingKey = keys.length === 1 ? keys.join("") : "<missing key>";
  return `${put}. If the entry exists: ${patch(lackingKey)}`;
}

type Advice = Pick<Cause, "cause" | "next">;

/** For the entry of an application in Vault, which the owner writes. */
function vaultAdvice(context: StatusContext, app: App, missing: Missing): Advice {
  const mount = servicesMountOf(context.settings.vault);
  const what = missing.key === undefined ? "the entry" : `the key ${missing.key} of`;
  const cause = `missing secret: Vault has not delivered ${what} ${mount}/${app.name}`;
  if (isVaultDown(context))
    return { cause, next: "repair vault first. 'hybrid status' names its cause" };
  return { cause, next: `${writeStep(mount, app, missing)} (docs/applications/secrets.md)` };
}

function faultText({ secret, key }: Missing): string {
  if (secret === undefined) return "Vault does not deliver its files";
  if (key === undefined) return `the Secret ${secret} does not exist`;
  return `the Secret ${secret} has no key ${key}`;
}

/** For a Secret whose source the stack file does not state. */
function generalAdvice(context: StatusContext, pod: Pod, missing: Missing): Advice {
  const cause = `missing secret: ${faultText(missing)}`;
  const describe = `kubectl -n ${namespaceOf(pod)} describe externalsecrets`;
  if (context.entry === undefined) return { cause, next: describe };
  return { cause, next: `${describe}. If none of them creates it: ${recreate(context)}` };
}

/** @param message of the kubelet, about a variable or a volume @returns undefined if it names no Secret */
export function secretCause(context: StatusContext, pod: Pod, message: string): Cause | undefined {
  const missing = missingIn(message);
  if (missing === undefined) return undefined;
  const app = context.entry?.app;
  const advice =
    app !== undefined && comesFromVault(app, missing)
      ? vaultAdvice(context, app, missing)
      : generalAdvice(context, pod, missing);
  return { kind: "secret", ...advice, detail: message };
}
