import { type Connection, isNotFound } from "../../components/kubernetes/connection";
import { type Json, objectsAt, textAt } from "../../config/json";
import { completeAppIn } from "../../config/planning/apps";
import { entryOf } from "../../config/planning/readyMadeSettings";
import { formatValue } from "../../config/problem";
import type { Settings } from "../../config/schema";
import { loadSettings } from "../../config/stackSettings";
import { features } from "../../features";
import { type AppInvocation, withApplication } from "../appBackups/application";
import type { Invocation } from "../commandLine/definition";
import { table } from "../shared/table";

/** How the owner gets into an application. */
export interface FirstLogin {
  readonly address?: string;
  readonly user?: string;
  readonly password?: string;
  readonly note?: string;
}

type Cluster = Pick<Connection, "ask">;

/** The value of a variable in the main container; undefined if it has none. */
async function deployedValue(
  cluster: Cluster,
  app: string,
  variable: string,
): Promise<string | undefined> {
  const get = (api: string, object: string): Promise<Json> =>
    cluster
      .ask({ method: "GET", path: `/${api}/v1/namespaces/${app}/${object}` })
      .catch((error: unknown) => {
        if (!isNotFound(error)) throw error;
        throw new Error(`${app}: expected ${object} in the cluster, got none. Fix: hybrid up`);
      });
  const deployment = await get("apis/apps", `deployments/${app}`);
  const containers = objectsAt(deployment, "spec", "template", "spec", "containers");
  const found = objectsAt(
    containers.find(({ name }) => name === app),
    "env",
  ).find(({ name }) => name === variable);
  if (found === undefined) return undefined;
  const reference = (key: string): string => textAt(found, "valueFrom", "secretKeyRef", key);
  if (reference("name") === "") return textAt(found, "value");
  const secret = await get("api", `secrets/${reference("name")}`);
  return Buffer.from(textAt(secret, "data", reference("key")), "base64").toString();
}

function entryNamed({ apps }: Settings, name: string): Settings["apps"][number] {
  const entry = apps.find((app) => app.name === name);
  if (entry !== undefined) return entry;
  const names = apps.map((app) => app.name).join(", ");
  const fix = names === "" ? "add the application to hybrid:apps" : `choose from ${names}`;
  throw new Error(`<app>: expected a name in hybrid:apps, got ${formatValue(name)}. Fix: ${fix}`);
}

export async function firstLoginOf(
  settings: Settings,
  name: string,
  cluster: Cluster,
): Promise<FirstLogin> {
  const entry = entryNamed(settings, name);
  const {
    hostnames: [hostname],
    port,
  } = completeAppIn(settings, entry);
  const { user, secret, path = "/", note } = entryOf(entry)?.firstLogin ?? {};
  const password = secret === undefined ? undefined : await deployedValue(cluster, name, secret);
  const hasLogin = password !== undefined || (secret === undefined && note !== undefined);
  const notes = [
    ...(hostname === undefined && port !== undefined
      ? [
          `It has no host name. Reach it with: kubectl -n ${name} port-forward deployment/${name} 8080:${port}`,
        ]
      : []),
    hasLogin
      ? note?.replaceAll("<name>", name)
      : "The cluster has created no account in it: see docs/ready-made.md.",
  ].filter((one) => one !== undefined);
  const origin = hostname === undefined ? "http://localhost:8080" : `https://${hostname}`;
  return {
    ...(port !== undefined && { address: `${origin}${path}` }),
    ...(password !== undefined && { ...(user !== undefined && { user }), password }),
    ...(notes.length > 0 && { note: notes.join("\n") }),
  };
}

export function run(
  invocation: AppInvocation<{ readonly json: boolean }> & Pick<Invocation, "directory" | "stack">,
): Promise<number> {
  const settings = loadSettings(invocation.directory, invocation.stack, features);
  entryNamed(settings, invocation.args[0] ?? "");
  return withApplication(invocation, async ({ name, connection }) => {
    const login = await firstLoginOf(settings, name, connection);
    const { note = "", ...values } = login;
    const text = `${table(Object.entries(values))}\n${note}`.trimEnd();
    console.log(invocation.options.json ? JSON.stringify(login, null, 2) : text);
  });
}
