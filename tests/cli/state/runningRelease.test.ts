import { withRunningRelease } from "../../../cli/backups/state/runningRelease";
import { filesToWrite } from "../../../cli/backups/state/restoreProject";
import type { Json } from "../../../base/json";
import { root } from "../../../base/root";
import { images } from "../../../platform/features/postgres/chart";
import { majorVersionOf } from "../../../platform/features/postgres/databases";
import { closeFakes, fakeProject } from "../../support/fakeCluster";
import { recordedText, releasesWith } from "../../support/recordedState";
import { fakeContext } from "../../support/runHybrid";

afterEach(closeFakes);

function packageFiles(dependencies: Readonly<Record<string, string>>): Record<string, string> {
  const locked = Object.entries(dependencies).map(([name, resolved]): [string, Json] => [
    `node_modules/${name}`,
    { resolved },
  ]);
  const packages = Object.fromEntries([["", { dependencies }], ...locked]);
  return {
    "package.json": JSON.stringify({ dependencies }),
    "package-lock.json": JSON.stringify({ packages }),
  };
}

function restored(version: string, directory: string): readonly unknown[] {
  const saved = Object.entries(packageFiles({ hybrid: "saved", own: "1" })).map(
    ([name, text]) => [name, { base64: btoa(text), isExecutable: false }] as const,
  );
  const content = {
    hybrid: { version, source: "saved", isClone: false },
    files: Object.fromEntries(saved),
    omitted: [],
  };
  const project = withRunningRelease(fakeContext({ directory }), { files: {}, content });
  return filesToWrite(project).map(({ bytes }): unknown => JSON.parse(bytes.toString()));
}

it.each([
  ["0.5.0", "running"],
  ["99.0.0", "saved"],
])("a project of %s gets the %s release, and keeps its own packages", (version, hybrid) => {
  expect(restored(version, fakeProject(packageFiles({ hybrid: "running" })))).toEqual(
    Object.values(packageFiles({ hybrid, own: "1" })).map((text): unknown => JSON.parse(text)),
  );
});

it("a clone keeps the package files of its release", () => {
  expect(restored("0.5.0", root)).toEqual([]);
});

// With another default, a restore must first learn to keep the deployed image: each major version has its own archive.
it.each(releasesWith("sheet.txt"))(
  "PostgreSQL has the major version of the backups of %s",
  (release) => {
    const [, image = ""] = /"imageName":"(.*?)"/.exec(recordedText(release, "state.json")) ?? [];
    expect(majorVersionOf(images.postgres)).toBe(majorVersionOf(image));
  },
);
