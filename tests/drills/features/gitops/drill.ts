import path from "node:path";
import { parseDocument, stringify } from "yaml";
import { isActive } from "../../../../cli/stack/cluster/objects";
import { isReady } from "../../../../components/shared/kubernetes/readiness";
import { type Json, type JsonObject, objectAt, textAt, valueAt } from "../../../../base/json";
import { missingPrerequisites } from "../../grounds/daemons/prerequisites";
import type { Stoppable } from "../../harness/confinedProcess";
import type { Declaration } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { type ObjectReference, uidOf } from "../../../../lab/kubernetes/apiObject";
import { dummySetting } from "../../../../simulation/engine/dummyStack";
import { fetchNow, kustomization, repository, startFlux } from "../../grounds/realNode/gitops/flux";
import { GitServer } from "../../grounds/realNode/gitops/gitServer";
import { pushRefusedCommits } from "./refusals";
import { Session } from "./session";

const commands = { git: "git", openssl: "openssl", "ssh-keyscan": "openssh-client" };

const login = { username: "flux", password: dummySetting };
const namespace = "files";

const inExample = (apiVersion: string, kind: string, name = "files"): ObjectReference => ({
  apiVersion,
  kind,
  namespace,
  name,
});
const deployment = inExample("apps/v1", "Deployment");
const claim = inExample("v1", "PersistentVolumeClaim", "shared");
const route = inExample("gateway.networking.k8s.io/v1", "HTTPRoute");

/** The lab's stack file with what the example needs, and with a section `hybrid:gitops` or none. */
function stackFileWith({ stage }: DrillContext, gitops?: JsonObject): string {
  const file = parseDocument(stage.stackFile);
  file.setIn(["config", "hybrid:sharedStorage"], { server: "127.20.1.250", path: "/tank/shared" });
  file.addIn(["config", "hybrid:gateway", "hostnames"], "files.example.org");
  if (gitops) file.setIn(["config", "hybrid:gitops"], { path: "cluster", ...gitops });
  return file.toString();
}

async function deploy(context: DrillContext, gitops?: JsonObject): Promise<void> {
  const { lab } = context.stage;
  lab.configure(stackFileWith(context, gitops));
  const { code, output } = await lab.upAgain();
  if (code !== 0) throw new Error(`'pulumi up' failed:\n${output}`);
}

/** The UIDs of the example's ready pods. */
async function readyPods({ client }: Session): Promise<readonly string[]> {
  const pods = await client.list("v1", "Pod", { namespace });
  return pods.filter((pod) => isActive(pod) && isReady(pod)).map(uidOf);
}

async function inOrder(session: Session): Promise<void> {
  const { client, context } = session;
  // It stays pending, because no volume has its class.
  const pending = {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: "pending", namespace },
    spec: {
      storageClassName: "none",
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage: "1Gi" } },
    },
  };
  const revision = await session.push({ "infrastructure/pending.yaml": stringify(pending) });
  await session.applies("hybrid", revision);
  await context.eventually("the claim of the class shared is bound", "Bound", async () =>
    textAt(await client.get(claim), "status", "phase"),
  );
  const waits = "dependency 'flux-system/infrastructure' is not ready";
  await session.fails("apps waits for a pending claim", kustomization("apps"), [waits]);
  context.check("its Deployment does not exist", await client.get(deployment), undefined);
  const spec = {
    storageClassName: "none",
    accessModes: ["ReadWriteOnce"],
    capacity: { storage: "1Gi" },
    hostPath: { path: "/var/mnt/pending" },
  };
  const volume = { apiVersion: "v1", kind: "PersistentVolume", metadata: { name: "late" }, spec };
  await client.apply(volume, { manager: "drill" });
  await session.applies("apps", revision);
}

async function example(session: Session): Promise<void> {
  const { client, context } = session;
  await session.applies("apps", await session.push());
  await context.eventually("the file that was removed is pruned", undefined, () =>
    client.get({ ...claim, name: "pending" }),
  );
  await context.eventually("the pod is ready", 1, async () => (await readyPods(session)).length);
  const pod = objectAt(await client.get(deployment), "spec", "template", "spec");
  context.check("its site", Object.values(objectAt(pod, "nodeSelector")), ["home"]);
  const hostnames = valueAt(await client.get(route), "spec", "hostnames");
  context.check("its host name", hostnames, ["files.example.org"]);
}

