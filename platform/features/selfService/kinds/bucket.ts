import { createHash } from "node:crypto";
import { size } from "../../../../catalog/chart";
import { images } from "../../../../catalog/images";
import { resourcesOf } from "../../../../catalog/values";
import { nonRootPod } from "../../../../base/kubernetes/containerSecurity";
import {
  type ContainerSpec,
  deploymentObject,
  kubernetesObject,
} from "../../../../base/kubernetes/object";
import { scriptFile } from "../../../../base/kubernetes/scriptFile";
import { visitorFilters } from "../../../../config/names/visitorHeaders";
import { podsOf, tcp } from "../../../../config/names/networkRules";
import {
  endpointVariables,
  keyVariables,
  mostBuckets,
  namespace,
  serverAddress,
  serverPods,
} from "../../buckets/requests";
import { restricted } from "../packages";
import {
  composed,
  composedSecret,
  condition,
  hostnameSchema,
  type Kind,
  literal,
  name,
  withSecret,
} from "./kind";

const objectName = `bucket-${name}`;
const bucketName = `{{ $tenant }}.${name}`;
const sitePort = 8080;

/** The tenant can run any command in these pods, so they have only its own key. */
const pod = (script: string, container: ContainerSpec) => ({
  automountServiceAccountToken: false,
  enableServiceLinks: false,
  securityContext: nonRootPod(101),
  containers: [
    {
      name: "main",
      image: images.nginx,
      command: ["sh", "-ec", script],
      resources: resourcesOf(size(5, 16, 64)),
      securityContext: { ...restricted, readOnlyRootFilesystem: true },
      volumeMounts: [{ name: "tmp", mountPath: "/tmp" }],
      ...container,
    },
  ],
  volumes: [{ name: "tmp", emptyDir: { sizeLimit: "16Mi" } }],
});

const publicRead = JSON.stringify({
  Version: "2012-10-17",
  Statement: [
    {
      Effect: "Allow",
      Principal: "*",
      Action: "s3:GetObject",
      Resource: `arn:aws:s3:::${bucketName}/*`,
    },
  ],
});

/** Creates the bucket unless it exists, and sets who can read it. */
const setupScript = `s3() {
  method=$1 query=$2 body=$3; shift 3
  status=$(curl -sS -m 60 -o /tmp/answer -w '%{http_code}' -K - -X "$method" --data-binary "$body" \\
    --aws-sigv4 "aws:amz:$AWS_REGION:s3" -H 'Content-Type: application/json' \\
    -H "x-amz-content-sha256: $(printf %s "$body" | sha256sum | cut -c 1-64)" \\
    "$AWS_ENDPOINT_URL_S3/$S3_BUCKET$query" <<END
user = "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY"
END
  )
  case " $* " in *" $status "*) ;; *) cat /tmp/answer; exit 1 ;; esac
}
s3 PUT '' '' 200 409
{{ if $spec.public }}s3 PUT '?policy=' '${publicRead}' 200 204{{ else }}s3 DELETE '?policy=' '' 204 404{{ end }}`;

const setupPod = {
  ...pod(setupScript, { envFrom: [{ secretRef: { name: objectName } }] }),
  restartPolicy: "OnFailure",
};

/** The pod of a Job cannot change, so each variant has another name. */
const revision = createHash("sha256").update(JSON.stringify(setupPod)).digest("hex").slice(0, 6);

/** S3 has no index documents. A path without an extension falls back to the first page, for a router in the browser. */
const siteScript = scriptFile(__dirname, "site.sh", {
  TEMP_PATHS: ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
    .map((use) => `${use}_temp_path /tmp/${use};`)
    .join(" "),
  SERVER_ADDRESS: serverAddress,
  PORT: sitePort,
  BUCKET: bucketName,
}).trimEnd();

const metadata = { name: objectName };
const labels = { "app.kubernetes.io/name": objectName };

const site = [
  composed(
    "site",
    deploymentObject(
      metadata,
      labels,
      pod(siteScript, { readinessProbe: { tcpSocket: { port: sitePort } } }),
    ),
    `{{ ${condition("site", "Available")} }}`,
  ),
  composed(
    "service",
    kubernetesObject({
      apiVersion: "v1",
      kind: "Service",
      metadata,
      spec: { selector: labels, ports: [{ name: "http", port: 80, targetPort: sitePort }] },
    }),
  ),
  // An admission policy of tenants adds the listener.
  composed("route", {
    apiVersion: "gateway.networking.k8s.io/v1",
    kind: "HTTPRoute",
    metadata,
    spec: {
      hostnames: ["{{ $spec.hostname }}"],
      rules: [{ filters: visitorFilters(), backendRefs: [{ name: objectName, port: 80 }] }],
    },
  }),
];

const credentials = {
  ...Object.fromEntries(keyVariables.map((key) => [key, `$source.${key}`])),
  ...Object.fromEntries(
    Object.entries(endpointVariables).map(([key, value]) => [key, `b64enc ${literal(value)}`]),
  ),
  S3_BUCKET: "print $tenant `.` $name | b64enc",
};

/** A bucket of SeaweedFS. Nothing deletes it. */
export const bucket: Kind = {
  kind: "Bucket",
  most: mostBuckets,
  spec: {
    properties: {
      public: { type: "boolean", description: "Whether anyone can read it.", default: false },
      hostname: hostnameSchema("Serves it as a static site."),
    },
    "x-kubernetes-validations": [
      {
        rule: "!has(self.hostname) || self.public",
        message: "a site is public. Fix: add 'public: true', or remove hostname",
      },
    ],
  },
  template: [
    ...withSecret(
      { namespace, matchName: "{{ $namespace }}" },
      composedSecret("bucket", credentials),
    ),
    `{{- $setup := print (ternary \`public\` \`private\` $spec.public) ${literal(`-${revision}`)} }}`,
    composed(
      "{{ $setup }}",
      kubernetesObject({
        apiVersion: "batch/v1",
        kind: "Job",
        metadata: { name: `${objectName}-{{ $setup }}` },
        // It outlasts any outage of the server.
        spec: { backoffLimit: 1_000_000, template: { spec: setupPod } },
      }),
      "{{ (getResourceCondition `Complete` (get $observed $setup | default dict)).Status }}",
    ),
    "{{- if $spec.hostname }}",
    ...site,
    "{{- end }}",
  ],
  composes: [
    { apiGroups: ["batch"], resources: ["jobs"] },
    { apiGroups: ["gateway.networking.k8s.io"], resources: ["httproutes"] },
  ],
  tenants: {
    egress: [
      { toEndpoints: [podsOf(namespace, serverPods.labels)], toPorts: [tcp(serverPods.port)] },
    ],
  },
};
