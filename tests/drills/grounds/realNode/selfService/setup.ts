import { readFileSync } from "node:fs";
import path from "node:path";
import { parseAllDocuments } from "yaml";
import { images } from "../../../../../catalog/images";
import { gatewayApiChart } from "../../../../../config/run/gatewayApiChart";
import {
  isObject,
  type Json,
  type JsonObject,
  mergeJson,
  objectAt,
  textAt,
} from "../../../../../base/json";
import { run } from "../../../../../base/processes";
import { root } from "../../../../../base/root";
import { onSite } from "../../../../../config/names/siteLabel";
import { seconds } from "../../daemons/command";
import { programOf } from "../../daemons/prerequisites";
import type { Drill } from "../../../harness/drill";
import { definitions } from "../../../../../lab/kubernetes/definitions/schema";
import { becomesReady, type Context } from "../pods/podDrill";
import type { Image } from "../images";
import { nodesDirectory } from "../node";
import type { RealNodeStage } from "../stage";
import { exampleInput } from "../../../../support/examples";
import { namespace as storageNamespace } from "../../../../../platform/features/buckets/requests";
import { image as seaweedFs } from "../../../../../platform/features/buckets/server";
import { cloudNativePg } from "../../../../../platform/features/postgres/chart";
import { manifestOf, operatorImage, postgresImage } from "../postgres/deployment";
import { namespaceOf } from "../../../../../platform/features/tenants/requests";
import { renderProgram } from "../../program";
import { paused, startCrossplane } from "./crossplane";
import { pageText } from "../../../../support/readme";

export const gitlabHost = "gitlab.example.org";
export const bucketsUrl = "https://buckets.example.org";
export const issuer = "https://id.example.org/realms/home";

const awsCli: Image = { name: "lab.hybrid.cluster/aws-cli:1", pypi: ["awscli"] };

/** SeaweedFS, and the pods of a `Bucket`. */
export const bucketImages: readonly Image[] = [
  {
    name: seaweedFs,
    debian: ["curl"],
    files: { "/usr/bin/weed": programOf("weed") },
    texts: { "/etc/seaweedfs/filer.toml": '[leveldb2]\nenabled = true\ndir = "/data/filerldb2"\n' },
  },
  { name: images.nginx, debian: ["nginx", "curl"] },
];

export const options = {
  images: [awsCli, ...bucketImages, postgresImage, operatorImage(cloudNativePg.name)],
  hostnames: [gitlabHost, new URL(bucketsUrl).host],
  nodes: [{ name: "home-1", labels: onSite("home") }],
  needs: {
    programs: ["weed", "crossplane", "function-go-templating", cloudNativePg.name],
    commands: { curl: "curl" },
  },
};

const tenant = (name: string) => ({
  name,
  memoryGiB: 1,
  domain: `${name}.example.org`,
  sharesCookies: true,
  gitlab: `https://${gitlabHost}/peers/${name}`,
});

const app = { image: awsCli.name, site: "home", user: 101, command: ["sleep", "99999"] };

const sections = {
  ...exampleInput("hybrid"),
  apps: [{ ...app, name: "wiki", bucket: true }],
  admission: { requiredLabels: ["owner"] },
  login: { provider: { issuer } },
  tenants: [tenant("alice"), tenant("alice-b")],
  buckets: { hostname: new URL(bucketsUrl).host },
  selfService: { bucketGiB: 0.01, loginClient: true },
};

/** A file of `docs/`. */
export const docsFile = (name: string): string => pageText(`docs/${name}`);

const objectsIn = (text: string): readonly JsonObject[] =>
  parseAllDocuments(text)
    .map((one) => one.toJSON() as Json)
    .filter(isObject);

const routes = "templates/gateway.networking.k8s.io_httproutes.yaml";

