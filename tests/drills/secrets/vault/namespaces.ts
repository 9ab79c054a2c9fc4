import { readFileSync } from "node:fs";
import { secretProviderClass } from "../../../../platform/apps/components/secretFiles";
import { externalServer } from "../../../../components/vault/secrets/stores";
import {
  externalVaultOf,
  serviceAccountPublicKey,
  setupScript,
} from "../../../../components/vault/external";
import { activeUrl } from "../../../../components/vault/flavors";
import { namespaceRole, servicesMount, tokenAudience } from "../../../../components/vault/names";
import { type Json, objectsAt, textAt, valueAt } from "../../../../base/json";
import { vaultSchema } from "../../../../config/sections/vault";
import { newSecrets } from "../../grounds/controlPlane/newSecrets";
import { vaultMove } from "../../harness/runbooks/services";
import { at, externalVault, flavor, runStep } from "../../grounds/daemons/vault/configuration";
import { VaultClient } from "../../grounds/daemons/vault/server";
import { externalVaultEnvironment } from "../../grounds/daemons/vault/services";
import { healthy, type VaultContext, type VaultDrill } from "../../grounds/daemons/vault/stage";

/* What a pod can read with its own token: in the cluster's Vault, and in an external one. */

/** A Vault, with the mounts of its login and of its entries. */
interface Server {
  readonly url: string;
  readonly login: string;
  readonly mount: string;
}

const namespaces = ["shop", "shop-admin"] as const;

const kubectl = (command: string): Promise<string> =>
  runStep(`kubectl ${command}`, { KUBECONFIG: at("kubernetes", "pki", "admin.kubeconfig") });

/** A token of the API server. Without an audience, it is one for the API server itself. */
const tokenOf = (namespace: string, account: string, audience?: string): Promise<string> =>
  kubectl(`-n ${namespace} create token ${account} ${audience ? `--audience=${audience}` : ""}`);

/** Creates a namespace and an entry for each of `namespaces`. */
async function prepare({ stage }: VaultContext): Promise<void> {
  const admin = await stage.admin();
  for (const name of namespaces) {
    for (const object of [`namespace ${name}`, `-n ${name} serviceaccount default`]) {
      await kubectl(`create ${object} 2>/dev/null || kubectl get ${object}`);
    }
    await admin.request("POST", `services/data/${name}`, { data: { token: `"of ${name}"\n` } });
  }
}

/** @returns undefined if Vault rejects the login */
async function logIn({ url, login }: Server, role: string, jwt: string) {
  const { body } = await new VaultClient(url).request("POST", `auth/${login}/login`, { role, jwt });
  const token = textAt(body, "auth", "client_token");
  return token === "" ? undefined : new VaultClient(url, token);
}

/** Sends the requests of the CSI provider for an application's SecretProviderClass, and others that must fail. */
async function checkOwnEntry(context: VaultContext, server: Server, name: string): Promise<void> {
  const { mount } = server;
  const app = { name, secretFiles: { "/run/token": { vault: "token" } } };
  const parameter = (key: string): string =>
    textAt(secretProviderClass(app, mount) as unknown as Json, "spec", "parameters", key);
  const [file] = objectsAt(JSON.parse(parameter("objects")) as Json);
  const jwt = await tokenOf(name, "default", parameter("audience"));
  const client = await logIn(server, parameter("roleName"), jwt);
  const own = await client?.request("GET", textAt(file, "secretPath"));
  const value = textAt(own?.body, "data", "data", textAt(file, "secretKey"));
  context.check(`${name} reads its own entry`, value, `"of ${name}"\n`);
  for (const [method, target] of [
    ["GET", `${mount}/data/${namespaces.find((other) => other !== name)}`],
    ["GET", `${mount}/data/${name}/below`],
    ["LIST", `${mount}/metadata/`],
    ["POST", `${mount}/data/${name}`],
  ] as const) {
    const body = method === "POST" ? { data: { token: "new" } } : undefined;
    const response = await client?.request(method, target, body);
    context.check(`${name} is denied ${method} ${target}`, response?.status, 403);
  }
  const stored = await client?.request("POST", "cubbyhole/own", { key: "value" });
  context.check(`${name} has no cubbyhole`, stored?.status, 400);
  const others = [
    await logIn(server, "reader", jwt),
    await logIn(server, "seeder", jwt),
    await logIn(server, namespaceRole, await tokenOf(name, "default")),
  ];
  const accepted = others.filter((one) => one !== undefined).length;
  context.check(`${name} gets no other role, and none with its token for the API`, accepted, 0);
}

