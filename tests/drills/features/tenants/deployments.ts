import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import path from "node:path";
import { parse, stringify } from "yaml";
import { type Json, type JsonObject, objectsAt, textAt, valueAt } from "../../../../base/json";
import { root } from "../../../../base/root";
import { attempt } from "../../grounds/daemons/command";
import { applyDefinitions, startController } from "../../harness/controller";
import type { Drill } from "../../harness/drill";
import { referenceTo } from "../../../../lab/kubernetes/apiObject";
import { toolDirectory } from "../../../../simulation/installation";
import { flux } from "../../../../platform/features/gitops/chart";
import { deployKeyOf } from "../../../../platform/features/gitops/deployKey";
import { programs, stateOf } from "../../grounds/realNode/gitops/flux";
import { type Files, GitServer } from "../../grounds/realNode/gitops/gitServer";
import models from "../../../../platform/features/gitops/lab";
import { knownHosts } from "../../../../platform/features/gitops/repository";
import { agentName } from "../../../../platform/features/tenants/agent";
import { namespace, object, route } from "./cases";
import { becomesReady, outcome } from "./isolation";
import { alice, bob, guideExample, type Stage } from "./stage";

/** The lines of the job `deploy`, as a runner joins them. */
function deployScript(): string {
  const template = parse(
    readFileSync(path.join(root, "docs", "pulumi", "ci", "gitlab-tenant.yml"), "utf8"),
  ) as Json;
  const lines = [
    valueAt(template, ".cluster", "before_script"),
    valueAt(template, "deploy", "script"),
  ];
  return (lines as readonly (readonly string[])[]).flat().join("\n");
}

const pipeline: Drill<Stage> = {
  name: "tenant-pipeline",
  description: "the job deploy of the CI template, with the token of the agent",
  run: async (context) => {
    const { stage } = context;
    const access = await stage.accountKubeconfig(namespace, agentName);
    const image = `registry.example.org/peers/alice/web:${randomBytes(20).toString("hex")}`;
    const job = async (files: Files, kubeconfig: JsonObject = access): Promise<string> => {
      const cwd = mkdtempSync(path.join(stage.directory, "job-"));
      mkdirSync(path.join(cwd, "deploy"));
      for (const [name, text] of Object.entries({
        ...files,
        kubeconfig: JSON.stringify(kubeconfig),
      })) {
        writeFileSync(path.join(cwd, name), text);
      }
      const env = {
        PATH: `${toolDirectory}:${process.env["PATH"] ?? ""}`,
        HOME: cwd,
        TMPDIR: cwd,
        KUBECONFIG: path.join(cwd, "kubeconfig"),
        IMAGE: image,
        MANIFESTS: "deploy",
        CI_PROJECT_ID: "7",
        CI_REGISTRY: "registry.example.org",
        CI_DEPLOY_USER: "gitlab+deploy-token-1",
        CI_DEPLOY_PASSWORD: 'a"b%s',
      };
      const { code, stderr } = await attempt("sh", ["-ec", deployScript()], undefined, {
        cwd,
        env,
      });
      return code === 0 ? "passed" : `failed: ${stderr}`;
    };
    const fails = async (what: string, result: Promise<string>, part: string): Promise<void> => {
      const text = await result;
      context.check(`it fails ${what}`, text.includes(part) ? part : text, part);
    };

    context.check(
      "it deploys a commit",
      await job({ "deploy/web.yaml": guideExample() }),
      "passed",
    );
    const web = await stage.admin.get(referenceTo(object("apps/v1 Deployment", {}, "web")));
    const pod = valueAt(web, "spec", "template", "spec");
    context.check(
      "the image of the commit runs",
      [textAt(objectsAt(pod, "containers")[0], "image"), valueAt(web, "status", "updatedReplicas")],
      [image, 1],
    );
    const secret = await stage.admin.get(
      referenceTo(object("Secret", {}, textAt(objectsAt(pod, "imagePullSecrets")[0], "name"))),
    );
    const decoded = (text: string): string => Buffer.from(text, "base64").toString();
    const logins = JSON.parse(decoded(textAt(secret, "data", ".dockerconfigjson"))) as Json;
    context.check(
      "its pull secret has the deploy token",
      decoded(textAt(logins, "auths", "registry.example.org", "auth")),
      'gitlab+deploy-token-1:a"b%s',
    );
    await fails(
      "for bob's host name",
      job({ "deploy/a.yml": stringify(route({ hostnames: bob.hostnames })) }),
      "hostnames: expected",
    );
    await fails("without files", job({}), "deploy: expected YAML files");
    await fails("without an agent", job({}, {}), "expected one agent");
  },
};