export const otherDefinitions = (): readonly JsonObject[] => [
  ...objectsIn(readFileSync(path.join(root, gatewayApiChart(), routes), "utf8")),
  // Its name must not hide ours.
  ...definitions("source.toolkit.fluxcd.io/v1", "Namespaced", "Bucket"),
  // The provider of Keycloak does not run, and these accept any field.
  ...definitions("openidclient.keycloak.m.crossplane.io/v1alpha2", "Namespaced", "Client"),
  ...definitions("keycloak.m.crossplane.io/v1beta1", "Cluster", "ClusterProviderConfig"),
];

/** Runs kubectl as a person of a tenant. @returns both outputs, also of a refusal */
export const kubectlOf =
  ({ stage }: Context, name: string) =>
  async (args: string, input = ""): Promise<string> => {
    const env = { KUBECONFIG: stage.kubeconfigFile, HOME: nodesDirectory };
    const person = [`--as=oidc:${name}`, `--as-group=oidc:${name}`, "-n", namespaceOf(name)];
    return (
      await run(programOf("kubectl"), [...person, ...args.split(" ")], { env, input })
    ).output.trim();
  };

/** @returns the applied objects */
async function deploy(context: Context): Promise<readonly JsonObject[]> {
  const { stage } = context;
  const program = await renderProgram(sections);
  // The agents of GitLab have no image here.
  const objects = program
    .objectsOf("features", "apps")
    .filter(
      ({ kind, metadata }) =>
        kind !== "Deployment" || !JSON.stringify(metadata).includes("tenant-"),
    )
    .map((one) =>
      one["kind"] === "Function" || one["kind"] === "Provider"
        ? (mergeJson(one, { metadata: { annotations: paused } }) as JsonObject)
        : one,
    );
  const operator = program.releasesOf(cloudNativePg.release).flatMap((release) => {
    const values = {
      ...objectAt(release, "values"),
      replicaCount: 1,
      nodeSelector: onSite("home"),
    };
    return manifestOf({ ...release, values });
  });
  const homeClass = {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: "proxmox" },
  };
  await stage.apply([
    homeClass,
    ...otherDefinitions(),
    ...objects.filter(({ kind }) => kind === "Namespace"),
    ...operator,
    // Only Pulumi passes the admission policies without the required label.
    ...objects.filter((one) => textAt(one, "metadata", "namespace") === "wiki"),
  ]);
  await startCrossplane(stage);
  await stage.apply(objects.filter((one) => textAt(one, "metadata", "namespace") !== "wiki"));
  return objects;
}

/** A quota refuses a new kind until its controller has counted it. By itself, that takes up to five minutes. */
export async function recount({ stage }: Context, objects: readonly JsonObject[]): Promise<number> {
  await stage.kubectl("delete", "resourcequotas", "--all", "-A");
  await stage.apply(objects.filter(({ kind }) => kind === "ResourceQuota"));
  await seconds(3);
  const quotas = await stage.client.list("v1", "ResourceQuota");
  const used = quotas.flatMap((one) => Object.keys(objectAt(one, "status", "used")));
  return used.filter((key) => /hybrid.cluster$|cnpg.io$/.test(key)).length;
}

export const setup: Drill<RealNodeStage> = {
  name: "setup",
  description: "the real definitions of Crossplane accept the rendered objects",
  run: async (context) => {
    const { stage } = context;
    const objects = await context.step("the objects are applied", () => deploy(context));
    await context.eventually("the kinds are established", "True True True", () =>
      stage.kubectl(
        "get",
        "xrd",
        '-o=jsonpath={.items[*].status.conditions[?(@.type=="Established")].status}',
      ),
    );
    await becomesReady(context, storageNamespace);
    await becomesReady(context, cloudNativePg.namespace);
    await context.eventually("both quotas count four kinds", 8, () => recount(context, objects));
    const clusters = await stage.kubectl("get", "-A", "clusters.postgresql.cnpg.io", "-o=name");
    context.check("no shared PostgreSQL runs", clusters, "");
  },
};
