import { once } from "node:events";
import { globSync, readdirSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import path from "node:path";
import { text } from "node:stream/consumers";
import { generateX25519Identity, identityToRecipient } from "age-encryption";
import { run } from "../../../../base/processes";
import { root } from "../../../../base/root";
import { dummySetting } from "../../../../simulation/engine/dummyStack";
import { type Declaration, ownerTools } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { prepareForLab } from "../../harness/owner";
import { checkOutRelease, lastRelease, releaseCommit } from "../../harness/releaseSources";
import type { Finished } from "../../../../lab/lab";
import { writeFiles } from "../../harness/npmUser";
import {
  githubSteps,
  gitlabSteps,
  pipelinesDirectory,
  type Variables,
} from "../../grounds/pipelineJobs";
import { Runner, secretAtInstall } from "./runner";

/** It is not contacted. A deployment refuses the domains of the documentation. */
const domain = "pipelines.test";

async function lint(context: DrillContext): Promise<void> {
  const bin = path.join(root, ".tools", "actionlint", "bin");
  const findings = async (...files: readonly string[]): Promise<string> => {
    const args = [`-shellcheck=${path.join(bin, "shellcheck")}`, "-oneline", ...files];
    return (await run(path.join(bin, "actionlint"), args)).output;
  };
  const workflows = readdirSync(pipelinesDirectory)
    .filter((name) => name.startsWith("github-"))
    .map((name) => path.join(pipelinesDirectory, name));
  const own = globSync(".github/workflows/*", { cwd: root }).map((file) => path.join(root, file));
  context.check("findings", await findings(...workflows, ...own), "");
  const { directory } = context.stage.lab;
  const unquoted = readFileSync(workflows[0] ?? "", "utf8").replace('"$STACK"', "$STACK");
  writeFiles(directory, { "unquoted.yml": unquoted });
  const found = await findings(path.join(directory, "unquoted.yml"));
  context.check("an unquoted variable is found", found.includes("SC2086") || found, true);
}

/** @param notes receives each request to GitLab's API at `api` */
async function jobs(context: DrillContext, api: string, notes: readonly string[]): Promise<void> {
  const { lab, signal } = context.stage;
  const stackFile = lab.adopt(
    readFileSync(path.join(root, "examples", "Pulumi.one-vps.yaml"), "utf8").replaceAll(
      "example.org",
      domain,
    ),
  );
  await lab.start();
  const owner = await context.stage.owner();
  const runner = new Runner(lab, signal, owner.env);
  const { PULUMI_BACKEND_URL = "", PULUMI_CONFIG_PASSPHRASE = "" } = lab.forOperators.env;
  const secrets = {
    PULUMI_CONFIG_PASSPHRASE,
    HCLOUD_READ_TOKEN: lab.secrets["hybrid:hcloudToken"] ?? dummySetting,
    RCLONE_CONFIG_GDRIVE_TOKEN: dummySetting,
    AWS_ACCESS_KEY_ID: "",
    AWS_SECRET_ACCESS_KEY: "",
  };
  const contexts: Variables = {
    ...Object.fromEntries(Object.entries(secrets).map(([key, value]) => [`secrets.${key}`, value])),
    "vars.PULUMI_BACKEND_URL": PULUMI_BACKEND_URL,
    "runner.temp": runner.at("temp"),
    "github.token": dummySetting,
    "github.event.number": "7",
  };
  const ofGitlab = {
    CI_DEFAULT_BRANCH: "main",
    CI_API_V4_URL: api,
    CI_PROJECT_ID: "3",
    CI_MERGE_REQUEST_IID: "7",
    CI_MERGE_REQUEST_DIFF_BASE_SHA: "base",
  };
  const github = (name: string, event: string) =>
    runner.run(githubSteps(`github-${name}.yml`, event, contexts));
  const gitlab = (
    name: string,
    job: string,
    variables: Variables = { ...secrets, PULUMI_BACKEND_URL, NOTES_TOKEN: "notes" },
  ) => runner.run(gitlabSteps(`gitlab-${name}.yml`, job, { ...ofGitlab, ...variables }));
  const backups = (): number =>
    readdirSync(runner.at("drive"), { recursive: true, encoding: "utf8" }).filter((file) =>
      file.endsWith(".age"),
    ).length;
  const job = (
    name: string,
    start: () => Promise<Finished>,
    code: number,
    printed: RegExp,
    newBackups = 0,
  ) =>
    context.step(name, async () => {
      const before = backups();
      const result = await start();
      const isExpected = result.code === code && printed.test(result.output);
      context.check(
        `exit code ${code}, and ${printed.source}`,
        isExpected || `${result.code}: ${result.output.slice(-3_000)}`,
        true,
      );
      context.check("new state backups", backups() - before, newBackups);
      context.check(secretAtInstall, result.output.includes(secretAtInstall), false);
    });

  const push = (edited: string, files?: Variables): Promise<void> => {
    lab.configure(edited);
    prepareForLab(context, owner);
    return runner.commit(files);
  };
  await runner.createRepository();
  const recipients = [await identityToRecipient(await generateX25519Identity())];
  await push(stackFile, { "backup.yaml": JSON.stringify({ remote: "gdrive:state", recipients }) });

  await runner.markBase();
  await push(stackFile.replace("www.", "shop."));

  const hasVerdict = (expected: RegExp): void => {
    const summary = readFileSync(runner.at("job", "summary.md"), "utf8");
    context.check(
      "the verdict",
      (expected.test(summary) && !summary.includes("of-env")) || summary,
      true,
    );
  };
  for (const [name, start] of Object.entries({
    "GitHub: offline preview": () => github("offline", "pull_request"),
    "GitHub: a fork": () => runner.run(githubSteps("github-online.yml", "fork", {})),
    "GitLab: offline preview": () => gitlab("offline", "offline-preview", {}),
    "GitLab: a fork": () => gitlab("online", "fork", {}),
  })) {
    await job(name, start, 0, /EUR|€/);
    hasVerdict(/accepted\s+Monthly cost, net: .*\(\+0\.00 EUR\)[^]*shop\./);
  }
  await push(stackFile);
  await job("GitHub: a push deploys", () => github("state-backup", "push"), 0, /main: deployed/, 1);
  // The example has no bucket.
  await job("GitHub: the check of the backups", () => github("copies", "schedule"), 1, /etcd/);

  const app =
    '{ name: blog, image: "traefik/whoami:v1.11.0", user: 1000, env: { A: of-env }, volumes: { /a: 10, /b: 10, /c: 10 } }';
  const changed = `${stackFile}  hybrid:apps: [${app}]\n`;
  await push(changed);
  const noDeployment = /^(?![^]*(previewing|deploying))/;
  await job(
    "GitHub: the daily backup",
    () => github("state-backup", "schedule"),
    0,
    noDeployment,
    1,
  );
  await job(
    "GitLab: the daily backup",
    () => gitlab("state-backup", "state-backup"),
    0,
    noDeployment,
    1,
  );
  await job(
    "GitHub: online preview",
    () => github("online", "pull_request"),
    0,
    /^gh pr comment 7 .*\n./m,
  );
  hasVerdict(/accepted[^]*\(\+1\.72 EUR\)[^]*hetzner-volumes-are-few[^]*\+ +blog/);
  await job("GitLab: online preview", () => gitlab("online", "preview"), 0, /plan/i);
  context.check(
    "its note",
    notes.map((note) => /^POST \/projects\/3\/merge_requests\/7\/notes notes body=./.test(note)),
    [true],
  );
  await job(
    "GitLab: a push deploys",
    () => gitlab("state-backup", "apply"),
    0,
    /main: deployed/,
    1,
  );

  await push(changed.replace("www.", "blog."));
  checkOutRelease(root, runner.at("release"), releaseCommit);
  const released = (name: string, event: string) =>
    runner.run(
      githubSteps(
        runner.at("release", "docs", "pulumi", "ci", `github-${name}.yml`),
        event,
        contexts,
      ),
    );
  await job(
    `${lastRelease}: online preview`,
    () => released("online", "pull_request"),
    0,
    /^gh pr comment 7 .*\n./m,
  );
  await job(
    `${lastRelease}: a push deploys`,
    () => released("state-backup", "push"),
    0,
    /main: deployed/,
    1,
  );

  await push(changed.replace(/serverType: \w+/, "serverType: none"));
  await job(
    "GitHub: a wrong pull request",
    () => github("online", "pull_request"),
    1,
    /^gh pr comment/m,
  );
  hasVerdict(/refused[^]*serverType/);
  await job("GitHub: a wrong push fails", () => github("state-backup", "push"), 2, /serverType/);
  await job("GitLab: a wrong push fails", () => gitlab("state-backup", "apply"), 2, /serverType/);
}

export const pipelines: Declaration = {
  name: "pipelines",
  description: "all workflows pass actionlint, and the owner's jobs preview, deploy and back up",
  tools: [...ownerTools, "actionlint"],
  run: async (context) => {
    await context.step("actionlint", () => lint(context));
    const notes: string[] = [];
    const gitlab = createServer((request, response) => {
      const { method, url, headers } = request;
      void text(request).then((body) => {
        notes.push([method, url, headers["private-token"], body].join(" "));
        return response.end();
      });
    });
    await once(gitlab.listen(0, "127.0.0.1"), "listening");
    try {
      await jobs(context, `http://127.0.0.1:${(gitlab.address() as AddressInfo).port}`, notes);
    } finally {
      gitlab.close();
    }
  },
};
