import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import path from "node:path";
import { text } from "node:stream/consumers";
import { generateX25519Identity, identityToRecipient } from "age-encryption";
import { run } from "../../../config/processes";
import { root } from "../../../config/root";
import { dummySetting } from "../../../simulation/engine/dummyStack";
import { type Declaration, ownerTools } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import type { Finished } from "../../../lab/lab";
import { writeFiles } from "../package/npmUser";
import { githubSteps, gitlabSteps, pipelinesDirectory, type Variables } from "./jobs";
import { Runner } from "./runner";

async function lint(context: DrillContext): Promise<void> {
  const bin = path.join(root, ".tools", "actionlint", "bin");
  const findings = async (...files: readonly string[]): Promise<string> => {
    const args = [`-shellcheck=${path.join(bin, "shellcheck")}`, "-oneline", ...files];
    return (await run(path.join(bin, "actionlint"), args)).output;
  };
  const workflows = readdirSync(pipelinesDirectory)
    .filter((name) => name.startsWith("github-"))
    .map((name) => path.join(pipelinesDirectory, name));
  context.check("findings", await findings(...workflows), "");
  const { directory } = context.stage.lab;
  const unquoted = readFileSync(workflows[0] ?? "", "utf8").replace('"$STACK"', "$STACK");
  writeFiles(directory, { "unquoted.yml": unquoted });
  const found = await findings(path.join(directory, "unquoted.yml"));
  context.check("an unquoted variable is found", found.includes("SC2086") || found, true);
}

/** @param notes receives each request to GitLab's API at `api` */
async function jobs(context: DrillContext, api: string, notes: readonly string[]): Promise<void> {
  const { lab, signal } = context.stage;
  const runner = new Runner(lab, signal);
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
    });

  const stackFile = lab.adopt(
    readFileSync(path.join(root, "examples", "Pulumi.one-vps.yaml"), "utf8"),
  );
  const push = (edited: string, files?: Variables): Promise<void> => {
    lab.configure(edited);
    return runner.commit(files);
  };
  await lab.start();
  await runner.createRepository();
  const recipients = [await identityToRecipient(await generateX25519Identity())];
  await push(stackFile, { "backup.yaml": JSON.stringify({ remote: "gdrive:state", recipients }) });

  await job("GitHub: offline preview", () => github("offline", "pull_request"), 0, /EUR|€/);
  await job("GitLab: offline preview", () => gitlab("offline", "preview", {}), 0, /EUR|€/);
  await job("GitHub: a push deploys", () => github("state-backup", "push"), 0, /\d+ created/, 1);
  await job(
    "GitHub: the daily backup",
    () => github("state-backup", "schedule"),
    0,
    /^(?![^]*Resources:)/,
    1,
  );
  // The example has no bucket.
  await job("GitHub: the check of the backups", () => github("copies", "schedule"), 1, /etcd/);

  const changed = stackFile.replace("www.example.org", "blog.example.org");
  await push(changed);
  await job(
    "GitHub: online preview",
    () => github("online", "pull_request"),
    0,
    /^gh pr comment 7 .*\n./m,
  );
  await job("GitLab: online preview", () => gitlab("online", "preview"), 0, /plan/i);
  context.check(
    "its note",
    notes.map((note) => /^POST \/projects\/3\/merge_requests\/7\/notes notes body=./.test(note)),
    [true],
  );
  await job("GitLab: a push deploys", () => gitlab("state-backup", "apply"), 0, /\d+ updated/, 1);
  await job(
    "GitLab: the daily backup",
    () => gitlab("state-backup", "state-backup"),
    0,
    /^(?![^]*Resources:)/,
    1,
  );

  await push(changed.replace(/serverType: \w+/, "serverType: none"));
  await job("GitHub: a wrong push fails", () => github("state-backup", "push"), 1, /serverType/, 1);
  await job(
    "GitLab: a wrong push fails",
    () => gitlab("state-backup", "apply"),
    1,
    /serverType/,
    1,
  );
}

export const pipelines: Declaration = {
  name: "pipelines",
  description:
    "the workflows of docs/ci pass actionlint, and the owner's jobs preview, deploy and back up",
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
