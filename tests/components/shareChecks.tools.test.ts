import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { checkPaths, shareSteps } from "../../platform/apps/components/shareChecks";
import { run } from "../../base/processes";
import type { App } from "../../platform/apps/model/apps";
import { consentKey, emptyShareCode } from "../../platform/apps/model/shareChecks";
import { savedClaimName } from "../../config/model/storage/sharedVolume";

/* The script of the check with BusyBox. The drill `shares` runs it on a real node. */

const sharedStorage = { server: "10.0.0.2", path: "/tank" };
const scratch = mkdtempSync(path.join(tmpdir(), "share-check-"));
afterAll(() => {
  rmSync(scratch, { recursive: true });
});

/** @param files by path: `share/…` or `known/…`. A path that ends with `/` is a directory */
async function check(
  files: Readonly<Record<string, string>>,
  variables = {},
  directory = "my documents",
) {
  const top = mkdtempSync(path.join(scratch, "pod-"));
  for (const [name, text] of Object.entries({ "share/": "", ...files })) {
    mkdirSync(path.dirname(`${top}/${name}x`), { recursive: true });
    if (!name.endsWith("/")) writeFileSync(`${top}/${name}`, text);
  }
  const app = { name: "files", sharedStorage, shared: { "/srv": directory } } as unknown as App;
  const [step] = shareSteps(app, variables).containers as unknown as [
    { command: string[]; args: string[]; env: { name: string; value: string }[] },
  ];
  const script = (step.command[2] ?? "")
    .replace(`=${checkPaths.known}`, `=${top}/known`)
    .replace(`cd ${checkPaths.share}`, `cd ${top}/share`);
  const env = {
    ...process.env,
    ...Object.fromEntries(step.env.map((one) => [one.name, one.value])),
  };
  const { code, stdout } = await run("busybox", ["sh", "-c", script, "sh", ...step.args], { env });
  const isMarked = existsSync(`${top}/share/.hybrid-share/files`);
  return { code, stdout, isMarked, entries: readdirSync(`${top}/share`) };
}

const inUse = { "known/sharedStorage": "in use" };
const consent = (kind: "empty" | "surviving", seconds: number) => ({
  [`known/${consentKey(kind, savedClaimName(sharedStorage))}`]: String(
    Math.round(Date.now() / 1_000) + seconds,
  ),
});

it.each<[string, Record<string, string>]>([
  ["a share that it has not used yet", {}],
  ["a second share that is new", { "known/photos": "in use" }],
  ["an emptied inbox with its mark", { ...inUse, "share/.hybrid-share/files": "" }],
  ["a copy of its files without the mark", { ...inUse, "share/my documents/a/letter": "text" }],
  ["an empty share with the owner's consent", { ...inUse, ...consent("empty", 600) }],
  [
    "a share with other files in a new cluster",
    { ...inUse, ...consent("surviving", 600), "share/film": "" },
  ],
])("starts on %s, and leaves its mark", async (_, files) => {
  expect(await check(files)).toMatchObject({ code: 0, isMarked: true });
});

it.each<[string, Record<string, string>]>([
  ["nothing", {}],
  ["only the directory that the kubelet creates", { "share/my documents/": "" }],
  ["only the files of a NAS", { "share/my documents/@eaDir/thumb": "", "share/lost+found/": "" }],
  [
    "the mark and the files of another application",
    { "share/.hybrid-share/new": "", "share/new/file": "" },
  ],
  ["a restore that has not ended", { "share/.hybrid-restore": "", "share/my documents/half": "" }],
  ["a consent that has expired", consent("empty", -1)],
  ["no files in a new cluster", consent("surviving", 600)],
])("refuses a share in use with %s", async (_, files) => {
  const { code, stdout, isMarked } = await check({ ...inUse, ...files });
  expect([code, isMarked]).toEqual([emptyShareCode, false]);
  expect(stdout).toContain("hybrid app restart files --empty-share");
});

it("leaves nothing on an empty share that is mounted whole", async () => {
  expect(await check(inUse, {}, ".")).toMatchObject({ code: emptyShareCode, entries: [] });
});

it("ends the Job of a deployment without a mark on a lost share", async () => {
  expect(await check(inUse, { ONLY_MARKS: "true" })).toMatchObject({ code: 0, entries: [] });
});

it.each<[string, Record<string, string>, boolean]>([
  ["is empty", {}, false],
  ["has only what a NAS creates", { "share/@eaDir/index": "", "share/inbox/": "" }, false],
  ["has a restore that has not ended", { "share/.hybrid-restore": "", "share/half": "" }, false],
  ["has the mark of another", { "share/.hybrid-share/other": "" }, true],
  ["has the files of another", { "share/other/file": "" }, true],
])("marks for a new application a share in use that %s: %j %s", async (_, files, isMarked) => {
  const variables = { ONLY_MARKS: "true", JOINS: "true" };
  expect(await check(files, variables)).toMatchObject({ code: 0, isMarked });
});

it.each([
  [{ podSecurity: "baseline" }, 0],
  [{ podSecurity: "baseline", user: 1000 }, 1000],
  [{ podSecurity: "restricted" }, 65_534],
])("runs for an application with %j as the user %d", (keys, runAsUser) => {
  const app = { name: "files", sharedStorage, shared: { "/srv": "documents" }, ...keys };
  expect(shareSteps(app as unknown as App).containers).toMatchObject([
    { securityContext: { runAsUser } },
  ]);
});