export const secretFiles: VaultDrill = {
  name: "namespaces in the cluster",
  description: "with vault.csi, a namespace reads its own entry and no other",
  run: async (context) => {
    const { stage } = context;
    await healthy(context);
    await prepare(context);
    const server = { url: activeUrl(flavor), login: "kubernetes", mount: servicesMount };
    const early = await logIn(
      server,
      namespaceRole,
      await tokenOf("shop", "default", tokenAudience),
    );
    context.check("without vault.csi, a namespace cannot log in", early === undefined, true);
    await stage.initialize({ ...stage.settings, csi: true });
    for (const name of namespaces) await checkOwnEntry(context, server, name);
  },
};

/** Logs in as a ClusterSecretStore says. */
async function storeClient(server: Server, store: ReturnType<typeof externalServer>) {
  const { path: login, role, kubernetesServiceAccountToken } = store.auth.jwt;
  const { namespace, name, audiences } = kubernetesServiceAccountToken.serviceAccountRef;
  return logIn({ ...server, login }, role, await tokenOf(namespace, name, audiences.join()));
}

/** Moves the entries as the runbook says, to a place that has one of them already. */
async function checkMove(context: VaultContext, { url, mount }: Server): Promise<void> {
  const { stage } = context;
  const target = new VaultClient(url, externalVaultEnvironment.VAULT_TOKEN);
  await (await stage.admin()).request("POST", "services/data/a/b c", { data: { key: "deep" } });
  const copy = (): Promise<string> =>
    stage.runAsAdmin(vaultMove.copy, {
      NEW_ADDR: url,
      NEW_CACERT: externalVaultEnvironment.VAULT_CACERT,
      NEW_TOKEN: externalVaultEnvironment.VAULT_TOKEN,
      MOUNT: mount,
    });
  const deep = async () =>
    valueAt((await target.request("GET", `${mount}/data/a/b c`)).body, "data", "data");
  context.check("every entry is copied", (await copy()).match(/^NOT COPIED.*/gm), null);
  context.check("also one in a folder", await deep(), { key: "deep" });
  await target.request("POST", `${mount}/data/a/b c`, { data: { key: "newer" } });
  context.check("a second copy names it", (await copy()).includes("NOT COPIED a/b c"), true);
  context.check("and overwrites nothing", await deep(), { key: "newer" });
}

export const external: VaultDrill = {
  name: "namespaces in an external Vault",
  description: "the printed script configures an external Vault, and the entries move there",
  run: async (context) => {
    await healthy(context);
    await prepare(context);
    const serverWith = (mount: string) => {
      const vault = vaultSchema.parse({ external: { url: externalVault.url, mount } });
      const found = externalVaultOf({ vault, cluster: { name: "drill" } });
      if (found === undefined) throw new TypeError("expected an external Vault");
      return found;
    };
    const server = serverWith("cluster");
    const setUp = (key: string, one = server): Promise<string> =>
      runStep(
        setupScript(one, flavor.name, serviceAccountPublicKey(key)),
        externalVaultEnvironment,
      );
    const ownKey = readFileSync(at("kubernetes", "pki", "service-account.key"), "base64");

    const refusal = await setUp(ownKey, serverWith("transit")).catch(String);
    context.check(
      "a mount of another kind is refused",
      /^transit: expected a KV/m.test(refusal),
      true,
    );
    await setUp((await newSecrets()).serviceAccountKey, serverWith("other"));
    const jwt = await tokenOf("shop", "default", tokenAudience);
    const stranger = await logIn(server, namespaceRole, jwt);
    context.check("with the key of another cluster, the login fails", stranger === undefined, true);

    await checkMove(context, server);
    await setUp(ownKey);
    for (const name of namespaces) await checkOwnEntry(context, server, name);
    for (const [role, writes] of [
      ["reader", 403],
      ["seeder", 200],
    ] as const) {
      const store = externalServer(server, role);
      const client = await storeClient(server, store);
      const responses = [
        await client?.request("GET", "auth/token/lookup-self"),
        await client?.request("GET", `${store.path}/data/shop`),
        await client?.request("POST", `${store.path}/data/new`, { data: { key: "generated" } }),
        await client?.request("GET", "other/data/shop"),
      ];
      const statuses = responses.map((response) => response?.status);
      const what = `the store ${role}: its token, a read, a write, another mount`;
      context.check(what, statuses, [200, 200, writes, 403]);
    }
  },
};
