import { images } from "../../../../catalog/images";
import { type JsonObject, objectAt, textAt } from "../../../../base/json";
import { run } from "../../../../base/processes";
import { programOf } from "../../grounds/daemons/prerequisites";
import { runDrills } from "../../grounds/daemons/run";
import type { Drill } from "../../harness/drill";
import { nodesDirectory } from "../../grounds/realNode/node";
import { runOnRealNode } from "../../grounds/realNode/run";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import { profilePath } from "../../../../platform/features/gitlabCi/sandbox";
import { jobsNamespace, runnerNamespace } from "../../../../platform/features/gitlabCi/schema";
import { jobPod } from "./jobPod";
import {
  asUser,
  buildJob,
  type Context,
  drillImages,
  executor,
  hostname,
  login,
  programs,
  setUp,
} from "./setup";

/* `node start.js tests/drills/features/gitlabCi/main.ts [--only <part of a name>] [--logs <directory>]` */

const asRunner = `--as=system:serviceaccount:${runnerNamespace}:${runnerNamespace}`;
const image = `${hostname}/alice/shop:4f1c2d3`;

let deployment: Promise<JsonObject> | undefined;
const prepared = (context: Context): Promise<JsonObject> => (deployment ??= setUp(context));

/** @returns "admitted", or who refused the object */
async function create({ stage }: Context, object: object, ...flags: string[]): Promise<string> {
  const { code, output } = await run(programOf("kubectl"), ["create", "-f", "-", ...flags], {
    input: JSON.stringify(object),
    env: { KUBECONFIG: stage.kubeconfigFile, HOME: nodesDirectory },
  });
  const refusal =
    /(?<=violates )PodSecurity|exceeded quota|cannot create|has a token|is only for the jobs/;
  return code === 0 ? "admitted" : (refusal.exec(output)?.[0] ?? output);
}

/** Creates a pod, and waits for its end. */
async function outcomeOf(context: Context, pod: JsonObject, ...flags: string[]) {
  const [name, namespace] = ["name", "namespace"].map((key) => textAt(pod, "metadata", key));
  const kubectl = (verb: string, ...args: string[]) =>
    context.stage.kubectl(verb, `--namespace=${namespace}`, `pod/${name}`, ...args, ...flags);
  await context.eventually(`the pod ${name}`, "admitted", () => create(context, pod, ...flags), 60);
  const phase = () => kubectl("get", "--output=jsonpath={.status.phase}");
  await context.eventually("it ends", true, async () => /Succeeded|Failed/.test(await phase()));
  const outcome = { phase: await phase(), log: await kubectl("logs") };
  await kubectl("delete");
  return outcome;
}

const dockerfile = `FROM scratch
COPY busybox /
RUN ["/busybox", "sh", "-c", "echo built >/page && /busybox chown 101:101 /page"]
CMD ["/busybox", "stat", "-c", "%n of %u", "/page"]`;

const variables = {
  ...buildJob.variables,
  IMAGE: image,
  CI_REGISTRY: hostname,
  CI_REGISTRY_USER: login.user,
  CI_REGISTRY_PASSWORD: login.password,
  DOCKERFILE: dockerfile,
  // The machine may be busy.
  BUILDCTL_CONNECT_RETRIES_MAX: "60",
};

const job = (name: string, script: readonly string[], more: JsonObject = {}, from = executor) =>
  jobPod(from, name, {
    image: buildJob.image.name,
    command: [asUser, "sh", "-ec", script.join("\n")],
    env: Object.entries(variables).map(([key, value]) => ({ name: key, value })),
    ...more,
  });

const buildScript = ['cp /usr/bin/busybox .; echo "$DOCKERFILE" >Dockerfile', ...buildJob.script];

