import { existsSync, readdirSync } from "node:fs";
import path from "node:path";
import { images as coreImages } from "../../../../catalog/images";
import { root } from "../../../../base/root";
import { onSite } from "../../../../config/names/siteLabel";
import { programOf } from "../../grounds/daemons/prerequisites";
import type { Image } from "../../grounds/realNode/images";
import { drillAddress } from "../../grounds/realNode/network";
import { images, knativeOperator } from "../../../../platform/features/serverless/chart";
import { eventing } from "../../../../platform/features/serverless/eventing";
import { serving } from "../../../../platform/features/serverless/serving";

export const imageOf = (program: string): string => `lab.hybrid.cluster/knative-${program}:1`;

/** Kourier is no module that the drill can build. */
export const builtWorkloads = [serving, eventing]
  .flatMap(({ workloads }) => workloads)
  .filter(({ name }) => !name.includes("kourier"));

const programs = ["operator", "queue", ...builtWorkloads.map(({ name }) => name)];

/** The manifests of the operator's own release, at their place in its image. */
function manifests(): Record<string, string> {
  const kodata = path.join(root, ".tools", "definitions", "knative-kodata");
  const version = knativeOperator.version.slice(1);
  const minor = version.replace(/\.\d+$/, "");
  const files = [
    `knative-serving/${version}`,
    `knative-eventing/${version}`,
    `ingress/${minor}/kourier`,
  ]
    .filter((directory) => existsSync(path.join(kodata, directory)))
    .flatMap((one) => readdirSync(path.join(kodata, one)).map((file) => `${one}/${file}`));
  return Object.fromEntries(files.map((file) => [`/kodata/${file}`, path.join(kodata, file)]));
}

const knativeImage = (program: string): Image => ({
  name: imageOf(program),
  files: {
    "/program": programOf(`knative-${program}`),
    ...(program === "operator" && manifests()),
  },
  entrypoint: ["/program"],
  env: { KO_DATA_PATH: "/kodata" },
  user: "65532",
});

/** Its pod hands both ports to the stand-in for Kourier. */
const envoyImage: Image = {
  name: images.envoy,
  debian: ["socat"],
  texts: {
    "/usr/local/bin/envoy": `#!/bin/sh
trap exit TERM
for port in 8080 8081; do socat TCP-LISTEN:$port,fork,reuseaddr TCP:${drillAddress}:$port & done
wait
`,
  },
};

/** The port at which the drill collects the events that the applications have got. */
export const collectorPort = 8082;

/** Answers with the host name and a secret, or with the client's address. It reports each POST request to the drill. */
export const appImage = {
  name: "lab.hybrid.cluster/app:1",
  texts: {
    "/start": "#!/bin/sh\ntrap exit TERM\nhttpd -f -p 8080 -h /www &\nwait\n",
    "/www/cgi-bin/index.cgi": `#!/bin/sh
answer() { exec printf 'Content-Type: text/plain\\r\\n\\r\\n%s' "$1"; }
[ "$QUERY_STRING" != peer ] || answer "$REMOTE_ADDR"
[ "$REQUEST_METHOD" = POST ] || answer "$NAME at $HTTP_HOST\${TOKEN:+ with $TOKEN}"
# Knative's proxies can abort an answer that starts before they have sent the body.
body=$(head -c "\${CONTENT_LENGTH:-0}")
wget -q -O /dev/null --post-data "$NAME: $HTTP_CE_TYPE $body" http://drill.test:${collectorPort}/
answer ""
`,
  },
  entrypoint: ["/start"],
  user: "1000",
} as const satisfies Image;

const proxyImage: Image = {
  name: coreImages.oauth2Proxy,
  files: { "/oauth2-proxy": programOf("oauth2-proxy") },
  entrypoint: ["/oauth2-proxy"],
  user: "65532",
};

export const options = {
  images: [...programs.map(knativeImage), envoyImage, appImage, proxyImage],
  nodes: [{ name: "home-1", labels: onSite("home") }],
  needs: { programs: [...programs.map((name) => `knative-${name}`), "oauth2-proxy"] },
};
