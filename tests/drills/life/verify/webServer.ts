import { mkdirSync, writeFileSync } from "node:fs";
import { upstreamHeader } from "../../../../platform/apps/model/upstreamHeader";
import { selfSigned, type SignedCertificate } from "../../../../simulation/certificates";
import { run } from "../../grounds/daemons/command";
import { drillAddress } from "../../grounds/realNode/network";
import { domain, otherServer } from "./dnsServers";
import type { Context } from "./owner";
import { relay } from "./standIns";

/* nginx stands for the Gateway, the home proxy, another server and the login. The first label of a name selects its fault. */

const directory = "/run/web";
/** Has the host name of each request. */
export const accessLog = `${directory}/access.log`;

const fromPod = `add_header ${upstreamHeader} 1 always;`;

const discovery = (scheme: string): string =>
  `location ~ ^(.*/).well-known/openid-configuration$ { return 200 '{"issuer":"${scheme}://$host$1"}'; }`;

function server(
  listen: string,
  label: string,
  certificate: SignedCertificate,
  content: string,
): string {
  const file = `${directory}/${label}.pem`;
  writeFileSync(file, `${certificate.certificatePem}\n${certificate.privateKeyPem}\n`);
  return `server { listen ${listen}:443 ssl; server_name ${label}.${domain}; ssl_certificate ${file}; ssl_certificate_key ${file}; ${content} }`;
}

async function start(context: Context): Promise<void> {
  const { authority, nodes } = context.stage;
  const names = [`*.${domain}`];
  const valid = await authority.sign({ subject: "CN=gateway", names });
  const works = `${fromPod} return 200;`;
  mkdirSync(directory);
  const servers = [
    server(drillAddress, "www", valid, works),
    server(drillAddress, "down", valid, "return 503;"),
    server(drillAddress, "loop", valid, "return 301 https://$host:443/;"),
    server(
      drillAddress,
      "login",
      valid,
      `${fromPod} location ^~ /application/o/app-new/ { return 404; } ${discovery("https")}`,
    ),
    server(drillAddress, "plain", valid, `${fromPod} ${discovery("http")}`),
    server(
      drillAddress,
      "staging",
      await selfSigned({ subject: "CN=(STAGING) Drill R1", names }),
      works,
    ),
    server(drillAddress, "untrusted", await selfSigned({ subject: "CN=Former", names }), works),
    server(otherServer, "moved", await authority.sign({ subject: "CN=other", names }), works),
  ];
  const temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(
    (kind) => `${kind}_temp_path ${directory}/${kind};`,
  );
  writeFileSync(
    `${directory}/nginx.conf`,
    `pid ${directory}/pid; events {} http { log_format host $host; access_log ${accessLog} host; ${[...temporary, ...servers].join("\n")} }`,
  );
  await run("nginx", ["-e", `${directory}/error.log`, "-c", `${directory}/nginx.conf`]);
  for (const { name } of nodes)
    await relay(context, `https-${name}`, ["443"], 443, { nodeName: name, hostNetwork: true });
}

let started: Promise<void> | undefined;
export const startWebServer = (context: Context): Promise<void> => (started ??= start(context));
