import { accessSync, constants, globSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../base/json";
import { root } from "../../base/root";
import manifest from "../../package.json";
import { parseWords, wordsOf } from "../support/commandLine";
import { projectText } from "../support/renovate";

/* The project's own workflows. The drill `pipelines` runs actionlint on them. */

const files = globSync(".github/workflows/*", { cwd: root });
const actionsIn = (file: string): readonly string[] =>
  projectText(file).match(/(?<=uses: )\S+@\S+/g) ?? [];

/** What prepares GitHub's runner. */
const preparation = /^sudo (rm -f \/usr\/local\/bin\/pulumi\*$|tee \/etc\/udev\/|udevadm )/;

function isOurs(line: string): boolean {
  const [program = "", ...words] = wordsOf(
    line.replace(/^sudo (?=tools\/scripts\/packages\.sh)/, ""),
  );
  if (/[|;&`]|\$\(/.test(line)) return false;
  if (program === "./hybrid") return typeof parseWords(words).parsed === "object";
  if (program === "make")
    return new RegExp(`^${words[0]}:.*## `, "m").test(projectText("Makefile"));
  if (program !== "tools/scripts/packages.sh") return false;
  accessSync(path.join(root, program), constants.X_OK);
  const groups = /^# packages\.sh (.*)/m.exec(projectText(program))?.[1]?.split("|") ?? [];
  return groups.includes(words.join(" "));
}

it("has workflows, and leaves them out of the package", () => {
  expect(files.map((file) => path.basename(file)).toSorted()).toEqual(["change.yml", "weekly.yml"]);
  expect(manifest.files.filter((entry) => /^[.*]/.test(entry))).toEqual([]);
});

describe.each(files)("%s", (file) => {
  const text = projectText(file).replaceAll(/(^|\s)#.*/g, "");
  const workflow = parse(text) as JsonObject;
  const jobs = Object.values(objectAt(workflow, "jobs")).filter((job) => !textAt(job, "uses"));
  const steps = jobs.flatMap((job) => objectsAt(job, "steps"));
  const lines = steps.flatMap((step) => textAt(step, "run").split("\n")).filter(Boolean);

  it("prepares the runner, and otherwise calls only commands of the project", () => {
    expect(lines.filter(isOurs)).not.toEqual([]);
    expect(lines.filter((line) => !preparation.test(line) && !isOurs(line))).toEqual([]);
  });

  it("has read-only rights, uses no secret, and leaves no token in the checkout", () => {
    expect(workflow["permissions"]).toEqual({ contents: "read" });
    expect(text.match(/permissions|secrets|pull_request_target/g)).toEqual(["permissions"]);
    expect(text.match(/persist-credentials: false/g)).toHaveLength(jobs.length);
  });

  it("puts no expression into a script", () => {
    expect(lines.filter((line) => line.includes("${{"))).toEqual([]);
  });

  it("limits the time of each job, and ignores no failure", () => {
    for (const job of jobs) expect(job).toHaveProperty("timeout-minutes");
    expect(text).not.toContain("continue-on-error");
  });

  it("uses only GitHub's own actions, in the versions of docs/pulumi/ci", () => {
    const ofOwners = actionsIn("docs/pulumi/ci/github-offline.yml");
    const others = actionsIn(file).filter((action) => !ofOwners.includes(action));
    expect(others.filter((action) => !/^actions\/upload-artifact@v\d+$/.test(action))).toEqual([]);
  });
});
