import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";

const root = path.join(__dirname, "..", "..", "..");
const directory = path.join(root, "docs", "ci");

const read = (file: string): { readonly text: string; readonly content: unknown } => {
  const text = readFileSync(path.join(directory, file), "utf8");
  return { text, content: parse(text) };
};

interface Step {
  readonly run?: string;
  readonly if?: string;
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
  readonly after_script?: readonly string[];
  readonly rules: readonly { readonly if: string }[];
}

interface GitLab {
  readonly ".state": { readonly resource_group: string };
  readonly apply: Job;
  readonly "state-backup": Job;
}

const backup = 'hybrid state backup --stack "$STACK"';
const isApply = ({ run = "" }: Step): boolean => run.startsWith("pulumi up");
const isPlanGuard = (command: string): boolean => command.includes("hybrid plan-guard");

describe("the example workflow for GitHub", () => {
  const { content } = read("github-state-backup.yml");
  const { on, concurrency, jobs } = content as GitHub;
  const { steps } = jobs.apply;

  it("creates a backup after every deployment, also after a failed one", () => {
    const step = steps.findIndex(({ run }) => run === backup);
    expect(step).toBeGreaterThan(steps.findIndex(isApply));
    expect(steps[step]?.if).toBe("always()");
  });

  it("runs the plan guard before the deployment, in the same job", () => {
    const guard = steps.findIndex(({ run = "" }) => isPlanGuard(run));
    expect(guard).toBeGreaterThanOrEqual(0);
    expect(guard).toBeLessThan(steps.findIndex(isApply));
    expect(steps[guard]?.if).toBe(steps.find(isApply)?.if);
  });

  it("creates a backup daily and on demand, without a deployment", () => {
    expect(on["schedule"]).toEqual([
      { cron: expect.stringMatching(/^\d+ \d+ \* \* \*$/) as string },
    ]);
    expect(on).toHaveProperty("workflow_dispatch");
    expect(steps.find(isApply)?.if).toBe("github.event_name == 'push'");
  });

  it("runs one job at a time, and cancels a waiting deployment only for a newer one", () => {
    expect(concurrency).toEqual({ group: "apply-${{ github.event_name == 'push' }}" });
    expect(jobs.apply.concurrency).toBe("apply");
  });
});

describe("the example pipeline for GitLab", () => {
  const { content } = read("gitlab-state-backup.yml");
  const { apply, ".state": shared, "state-backup": daily } = content as GitLab;

  it("creates a backup after every deployment, also after a failed one", () => {
    expect(apply.after_script).toContain(backup);
    expect(shared.resource_group).toBe("apply");
  });

  it("runs the plan guard before the deployment, in the same job", () => {
    const guard = apply.script.findIndex(isPlanGuard);
    expect(guard).toBeGreaterThanOrEqual(0);
    expect(guard).toBeLessThan(
      apply.script.findIndex((command) => command.startsWith("pulumi up")),
    );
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

  it("keeps the plugins that it downloads, and names the token for Pulumi's own download", () => {
    expect(/pulumi(-home)?\/plugins|self-hosted/.test(steps)).toBe(steps.includes("hybrid tools"));
    expect(text.includes("GITHUB_TOKEN")).toBe(steps.includes("pulumi preview"));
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
