import { globSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { runSync } from "../../../base/processes";
import { pageText } from "../../support/readme";

const root = path.join(__dirname, "..", "..", "..");
const directory = path.join(root, "docs", "pulumi", "ci");

const read = (file: string): { readonly text: string; readonly content: unknown } => {
  const text = readFileSync(path.join(directory, file), "utf8");
  return { text, content: parse(text) };
};

interface Step {
  readonly run?: string;
  readonly env?: Readonly<Record<string, string>>;
}

interface Workflow {
  readonly jobs: Readonly<Record<string, { readonly steps: readonly Step[] }>>;
}

interface Concurrency {
  readonly group: string;
  readonly "cancel-in-progress"?: boolean;
}

interface GitHub {
  readonly on: Readonly<Record<string, unknown>>;
  readonly concurrency: Concurrency;
  readonly jobs: {
    readonly apply: { readonly concurrency: string; readonly steps: readonly Step[] };
  };
}

interface Job {
  readonly script: readonly string[];
  readonly rules: readonly { readonly if: string }[];
}

interface GitLab {
  readonly ".state": { readonly resource_group: string };
  readonly apply: Job;
  readonly "state-backup": Job;
}

const backup = 'hybrid state backup --stack "$STACK"';
const up = 'hybrid up --stack "$STACK" --yes';

describe("the example workflow for GitHub", () => {
  const { content } = read("github-state-backup.yml");
  const { on, concurrency, jobs } = content as GitHub;
  const { steps } = jobs.apply;

  it.each([
    ["push", "up --stack main --yes"],
    ["schedule", "state backup --stack main"],
    ["workflow_dispatch", "state backup --stack main"],
  ])("on %s runs only 'hybrid %s'", (GITHUB_EVENT_NAME, command) => {
    const script = `hybrid() { echo "$*"; }\n${steps.at(-1)?.run ?? ""}`;
    const env = { ...process.env, GITHUB_EVENT_NAME, STACK: "main" };
    expect(runSync("sh", ["-c", script], { env }).stdout).toBe(`${command}\n`);
  });

  it("runs daily and on demand", () => {
    expect(on["schedule"]).toEqual([
      { cron: expect.stringMatching(/^\d+ \d+ \* \* \*$/) as string },
    ]);
    expect(on).toHaveProperty("workflow_dispatch");
  });

  it("runs one job at a time, and cancels a waiting deployment only for a newer one", () => {
    expect(concurrency).toEqual({ group: "apply-${{ github.event_name == 'push' }}" });
    expect(jobs.apply.concurrency).toBe("apply");
  });
});

describe("the example pipeline for GitLab", () => {
  const { content } = read("gitlab-state-backup.yml");
  const { apply, ".state": shared, "state-backup": daily } = content as GitLab;

  it("deploys with the guard and the backups of 'hybrid up', one job at a time", () => {
    expect(apply.script).toEqual([up]);
    expect(shared.resource_group).toBe("apply");
  });

  it("creates a backup on a schedule and on demand", () => {
    expect(daily.script).toEqual([backup]);
    expect(daily.rules.map((rule) => rule.if).join()).toMatch(/schedule.*web/);
  });
});

it.each(["github-state-backup.yml", "gitlab-state-backup.yml"])(
  "%s contains no age identity",
  (file) => {
    expect(read(file).text).not.toMatch(/AGE-SECRET|IDENTITY/);
  },
);

it.each(["github-state-backup.yml", "github-copies.yml"])(
  "%s configures the remote of rclone for each step that uses state backups",
  (file) => {
    const { jobs } = read(file).content as Workflow;
    const steps = Object.values(jobs).flatMap((job) => job.steps);
    const backupSteps = steps.filter(({ run = "" }) => /state.backup/.test(run));
    expect(backupSteps).toHaveLength(1);
    expect(Object.keys(backupSteps[0]?.env ?? {})).toEqual(
      expect.arrayContaining(["RCLONE_CONFIG_GDRIVE_TYPE", "RCLONE_CONFIG_GDRIVE_TOKEN"]),
    );
  },
);

describe.each(readdirSync(directory).filter((file) => file.endsWith(".yml")))("%s", (file) => {
  const { text } = read(file);
  const steps = text.replaceAll(/#.*/g, "");

  it("names the token for Pulumi's own download of a plugin", () => {
    expect(text.includes("GITHUB_TOKEN")).toBe(/hybrid up|--live/.test(steps));
  });

  it.each([
    ["node", /setup-node@|image: node:/, /npm /],
    ["hybrid", /npm ci[^]*node_modules\/\.bin/, /hybrid /],
    ["pulumi", /\.tools\/bin[^]*hybrid tools/, /pulumi (config|preview|up)/],
  ])("installs %s before its first use", (_tool, installation, use) => {
    const first = steps.search(use);
    expect(first === -1 || steps.slice(0, first).search(installation) !== -1).toBe(true);
  });
});

describe("the variable that skips checkpoints", () => {
  /** The lines with a preview that lacks it, and those that give it to anything but one preview. */
  function faultsIn(text: string): readonly string[] {
    const ownPreview = /(?<=^[\s-]*|run: |&& )PULUMI_SKIP_CHECKPOINTS=true pulumi preview\b/g;
    return text
      .split("\n")
      .filter((line) => !/^\s*#/.test(line))
      .filter((line) =>
        /PULUMI_SKIP_CHECKPOINTS|\bpulumi\b[^&|;]* preview\b/.test(line.replaceAll(ownPreview, "")),
      );
  }

  it.each(globSync("{docs/pulumi/ci,.github/workflows}/*.{yml,yaml}", { cwd: root }))(
    "is set for each plain preview of %s, and for nothing else",
    (file) => {
      expect(faultsIn(readFileSync(path.join(root, file), "utf8"))).toEqual([]);
    },
  );

  it("is set in the same way in docs/pulumi/deploy.md#ci", () => {
    const page = pageText("docs/pulumi/deploy.md#ci");
    const commands = page.match(/(?<=```sh\n)[^`]+/g)?.join("") ?? "";
    expect(commands).toContain("pulumi preview");
    expect(faultsIn(commands)).toEqual([]);
  });

  it.each([
    "- run: pulumi preview",
    "- pulumi --cwd infra preview",
    '  PULUMI_SKIP_CHECKPOINTS: "true"',
    "- export PULUMI_SKIP_CHECKPOINTS=true pulumi preview",
    "- PULUMI_SKIP_CHECKPOINTS=true hybrid up",
    "- PULUMI_SKIP_CHECKPOINTS=true pulumi preview && PULUMI_SKIP_CHECKPOINTS=true pulumi up",
    '- run: echo PULUMI_SKIP_CHECKPOINTS=true >> "$GITHUB_ENV"',
  ])("is wrong in '%s'", (line) => {
    expect(faultsIn(line)).toEqual([line]);
  });
});

it.each(["github-offline.yml", "github-online.yml"])(
  "%s cancels only the older preview of the same pull request",
  (file) => {
    const { concurrency } = read(file).content as GitHub;
    expect(concurrency).toEqual({
      group: "${{ github.workflow }}-${{ github.event.number }}",
      "cancel-in-progress": true,
    });
  },
);