/** Installs the model of Flux's chart, and starts its two real controllers with the planned arguments. */
async function startFlux(stage: Stage, values: JsonObject): Promise<void> {
  const release = { release: flux.release, fullname: "", namespace: flux.namespace, values };
  const objects = models[flux.name]?.objects?.(release) ?? [];
  await stage.create(objects.filter(({ kind }) => kind !== "CustomResourceDefinition"));
  const artifacts = mkdtempSync(path.join(stage.directory, "artifacts-"));
  const argumentsOf = {
    "source-controller": [
      `--storage-path=${artifacts}`,
      "--storage-addr=127.0.0.1:9090",
      "--storage-adv-addr=127.0.0.1:9090",
    ],
    "kustomize-controller": valueAt(
      values,
      "kustomizeController",
      "container",
      "additionalArgs",
    ) as readonly string[],
  };
  for (const program of programs) await applyDefinitions(stage.admin, program);
  for (const program of programs) {
    const args = [
      ...argumentsOf[program],
      "--metrics-addr=0",
      "--health-addr=0",
      "--max-retry-delay=5s",
    ];
    const env = { RUNTIME_NAMESPACE: flux.namespace };
    await startController(stage, stage.directory, {
      program,
      namespace: flux.namespace,
      serviceAccount: program,
      args,
      env,
    });
  }
}

const repository: Drill<Stage> = {
  name: "tenant-repository",
  description:
    "real Flux applies a tenant's repository over SSH, with the rights of that tenant alone",
  run: async (context) => {
    const { stage } = context;
    const server = await GitServer.start(path.join(stage.directory, "git"), {
      username: "",
      password: "",
    });
    await context.eventually(
      "the SSH server answers",
      true,
      async () => (await server.hostKey()) !== "",
      30,
    );
    const git = { url: server.sshUrl, path: "deploy", hostKey: await server.hostKey() };
    const gitops = { url: "https://git.example.org/me/cluster.git" };
    const settings = stage.settingsWith({ gitops, tenants: [{ ...alice, git }, bob] });
    const { prerequisites = [], releases = [] } =
      settings.features?.find(({ key }) => key === "gitops")?.plan ?? {};
    const key = deployKeyOf(randomBytes(32).toString("base64"));
    server.authorize(key.publicKey);
    const stringData = {
      identity: key.privateKey,
      known_hosts: knownHosts(new URL(git.url), git.hostKey),
    };
    await stage.create([
      object("Namespace", {}, flux.namespace),
      ...prerequisites,
      object("Secret", { stringData }, "hybrid-git"),
    ]);
    await startFlux(stage, releases[0]?.values as JsonObject);

    const source = referenceTo(
      object("source.toolkit.fluxcd.io/v1 GitRepository", {}, "hybrid-git"),
    );
    const applier = object("kustomize.toolkit.fluxcd.io/v1 Kustomization", {}, "hybrid-git");
    const client = await stage.person("alice");
    const site = guideExample()
      .replaceAll(/\bweb\b/g, "site")
      .replace("${IMAGE}", "registry.example.org/site:1.0.0")
      .replace("${PULL_SECRET}", "registry");
    const push = async (what: string, more: Files, part: string): Promise<void> => {
      const revision = await server.commit({ "deploy/site.yaml": site, ...more });
      await stage.deploy(settings);
      await stage.admin.patch(source, {
        metadata: { annotations: { "reconcile.fluxcd.io/requestedAt": revision } },
      });
      const look = async (): Promise<string> => {
        const state = await stateOf(client, referenceTo(applier), revision);
        return state.includes(part) ? part : state;
      };
      await context.eventually(what, part, look, 120);
    };
    const ofCi = { "deploy/.gitlab-ci.yml": "stages: []\n", "deploy/.github/a.yml": "on: push\n" };
    await push("Flux applies the web service, and no file of CI", ofCi, "True: Applied revision");
    await becomesReady(context, "site");
    const more = (one: object): Files => ({ "deploy/more.yaml": stringify(one) });
    const admins = {
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "ClusterRoleBinding",
      metadata: { name: "alice" },
      roleRef: {
        apiGroup: "rbac.authorization.k8s.io",
        kind: "ClusterRole",
        name: "cluster-admin",
      },
    };
    const spec = {
      sourceRef: { kind: "GitRepository", name: "hybrid", namespace: flux.namespace },
      interval: "1m",
      prune: false,
    };
    const ownApplier = object("kustomize.toolkit.fluxcd.io/v1 Kustomization", { spec });
    const forbidden = `User "system:serviceaccount:${namespace}:flux" cannot`;
    await push("it cannot grant a role", more(admins), forbidden);
    await push("it cannot apply the owner's source", more(ownApplier), forbidden);
    await push(
      "it cannot take bob's host name",
      more(route({ hostnames: bob.hostnames })),
      "hostnames: expected",
    );
    let fetches = 0;
    const lan = createServer((_, response) => response.end(String((fetches += 1))));
    await once(lan.listen(8080, "127.0.0.1"), "listening");
    const fetching = stringify({
      configMapGenerator: [{ name: "lan", files: ["a=http://127.0.0.1:8080/a"] }],
    });
    const names = ["kustomization.yaml", "a/kustomization.yml", "b/Kustomization"];
    const files = Object.fromEntries(names.map((name) => [`deploy/${name}`, fetching]));
    const includeAll = { ".sourceignore": "!*\n", "deploy/.sourceignore": "!*\n" };
    await push(
      "it ignores each kustomization.yaml",
      { ...files, ...includeAll },
      "True: Applied revision",
    );
    context.check("it has fetched none of their URLs", fetches, 0);
    const changed = client.patch(referenceTo(applier), { spec: { serviceAccountName: null } });
    context.check(
      "she cannot change its ServiceAccount",
      await outcome(changed, "cannot patch"),
      "cannot patch",
    );
  },
};

export const deployments: readonly Drill<Stage>[] = [pipeline, repository];