const build: Drill<RealNodeStage> = {
  name: "build",
  description: "the job `build` of the template pushes an image, and the node runs it",
  run: async (context) => {
    await prepared(context);
    const built = await outcomeOf(context, job("build", buildScript), asRunner);
    if (built.phase !== "Succeeded") throw new Error(`the job failed:\n${built.log}`);

    const secret = ["create", "secret", "docker-registry", "pull", `--docker-server=${hostname}`];
    const credentials = [`--docker-username=${login.user}`, `--docker-password=${login.password}`];
    await context.stage.kubectl(...secret, ...credentials);
    const { log } = await outcomeOf(context, {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "shop", namespace: "default" },
      spec: {
        restartPolicy: "Never",
        imagePullSecrets: [{ name: "pull" }],
        containers: [{ name: "shop", image }],
      },
    });
    context.check("a pod of the pushed image", log.trim(), "/page of 101");

    const securityContext = { seccompProfile: { type: "RuntimeDefault" } };
    const plain = job("plain", buildScript, { securityContext });
    const withoutRoots = job("no-roots", buildScript, undefined, {
      ...executor,
      volumes: { empty_dir: executor.volumes.empty_dir },
    });
    for (const [what, pod, cause] of [
      ["without the profile", plain, "operation not permitted"],
      ["without the private root", withoutRoots, "unknown authority"],
    ] as const) {
      const failed = await outcomeOf(context, pod, asRunner);
      context.check(what, failed.log.toLowerCase().includes(cause) ? cause : failed.log, cause);
    }
  },
};

const confinement: Drill<RealNodeStage> = {
  name: "confinement",
  description: "a job has no token and no network namespace; no other pod gets its profile",
  run: async (context) => {
    const runner = await prepared(context);
    const { log } = await outcomeOf(
      context,
      job("look", [
        "[ -e /var/run/secrets ] || echo no token",
        "unshare --user true && echo user namespace",
        "unshare --user --net true 2>/dev/null || echo no network namespace",
      ]),
      asRunner,
    );
    context.check("in a job", log, "no token\nuser namespace\nno network namespace\n");

    const trial = (pod: object, ...flags: string[]) =>
      create(context, pod, "--dry-run=server", ...flags);
    const withContainer = (more: JsonObject) => job("trial", ["true"], more);
    const plain = withContainer({});
    const withSpec = (more: object) => ({ ...plain, spec: { ...plain.spec, ...more } });
    const withVolume = (source: object) =>
      withSpec({ volumes: [...plain.spec.volumes, { name: "more", ...source }] });
    const secured = (securityContext: JsonObject) => withContainer({ securityContext });
    const inDefault = (spec: object) => ({
      ...plain,
      metadata: { name: "trial", namespace: "default" },
      spec: { containers: [{ name: "main", image: images.busybox }], ...spec },
    });
    for (const [what, pod, expected] of [
      ["a job", plain, "admitted"],
      ["a privileged job", secured({ privileged: true }), "PodSecurity"],
      [
        "a job without a profile",
        secured({ seccompProfile: { type: "Unconfined" } }),
        "PodSecurity",
      ],
      ["a job with a path of its node", withVolume({ hostPath: { path: "/" } }), "PodSecurity"],
      ["a job with a token", withSpec({ automountServiceAccountToken: true }), "has a token"],
      ["a job with a Secret", withVolume({ secret: { secretName: "any" } }), "has a token"],
      [
        "a huge job",
        withContainer({ resources: { limits: { memory: "64Gi" } } }),
        "exceeded quota",
      ],
      [`a pod outside ${jobsNamespace}`, inDefault({}), "cannot create"],
    ] as const) {
      context.check(`the runner creates ${what}`, await trial(pod, asRunner), expected);
    }

    const profile = (localhostProfile: string) => ({
      securityContext: { seccompProfile: { type: "Localhost", localhostProfile } },
    });
    const step = { name: "step", image: images.busybox, ...profile(`./${profilePath}`) };
    for (const [what, spec, expected] of [
      ["no profile", {}, "admitted"],
      ["another profile", profile("profiles/audit.json"), "admitted"],
      ["the profile", profile(profilePath), "is only for the jobs"],
      ["the profile in a container", { containers: [step] }, "is only for the jobs"],
      ["the profile in an init container", { initContainers: [step] }, "is only for the jobs"],
    ] as const) {
      context.check(`another pod with ${what}`, await trial(inDefault(spec)), expected);
    }

    const spec = objectAt(runner, "spec", "template", "spec");
    const own = { ...plain, metadata: { name: "runner", namespace: runnerNamespace }, spec };
    context.check("the pod of the runner", await trial(own), "admitted");
  },
};

runOnRealNode(
  __filename,
  { images: drillImages, hostnames: [hostname], needs: { programs } },
  (stage) => runDrills(stage, [confinement, build]),
);
