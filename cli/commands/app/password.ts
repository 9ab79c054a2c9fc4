import { FixableError } from "../../../base/fixableError";
import type { ResolvedApp } from "../../../platform/apps/model/app";
import { isExternal, serviceOf } from "../../../platform/apps/model/external";
import { lanNodesOf, lanPagesOf } from "../../../platform/apps/model/lanAddress";
import { resolvedAppsOf } from "../../../platform/apps/model/resolved";
import { lanEdit } from "../../../platform/apps/checks/lanAddress";
import type { PlannedAccount } from "../../../config/model/plans/plan";
import type { JsonObject } from "../../../base/json";
import { entryOf, factsOf } from "../../../platform/apps/model/readyMadeSettings";
import {
  knativeServiceName,
  scalesToZero,
  servingApi,
} from "../../../platform/apps/model/scaleToZero";
import { formatValue } from "../../../config/problems/problem";
import type { Settings } from "../../../config/sections/settings";
import { table } from "../../base/terminal/table";
import type { Cluster } from "../../stack/cluster/cluster";
import { secretText } from "../../stack/cluster/objects";
import type { Invocation } from "../../stack/command";
import { type AppWorkload, pathOf, podSpecOf } from "./deployedApp";

type Reader = Pick<Cluster, "find">;

/** How the owner gets into an application. */
export interface FirstLogin {
  readonly address?: string;
  readonly user?: string;
  readonly password?: string;
  readonly note?: string;
}

async function deployed(
  cluster: Reader,
  api: string,
  namespace: string,
  object: string,
): Promise<JsonObject> {
  const found = await cluster.find(pathOf(api, namespace, object));
  if (found !== undefined) return found;
  throw new FixableError(`${namespace}: expected ${object} in the cluster, got none`, "hybrid up");
}

async function secretValue(
  cluster: Reader,
  { namespace, name, key }: PlannedAccount["secret"],
): Promise<string> {
  return secretText(await deployed(cluster, "v1", namespace, `secrets/${name}`), key);
}

/** The value of a variable in the main container; undefined if it has none. */
async function deployedValue(
  cluster: Reader,
  entry: Settings["apps"][number],
  variable: string,
): Promise<string | undefined> {
  const app = entry.name;
  const workload: AppWorkload = await (scalesToZero(entry)
    ? deployed(cluster, servingApi, app, `services/${knativeServiceName(app)}`)
    : deployed(cluster, "apps/v1", app, `deployments/${app}`));
  const main = podSpecOf(workload).containers?.find(({ name }) => name === app);
  const found = main?.env?.find(({ name }) => name === variable);
  if (found === undefined) return undefined;
  const reference = found.valueFrom?.secretKeyRef;
  if (!reference?.name) return found.value ?? "";
  return secretValue(cluster, { namespace: app, name: reference.name, key: reference.key ?? "" });
}

/** An entry of `hybrid:apps`, or else the account of a feature. */
function targetNamed(settings: Settings, name: string): ResolvedApp | PlannedAccount {
  const { apps, features: enabled = [] } = settings;
  const ofFeatures = enabled.filter(({ plan }) => plan.firstLogin !== undefined);
  const target =
    resolvedAppsOf(settings).find(({ app }) => app.name === name) ??
    ofFeatures.find(({ key }) => key === name)?.plan.firstLogin;
  if (target !== undefined) return target;
  const names = [...apps.map((app) => app.name), ...ofFeatures.map(({ key }) => key)].join(", ");
  const fix = names === "" ? "add the application to hybrid:apps" : `choose from ${names}`;
  throw new FixableError(`<app>: expected a name in hybrid:apps, got ${formatValue(name)}`, fix);
}

async function firstLoginOfApp(
  settings: Settings,
  { entry, app, path: place }: ResolvedApp,
  cluster: Reader,
): Promise<FirstLogin> {
  const { name, port } = app;
  const [hostname] = app.hostnames;
  const inLan = lanPagesOf(app, lanNodesOf(settings, app));
  const { user, secret, path = "/", note, isReplacedByLogin } = entryOf(entry)?.firstLogin ?? {};
  const isByLogin = isReplacedByLogin === true && factsOf(entry, settings).login;
  const password =
    secret === undefined || isByLogin ? undefined : await deployedValue(cluster, entry, secret);
  const hasLogin =
    isByLogin || password !== undefined || (secret === undefined && note !== undefined);
  const edit = lanEdit(entry, settings);
  const notes = [
    ...(hostname === undefined && port !== undefined && inLan.length === 0 && !scalesToZero(entry)
      ? [
          `It has no host name. Reach it with: kubectl -n ${name} port-forward ${isExternal(app) ? `service/${serviceOf(app)} 8080:80` : `deployment/${name} 8080:${port}`}`,
          edit && `Or, ${edit} at hybrid:${place}`,
        ]
      : []),
    hostname === undefined && inLan.length > 1
      ? `It may also be at ${inLan.slice(1).join(" or ")}.`
      : undefined,
    isByLogin
      ? "It has no password of its own: log in with your account of hybrid:login."
      : undefined,
    hasLogin
      ? note?.replaceAll("<name>", name)
      : "The cluster has created no account in it: see docs/applications/ready-made.md.",
  ].filter((sentence) => sentence !== undefined);
  const ownOrigin = scalesToZero(entry) ? `http://${name}.${name}` : "http://localhost:8080";
  const origin = hostname === undefined ? (inLan[0] ?? ownOrigin) : `https://${hostname}`;
  return {
    ...((port !== undefined || inLan.length > 0) && { address: `${origin}${path}` }),
    ...(password !== undefined && { ...(user !== undefined && { user }), password }),
    ...(notes.length > 0 && { note: notes.join("\n") }),
  };
}

export async function firstLoginOf(
  settings: Settings,
  name: string,
  cluster: Reader,
): Promise<FirstLogin> {
  const target = targetNamed(settings, name);
  if (!("secret" in target)) return firstLoginOfApp(settings, target, cluster);
  const { secret, ...account } = target;
  return { ...account, password: await secretValue(cluster, secret) };
}

export async function run(invocation: Invocation<{ readonly json: boolean }>): Promise<number> {
  const { settings, cluster, terminal, args, options } = invocation;
  const login = await firstLoginOf(settings, args[0] ?? "", cluster);
  const { note = "", ...values } = login;
  if (options.json) terminal.json(login);
  else terminal.printData(`${table(Object.entries(values))}\n${note}`.trimEnd());
  return 0;
}
