import { qualifiedName } from "../../../../cli/stack/cluster/objects";
import { isReady } from "../../../../components/shared/kubernetes/readiness";
import { accounts, servicesMount } from "../../../../components/vault/names";
import { textAt } from "../../../../base/json";
import { kubectlOf } from "../../grounds/realNode/selfService/setup";
import { namespaceOf } from "../../../../platform/features/tenants/requests";
import { type Data, files, objects, rows, secretValue } from "../backup/data";
import { tenant } from "../backup/stack";
import { seconds } from "../../grounds/daemons/command";
import { type ApiObject, uidOf } from "../../../../lab/kubernetes/apiObject";
import { type Context, shellOf } from "../../grounds/realNode/pods/podDrill";
import { runAs } from "../../grounds/realNode/pods/vaultPod";
import { tenantHostname } from "./project";

export const ofAlice = namespaceOf(tenant);

export type Known = Pick<Data, "name" | "write" | "read">;

function inVault(context: Context): Known {
  const entry = `-mount=${servicesMount} wiki`;
  return {
    name: "secret in Vault",
    write: () =>
      runAs(
        context,
        accounts.admin,
        `bao kv put ${entry} token=$(cat /proc/sys/kernel/random/uuid) >/dev/null`,
      ),
    read: () => runAs(context, accounts.admin, `bao kv get -field=token ${entry}`),
  };
}

export const route = JSON.stringify({
  apiVersion: "gateway.networking.k8s.io/v1",
  kind: "HTTPRoute",
  metadata: { name: "web" },
  spec: { hostnames: [tenantHostname], rules: [{ backendRefs: [{ name: "web", port: 80 }] }] },
});

function tenantObjects(context: Context): Known {
  const asAlice = kubectlOf(context, tenant);
  const commands = [
    "create secret generic token --from-literal=value=ü",
    "create service clusterip web --tcp=80",
    "create -f -",
  ];
  return {
    name: "objects of the tenant",
    write: async () =>
      (await Promise.all(commands.map((one) => asAlice(one, route))))
        .filter((text) => !text.endsWith("created"))
        .join(),
    read: async () =>
      (await secretValue(context, ofAlice, "token", "value")) +
      (await asAlice(
        "get deployments,services,httproutes,pvc,databases.hybrid.cluster,buckets.hybrid.cluster -o=name",
      )),
  };
}

/** By the pods that serve them, as `<namespace>/<Deployment>`. */
export const dataOf = (context: Context): Readonly<Record<string, readonly Known[]>> => ({
  "wiki/wiki": [
    files(context, "wiki", "deployment/wiki", "/data"),
    rows(context, "wiki", "deployment/wiki"),
    objects(context, "wiki", "bucket-credentials", "app-wiki"),
    {
      name: "generated key",
      write: () => Promise.resolve(""),
      read: () => shellOf(context, "wiki", "deployment/wiki")("echo ${KEY:?}"),
    },
  ],
  [`${ofAlice}/web`]: [
    files(context, ofAlice, "deployment/web", "/files"),
    objects(context, ofAlice, "bucket-site", `${tenant}.site`),
  ],
  [`${ofAlice}/sql`]: [rows(context, ofAlice, "deployment/sql")],
  "blog/blog": [files(context, "blog", "deployment/blog", "/content", "33:44")],
  "": [inVault(context), tenantObjects(context)],
});

export async function pageOf({ stage }: Context): Promise<string> {
  const service = await stage.client.get({
    apiVersion: "v1",
    kind: "Service",
    namespace: "wiki",
    name: "wiki",
  });
  const options = { signal: AbortSignal.timeout(2_000), headers: { connection: "close" } };
  return (await fetch(`http://${textAt(service, "spec", "clusterIP")}/`, options)).text();
}

/**
 * A client that requests the application's page throughout, and reads all data of each new pod as soon as it runs.
 *
 * @returns the function that ends it, and gives each value that it has seen, by the name of the data
 */
export async function poll(
  context: Context,
): Promise<() => Promise<ReadonlyMap<string, ReadonlySet<string>>>> {
  const seen = new Map<string, Set<string>>();
  const pods = (): Promise<readonly ApiObject[]> => context.stage.client.list("v1", "Pod");
  const known = new Set((await pods()).map(uidOf));
  const look = async ({ name, read }: Omit<Known, "write">): Promise<void> => {
    const value = await read().catch(() => undefined);
    // A database that has survived can still be starting.
    if (value === undefined || value.startsWith("psql: error: connection to server")) return;
    seen.set(name, (seen.get(name) ?? new Set()).add(value));
  };
  const round = async (): Promise<void> => {
    await look({ name: "page", read: () => pageOf(context) });
    for (const pod of (await pods()).filter((one) => isReady(one) && !known.has(uidOf(one)))) {
      known.add(uidOf(pod));
      await Promise.all(
        (dataOf(context)[qualifiedName(pod).replace(/(-\w+){2}$/, "")] ?? []).map(look),
      );
    }
  };
  const end = new AbortController();
  const polling = (async () => {
    while (!end.signal.aborted) await round().then(() => seconds(1));
  })();
  return async () => {
    end.abort();
    await polling.then(round);
    return seen;
  };
}
