import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { stringify } from "yaml";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../../../base/json";
import { root } from "../../../../base/root";
import type { ControlPlane } from "../../../../lab/controlPlane/controlPlane";
import { ApiClient } from "../../../../lab/kubernetes/apiClient";
import { type ApiObject, referenceTo } from "../../../../lab/kubernetes/apiObject";
import type { Authority } from "../../../../simulation/certificates";
import type { Sections } from "../../../support/featureExamples";
import { startAlone } from "../../grounds/controlPlane/alone";
import { inside, run } from "../../grounds/daemons/command";
import { programOf } from "../../grounds/daemons/prerequisites";
import { hybrid } from "../../harness/hybrid";

/* What the scenario `health` has around Envoy: a control plane without nodes, an owner's project, and nginx. */

export const directory = "/run/health";
export const network = "10.54.0";
export const [gatewayAddress, proxyAddress] = [`${network}.80`, `${network}.3`];

/** It has the Gateway, its routes, and a ready pod of Envoy that no node runs. */
export async function startCluster(objects: readonly JsonObject[]): Promise<ControlPlane> {
  const controlPlane = await startAlone(`${directory}/kubernetes`);
  const { kubeconfig, adminKubeconfig } = controlPlane;
  const client = ApiClient.fromKubeconfig(kubeconfig);
  const templates = path.join(root, ".tools", "charts", "gateway-api-crds", "templates");
  for (const kind of ["Gateway", "HTTPRoute"]) {
    const file = `${templates}/gateway.networking.k8s.io_${kind.toLowerCase()}s.yaml`;
    await run(programOf("kubectl"), [
      `--kubeconfig=${adminKubeconfig}`,
      `--cache-dir=${directory}/cache`,
      "create",
      "--validate=false",
      "-f",
      file,
    ]);
    await client.awaitKind("gateway.networking.k8s.io/v1", kind);
  }
  const ofKind = (kind: string): JsonObject[] => objects.filter((one) => one["kind"] === kind);
  const envoy = ofKind("DaemonSet").find(
    (one) => textAt(one, "metadata", "name") === "cilium-envoy",
  );
  const pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "cilium-envoy-0", namespace: "kube-system" },
    spec: objectAt(envoy, "spec", "template", "spec"),
  };
  for (const one of [
    ...["Namespace", "ServiceAccount", "Gateway", "HTTPRoute"].flatMap(ofKind),
    pod,
  ])
    await client.apply(one as ApiObject, { manager: "drill" });
  const conditions = [{ type: "Ready", status: "True" }];
  await client.patch(
    referenceTo(pod),
    { status: { phase: "Running", podIP: gatewayAddress, conditions } },
    "status",
  );

  mkdirSync(`${directory}/keys`);
  writeFileSync(`${directory}/keys/main.kubeconfig`, kubeconfig);
  for (const file of ["Pulumi.yaml", "package.json"]) writeFileSync(`${directory}/${file}`, "{}");
  symlinkSync(path.join(root, ".tools"), `${directory}/.tools`);
  return controlPlane;
}

/** Runs a command with `--json`. @returns its exit code, and a list of its report */
export async function reportOf(
  sections: Sections,
  args: readonly string[],
  list: string,
): Promise<readonly [number | null, readonly JsonObject[]]> {
  const config = Object.entries(sections).map(([key, value]) => [`hybrid:${key}`, value] as const);
  writeFileSync(`${directory}/Pulumi.main.yaml`, stringify({ config: Object.fromEntries(config) }));
  const { code, stdout, stderr } = await hybrid([...args, "--stack", "main", "--json"], {
    cwd: directory,
    variables: { KUBECONFIG: "", NODE_EXTRA_CA_CERTS: `${directory}/root.pem` },
  });
  if (stdout === "") throw new Error(`no report: ${stderr}`);
  return [code, objectsAt(JSON.parse(stdout) as JsonObject, list)];
}

/** Starts nginx on a host of its own, because Envoy has port 443 here. @param locations by host name */
export async function startProxy(
  authority: Authority,
  locations: readonly (readonly [string, string])[],
): Promise<void> {
  await run("sh", [
    "-ec",
    `ip netns add health; ip link add health up type veth peer name eth0 netns health
    ip address add ${gatewayAddress}/24 dev health
    ip -n health address add ${proxyAddress}/24 dev eth0; ip -n health link set eth0 up`,
  ]);
  const signed = await authority.sign({
    subject: "CN=proxy",
    names: locations.map(([name]) => name),
  });
  writeFileSync(`${directory}/root.pem`, authority.certificatePem);
  writeFileSync(`${directory}/proxy.pem`, `${signed.certificatePem}\n${signed.privateKeyPem}\n`);
  const lines = [
    ...["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(
      (kind) => `${kind}_temp_path ${directory}/${kind};`,
    ),
    ...locations.map(
      ([name, content]) =>
        `server { listen 443 ssl; server_name ${name}; location / { ${content} } }`,
    ),
  ];
  writeFileSync(
    `${directory}/nginx.conf`,
    `pid ${directory}/pid; events {} http {
      access_log off; ssl_certificate proxy.pem; ssl_certificate_key proxy.pem;
      proxy_set_header Host $host;
      proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
      proxy_set_header X-Forwarded-Proto https;
      proxy_ssl_server_name on; proxy_ssl_name $host;
      ${lines.join("\n")} }`,
  );
  await run(
    ...inside("health", "nginx", "-e", `${directory}/error.log`, "-c", `${directory}/nginx.conf`),
  );
}
