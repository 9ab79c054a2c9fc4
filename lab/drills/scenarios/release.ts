import path from "node:path";
import { parse, stringify } from "yaml";
import { type JsonObject, objectAt, objectsAt, valueAt } from "../../../config/json";
import type { ApiClient } from "../../kubernetes/apiClient";
import { uidOf } from "../../kubernetes/apiObject";
import { checkOutRelease, releaseCommits } from "../../releaseSources";
import type { Drill, DrillContext } from "../drill";
import { converge, vendorObjects } from "./convergence";

/** @param api settings of the application `api` */
function withApps(stackFile: string, api: JsonObject): string {
  const apps = [
    { name: "site", use: "website", replicas: 2, hostname: "site.example.org" },
    { name: "git", use: "gitea", hostname: "git.example.org" },
    {
      name: "api",
      image: "ghcr.io/me/api:1.0.0",
      site: "home",
      user: 1_000,
      port: 3_000,
      secrets: { KEY: { generate: 32 } },
      ...api,
    },
  ];
  return stringify({
    config: {
      ...objectAt(parse(stackFile) as JsonObject, "config"),
      "hybrid:apps": apps,
      "hybrid:appBackups": { bucket: "backups", endpoint: "https://s3.example.net" },
    },
  });
}

const keptKinds = [
  ["v1", "Namespace"],
  ["v1", "PersistentVolumeClaim"],
  ["v1", "Secret"],
  ["v1", "Service"],
  ["apps/v1", "Deployment"],
  ["apps/v1", "StatefulSet"],
] as const;

/** The objects that an update must not replace, each with its unique id. */
async function keptObjects(client: ApiClient): Promise<readonly string[]> {
  const lists = await Promise.all(keptKinds.map(([version, kind]) => client.list(version, kind)));
  return lists.flat().map((one) => `${one.metadata.name} ${uidOf(one)}`);
}

async function run(context: DrillContext): Promise<void> {
  const { stage } = context;
  const { lab, stackFile } = stage;
  const sources = path.join(lab.directory, "release");
  const command = ["serve"];
  const commit = releaseCommits["0.2.0"];
  checkOutRelease(stage.options.root, sources, commit);
  const cluster = await context.step(`${commit} deploys the cluster and three applications`, () =>
    stage.cluster(withApps(stackFile, { command }), ["--cwd", sources]),
  );
  const client = cluster.client();
  const api = async (): Promise<JsonObject> => {
    const name = "api";
    const found = await client.get({
      apiVersion: "apps/v1",
      kind: "Deployment",
      namespace: name,
      name,
    });
    return objectAt(found, "spec");
  };
  const [objects, machines] = [await keptObjects(client), vendorObjects(lab)];
  const { output } = await lab.pulumi(["stack", "export"]);
  context.check("the state is of the release", output.includes("enablePatchForce"), false);

  const volumes = { "/data": 1 };
  await context.step("the current program updates it, and adds a first volume", async () => {
    lab.configure(withApps(stackFile, { command, volumes }));
    const preview = await lab.pulumi(["preview", ...lab.forOperators.policies]);
    context.check("the preview passes", preview.code === 0 ? "" : preview.output, "");
    await converge(context);
    await stage.cluster();
    const now = await keptObjects(client);
    const lost = objects.filter((one) => !now.includes(one));
    context.check("objects that are replaced or deleted", lost, []);
    context.check("servers, VMs and addresses", vendorObjects(lab), machines);
    context.check("the strategy", valueAt(await api(), "strategy"), { type: "Recreate" });
  });
  await context.step("a field that the release has set is removed", async () => {
    lab.configure(withApps(stackFile, { volumes }));
    await converge(context);
    const [container] = objectsAt(await api(), "template", "spec", "containers");
    context.check(
      "the container has no command",
      Object.keys(container ?? { command }).includes("command"),
      false,
    );
  });
}

export const release: Drill = {
  name: "release",
  description: "a cluster of the previous release is updated to this program without a replacement",
  run,
};
