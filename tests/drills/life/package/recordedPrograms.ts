import path from "node:path";
import { outputOf } from "../../../../base/processes";
import { recordedComponents, recordedProject } from "../../../support/recordedPrograms";
import type { DrillContext } from "../../harness/drill";
import { checkEnd } from "../../harness/hybrid";
import { type NpmUser, writeFiles } from "../../harness/npmUser";
import { stepOf } from "../../harness/runbooks/page";

/** A folder with the package, TypeScript and Jest. */
export interface Installation {
  readonly user: NpmUser;
  readonly project: string;
  /** The path of a stack file that has only secrets. */
  readonly secretsFile: string;
}

/** For each program with its settings in code, a resource that its preview must create. */
const createdBy: Readonly<Record<string, string>> = {
  "await.ts": "hcloud:index:Server vps-0",
  "galeraDns.ts": "demo-dns-example.org",
  "gpuInference.ts": "demo-inference-server",
  "home.ts": "proxmoxve:index:VmLegacy home-0",
  "hybridCluster.ts": "hcloud:index:Server vps-0",
  "talosNode.ts": "hcloud:index:Server build-0",
  "vault.ts": "demo-vault-members",
};

/** With the options of `hybrid init`, and with the resolution of `pulumi new typescript`, which ignores `exports`. */
async function compile(context: DrillContext, { user, project }: Installation): Promise<void> {
  const files = Object.keys({ ...recordedProject(), ...recordedComponents() }).filter((name) =>
    name.endsWith(".ts"),
  );
  for (const resolution of [{}, { module: "commonjs", moduleResolution: "node" }]) {
    const compilerOptions = { ...resolution, types: ["node", "jest"] };
    const config = { extends: "./tsconfig.json", compilerOptions, include: files };
    writeFiles(project, { "all.json": JSON.stringify(config) });
    checkEnd(context, await user.run(project, "node_modules/.bin/tsc", "--project", "all.json"), 0);
  }
}

/** Deploys the stack whose output `await.ts` reads. */
async function deployNetwork({ stage }: DrillContext, { project }: Installation): Promise<void> {
  const place = { cwd: path.join(project, "network"), env: stage.lab.forOperators.env };
  writeFiles(place.cwd, {
    "Pulumi.yaml": "name: network\nruntime: { name: nodejs, options: { typescript: false } }\n",
    "package.json": "{}",
    "index.js": 'exports.cidr = "203.0.113.7/32";',
  });
  await outputOf("pulumi", ["stack", "init", "prod"], place);
  await outputOf("pulumi", ["up", "--yes", "--skip-preview"], place);
}

/** Compiles and previews the recorded programs of the manual. The lab's stack must be empty. */
export async function useRecordedPrograms(
  context: DrillContext,
  installation: Installation,
): Promise<void> {
  const { user, project, secretsFile } = installation;
  const preview = async (
    options: readonly string[],
    ...texts: readonly string[]
  ): Promise<void> => {
    const args = ["preview", "--cwd", project, "--policy-pack", "policies", ...options];
    checkEnd(context, await context.stage.lab.pulumi(args), 0, "hybrid-cluster@", ...texts);
  };
  const components = recordedComponents();
  writeFiles(project, { ...recordedProject(), ...components });
  await compile(context, installation);
  checkEnd(context, await user.run(project, "sh", "-euc", stepOf("package#jest")), 0, "1 passed");

  await preview(
    [],
    "app-whoami",
    "app-shop",
    "Release podinfo",
    "Deployment echo",
    "Release notes",
  );
  const withOwnPack = ["preview", "--cwd", project, "--policy-pack", "custom/rules"];
  checkEnd(context, await context.stage.lab.pulumi(withOwnPack), 1, "lacks the label owner");

  writeFiles(project, { "index.ts": components["loadConfig.ts"] ?? "" });
  await preview([], "hcloud:index:Server lab-vps-cp-0");
  await deployNetwork(context, installation);
  for (const [name, resource] of Object.entries(createdBy)) {
    // A backend in a folder has only this organization.
    const program = (components[name] ?? "").replace("me/network", "organization/network");
    writeFiles(project, { "index.ts": program });
    await preview(["--config-file", secretsFile], resource);
  }
}
