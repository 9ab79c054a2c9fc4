import { chownSync, copyFileSync, cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { sheetFile } from "../../../../cli/backups/sheet/sheet";
import { chartIn } from "../../../../cli/base/tools/chart";
import { objectsAt, textAt } from "../../../../base/json";
import { skipVariable } from "../../../../config/run/skippedSteps";
import { root } from "../../../../base/root";
import { isRealPod } from "../../../../lab/nodes/realPods";
import { runningProcesses } from "../../../../simulation/runningProcesses";
import { initStack, processesOf } from "../../grounds/cluster/estate";
import { app, up } from "../../grounds/cluster/home";
import { plainUp } from "../../grounds/cluster/release";
import { idleCron } from "../../grounds/idleCron";
import type { Drill } from "../../harness/drill";
import { checkEnd, converse, fails, requireEnd } from "../../harness/hybrid";
import { type Owner, stack, type Typed } from "../../harness/owner";
import { folderOf, type Ground } from "./home";

/* An engineer who deploys only with plain Pulumi. Each new version of the wiki overwrites its page when it starts. */

const withoutPack = `pulumi up --stack ${stack} --yes --skip-preview --non-interactive`;
const otherMarker = `${stack}/cluster-0123456789abcdef`;

class Engineer {
  readonly #owner: Owner;
  readonly #variables: NodeJS.ProcessEnv;
  readonly #started = new Set(["1.0.0"]);

  public constructor(public ground: Ground) {
    this.#owner = ground.newLaptop();
    const passphrase = path.join(this.#owner.project, "keys", `${stack}.passphrase`);
    this.#variables = { PULUMI_CONFIG_PASSPHRASE_FILE: passphrase };
  }

  public async createProject(): Promise<void> {
    const { node, line } = this.ground;
    const apps = ["wiki", "notes"].map((name) => app(name, { volumes: { "/data": 1 } }));
    const choice = { shape: "one-vm", sections: { apps }, endpoint: line.endpoint };
    await initStack(this.ground, this.#owner, choice);
    this.#owner.edit((file) => {
      file.setIn(["config", "hybrid:backup", "cron"], idleCron);
    });
    // The provider then hides the wiki's containers, with their image, in the state and in the plan.
    const encrypt = `pulumi config set --stack ${stack} --secret --path 'hybrid:apps[0].env.LICENCE' made-up-licence`;
    requireEnd(this.ground.context, await this.type(encrypt), 0);
    const chartOf = (directory: string): string => chartIn(path.join(directory, ".tools"));
    cpSync(chartOf(root), chartOf(this.#owner.project), { recursive: true });
    node.onStart = async (pod) => {
      const image = textAt(objectsAt(pod, "spec", "containers")[0], "image");
      const [, version] = /\/wiki:(.+)/.exec(image) ?? [];
      if (version === undefined) return;
      const volume = await node.mount(pod, "data");
      if (!this.#started.has(version)) writeFileSync(`${volume}/page`, `migrated to ${version}`);
      this.#started.add(version);
    };
  }

  public type(command: string, variables: NodeJS.ProcessEnv = {}): Promise<Typed> {
    return this.#owner.shell(command, { ...this.#variables, ...variables });
  }

  /** The steps of the manual after the first deployment. */
  public async keepSheet(): Promise<void> {
    const end = await this.type("hybrid state backup\nhybrid credentials\nhybrid sheet --save");
    requireEnd(this.ground.context, end, 0);
    copyFileSync(sheetFile(this.#owner.project, stack), this.ground.sheet);
  }

  public setVersion(version: string): void {
    this.#owner.edit((file) => {
      file.setIn(["config", "hybrid:apps", 0, "image"], `ghcr.io/me/wiki:${version}`);
    });
  }

  public async page(): Promise<string> {
    return `${await this.ground.node.disk("wiki", "data")}/page`;
  }

  /** The deployed version of the wiki, and the number of snapshots of both applications. */
  public async state(): Promise<readonly unknown[]> {
    const { node, bucket } = this.ground;
    const [deployment] = await node.list("Deployment", "wiki", "apps/v1");
    const [container] = objectsAt(deployment, "spec", "template", "spec", "containers");
    const counts = ["wiki", "notes"].map(
      async (name) => (await bucket.keys(`${folderOf(name)}snapshots/`)).length,
    );
    return [textAt(container, "image").replace(/.*:/, ""), ...(await Promise.all(counts))];
  }

  /** Presses Ctrl-C during the backup. @returns the processes and the credentials that are left */
  public async interrupt(): Promise<() => readonly string[]> {
    const { project: cwd, env } = this.#owner;
    let pids: readonly number[] = [];
    const end = await converse(withoutPack.split(" "), {
      cwd,
      env,
      variables: this.#variables,
      at: {
        "backing up …": (engine) => {
          pids = processesOf(engine).map(({ pid }) => pid);
          engine.kill("SIGINT");
        },
      },
    });
    checkEnd(this.ground.context, end, fails, "backing up …");
    return () => [
      ...runningProcesses().flatMap(({ pid, command }) =>
        pids.includes(pid) ? command.join(" ") : [],
      ),
      ...readdirSync(env["TMPDIR"] ?? "").filter((name) => name.startsWith("hybrid-credentials")),
    ];
  }
}

async function deployFirst(engineer: Engineer): Promise<void> {
  const { context, bucket, node } = engineer.ground;
  await engineer.createProject();
  await context.step("the folder has a backup of a former cluster", async () => {
    const snapshot = `${folderOf("wiki")}snapshots/${"0".repeat(64)}`;
    await bucket.request("PUT", snapshot, "a snapshot");
    const end = await engineer.type(withoutPack);
    context.measure("its output", `\n${end.output}`);
    checkEnd(context, end, fails, "expected no backups of data", "hybrid:backup.prefix");
    context.check("a cluster exists", node.hasCluster, false);
    await bucket.request("DELETE", snapshot);
  });
  await context.step("the folder is empty", async () => {
    requireEnd(context, await engineer.type(withoutPack), 0);
    context.check("markers", (await bucket.keys(`${stack}/cluster-`)).length, 1);
    await engineer.keepSheet();
  });
}

async function update(engineer: Engineer): Promise<void> {
  const { context } = engineer.ground;
  const page = await engineer.page();
  writeFileSync(page, "the last edit");
  chownSync(page, 1_000, 1_000);
  engineer.setVersion("2.0.0");
  await context.step("a preview, and a deployment of another target", async () => {
    const others = `${withoutPack} --target '**App::*-notes' --target-dependents`;
    requireEnd(context, await engineer.type(`pulumi preview --stack ${stack}\n${others}`), 0);
    context.check("version and snapshots", await engineer.state(), ["1.0.0", 0, 0]);
  });
  await context.step("the deployment, and the printed restore", async () => {
    const end = await engineer.type(plainUp);
    context.measure("its output", `\n${end.output}`);
    requireEnd(context, end, 0);
    await context.eventually("the page", "migrated to 2.0.0", () => readFileSync(page, "utf8"));
    context.check("version and snapshots", await engineer.state(), ["2.0.0", 1, 0]);
    const [restore = "false"] = /hybrid app restore wiki .*/.exec(end.output) ?? [];
    checkEnd(context, await engineer.type(restore), 0);
    context.check("the page", readFileSync(page, "utf8"), "the last edit");
  });
}

async function failBackup(engineer: Engineer): Promise<void> {
  const { context, bucket, node } = engineer.ground;
  const isBackingUp = async (): Promise<boolean> =>
    (await node.list("Pod", "wiki")).some(
      (pod) => isRealPod(pod) && /Pending|Running/.test(textAt(pod, "status", "phase")),
    );
  engineer.setVersion("3.0.0");
  await context.step("Ctrl-C during the backup", async () => {
    await context.eventually("left behind", [], await engineer.interrupt());
    await context.eventually("a backup runs", false, isBackingUp);
    context.check("the version", (await engineer.state())[0], "2.0.0");
  });
  await context.step("'hybrid up' takes one backup, and finds its own marker", async () => {
    const [, count] = await engineer.state();
    requireEnd(context, await engineer.type(`hybrid ${up(true).join(" ")}`), 0);
    context.check("version and snapshots", await engineer.state(), ["3.0.0", Number(count) + 1, 0]);
  });
  engineer.setVersion("4.0.0");
  await context.step("the repository is damaged", async () => {
    const [, ...counts] = await engineer.state();
    await bucket.request("PUT", `${folderOf("wiki")}config`, "damaged".repeat(20));
    const targeted = `${withoutPack} --target '**Deployment::*-wiki-server'`;
    const end = await engineer.type(targeted);
    context.measure("its output", `\n${end.output}`);
    checkEnd(context, end, fails, "wiki: the backup before the new version has failed");
    context.check("version and snapshots", await engineer.state(), ["3.0.0", ...counts]);
    const [, waiver] = new RegExp(`${skipVariable}=(\\S+)`).exec(end.output) ?? [];
    checkEnd(context, await engineer.type(targeted, { [skipVariable]: waiver }), 0);
    context.check("with the printed waiver", await engineer.state(), ["4.0.0", ...counts]);
  });
}

async function shareFolder(engineer: Engineer): Promise<void> {
  const { context, bucket } = engineer.ground;
  await bucket.request("PUT", otherMarker, "");
  const end = await engineer.type(withoutPack);
  context.measure("its output", `\n${end.output}`);
  checkEnd(context, end, fails, "has the backups of another cluster");
  await bucket.request("DELETE", otherMarker);
}

/** Each scenario continues the one before it. */
export function plainDrills(shared: Ground): readonly Drill[] {
  const engineer = new Engineer(shared);
  const scenarios = [
    ["first", "a new cluster keeps out of earlier backups, and marks its folder", deployFirst],
    ["update", "a new version starts after a backup, which restores the last edit", update],
    ["failure", "an interrupted or failed backup stops the deployment", failBackup],
    ["marker", "a running cluster keeps out of the folder of another one", shareFolder],
  ] as const;
  return scenarios.map(([name, description, run]) => ({
    name,
    description,
    run: (context) => {
      engineer.ground = { ...shared, context };
      return run(engineer);
    },
  }));
}
