import { readFileSync } from "node:fs";
import { parseAllDocuments } from "yaml";
import { charts } from "../../../../catalog";
import { powerDnsImage } from "../../../../components/galeraDns/nameServerDeployment";
import { dnsNamespace } from "../../../../components/galeraDns/names";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../../../base/json";
import { nodeLabels } from "../../../../config/model/nodes/labels";
import { topologyOf } from "../../../../config/model/nodes/topology";
import { merged, prodNodes, settingsInput } from "../../../support/settings";
import { givenProgram } from "../../harness/givenProgram";
import { run, waitFor } from "../../grounds/daemons/command";
import { type Needs, programOf } from "../../grounds/daemons/prerequisites";
import { objectsIn, type Program, renderProgram, settingsOf } from "../../grounds/program";
import type { Image } from "../../grounds/realNode/images";
import { mariaDbImage } from "../../grounds/realNode/pods/mariaDbImage";
import { nodeAddress } from "../../grounds/realNode/network";
import type { RealNodeOptions, RealNodeStage } from "../../grounds/realNode/stage";

const operator = charts.mariaDbOperator;
const given = () => givenProgram("MARIADB_OPERATOR", operator.name, operator.version);

/** Those of Debian 12. */
const versions = { mariaDb: "10.11.15", powerDns: "4.7.3" };

const sections = (dns: object = {}) =>
  settingsInput({
    // New primary IPs get the addresses of the real nodes.
    nodes: Object.values(prodNodes).map((node) => merged(node, { primaryIpv4: undefined })),
    dns: merged({ versions, galera: { gcacheMiB: 32 } }, dns),
  });

/** The real program with changed settings of `hybrid:dns`. The first two nodes are the VPS. */
export const render = (dns?: object): Promise<Program> =>
  renderProgram(sections(dns), { addresses: [nodeAddress(0), nodeAddress(1)] });

export const ofKinds = (program: Program, ...kinds: readonly string[]): readonly JsonObject[] =>
  program.objectsOf("dns").filter((one) => kinds.includes(textAt(one, "kind")));

/** The operator embeds the entry point of each official image. */
function entryPoint(program: string): string {
  const bytes = readFileSync(program);
  const version = bytes.indexOf('echo -n "10.11.');
  const end = '_main "$@"\nfi\n';
  const first = bytes.lastIndexOf("#!/bin/bash\n", version);
  return bytes.toString("utf8", first, bytes.indexOf(end, version) + end.length);
}

const serverImage = (program: string): Image =>
  mariaDbImage(`docker.io/library/mariadb:${versions.mariaDb}`, entryPoint(program), {
    "/usr/local/bin/pwgen": "#!/bin/sh\nhead -c 24 /dev/urandom | base64\n",
    "/docker-entrypoint-initdb.d/.keep": "",
  });

/** @throws CannotRunError without the operator */
export function stageOptions(): RealNodeOptions & { readonly needs: Needs } {
  const { program } = given();
  const settings = settingsOf(sections());
  const quorum = topologyOf(settings).quorum.map(({ name }) => name);
  return {
    needs: { commands: { dig: "bind9-dnsutils" }, programs: ["helm"] },
    nodes: settings.nodes
      .filter(({ name }) => quorum.includes(name))
      .map((node) => ({ name: node.name, labels: nodeLabels(node, settings.sites) })),
    images: [
      serverImage(program),
      {
        name: `ghcr.io/mariadb-operator/mariadb-operator:${operator.version}`,
        files: { "/bin/mariadb-operator": program },
        entrypoint: ["/bin/mariadb-operator"],
        user: "65532",
      },
      {
        name: powerDnsImage(versions.powerDns),
        debian: ["pdns-server", "pdns-backend-mysql"],
        links: { "/usr/local/sbin/pdns_server": "/usr/sbin/pdns_server" },
      },
    ],
  };
}

