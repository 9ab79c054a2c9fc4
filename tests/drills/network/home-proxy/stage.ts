import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer, type IncomingHttpHeaders } from "node:http";
import { homeObjects } from "../../../../platform/homeAccess/components/homeAccess";
import {
  type JsonObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
} from "../../../../base/json";
import { toStrings } from "../../../../base/values";
import { settings as settingsWith } from "../../../support/settings";
import { attempt, inside, run } from "../../grounds/daemons/command";
import { createVolume, podDirectory, startContainer } from "../../grounds/daemons/container";
import { createAuthority, projectedVolume } from "../../grounds/daemons/home-proxy/certificates";

/*
 * The drill's own network namespace is the home node with its pods. The namespace `clients` has an address for each
 * kind of client. Neither has a route to anywhere else.
 */

export const stageDirectory = "/run/home-proxy";

const app = { image: "app:1", port: 8080, access: "home" } as const;
const settings = settingsWith({
  sites: { home: { clientCidrs: ["10.2.0.0/16", "10.8.0.0/24", "10.244.0.0/15"] } },
  apps: [
    {
      ...app,
      name: "wiki",
      hostname: ["wiki.home.example.org", "notes.example.org"],
      metrics: "/metrics",
    },
    { ...app, name: "photos", hostname: "photos.home.example.org" },
    { ...app, name: "blog", hostname: "blog.example.org", site: "home", access: "public" },
  ],
});

const nodeAddress = (role: string): string =>
  settings.nodes.flatMap((node) =>
    node.site === "home" && node.role === role ? [node.address] : [],
  )[0] ?? "";

/** Source addresses. `clientCidrs` also contains the pod network, as that of a careless owner would. */
export const sources = {
  lan: "10.2.9.50",
  vpn: "10.8.0.2",
  guest: "192.168.77.5",
  internet: "198.51.100.7",
  node: nodeAddress("controlplane"),
  pod: settings.network.podCidr.replace(/\d+\/\d+$/, "9"),
} as const;

/** A request that an application has received. */
interface Received {
  readonly app: string;
  readonly headers: IncomingHttpHeaders;
}

/** Each application answers with its name, at the name and port of its Service. */
async function startApps(): Promise<Received[]> {
  const received: Received[] = [];
  const hosts: string[] = [];
  for (const [index, { name }] of settings.apps.entries()) {
    const address = `127.0.1.${index + 1}`;
    hosts.push(`${address} ${name}.${name}.svc\n`);
    const server = createServer(({ headers }, response) => {
      received.push({ app: name, headers });
      response.end(name);
    });
    await once(server.listen(80, address), "listening");
  }
  mkdirSync(`${podDirectory}/etc`, { recursive: true });
  writeFileSync(`${podDirectory}/etc/hosts`, hosts.join(""));
  return received;
}

async function connectClients(address: string): Promise<void> {
  const own = Object.values(sources);
  const batch = (args: readonly string[], ...lines: readonly string[]): Promise<string> =>
    run("ip", [...args, "-batch", "-"], `${lines.join("\n")}\n`);
  await run("ip", ["netns", "add", "clients"]);
  await batch(
    [],
    "link add lan type veth peer name eth0 netns clients",
    "link set lan up",
    `address add ${address}/32 dev lan`,
    ...own.map((one) => `route add ${one}/32 dev lan`),
  );
  await batch(
    ["-n", "clients"],
    "link set eth0 up",
    ...own.map((one) => `address add ${one}/32 dev eth0`),
    `route add ${address}/32 dev eth0`,
  );
}

export interface Answer {
  /** 0 if there is no response, as after a failed handshake. */
  readonly status: number;
  readonly body: string;
  /** Of the certificate, which the client has verified. */
  readonly serial: string;
}

/** Starts the proxy's container as rendered, without a certificate. */
export async function openStage() {
  const objects = JSON.parse(JSON.stringify(homeObjects(settings).proxy)) as JsonObject[];
  const ofKind = (kind: string): JsonObject => objects.find((one) => one["kind"] === kind) ?? {};
  const pod = objectAt(ofKind("DaemonSet"), "spec", "template", "spec");
  const service = objectAt(ofKind("Service"), "spec");
  const [address = ""] = toStrings(service["externalIPs"]);
  const [port] = objectsAt(service, "ports");
  const secret = objectsAt(pod, "volumes").find((one) => "secret" in one);
  const volume = (name: string): string =>
    createVolume(`${stageDirectory}/${name}`, numberAt(pod, "securityContext", "fsGroup"), false);
  const volumes = { configuration: volume("configuration"), certificate: volume("certificate") };

  const received = await startApps();
  await connectClients(address);
  const authority = await createAuthority(stageDirectory);
  const files = objectAt(ofKind("ConfigMap"), "data") as Record<string, string>;
  projectedVolume(volumes.configuration, 0o644)(files);
  const project = projectedVolume(volumes.certificate, numberAt(secret, "secret", "defaultMode"));
  project({});
  const logFile = `${stageDirectory}/caddy.log`;
  const container = startContainer({
    namespace: textAt(ofKind("DaemonSet"), "metadata", "namespace"),
    pod,
    container: objectsAt(pod, "containers")[0] ?? {},
    objects,
    volumes,
    programs: { caddy: (await run("sh", ["-c", "command -v caddy"])).trim() },
    logFile,
  });

  return {
    signal: new AbortController().signal,
    received,
    container,
    log: (): string => readFileSync(logFile, "utf8"),
    /** A certificate for the names that the program orders. */
    issue: () => authority.issue(toStrings(valueAt(ofKind("Certificate"), "spec", "dnsNames"))),
    /** Updates the Secret, of which the pod gets the keys that its volume lists. */
    store: (combined: string): void => {
      const items = objectsAt(secret, "secret", "items").filter(
        ({ key }) => key === "tls-combined.pem",
      );
      project(Object.fromEntries(items.map((item) => [textAt(item, "path"), combined])));
    },
    /** An HTTPS request. `--connect-to` stands for the router's record and for the Service. */
    request: async (
      source: string,
      url: string,
      ...options: readonly string[]
    ): Promise<Answer> => {
      const target = `:${numberAt(port, "port")}:${address}:${numberAt(port, "targetPort")}`;
      const curl = ["curl", "--disable", "--silent", "--noproxy", "*", "--max-time", "60"];
      const where = ["--interface", source, "--connect-to", target, "--cacert", authority.rootFile];
      const format = ["--write-out", "\n--\n%{http_code}\n%{certs}"];
      const { stdout } = await attempt(
        ...inside("clients", ...curl, ...where, ...format, ...options, `https://${url}`),
      );
      const [body = "", rest = ""] = stdout.split("\n--\n");
      const [leaf] = /-----BEGIN CERT.*?END CERTIFICATE-----/s.exec(rest) ?? [];
      const serial = leaf === undefined ? "" : new X509Certificate(leaf).serialNumber;
      return { status: Number.parseInt(rest), body: body.trim(), serial };
    },
  };
}

export type HomeStage = Awaited<ReturnType<typeof openStage>>;
