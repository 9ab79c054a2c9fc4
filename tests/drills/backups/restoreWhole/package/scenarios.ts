import { readFileSync } from "node:fs";
import path from "node:path";
import { runningVersion } from "../../../../../cli/backups/state/hybridSource";
import { tryReadJson } from "../../../../../cli/base/files/tryRead";
import { textAt } from "../../../../../base/json";
import { deployFirst, initStack } from "../../../grounds/cluster/estate";
import { withRelease } from "../../../grounds/cluster/release";
import { type Fault, isOfBarman } from "../../../grounds/daemons/volumes/faultyProxy";
import { idleCron } from "../../../grounds/idleCron";
import { checkEnd, requireEnd } from "../../../harness/hybrid";
import { writeFiles } from "../../../harness/npmUser";
import { releaseCommits } from "../../../harness/releaseSources";
import type { Family } from "../databases/family";
import type { Scenario } from "../databases/ground";
import { differences, filesIn, fill } from "../files";
import { formerRelease, ownPackage, useInstalled } from "./packages";

const folder = "immich-db-pg18";

/** The first timeline must stay longer than the second. */
const abandonedSegments = 20;

async function imagesOf({ ground }: Family): Promise<readonly string[]> {
  const pods = JSON.stringify(await ground.node.list("Pod", "immich"));
  return [...new Set(pods.match(/immich-app\/[\w-]+:[\w.]+/g))].toSorted();
}

async function fromFormerRelease(family: Family, packages: string): Promise<void> {
  const { context, ground, owner } = family;
  const disk = (): Promise<string> => ground.node.disk("immich", "data");
  await useInstalled(owner, packages, "former");
  await withRelease(context.stage, releaseCommits[formerRelease], async () => {
    const sections = { apps: [{ use: "immich", hostname: "photos.example.org" }] };
    await initStack(ground, owner, { shape: "one-vm", sections, endpoint: ground.endpoint });
    owner.edit((file) => {
      file.setIn(["config", "hybrid:nodes", 0, "memoryMiB"], 16_384);
      file.setIn(["config", "hybrid:backup", "cron"], idleCron);
    });
    await deployFirst({ ...ground, context }, owner);
  });
  await fill(await family.mounted("immich"), 1_000, 0);
  await family.sql("immich", "CREATE TABLE rows (id serial PRIMARY KEY)");
  await family.addRows(["immich"]);
  writeFiles(owner.project, { ".npmrc": "allow-git=none\nsave-exact=true\nfund=true\n" });
  requireEnd(context, await family.hybrid("backup immich state"), 0);
  for (let batch = 0; batch < abandonedSegments; batch += 1) await family.addRows(["immich"]);
  const [files, images] = [filesIn(await disk()), await imagesOf(family)];

  const restore = await family.burn();
  await useInstalled(family.owner, packages, "current");
  context.measure("npm", (await family.owner.shell("npm --version", {})).stdout.trim());
  writeFiles(family.owner.project, { ".npmrc": "# mine\r\nfund=false" });
  const end = await family.hybrid(`${restore} --yes`);
  requireEnd(context, end, 0, "main: restored");
  checkEnd(context, end, 0, `the backup is of ${formerRelease}`, "is restored in version 3.4.0");
  checkEnd(context, await family.hybrid("--version"), 0, runningVersion());
  const own = path.join(family.owner.project, "node_modules", ownPackage.name, "package.json");
  context.check("the owner's package", textAt(tryReadJson(own), "version"), ownPackage.version);
  context.check(
    "the owner's .npmrc",
    readFileSync(path.join(family.owner.project, ".npmrc"), "utf8"),
    "# mine\r\nfund=false\r\nallow-git=none\r\nsave-exact=true\r\n",
  );
  await context.eventually("the images", images, () => imagesOf(family));
  context.check("the files", differences(filesIn(await disk()), files), []);
  await family.checkRows({ immich: 100 });
}

/** Only a base backup of the first timeline lets a recovery take the wrong one. The later ones are encrypted. */
async function deleteLaterBases(family: Family): Promise<void> {
  for (const key of await family.archived(`${folder}/base/`)) {
    if (key.endsWith(".info.bin")) await family.ground.bucket.request("DELETE", key);
  }
}

const refusesTimeline: Fault = (line, userAgent) =>
  /^(GET|HEAD) .*\/wals\/000000020/.test(decodeURIComponent(line)) && isOfBarman(userAgent)
    ? 403
    : undefined;

async function wrongTimeline(family: Family): Promise<void> {
  const { context, ground, owner } = family;
  const fails = async (line: string): Promise<void> => {
    const end = await ground.proxy.during(refusesTimeline, () =>
      family.hybrid(line, { input: "yes\n" }),
    );
    checkEnd(context, end, 1, "differs from its plan: expected the timeline 2, got 1");
  };
  await family.addRows(["immich"]);
  await deleteLaterBases(family);
  await fails("postgres restore latest immich");
  await family.checkRows({ immich: 200 });
  requireEnd(context, await family.hybrid("backup immich"), 0);
  await deleteLaterBases(family);
  await family.burn();
  family.owner = owner;
  const before = await family.archived();
  await fails("restore --lost home --yes");
  context.check("applications that run", await family.running("immich"), []);
  context.check("the archive", await family.archived(), before);
  requireEnd(context, await family.hybrid("restore --yes"), 0, "main: restored");
  await family.checkRows({ immich: 200 });
}

async function lackingEnd(family: Family): Promise<void> {
  const { context, ground } = family;
  const test = () => family.hybrid("backup --test immich");
  for (let batch = 0; batch < 3; batch += 1) await family.addRows(["immich"]);
  const segments = (await family.archived(folder)).filter((one) => /\w{24}\.gz/.test(one));
  for (const key of segments.slice(-2)) await ground.bucket.request("DELETE", key);
  checkEnd(context, await test(), 1, "the archive lacks its end", "hybrid backup immich");
  requireEnd(context, await family.hybrid("backup immich"), 0);
  checkEnd(context, await test(), 0, "database of immich: restored and verified");
  const refusesUploads: Fault = (line) => (/^(PUT|POST) .*\/wals\//.test(line) ? 403 : undefined);
  await ground.proxy.during(refusesUploads, async () => {
    await family.sql(
      "immich",
      "INSERT INTO rows DEFAULT VALUES; RESET ROLE; SELECT pg_switch_wal()",
    );
    checkEnd(context, await test(), 1, "its WAL does not reach the bucket");
  });
}

/** Each needs those before it. @param packages the directory of `packAndInstall` */
export const scenariosWith = (packages: string): readonly Scenario[] => [
  [
    "former release",
    "the package stays installed, and Immich returns in the version of its backup",
    (family) => fromFormerRelease(family, packages),
  ],
  ["wrong timeline", "the recovery fails, starts nothing and archives nothing", wrongTimeline],
  ["lacking end", "'hybrid backup --test' fails for deleted and for waiting WAL", lackingEnd],
];