async function variables(session: Session): Promise<void> {
  const { client, context } = session;
  const reference = inExample("v1", "ConfigMap", "variables");
  const push = (data: JsonObject): Promise<string> => {
    const { apiVersion, kind, name } = reference;
    const object = { apiVersion, kind, metadata: { name, namespace }, data };
    return session.push({ "cluster/variables.yaml": stringify(object) });
  };
  const data = { site: "${site}", domain: "${domain}", issuer: "${issuer}", script: "$${HOME}" };
  await session.applies("hybrid", await push(data));
  const { issuer, ...others } = objectAt(await client.get(reference), "data");
  context.check("the values", others, { site: "home", domain: "example.org", script: "${HOME}" });
  const issuers = await client.list("cert-manager.io/v1", "ClusterIssuer");
  const found = issuers.some(({ metadata }) => metadata.name === issuer);
  context.check("the issuer exists", found, true);
  const revision = await push({ typo: "${domian}" });
  await session.fails("an undefined variable fails", kustomization("hybrid"), ["domian"], revision);
}

async function overSsh(session: Session): Promise<void> {
  const { client, context, server } = session;
  await deploy(context, { url: server.sshUrl, hostKey: await server.otherHostKey() });
  const deployKey = textAt((await context.stage.lab.outputs()) as Json, "gitops", "deployKey");
  server.authorize(deployKey);
  await session.fails("a wrong host key fails", repository, ["knownhosts: key mismatch"]);
  server.authorize();
  await deploy(context, { url: server.sshUrl, hostKey: await server.hostKey() });
  await fetchNow(client);
  await session.fails("an unknown deploy key fails", repository, ["unable to authenticate"]);
  server.authorize(deployKey);
  await session.applies("apps", await session.push());
}

async function switchOffAndOn(session: Session, restart: () => Promise<void>): Promise<void> {
  const { client, context, server } = session;
  const workloads = async (): Promise<readonly string[]> => {
    const objects = await Promise.all([deployment, claim, route].map((one) => client.get(one)));
    const present = objects.filter((one) => one !== undefined);
    const kept = present.filter((one) => textAt(one, "metadata", "deletionTimestamp") === "");
    return [...kept.map(uidOf), ...(await readyPods(session))];
  };
  const before = await workloads();
  context.check("Deployment, claim, route and pod exist", before.length, 4);
  await deploy(context);
  context.check("Flux has no repository", await client.get(repository), undefined);
  const controllers = await client.list("apps/v1", "Deployment", repository);
  context.check("and no controllers", controllers.length, 0);
  const children = await client.list(kustomization("").apiVersion, "Kustomization");
  const names = children.map(
    ({ metadata }) => metadata.name + textAt(metadata, "deletionTimestamp"),
  );
  context.check("the repository's Kustomizations remain", names, ["apps", "infrastructure"]);
  context.check("the workloads are the same", await workloads(), before);
  await deploy(context, { url: server.httpsUrl, username: login.username });
  await restart();
  await session.applies("apps", await session.push());
  context.check("they are the same after it is switched on again", await workloads(), before);
}

async function runSteps(
  context: DrillContext,
  server: GitServer,
  started: Stoppable[],
): Promise<void> {
  const { stage } = context;
  const stackFile = stackFileWith(context, { url: server.httpsUrl, username: login.username });
  const cluster = await context.step("'pulumi up' with an empty repository", () =>
    stage.cluster(stackFile),
  );
  const session = new Session(context, cluster.client(), server);
  const restart = async (): Promise<void> => {
    for (const one of started.splice(0)) await one.stop();
    await startFlux(cluster, {
      directory: stage.lab.directory,
      certificateFile: server.certificateFile,
      started,
    });
  };
  await context.step("Flux starts", async () => {
    await restart();
    await session.fails("it logs in over HTTPS", repository, ["git repository is empty"]);
  });
  await context.step("Kustomizations arrive in order", () => inOrder(session));
  await context.step("the example repository", () => example(session));
  await context.step("variables", () => variables(session));
  await context.step("commits that touch the program", () => pushRefusedCommits(session));
  await context.step("SSH", () => overSsh(session));
  await context.step("GitOps is switched off and on", () => switchOffAndOn(session, restart));
}

const drill: Declaration = {
  name: "gitops",
  description: "real Flux applies the example repository in order, and cannot change Cilium",
  tools: ["cluster", "flux"],
  missing: () => missingPrerequisites({ commands }),
  run: async (context) => {
    const server = await GitServer.start(path.join(context.stage.lab.directory, "git"), login);
    const started: Stoppable[] = [];
    try {
      await runSteps(context, server, started);
    } finally {
      for (const one of [...started, server]) await one.stop();
    }
  },
};

export default drill;
