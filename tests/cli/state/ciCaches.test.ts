import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../../base/json";
import { root } from "../../../base/root";

/* The caches of the pipelines in docs/pulumi/ci. The benchmark `pipeline` runs the offline jobs with their caches. */

const directory = path.join(root, "docs", "pulumi", "ci");

interface Job {
  readonly title: string;
  readonly pipeline: JsonObject;
  readonly job: JsonObject;
}

/** The jobs that install hybrid, each with what it extends. */
function jobsOf(system: "github" | "gitlab"): readonly Job[] {
  const files = readdirSync(directory).filter((file) => file.startsWith(system));
  return files.flatMap((file) => {
    const pipeline = parse(readFileSync(path.join(directory, file), "utf8")) as JsonObject;
    const jobs = system === "github" ? objectAt(pipeline, "jobs") : pipeline;
    return Object.keys(jobs)
      .filter((name) => !name.startsWith("."))
      .map((name) => {
        const job = { ...objectAt(jobs, textAt(jobs, name, "extends")), ...objectAt(jobs, name) };
        return { title: `${file}: ${name}`, pipeline, job };
      })
      .filter(({ job }) => JSON.stringify(job).includes("npm ci"));
  });
}

const skippedInstallation = /test -f node_modules\/\.package-lock\.json \|\| [^,]*npm ci/;

describe("in GitHub", () => {
  const jobs = jobsOf("github");
  const eventsOf = ({ pipeline }: Job): readonly string[] =>
    textAt(pipeline, "on") === ""
      ? Object.keys(objectAt(pipeline, "on"))
      : [textAt(pipeline, "on")];
  const hasSecrets = ({ pipeline, job }: Job): boolean =>
    JSON.stringify([pipeline["env"], job]).includes("secrets.");
  const stepsUsing = ({ job }: Job, action: string): readonly JsonObject[] =>
    objectsAt(job, "steps").filter((step) => textAt(step, "uses").startsWith(action));
  // A run of a pull request reads the caches that its earlier runs wrote. No other run reads them.
  const isUncached = (job: Job): boolean =>
    hasSecrets(job) && eventsOf(job).includes("pull_request");

  it.each(jobs)("$title runs no pull request with the right to write a branch's cache", (job) => {
    const allowed = ["pull_request", "push", "schedule", "workflow_dispatch"];
    expect(eventsOf(job).filter((event) => !allowed.includes(event))).toEqual([]);
  });

  it.each(jobs.filter(isUncached))("$title has secrets, and takes no cache", (job) => {
    expect(stepsUsing(job, "actions/cache")).toEqual([]);
    const [node] = stepsUsing(job, "actions/setup-node");
    expect(node).toHaveProperty("with.package-manager-cache", false);
    expect(node).not.toHaveProperty("with.cache");
  });

  it.each(jobs.filter((job) => !isUncached(job)))("$title caches what it installs", (job) => {
    const [cache] = stepsUsing(job, "actions/cache");
    const text = JSON.stringify(job.job);
    const plugins = text.includes("hybrid tools") ? ["~/.pulumi/plugins"] : [];
    const paths = textAt(cache, "with", "path").trim().split("\n");
    expect(paths).toEqual(["node_modules", "~/.cache/hybrid", ...plugins]);
    expect(text).toMatch(skippedInstallation);
    // Otherwise the job would run the packages of another lock file.
    const keys = `${textAt(cache, "with", "key")}\n${textAt(cache, "with", "restore-keys")}`;
    for (const key of keys.trim().split("\n"))
      expect(key).toContain("hashFiles('package-lock.json')");
  });

  it("a push writes the cache that each new pull request reads", () => {
    const offline = jobs.filter((job) => !hasSecrets(job));
    const caches = offline.map((job) => JSON.stringify(stepsUsing(job, "actions/cache")));
    expect(new Set(caches).size).toBe(1);
    expect(offline.flatMap(eventsOf)).toContain("push");
  });
});

describe("in GitLab", () => {
  const jobs = jobsOf("gitlab");
  // The secrets have the scope of an environment.
  const hasSecrets = ({ job }: Job): boolean => "environment" in job;

  // A merge request chooses its keys, and that of a Maintainer writes the protected caches too.
  it.each(jobs.filter(hasSecrets))("$title has secrets, and takes no cache", ({ job }) => {
    expect(job["cache"]).toEqual([]);
  });

  it("no two files have a job of one name, which `include` would merge", () => {
    const names = jobs.map(({ title }) => title.split(": ")[1]);
    expect(names).toEqual([...new Set(names)]);
  });

  it.each(jobs.filter((job) => !hasSecrets(job)))("$title caches what it installs", ({ job }) => {
    expect(job["cache"]).toMatchObject({
      key: { files: ["package-lock.json"] },
      paths: ["node_modules", ".tools/cache"],
    });
    expect(JSON.stringify(job)).toMatch(skippedInstallation);
    expect(JSON.stringify(job)).toContain("HYBRID_CACHE=$PWD/.tools/cache");
    expect(JSON.stringify(job)).not.toMatch(/--live|hybrid (up|state|doctor)/);
  });
});
