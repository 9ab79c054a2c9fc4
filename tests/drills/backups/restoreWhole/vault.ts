import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { selects } from "../../../../cli/health/pods/podFit";
import { findNamed, namespaceOf } from "../../../../cli/stack/cluster/objects";
import { tlsSecret } from "../../../../components/vault/certificates";
import { activeHost, activeUrl, flavors, vaultHosts } from "../../../../components/vault/flavors";
import { accountTokenFile } from "../../../../components/vault/initializationJob";
import { accounts, servicesMount, vaultNamespace } from "../../../../components/vault/names";
import {
  type JsonObject,
  mergeJson,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
} from "../../../../base/json";
import { outputOf } from "../../../../base/processes";
import type { ApiClient } from "../../../../lab/kubernetes/apiClient";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import { readRelease } from "../../../../lab/kubernetes/release";
import type { Lab } from "../../../../lab/lab";
import { isVaultServer, isWithVault, realVaultFile } from "../../../../lab/nodes/realPods";
import { readStatus } from "../../../../lab/supervisor/status";
import { run } from "../../grounds/daemons/command";
import { podDirectory } from "../../grounds/daemons/container";
import { programOf } from "../../grounds/daemons/prerequisites";
import type { PreparedPod } from "../../grounds/daemons/volumes/kubelet";
import { vaultChartObjects } from "../../grounds/realNode/pods/vaultChart";
import { relay } from "../../grounds/daemons/relay";
import type { HomeNode } from "./node";

const flavor = flavors.openbao;
const api = { host: "kubernetes.default.svc", address: "127.0.0.2", port: 443 };
const hosts = [activeHost(flavor), ...vaultHosts(flavor).slice(0, 1)];
const certificateFile = `${podDirectory}/vault.crt`;

/** For `missingPrerequisites`. */
export const vaultPrerequisites = { commands: { age: "age", curl: "curl" }, programs: ["bao"] };

/** The lab's model of the chart has no command and no volumes. This also creates the account of the server. */
async function serverOf(client: ApiClient, pod: ApiObject): Promise<JsonObject> {
  const release = await readRelease(client, {
    name: flavor.chart.release,
    namespace: vaultNamespace,
  });
  if (release === undefined) throw new Error("its release is not recorded yet");
  const objects = vaultChartObjects(objectAt(release.request.values, "server"));
  for (const one of objects)
    if (/Account|Role|ConfigMap/.test(textAt(one, "kind")))
      await client.apply(one as ApiObject, { manager: "drill", takesOver: true });
  const spec = objectAt(
    objects.find(({ kind }) => kind === "StatefulSet"),
    "spec",
    "template",
    "spec",
  );
  const [container] = objectsAt(spec, "containers");
  const env = objectsAt(container, "env").map((one) => {
    const field = textAt(one, "valueFrom", "fieldRef", "fieldPath");
    if (field) return { name: textAt(one, "name"), value: textAt(pod, ...field.split(".")) };
    return {
      ...one,
      value: textAt(one, "value").replace("$(BAO_K8S_POD_NAME)", pod.metadata.name),
    };
  });
  const account = { name: "account", mountPath: accountTokenFile.replace(/\/token$/, "") };
  const volumeMounts = [...objectsAt(container, "volumeMounts"), account];
  return {
    ...spec,
    containers: [{ ...container, env: [...env, { name: "HOME", value: "/tmp" }], volumeMounts }],
    volumes: [
      ...objectsAt(spec, "volumes"),
      ...objectsAt(pod, "spec", "volumes").filter((one) => "persistentVolumeClaim" in one),
      { name: account.name, projected: {} },
    ],
  };
}

/**
 * Runs one OpenBao server, Vault's Jobs and the backups of objects and claims as real processes. The readiness of the server
 * stays simulated, and a certificate of the drill replaces cert-manager's.
 */
export class RealVault {
  private constructor(
    private readonly lab: Lab,
    private readonly key: string,
  ) {}