/** The objects of the chart with the program's values, and those of its subchart with the CRDs. */
async function chartObjects(stage: RealNodeStage, program: Program): Promise<JsonObject[]> {
  const [release] = program.releasesOf(operator.release);
  const flags = [
    `--namespace=${operator.namespace}`,
    `--kube-version=${program.settings.cluster.kubernetesVersion}`,
    "--values=-",
    "--set=crds.enabled=true",
  ];
  const args = ["template", operator.release, given().chart, ...flags];
  const text = await run(programOf("helm"), args, JSON.stringify(objectAt(release, "values")));
  const caBundle = Buffer.from(stage.authority.certificatePem).toString("base64");
  return parseAllDocuments(text).flatMap<JsonObject>((document) => {
    const object = document.toJS() as JsonObject | null;
    if (object === null) return [];
    const kind = textAt(object, "kind");
    // The drill signs in place of cert-manager, and injects its authority.
    if (kind === "Issuer") return [];
    const webhooks = objectsAt(object, "webhooks").map((one) =>
      merged(one, { clientConfig: { caBundle } }),
    );
    const scope = /^Cluster|Configuration$|Definition$/.test(kind)
      ? {}
      : { namespace: operator.namespace };
    return merged(object, {
      metadata: scope,
      ...(webhooks.length > 0 && { webhooks }),
    }) as JsonObject;
  });
}

/** Runs SQL in a Galera pod, on its own server or on that of a Service. */
export async function sql(stage: RealNodeStage, pod: string, text: string, host = "localhost") {
  const client =
    'MYSQL_PWD="$MARIADB_ROOT_PASSWORD" mariadb -N -uroot --connect-timeout=5 -h "$0" -e "$1"';
  const target = ["-n", dnsNamespace, pod, "-c", "mariadb"];
  return (await stage.kubectl("exec", ...target, "--", "sh", "-c", client, host, text)).trim();
}

export const zone = "example.org";

/** Deploys the operator, Galera with the spec of release 0.5.0, and the name servers with one zone. */
export async function install(stage: RealNodeStage): Promise<void> {
  const program = await render();
  const wait = (namespace: string, ...what: readonly string[]) =>
    stage.kubectl("wait", "-n", namespace, ...what, "--timeout=15m");
  console.log("installing mariadb-operator …");
  await stage.apply([
    ...objectsIn(
      [dnsNamespace, operator.namespace],
      ofKinds(program, "Namespace", "Secret", "ConfigMap", "Service"),
    ),
    ...(await chartObjects(stage, program)),
  ]);
  await wait(operator.namespace, "deployment", "--all", "--for=condition=Available");
  console.log("starting Galera …");
  const released = ofKinds(program, "MariaDB").map(
    (one) =>
      merged(one, {
        spec: {
          command: undefined,
          podMetadata: undefined,
          galera: { recovery: { clusterHealthyTimeout: undefined } },
        },
      }) as JsonObject,
  );
  await waitFor(
    () => stage.apply(released).then(() => true),
    () => "the webhook does not accept the MariaDB object",
  );
  await wait(dnsNamespace, "mariadb", "--all", "--for=condition=GaleraConfigured");
  await stage.apply(ofKinds(program, "Database", "User"));
  await wait(dnsNamespace, "databases,users", "--all", "--for=condition=Ready");
  await stage.apply(ofKinds(program, "Grant", "SqlJob"));
  await wait(dnsNamespace, "grants", "--all", "--for=condition=Ready");
  await wait(dnsNamespace, "sqljobs", "--all", "--for=condition=Complete");
  await sql(
    stage,
    "galera-0",
    `USE powerdns; INSERT INTO domains (id, name, type) VALUES (1, '${zone}', 'NATIVE');
    INSERT INTO records (domain_id, name, type, content, ttl) VALUES
      (1, '${zone}', 'SOA', 'ns.${zone} ops.${zone} 1 60 60 60 60', 60), (1, '*.${zone}', 'A', '192.0.2.1', 60)`,
  );
  console.log("starting the name servers …");
  await stage.apply(ofKinds(program, "Deployment"));
  await wait(dnsNamespace, "deployment", "--all", "--for=condition=Available");
}
