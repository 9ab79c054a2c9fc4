import { size } from "../../../catalog/chart";
import { images } from "../../../catalog/images";
import { registryCaches } from "../../../catalog/registry";
import { resourcesOf } from "../../../catalog/values";
import { scriptFile } from "../../../base/kubernetes/scriptFile";
import { containerSecurity, nonRootPod } from "../../../base/kubernetes/containerSecurity";
import {
  deploymentObject,
  kubernetesObject,
  type PlannedObject,
} from "../../../base/kubernetes/object";
import { secretVariable } from "../../../base/kubernetes/secretVariable";
import type { Site } from "../../../config/sections/settings";
import { onSite } from "../../../config/names/siteLabel";
import { namespace, secretName } from "./chart";

/*
 * The proxy projects are private, or anyone could fill them through the host name. Nodes reach them through a
 * proxy that adds a credential, so a pull needs neither DNS, nor a certificate, nor a secret in the machine config.
 */

export const mirrorName = "harbor-mirror";
export const mirrorLabels = { "app.kubernetes.io/name": mirrorName } as const;
export const mirrorPort = 8080;
const mirrorSize = size(5, 16, 64);

/** The port after those of the ready-made registry. */
const nodePort = 30055;

/** Harbor has adapters for some upstreams. */
const adapters: Readonly<Record<string, { readonly type: string; readonly url?: string }>> = {
  "docker.io": { type: "docker-hub", url: "https://hub.docker.com" },
  "ghcr.io": { type: "github-ghcr" },
};

/** Cilium serves node ports on the loopback address, and refuses the connection while no pod is ready. */
export const mirrors = Object.fromEntries(
  registryCaches.map(({ upstream, name }) => [upstream, `http://127.0.0.1:${nodePort}/v2/${name}`]),
);

/** With a path in `proxy_pass`, nginx forwards the normalized path that it has matched. */
const location = (project: string): string => `
    location /v2/${project}/ {
      limit_except GET { deny all; }
      proxy_pass http://core/v2/${project}/;
    }`;

/** Variables: `CORE`, `PORT`, `SECRET` and `TMPDIR`. The secret is that of Harbor's job service. */
export const proxyScript = `set -eu
cat >"$TMPDIR/nginx.conf" <<END
daemon off;
pid $TMPDIR/nginx.pid;
events {}
http {
  access_log off;
  ${["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((use) => `${use}_temp_path $TMPDIR/${use};`).join("\n  ")}
  upstream core { server $CORE; }
  server {
    listen $PORT;
    proxy_http_version 1.1;
    proxy_buffering off;
    proxy_connect_timeout 3s;
    proxy_read_timeout 10s;
    proxy_set_header Authorization "Harbor-Secret $SECRET";
    location / { return 404; }${registryCaches.map(({ name }) => location(name)).join("")}
  }
}
END
exec nginx -e stderr -c "$TMPDIR/nginx.conf"`;

const cacheCalls = registryCaches.map(({ name, upstream, url }) => {
  const adapter = { type: "docker-registry", url, ...adapters[upstream] };
  return `cache ${name} ${adapter.type} ${adapter.url} || status=1`;
});

/**
 * Creates what is missing, and changes nothing that exists. Harbor accepts only an upstream that it can reach.
 * Variables: `CORE`, `SECRET`, and `QUOTA` in bytes.
 */
export const setupScript = scriptFile(__dirname, "setup.sh", {
  CACHE_CALLS: cacheCalls.join("\n"),
}).trimEnd();

const repeated = `trap exit TERM QUIT
until sh -c "$SCRIPT"; do sleep 30 & wait; done
echo "all proxy projects exist"
while :; do sleep 86400 & wait; done`;

/** @param quotaBytes of each proxy project */
export function mirrorObjects(site: Site, quotaBytes: number): readonly PlannedObject[] {
  const metadata = { name: mirrorName, namespace };
  const container = (name: string, script: string, env: Readonly<Record<string, string>>) => ({
    name,
    image: images.nginx,
    command: ["sh", "-c", script],
    env: [
      { name: "CORE", value: `harbor-core.${namespace}.svc:80` },
      secretVariable("SECRET", { name: secretName, key: "JOBSERVICE_SECRET" }),
      ...Object.entries(env).map(([key, value]) => ({ name: key, value })),
    ],
    resources: resourcesOf(mirrorSize),
    securityContext: containerSecurity(),
    volumeMounts: [{ name: "tmp", mountPath: "/tmp" }],
  });
  const pod = {
    nodeSelector: onSite(site),
    automountServiceAccountToken: false,
    securityContext: nonRootPod(101),
    containers: [
      {
        ...container("proxy", proxyScript, { PORT: String(mirrorPort), TMPDIR: "/tmp" }),
        readinessProbe: { tcpSocket: { port: mirrorPort } },
      },
      container("setup", repeated, { SCRIPT: setupScript, QUOTA: String(quotaBytes) }),
    ],
    volumes: [{ name: "tmp", emptyDir: { sizeLimit: "16Mi" } }],
  };
  return [
    deploymentObject(metadata, mirrorLabels, pod, { replicas: 1 }),
    kubernetesObject({
      apiVersion: "v1",
      kind: "Service",
      metadata,
      spec: {
        type: "NodePort",
        selector: mirrorLabels,
        ports: [{ name: "http", protocol: "TCP", port: mirrorPort, nodePort }],
      },
    }),
  ];
}