  /** Must follow `HomeNode.start`, and precede the first cluster. */
  public static async start(lab: Lab, node: HomeNode): Promise<RealVault> {
    writeFileSync(realVaultFile(lab.directory), "");
    appendFileSync(
      `${podDirectory}/etc/hosts`,
      `127.0.0.1 ${hosts.join(" ")}\n${api.address} ${api.host}\n`,
    );
    const names = hosts.map((name) => `DNS:${name}`).join();
    const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 999 -subj /CN=vault -addext subjectAltName=${names} -keyout - -out ${certificateFile}`;
    const vault = new RealVault(lab, await run("openssl", request.split(" ")));
    let server: URL | undefined;
    createServer((client) => {
      if (server) relay(client, Number(server.port), server.hostname);
      else client.destroy();
    }).listen(api.port, api.address);
    node.morePods = (client, kubeconfig) => {
      server = new URL(/https:\/\/[^\s"]+/.exec(kubeconfig)?.[0] ?? "");
      return { selects: isWithVault, prepare: (pod) => vault.#prepare(client, pod) };
    };
    return vault;
  }

  /** Writes an entry of the mount `services`. */
  public async write(name: string, value: string): Promise<void> {
    await this.#asAdmin(["kv", "put", `-mount=${servicesMount}`, name, "value=-"], value);
  }

  /** @throws Error if Vault lacks the entry, or does not answer */
  public read(name: string): Promise<string> {
    return this.#asAdmin(["kv", "get", `-mount=${servicesMount}`, "-field=value", name]);
  }

  async #asAdmin(args: readonly string[], input = ""): Promise<string> {
    const env = { HOME: podDirectory, BAO_ADDR: activeUrl(flavor), BAO_CACERT: certificateFile };
    const login = "write -field=token auth/kubernetes/login role=admin jwt=-".split(" ");
    const jwt = await this.#token(vaultNamespace, accounts.admin);
    const BAO_TOKEN = await outputOf(programOf("bao"), login, { env, input: jwt });
    return outputOf(programOf("bao"), args, { env: { ...env, BAO_TOKEN }, input });
  }

  async #token(namespace: string, account: string): Promise<string> {
    const { adminKubeconfig } = readStatus(this.lab.directory) ?? {};
    if (adminKubeconfig === undefined) throw new Error("the lab has no cluster");
    const args = ["create", "token", account, "-n", namespace, "--duration=24h"];
    const env = { HOME: podDirectory, KUBECONFIG: adminKubeconfig };
    return (await outputOf(programOf("kubectl"), args, { env })).trim();
  }

  async #prepare(client: ApiClient, pod: ApiObject): Promise<PreparedPod> {
    const namespace = namespaceOf(pod);
    const spec = isVaultServer(pod) ? await serverOf(client, pod) : objectAt(pod, "spec");
    const configMaps = await client.list("v1", "ConfigMap", { namespace });
    const dataOf = (name: string): JsonObject => objectAt(findNamed(configMaps, name), "data");
    const files: Record<string, JsonObject> = {};
    for (const volume of objectsAt(spec, "volumes")) {
      const name = textAt(volume, "name");
      if ("configMap" in volume) files[name] = dataOf(textAt(volume, "configMap", "name"));
      if ("projected" in volume) {
        const token = await this.#token(namespace, textAt(spec, "serviceAccountName"));
        files[name] = { ...dataOf("kube-root-ca.crt"), token, namespace };
      }
      if (textAt(volume, "secret", "secretName") === tlsSecret(flavor)) {
        const certificate = readFileSync(certificateFile, "utf8");
        files[name] = {
          "ca.crt": certificate,
          ...(isVaultServer(pod) && { "tls.crt": certificate, "tls.key": this.key }),
        };
      }
    }
    const policies = await client.list("cilium.io/v2", "CiliumNetworkPolicy", { namespace });
    const isolates = (policy: JsonObject): boolean =>
      selects(objectAt(policy, "spec", "endpointSelector"), pod) &&
      JSON.stringify(objectsAt(policy, "spec", "egressDeny")) === '[{"toEntities":["all"]}]';
    // A container of the drill has only the group with the number of its user.
    const securityContext = { fsGroup: numberAt(spec, "securityContext", "runAsUser") };
    return {
      spec: objectAt(mergeJson(spec, { securityContext })),
      files,
      env: [
        { name: "KUBERNETES_SERVICE_HOST", value: api.host },
        { name: "KUBERNETES_SERVICE_PORT", value: String(api.port) },
      ],
      isIsolated: policies.some(isolates),
    };
  }
}
