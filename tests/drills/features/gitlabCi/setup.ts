import { once } from "node:events";
import { appendFileSync, mkdirSync, readFileSync } from "node:fs";
import { connect } from "node:net";
import path from "node:path";
import { createServer } from "node:tls";
import { parse } from "yaml";
import { images } from "../../../../catalog/images";
import { type JsonObject, textAt } from "../../../../base/json";
import { root } from "../../../../base/root";
import { newSecrets } from "../../grounds/controlPlane/newSecrets";
import { programOf } from "../../grounds/daemons/prerequisites";
import type { DrillContext } from "../../harness/drill";
import { isReady } from "../../../../lab/kubernetes/apiObject";
import type { Image } from "../../grounds/realNode/images";
import { drillAddress } from "../../grounds/realNode/network";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import { Authority } from "../../../../simulation/certificates";
import { exampleInput } from "../../../support/examples";
import { runnerConfig } from "../../../../platform/features/gitlabCi/runnerConfig";
import { nodePatch } from "../../../../platform/features/gitlabCi/sandbox";
import { gitlabCiSchema } from "../../../../platform/features/gitlabCi/schema";
import { bcryptHash, password } from "../../grounds/secrets";
import { renderProgram } from "../../grounds/program";

export type Context = DrillContext<RealNodeStage>;

export const hostname = "gitlab.drill.test";
export const login = { user: "gitlab-ci-token", password };

/** The job `build` of the template. */
export const buildJob = (
  parse(readFileSync(path.join(root, "docs/pulumi/ci/gitlab-tenant.yml"), "utf8")) as {
    build: { image: { name: string }; variables: Record<string, string>; script: string[] };
  }
).build;

export const programs = ["buildkitd", "buildctl", "buildctl-daemonless.sh"];
/** A node of the drill has only 65536 users. */
const subordinateIds = "user:2000:60000\n";

/** Runs its arguments as the user of the image. BuildKit's image has file capabilities, and Debian's package has none. */
export const asUser = "/usr/bin/as-user";
const asUserScript = `#!/bin/sh -e
for id in uid gid; do chmod u-s /usr/bin/new\${id}map; setcap cap_set$id=ep /usr/bin/new\${id}map; done
exec /usr/bin/setpriv --reuid 1000 --regid 1000 --clear-groups "$@"
`;

const buildKit: Image = {
  name: buildJob.image.name,
  debian: ["rootlesskit", "runc", "uidmap", "util-linux", "libcap2-bin"],
  files: Object.fromEntries(programs.map((name) => [`/usr/bin/${name}`, programOf(name)])),
  texts: {
    "/etc/passwd": "root:x:0:0::/root:/bin/sh\nuser:x:1000:1000::/home/user:/bin/sh\n",
    [asUser]: asUserScript,
    "/etc/subuid": subordinateIds,
    "/etc/subgid": subordinateIds,
  },
  env: { HOME: "/home/user", USER: "user", XDG_RUNTIME_DIR: "/tmp" },
};

const registry: Image = {
  name: "lab.hybrid.cluster/registry:1",
  debian: ["docker-registry"],
  texts: {
    "/etc/htpasswd": `${login.user}:${bcryptHash}\n`,
    "/etc/registry.yml": JSON.stringify({
      version: "0.1",
      storage: { filesystem: { rootdirectory: "/tmp" } },
      http: { addr: ":5000", relativeurls: true },
      auth: { htpasswd: { realm: "drill", path: "/etc/htpasswd" } },
    }),
  },
  entrypoint: ["docker-registry", "serve", "/etc/registry.yml"],
};

export const drillImages = [buildKit, registry, { name: images.busybox }];

export const [{ kubernetes: executor }] = runnerConfig(gitlabCiSchema.parse({}), {
  url: `https://${hostname}`,
  site: "home",
  hasRoots: true,
}).runners as [ReturnType<typeof runnerConfig>["runners"][number]];

async function render(ca: string): Promise<readonly JsonObject[]> {
  const example = exampleInput("home");
  const program = await renderProgram({
    ...example,
    nodes: (example["nodes"] as readonly object[]).map((node) => ({ ...node, memoryMiB: 16_384 })),
    certificates: { email: "ops@example.org", acme: { directory: "https://ca.drill.test/", ca } },
    apps: [{ use: "gitlab", hostname, runner: true }],
  });
  return program.objectsOf("feature:gitlabCi");
}

/** Writes what Talos derives from its machine config. */
function configureNode({ nodes: [node] }: RealNodeStage, rootPem: string): void {
  const append = (file: string, text: string): void => {
    const target = path.join(node.directory, file);
    mkdirSync(path.dirname(target), { recursive: true });
    appendFileSync(target, text);
  };
  for (const { name, value } of nodePatch.machine.seccompProfiles)
    append(`var/lib/kubelet/seccomp/profiles/${name}`, JSON.stringify(value));
  append("etc/ssl/certs/ca-certificates.crt", rootPem);
  append("etc/hosts", `${drillAddress} ${hostname}\n`);
}

/** Debian's registry stands in for GitLab's. The drill terminates TLS for it, as the Gateway would. */
async function startRegistry(context: Context, authority: Authority): Promise<void> {
  const { stage } = context;
  const metadata = { name: "registry", namespace: "default", labels: { name: "registry" } };
  const spec = { containers: [{ name: "registry", image: registry.name }] };
  await stage.apply([{ apiVersion: "v1", kind: "Pod", metadata, spec }]);
  const pods = () => stage.pods("default", "name=registry");
  await context.eventually("the registry runs", true, async () => (await pods()).some(isReady));
  const address = textAt((await pods())[0], "status", "podIP");
  const signed = await authority.sign({ subject: `CN=${hostname}`, names: [hostname] });
  const server = createServer({ cert: signed.certificatePem, key: signed.privateKeyPem }, (tls) => {
    const backend = connect(5000, address);
    tls.on("error", () => backend.destroy()).pipe(backend);
    backend.on("error", () => tls.destroy()).pipe(tls);
  });
  await once(server.listen(443, drillAddress), "listening");
}

/** Applies the objects, with an authority that no image trusts. @returns the Deployment, whose program no registry has */
export async function setUp(context: Context): Promise<JsonObject> {
  const authority = new Authority((await newSecrets()).k8s);
  const objects = await render(authority.certificatePem);
  configureNode(context.stage, authority.certificatePem);
  await context.stage.apply(objects.filter(({ kind }) => kind !== "Deployment"));
  await startRegistry(context, authority);
  return objects.find(({ kind }) => kind === "Deployment") ?? {};
}
